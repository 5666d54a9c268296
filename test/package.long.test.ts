// The published package, installed in a project. `import`, `require` and bundlers get the same
// library, and every module resolution mode finds its types.

import { strict as assert } from "node:assert";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "node:test";
import type { BuildOptions } from "esbuild";
import { build } from "esbuild";
import * as library from "../src/library/index.ts";
import { nodeVersionProblem } from "../src/base/node-version.ts";
import { products } from "../tools/products.ts";
import { Project } from "./support/installed-package.ts";
import { runProgram } from "./support/node-process.ts";
import { scratchDirectory } from "./support/scratch.ts";

const root = join(import.meta.dirname, "..");

let project: Project;
before(() => {
  project = new Project();
  project.install("kafkajs");
});
after(() => project.remove());

/** Starts a node and prints the result. Expects `Gofka` and `StartRefused` in scope. */
const start = `
  Gofka.start({ config: { "num.partition": 1 } })
    .catch((error) => console.log("refused", error instanceof StartRefused))
    .then(() => Gofka.start())
    .then(async (node) => {
      console.log("listens", node.port > 0);
      await node.stop();
    });
`;
const started = { status: 0, output: "refused true\nlistens true\n" };

describe("the package", () => {
  it("is the same library for import and require, under both its names", () => {
    const program = `
      import { createRequire } from "node:module";
      import * as imported from "gofka";
      import * as testing from "gofka/testing";
      const load = createRequire(import.meta.url);
      for (const each of [testing, load("gofka"), load("gofka/testing")]) {
        console.log(Object.entries(imported).every(([name, value]) => each[name] === value));
      }
      console.log(Object.keys(imported).sort().join());
    `;
    const names = Object.keys(library).sort().join();
    const { output } = project.runFile("same.mjs", program);
    assert.equal(output, `true\ntrue\ntrue\n${names}\n`);
  });

  it("exports the client separately, identically for import and require", () => {
    const program = `
      import { createRequire } from "node:module";
      import * as imported from "gofka/client";
      const required = createRequire(import.meta.url)("gofka/client");
      console.log(Object.entries(required).every(([name, value]) => imported[name] === value));
      console.log(typeof new imported.Kafka({ brokers: "127.0.0.1:9092" }).admin().connect);
    `;
    assert.equal(project.runFile("client.mjs", program).output, "true\nfunction\n");
  });

  it("runs topologies, including on worker threads", () => {
    project.write("topology.mjs", streamsTopology);
    const { output } = project.runFile("streams.mjs", streamsProgram);
    assert.equal(output, "hello 2\nhello 2\nNOT_RUNNING\n");
  });

  it("starts a node, with `require` and with `import`", () => {
    const required = `const { Gofka, StartRefused } = require("gofka");${start}`;
    assert.deepEqual(project.runFile("required.cjs", required), started);
    const imported = `import { Gofka, StartRefused } from "gofka";${start}`;
    assert.deepEqual(project.runFile("imported.mjs", imported), started);
  });

  it("starts a node without a compile cache, as in Deno", () => {
    const without = `for (const name of ["getCompileCacheDir", "enableCompileCache"]) {
      delete require("node:module")[name];
    }`;
    const loaded = `const { Gofka, StartRefused } = require("gofka");`;
    const onThreads = start.replace("Gofka.start()", "Gofka.start({ workers: 1 })");
    assert.deepEqual(project.runFile("no-cache.cjs", without + loaded + start), started);
    assert.deepEqual(
      project.runFile("no-cache-threads.cjs", without + loaded + onThreads),
      started,
    );
  });

  it("has no dependency with an install script, which pnpm would reject", () => {
    type Entry = { readonly dev?: boolean; readonly hasInstallScript?: boolean };
    const lock = readFileSync(join(root, "package-lock.json"), "utf8");
    const { packages } = JSON.parse(lock) as { packages: Record<string, Entry> };
    const scripted = Object.entries(packages).filter(
      ([, each]) => each.hasInstallScript && !each.dev,
    );
    assert.deepEqual(scripted, []);
  });

  it("starts a cluster with only its runtime dependencies", () => {
    const program = `
      const { Gofka } = require("gofka");
      Gofka.startCluster({ nodes: 2, workers: 1 }).then((cluster) => cluster.stop());
    `;
    assert.deepEqual(project.runFile("cluster.cjs", program), { status: 0, output: "" });
  });

  it("serves the console and the REST API, and names the packages that they contain", () => {
    const program = `
      require("gofka").Gofka.start({ workers: 1, config: { "gofka.http.port": 0 } }).then(async (node) => {
        const get = (path, options) => fetch(new URL(path, node.consoleUrl), options);
        const [, script] = /src="(.*?)"/.exec(await (await get("")).text());
        const headers = { "content-type": "application/json" };
        const topic = { method: "POST", headers, body: '{"topic_name": "a"}' };
        const responses = [await get(script), await get("/v3/clusters/gofka/topics", topic)];
        responses.push(await get('/v3/clusters/gofka/topics/a/records?filter=key matches "a+"'));
        console.log(responses.map(({ status }) => status).join());
      });
    `;
    assert.deepEqual(project.runFile("console.cjs", program), {
      status: 0,
      output: "200,201,200\n",
    });
    const notices = join(project.folder, "node_modules/gofka/dist/THIRD-PARTY-NOTICES.txt");
    for (const name of ["fastify", "protobufjs", "preact"]) {
      assert.match(readFileSync(notices, "utf8"), new RegExp(`^${name} \\d`, "m"));
    }
  });

  it("includes gofka console", async (t) => {
    await using node = await library.Gofka.start();
    const main = join(project.folder, "node_modules/gofka/dist/main.js");
    const served = runProgram(t, [main, "console", "--port", "0", "-b", node.bootstrapServers]);
    const [url] = await served.heard(/http:\/\/\S+\/console\//);
    assert.match(await (await fetch(url)).text(), /<title>Gofka<\/title>/);
    assert.equal((await fetch(new URL("/v3/clusters", url))).status, 200);
  });

  it("runs the example for Node's test runner", () => {
    const example = "node-test.test.mjs";
    cpSync(join(root, "docs/examples", example), join(project.folder, example));
    const { status, output } = project.run(["--test", example]);
    assert.equal(status, 0, output);
    assert.match(output, /pass 1$/m);
  });

  it("runs the README's test, which exits even if it fails", () => {
    const readme = readFileSync(join(root, "README.md"), "utf8");
    const [example] = /^\/\/ orders\.test\.mjs[^]*?(?=^```)/m.exec(readme)!;
    assert.equal(project.runFile("orders.test.mjs", example).status, 0);
    const failing = example.replace(/^ {2}await producer\.send.*$/m, 'throw new Error("wrong");');
    assert.equal(project.runFile("failing.test.mjs", failing).status, 1);
  });

  it("includes the gofka command", () => {
    const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    const { status, output } = project.run(["node_modules/gofka/dist/main.js", "--version"]);
    assert.deepEqual({ status, output }, { status: 0, output: `gofka ${version}\n` });
  });
});

describe("a bundle of a program that uses the package", () => {
  const bundle = async (name: string, options: BuildOptions): Promise<void> => {
    const contents = `import { Gofka, StartRefused } from "gofka";${start}`;
    const stdin = { contents, resolveDir: project.folder };
    const outfile = join(project.folder, name);
    const logLevel = "error";
    await build({ stdin, outfile, bundle: true, platform: "node", logLevel, ...options });
  };

  it("runs if the package is installed, and explains the problem otherwise", async () => {
    const elsewhere = mkdtempSync(join(tmpdir(), "gofka-bundle-"));
    for (const [name, format] of [
      ["bundle.mjs", "esm"],
      ["bundle.cjs", "cjs"],
    ] as const) {
      await bundle(name, { format });
      assert.deepEqual(project.run([name]), started);
      cpSync(join(project.folder, name), join(elsewhere, name));
      assert.match(
        project.run([name], elsewhere).output,
        /Gofka has been bundled.*--external:gofka/,
      );
    }
    rmSync(elsewhere, { recursive: true });
  });

  for (const format of ["esm", "cjs"] as const) {
    it(`contains one copy of the client and of streams, and runs anywhere: ${format}`, async (t) => {
      await using node = await library.Gofka.start();
      const outfile = join(scratchDirectory(t), format === "esm" ? "client.mjs" : "client.cjs");
      const stdin = { contents: bundledClient, resolveDir: project.folder };
      await bundle("", { format, stdin, outfile });
      const child = runProgram(t, [outfile, node.bootstrapServers]);
      await child.ended();
      assert.equal(child.stdout + child.stderr, "true true\n0\n");
    });
  }
});

const bundledClient = `
  import { Kafka } from "gofka/client";
  import { StreamsBuilder } from "gofka/streams";
  const required = { ...require("gofka/client"), ...require("gofka/streams") };
  console.log(required.Kafka === Kafka, required.StreamsBuilder === StreamsBuilder);
  const producer = new Kafka({ brokers: process.argv[2] }).producer({ compression: "snappy" });
  producer
    .send({ topic: "bundled", messages: [{ value: "a".repeat(10_000) }] })
    .then(([{ baseOffset }]) => console.log(baseOffset))
    .then(() => producer.disconnect());
`;

/** Uses the exports of the first version. */
const program = `
import { Gofka, StartRefused } from "gofka";
import type {
  ChangedTopic, ClusterOptions, GofkaCluster, GofkaClusterNode, GofkaOptions, GroupMember, GroupPartition,
  GroupReport, GroupSummary, MemberView, QuorumView, Rebalance, RebalanceCause,
} from "gofka";
import { Gofka as Tested } from "gofka/testing";
import type { GofkaOptions as TestedOptions } from "gofka/testing";

export async function main(options: GofkaOptions): Promise<GroupReport | undefined> {
  const same: TestedOptions = options;
  const node: Gofka = await Tested.start(same);
  try {
    const groups: readonly GroupSummary[] = await node.groups();
    return await node.group(groups[0]?.groupId ?? "");
  } catch (error) {
    if (error instanceof StartRefused) await node.stop();
    throw error;
  }
}
export async function cluster(options: ClusterOptions): Promise<QuorumView | undefined> {
  const running: GofkaCluster = await Gofka.startCluster(options);
  const first: GofkaClusterNode | undefined = running.nodes[0];
  await first?.kill();
  return await running.describe();
}
export type Rest = [ChangedTopic, GroupMember, GroupPartition, MemberView, Rebalance, RebalanceCause];
`;

const streamsTopology = `
  import { StreamsBuilder, text } from "gofka/streams";
  const builder = new StreamsBuilder();
  const words = builder.stream("words", { key: text, value: text });
  words.groupByKey().count().toStream().to("counts");
  export default builder.build();
`;

const streamsProgram = `
  import { Gofka } from "gofka";
  import { Kafka } from "gofka/client";
  import { ThreadedStreams, TopologyTestDriver, int64 } from "gofka/streams";
  import topology from "./topology.mjs";

  const driver = new TopologyTestDriver(topology);
  const words = [{ key: "hello", value: "1" }, { key: "hello", value: "2" }];
  for (const word of words) driver.pipe("words", word);
  console.log("hello", driver.read("counts").at(-1).value);

  const node = await Gofka.start();
  const brokers = [node.bootstrapServers];
  const kafka = new Kafka({ brokers });
  const admin = kafka.admin();
  await admin.createTopics({ topics: [{ topic: "words" }, { topic: "counts" }] });
  const options = { brokers, applicationId: "counting", threads: 2, commitIntervalMs: 50 };
  const app = new ThreadedStreams(new URL("./topology.mjs", import.meta.url), options);
  await app.start();
  const producer = kafka.producer();
  await producer.send({ topic: "words", messages: words });
  const consumer = kafka.consumer({ groupId: "readers" });
  await consumer.subscribe({ topics: ["counts"], fromBeginning: true });
  for await (const { key, value } of consumer) {
    if (int64.deserialize(value) !== 2) continue;
    console.log(String(key), 2);
    break;
  }
  await app.close();
  console.log(await app.state());
  await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
  await node.stop();
`;

const clientProgram = `
import { ClientError, Kafka } from "gofka/client";
import type { KafkaConsumer, ProducerOptions, ReceivedMessage } from "gofka/client";

export async function main(options: ProducerOptions): Promise<string | undefined> {
  const kafka = new Kafka({ brokers: ["localhost:9092"], ssl: true });
  const [placed] = await kafka.producer(options).send({ topic: "a", messages: [{ value: "b" }] });
  const consumer: KafkaConsumer = kafka.consumer({ groupId: "c" });
  const heard = ({ value }: ReceivedMessage): string | undefined => value?.toString("utf8");
  for await (const message of consumer) if (message.offset === placed?.baseOffset) return heard(message);
  await kafka.admin().listTopics().catch((reason) => reason instanceof ClientError && reason.code);
  return undefined;
}
`;

describe("types of the package", () => {
  it("need @types/node for the client", () => {
    project.install("@types/node");
    project.write("client.mts", clientProgram);
    const resolved = { module: "node16", moduleResolution: "node16" };
    assert.deepEqual(project.compile(["client.mts"], resolved), { status: 0, output: "" });
  });

  for (const [file, module, moduleResolution] of [
    ["program.cts", "node16", "node16"],
    ["program.cts", "nodenext", "nodenext"],
    ["program.mts", "node16", "node16"],
    ["program.mts", "nodenext", "nodenext"],
    ["program.ts", "esnext", "bundler"],
  ] as const) {
    it(`don't depend on other packages: ${file}, ${moduleResolution}`, () => {
      project.write(file, program);
      const compiled = project.compile([file], { module, moduleResolution });
      assert.deepEqual(compiled, { status: 0, output: "" });
    });
  }
});

describe("an unsupported Node version", () => {
  it("gets a message with the required version", () => {
    for (const version of ["22.15.0", "22.23.1", "23.8.0", "24.0.0", "100.1.0"]) {
      assert.equal(nodeVersionProblem(version), undefined);
    }
    for (const version of ["4.9.1", "20.20.2", "22.14.9", "23.0.0", "23.7.0"]) {
      assert.match(
        nodeVersionProblem(version)!,
        new RegExp(`needs .*, but this is Node ${version}\\.$`),
      );
    }
  });

  it("gets the same message when it loads the library", () => {
    const older = 'Object.defineProperty(process.versions, "node", { value: "20.20.2" });';
    const program = `${older} try { require("gofka"); } catch (error) { console.log(error.message); }`;
    assert.match(
      project.runFile("older.cjs", program).output,
      /needs .*, but this is Node 20\.20\.2\.$/m,
    );
  });
});

describe("the simulator in the package", () => {
  it("runs a world", () => {
    const { status, output } = project.run([
      "node_modules/gofka/dist/simulator.js",
      "--seeds",
      "1",
    ]);
    assert.equal(status, 0, output);
    assert.match(output, /no broken invariant/);
  });
});

describe("a clone that another project installs", () => {
  it("is built when it's installed as a dependency, but not by its own npm install", (t) => {
    const clone = mkdtempSync(join(tmpdir(), "gofka-clone-"));
    t.after(() => rmSync(clone, { recursive: true }));
    const buildFiles = [
      "tools",
      "console/bundle.ts",
      "console/tsconfig.json",
      "package.json",
      "tsconfig.json",
      "tsconfig.build.json",
    ];
    for (const name of [...products.map(({ source }) => source), ...buildFiles]) {
      cpSync(join(root, name), join(clone, name), { recursive: true });
    }
    for (const name of ["README.md", "LICENSE", "CHANGELOG.md"])
      cpSync(join(root, name), join(clone, name));
    symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
    const prepare = (asking: string): number | null =>
      project.run(["tools/prepare.ts"], clone, { npm_config_local_prefix: asking }).status;
    assert.equal(prepare(clone), 0);
    assert.equal(existsSync(join(clone, "dist")), false);
    assert.equal(prepare(project.folder), 0);
    assert.ok(existsSync(join(clone, "dist/index.cjs")));
  });
});
