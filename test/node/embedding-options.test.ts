// Misspelled or mistyped options and settings throw a `StartRefused` that names them and has a
// code.

import { strict as assert } from "node:assert";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import type { ClusterOptions, GofkaOptions, StartRefusedCode } from "../../src/library/index.ts";
import { Gofka, StartRefused } from "../../src/library/index.ts";
import { runProgram } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

type Refusal = { readonly code: StartRefusedCode; readonly message: string };

async function refusal(starting: Promise<AsyncDisposable>): Promise<Refusal> {
  try {
    await (await starting)[Symbol.asyncDispose]();
  } catch (error) {
    assert.ok(error instanceof StartRefused, `not a StartRefused: ${String(error)}`);
    return { code: error.code, message: error.message };
  }
  return assert.fail("it has started");
}

async function finished(t: TestContext, words: readonly string[]) {
  const program = runProgram(t, words);
  const ended = await program.ended();
  return { stderr: program.stderr, ended };
}

describe("options of Gofka.start", () => {
  const wrong: readonly (readonly [unknown, string | RegExp])[] = [
    [{ datadir: "/d" }, "Gofka.start has no option datadir; did you mean dataDir?"],
    [{ data_dir: "/d" }, "Gofka.start has no option data_dir; did you mean dataDir?"],
    [{ dataDirectory: "/d" }, "Gofka.start has no option dataDirectory; did you mean dataDir?"],
    [{ worker: 2 }, "Gofka.start has no option worker; did you mean workers?"],
    [{ loglevel: "info" }, "Gofka.start has no option loglevel; did you mean logLevel?"],
    [{ nodes: 3 }, "Gofka.start has no option nodes; it is an option of Gofka.startCluster"],
    [{ colour: "red" }, "Gofka.start has no option colour"],
    [
      { "num.partitions": 3 },
      /no option num\.partitions; to set a broker setting, pass config: \{ "num\.part/,
    ],
    [{ hosts: "2" }, 'hosts must be an integer from 0 to 256, got "2"'],
    [{ workers: 1.5 }, "workers must be an integer from 0 to 256, got 1.5"],
    [{ workers: -1 }, "workers must be an integer from 0 to 256, got -1"],
    [{ workers: null }, "workers must be an integer from 0 to 256, got null"],
    [{ port: 70_000 }, "port must be an integer from 0 to 65535, got 70000"],
    [{ port: "any" }, 'port must be an integer from 0 to 65535, got "any"'],
    [{ dataDir: "" }, /^dataDir must be a directory path .*, got ""$/],
    [{ dataDir: null }, /^dataDir must be a directory path .*, got null$/],
    [
      { dataDir: "~/data" },
      /^dataDir: ~\/data: ~ and \$HOME aren't expanded here; write the full path$/,
    ],
    [{ config: ["a=b"] }, /^config must be an object of .* settings, got an array$/],
    [{ config: { "broker.rack": null } }, /^config: broker\.rack must be a string, .*, got null$/],
    [
      { config: { "broker.rack": {} } },
      /^config: broker\.rack must be a string, .*, got an object$/,
    ],
    [{ logLevel: "verbose" }, /^logLevel must be one of trace, .*, silent, got "verbose"$/],
    ["dataDir", 'Gofka.start expects an options object, got "dataDir"'],
    [null, "Gofka.start expects an options object, got null"],
  ];
  for (const [options, expected] of wrong) {
    it(`rejects ${JSON.stringify(options)}`, async () => {
      const { code, message } = await refusal(Gofka.start(options as GofkaOptions));
      assert.equal(code, "INVALID_OPTION");
      if (typeof expected === "string") assert.equal(message, expected);
      else assert.match(message, expected);
    });
  }

  it("are ignored if they are undefined", async () => {
    const options = { logLevel: "silent", port: undefined, config: { "node.id": undefined } };
    await using node = await Gofka.start(options as unknown as GofkaOptions);
    assert.ok(node.port > 0);
  });

  it("accept a port as a string, such as from an environment variable", async () => {
    const options = { logLevel: "silent", port: "0" } as unknown as GofkaOptions;
    await using node = await Gofka.start(options);
    assert.ok(node.port > 0);
  });

  it("cause a warning if they have no effect", async (t) => {
    const library = join(import.meta.dirname, "../../src/library/index.ts");
    const config = '{ "log.retention.ms": 5000, "log.retention.hours": 1 }';
    const program = `import { Gofka } from ${JSON.stringify(library)};
      await (await Gofka.start({ config: ${config} })).stop();`;
    const { stderr, ended } = await finished(t, ["--input-type=module", "--eval", program]);
    assert.equal(ended.code, 0, stderr);
    assert.match(stderr, /"level":"warn",.*"msg":"log\.retention\.hours has no effect/);
  });

  it("take values from config.providers", async (t) => {
    const scratch = scratchDirectory(t);
    writeFileSync(join(scratch, "more.properties"), `where=${join(scratch, "data")}\n`);
    const where = `\${file:${scratch}/more.properties:where}`;
    const config = { "config.providers": "file", "log.dirs": where };
    await using _ = await Gofka.start({ logLevel: "silent", config });
    assert.ok(existsSync(join(scratch, "data/meta.properties")));
  });
});

describe("options of Gofka.startCluster", () => {
  const wrong: readonly (readonly [unknown, StartRefusedCode, string | RegExp])[] = [
    [{ node: 3 }, "INVALID_OPTION", "Gofka.startCluster has no option node; did you mean nodes?"],
    [{ nodes: "3" }, "INVALID_OPTION", 'nodes must be a number, got "3"'],
    [{ nodes: 1.5 }, "INVALID_OPTION", "nodes must be between 1 and 5, got 1.5"],
    [{ workers: 1.5 }, "INVALID_OPTION", /^workers must be an integer/],
    [{ port: 9092 }, "INVALID_OPTION", /no option port; it is an option of Gofka\.start$/],
    [
      { config: { "node.id": 1 } },
      "INVALID_SETTING",
      /^node\.id can't be set, because the cluster sets it/,
    ],
  ];
  for (const [options, code, expected] of wrong) {
    it(`rejects ${JSON.stringify(options)}`, async () => {
      const found = await refusal(Gofka.startCluster(options as ClusterOptions));
      assert.equal(found.code, code);
      if (typeof expected === "string") assert.equal(found.message, expected);
      else assert.match(found.message, expected);
    });
  }
});

describe("the code of a refused start", () => {
  const quiet = { logLevel: "silent" } as const;

  it("distinguishes a port in use, a directory in use and an invalid setting", async (t) => {
    const dataDir = scratchDirectory(t);
    await using node = await Gofka.start({ ...quiet, dataDir });
    const codeOf = async (options: GofkaOptions) =>
      (await refusal(Gofka.start({ ...quiet, ...options }))).code;
    assert.equal(await codeOf({ port: node.port }), "PORT_IN_USE");
    assert.equal(await codeOf({ port: node.port, workers: 1 }), "PORT_IN_USE");
    assert.equal(await codeOf({ dataDir }), "DIRECTORY_IN_USE");
    assert.equal(await codeOf({ config: { "num.partition": 1 } }), "INVALID_SETTING");
    assert.equal(await codeOf({ config: { "log.retention.ms": 0 } }), "INVALID_SETTING");
  });

  it("is DIRECTORY_UNUSABLE for a directory with unrelated files", async (t) => {
    const dataDir = scratchDirectory(t);
    writeFileSync(join(dataDir, "photo.jpg"), "");
    const { code } = await refusal(Gofka.start({ ...quiet, dataDir }));
    assert.equal(code, "DIRECTORY_UNUSABLE");
  });
});
