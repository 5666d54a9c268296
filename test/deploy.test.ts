// Checks the commands, settings, ports and systemd unit in deploy/ against what a node accepts.

import { strict as assert } from "node:assert";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { parseArguments } from "../src/cli/arguments.ts";
import type { BrokerSettings } from "../src/config/broker-config.ts";
import { resolveBrokerSettings } from "../src/config/broker-config.ts";
import type { ListenerSettings } from "../src/config/listeners.ts";
import { parseProperties } from "../protocol/src/properties/server-properties.ts";
import { isOwnName } from "../src/http/server.ts";
import { Routes } from "../src/http/route.ts";
import { healthRoutes } from "../src/http/routes/health.ts";
import { Authority } from "./support/authority.ts";
import { scratchDirectory } from "./support/scratch.ts";

const read = (name: string): string =>
  readFileSync(join(import.meta.dirname, "../deploy", name), "utf8");

function settingsOf(text: string): BrokerSettings {
  const parsed = parseProperties(text);
  assert.ok("properties" in parsed, JSON.stringify(parsed));
  const resolved = resolveBrokerSettings(parsed.properties);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  assert.deepEqual(resolved.warnings, []);
  return resolved.settings;
}

/** Parses lists written as `name: ["a", "b"]`. */
function listsOf(text: string, name: string): string[][] {
  const found = [...text.matchAll(new RegExp(`^ *${name}: (\\[.*\\])$`, "gm"))];
  return found.map(([, list]) => JSON.parse(list!) as string[]);
}

const compose = read("compose.yaml");

describe("deploy/compose.yaml", () => {
  it("starts a three-node cluster in which each node advertises its published port", () => {
    const commands = listsOf(compose, "command");
    assert.equal(commands.length, 3);
    const ids = commands.map((command, at) => {
      const parsed = parseArguments(command);
      assert.ok(parsed.command === "start", JSON.stringify(parsed));
      const volumes = listsOf(compose, "volumes")[at]!;
      const own = volumes.map((volume) => volume.split(":"));
      const mounted = own.find(([, inside]) => inside === parsed.propertiesFile);
      const settings = settingsOf(read(mounted![0]!.slice(2)));
      assert.ok(own.some(([, inside]) => inside === settings.logDirectory));
      const [published, inside] = listsOf(compose, "ports")[at]![0]!.split(":").map(Number);
      const [{ host, port, advertised }] = settings.listeners as [ListenerSettings];
      assert.deepEqual([host, port, advertised?.port], ["::", inside, published]);
      const { interBrokerListener } = settings.replication;
      const between = settings.listeners.find(({ name }) => name === interBrokerListener);
      // The address advertised to clients isn't reachable from inside a container.
      assert.equal(between?.advertised?.port, between?.port);
      assert.match(compose, new RegExp(`^  ${between?.advertised?.host}:$`, "m"));
      const { voters, listen } = settings.quorum;
      const voter = voters.find(({ nodeId }) => nodeId === settings.nodeId)!;
      assert.match(compose, new RegExp(`^  ${voter.host}:$`, "m"));
      assert.deepEqual(listen, { host: "::", port: voter.port });
      return settings.quorum.clusterId;
    });
    assert.equal(new Set(ids).size, 1);
  });

  it("builds the image in one service and uses it in all", () => {
    assert.equal(compose.match(/^ +build:$/gm)?.length, 1);
    assert.equal(compose.match(/^ +image: gofka\n(?: +#.*\n)* +pull_policy: never$/gm)?.length, 1);
  });
});

/** Node exits immediately if NODE_OPTIONS has an option that isn't allowed there. */
function assertNodeTakes(options: string | undefined): void {
  assert.ok(options);
  const env = { ...process.env, NODE_OPTIONS: options };
  const { status, stderr } = spawnSync(process.execPath, ["-e", ""], { env, encoding: "utf8" });
  assert.equal(status, 0, stderr);
}

/** Returns the health check URLs in a file. */
function healthUrls(text: string): readonly URL[] {
  return [...text.matchAll(/http:\/\/127\.0\.0\.1:\d+\/health\/\w+/g)].map(([url]) => new URL(url));
}

function assertAnswers(text: string, { http }: BrokerSettings): void {
  const urls = healthUrls(text);
  assert.ok(urls.length > 0);
  const routes = new Routes(healthRoutes);
  for (const { port, pathname } of urls) {
    assert.equal(Number(port), http?.port);
    assert.ok("route" in routes.find("GET", pathname), pathname);
  }
}

/** Serves HTTPS with a certificate that a health check has no reason to trust. */
async function serveHttps(t: TestContext, status: () => number): Promise<number> {
  const authority = await Authority.create(scratchDirectory(t));
  const pem = readFileSync(await authority.sign("node"));
  const server = createHttpsServer({ key: pem, cert: pem }, (_, answer) => {
    answer.writeHead(status()).end("why");
  });
  t.after(() => server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

describe("deploy/Dockerfile", () => {
  /** Runs the health check against these ports, and returns its exit code. */
  async function judge(httpPort: number, port: number): Promise<number> {
    const [, words] = /^HEALTHCHECK[^[]*(\[.*\])$/m.exec(read("Dockerfile"))!;
    const [, flag, program] = JSON.parse(words!) as string[];
    const here = program!.replace("9092", String(port)).replace(":9404", `:${httpPort}`);
    return (await once(spawn(process.execPath, [flag!, here]), "exit"))[0] as number;
  }

  it("checks health on the node's HTTP port", () => {
    const files = ["container", "node-1", "node-2", "node-3"];
    for (const name of files)
      assertAnswers(read("Dockerfile"), settingsOf(read(`${name}.properties`)));
  });

  it("accepts scrapes addressed to the container's name", () => {
    const names = { container: "gofka", "node-1": "gofka-1" };
    for (const [file, name] of Object.entries(names)) {
      assert.ok(isOwnName(`${name}:9404`, settingsOf(read(`${file}.properties`)).http!), name);
    }
  });

  it("falls back to a connection check if there is no health endpoint", async () => {
    let status = 200;
    const health = createHttpServer((_, answer) => answer.writeHead(status).end("why")).listen(0);
    const clients = createServer((socket) => socket.end()).listen(0);
    const [httpPort, port] = [health, clients].map(
      (server) => (server.address() as AddressInfo).port,
    ) as [number, number];
    assert.equal(await judge(httpPort, port), 0);
    status = 503;
    assert.equal(await judge(httpPort, port), 1);
    health.close();
    assert.equal(await judge(httpPort, port), 0);
    clients.close();
    assert.equal(await judge(httpPort, port), 1);
  });

  it("checks health over HTTPS if the port serves that", async (t) => {
    let status = 200;
    const port = await serveHttps(t, () => status);
    assert.equal(await judge(port, port), 0);
    status = 503;
    assert.equal(await judge(port, port), 1);
  });

  it("sets valid NODE_OPTIONS", () => {
    assertNodeTakes(/^ENV NODE_OPTIONS=(.*)$/m.exec(read("Dockerfile"))?.[1]);
  });

  it("starts a node that can be reached from outside, and keeps its data in the volume", () => {
    const dockerfile = read("Dockerfile");
    const [, words] = /^CMD (\[.*\])$/m.exec(dockerfile)!;
    const parsed = parseArguments(JSON.parse(words!) as string[]);
    assert.ok(parsed.command === "start" && parsed.readsEnvironment);
    const [, name, inside] = /^COPY deploy\/(\S+) (\S+)$/m.exec(dockerfile)!;
    assert.equal(parsed.propertiesFile, inside);
    const settings = settingsOf(read(name!));
    const [{ host, port, advertised }] = settings.listeners as [ListenerSettings];
    assert.deepEqual([host, port], ["::", 9092]);
    assert.deepEqual(advertised, { host: "localhost", port: 9092 });
    assert.match(dockerfile, new RegExp(`^VOLUME ${settings.logDirectory}$`, "m"));
    assert.match(dockerfile, /^EXPOSE 9092\b/m);
  });
});

describe("deploy/helm/gofka", () => {
  const chart = join(import.meta.dirname, "../deploy/helm/gofka");
  const hasHelm = spawnSync("helm", ["version"]).status === 0;

  it("has valid settings for voters and for additional nodes", (t) => {
    const template = read("helm/gofka/templates/settings.yaml");
    const lines = /server\.properties: \|\n((?: {4}.*\n)*)/.exec(template)![1]!.split("\n");
    const fixed = lines.filter((line) => !line.includes("{{")).map((line) => line.trim());
    const nodes = read("helm/gofka/templates/nodes.yaml");
    const [, command] = /- sh\n +- -c\n +- >-\n((?: {14}.*\n)+)/.exec(nodes)!;
    const program = command!.replace("{{ int .Values.voters }}", "3").replaceAll(/\n */g, " ");
    const stub = join(scratchDirectory(t), "gofka");
    writeFileSync(
      stub,
      '#!/bin/sh\necho "process.roles=${KAFKA_PROCESS_ROLES:-broker,controller}"\n',
    );
    chmodSync(stub, 0o755);
    for (const id of [0, 2, 3]) {
      const env = { PATH: `${dirname(stub)}:${process.env["PATH"]}`, KAFKA_NODE_ID: String(id) };
      const { stdout: roles } = spawnSync("sh", ["-c", program], { env, encoding: "utf8" });
      const own = [`node.id=${id}`, roles, "controller.quorum.voters=0@a:1,1@b:1,2@c:1"];
      const { http } = settingsOf([...fixed, ...own].join("\n"));
      assert.deepEqual([http?.port, http?.api], [9404, null]);
    }
  });

  it("accepts scrapes addressed to its pods and their service", { skip: !hasHelm }, () => {
    const own = ["--set", String.raw`settings.gofka\.http\.names=own.example`];
    const words = ["template", "log", chart, "--namespace", "shop", ...own];
    const { stdout } = spawnSync("helm", words, { encoding: "utf8" });
    const names = /KAFKA_GOFKA_HTTP_NAMES\n +value: "(.*)"/.exec(stdout)?.[1]?.split(",") ?? [];
    const pod = "$(POD_NAME).log-nodes.shop.svc.cluster.local";
    for (const name of ["log-nodes", "log-nodes.shop", pod, "own.example"]) {
      assert.ok(names.includes(name), name);
    }
  });

  it("probes and scrapes over HTTPS if the port serves that", { skip: !hasHelm }, () => {
    const schemesOf = (...own: readonly string[]) => {
      const words = ["template", "log", chart, "--set", "monitoring.podMonitor=true", ...own];
      return spawnSync("helm", words, { encoding: "utf8" }).stdout.match(/(?<=scheme: )\w+/g);
    };
    const secured = schemesOf("--set", String.raw`settings.gofka\.http\.tls\.listener=SSL`);
    assert.deepEqual(secured, ["HTTPS", "HTTPS", "HTTPS", "https"]);
    assert.deepEqual(schemesOf(), ["HTTP", "HTTP", "HTTP"]);
  });

  it("passes helm lint and helm template", { skip: !hasHelm }, () => {
    const all = ["--set", "monitoring.podMonitor=true,monitoring.rules=true"];
    for (const words of [
      ["lint", "--strict", chart],
      ["template", "log", chart, ...all],
    ]) {
      const { status, stdout, stderr } = spawnSync("helm", words, { encoding: "utf8" });
      assert.equal(status, 0, stdout + stderr);
    }
  });
});

describe("deploy/gofka.service", () => {
  /**
   * Runs the unit's ExecStartPost for a node with these settings and this pid, and returns its exit
   * code.
   */
  async function awaitStart(t: TestContext, settings: string, pid: number): Promise<number | null> {
    const [, lines] = /^ExecStartPost=\/usr\/bin\/env node -e '([^']*)'$/m.exec(
      read("gofka.service"),
    )!;
    const file = join(scratchDirectory(t), "server.properties");
    writeFileSync(file, settings);
    const program = lines!.replaceAll("\\\n", " ").replace("/etc/gofka/server.properties", file);
    assert.doesNotMatch(program, /[\\%$]/, "systemd would expand this");
    const env = { ...process.env, MAINPID: String(pid) };
    const waiting = spawn(process.execPath, ["-e", program], { env, timeout: 20_000 });
    return (await once(waiting, "exit"))[0] as number | null;
  }

  const isLinux = process.platform === "linux";
  it(
    "finishes starting once the node responds on its configured address",
    { skip: !isLinux },
    async (t) => {
      const asked: (string | undefined)[] = [];
      const health = createHttpServer(({ url }, answer) => {
        asked.push(url);
        answer.end();
      });
      health.listen(0, "127.0.0.2");
      await once(health, "listening");
      const { port } = health.address() as AddressInfo;
      const settings = `node.id=1\ngofka.http.host=127.0.0.2\ngofka.http.port=${port}\n`;
      assert.equal(await awaitStart(t, settings, process.pid), 0);
      health.close();
      const routes = new Routes(healthRoutes);
      assert.deepEqual(
        asked.map((path) => "route" in routes.find("GET", path!)),
        [true],
      );
    },
  );

  it("finishes starting once the node responds over HTTPS", async (t) => {
    const port = await serveHttps(t, () => 200);
    const settings = `gofka.http.port=${port}\ngofka.http.tls.listener=SSL\n`;
    assert.equal(await awaitStart(t, settings, process.pid), 0);
  });

  it("fails if the node has exited, and doesn't wait for a node without HTTP", async (t) => {
    const ended = spawn(process.execPath, ["-e", ""]);
    await once(ended, "exit");
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    server.close();
    assert.equal(await awaitStart(t, `gofka.http.port=${port}\n`, ended.pid!), 1);
    assert.equal(await awaitStart(t, "# gofka.http.port=9404\n", ended.pid!), 0);
  });

  it("allows the audit log directory that the documentation uses", () => {
    const security = readFileSync(join(import.meta.dirname, "../docs/SECURITY.md"), "utf8");
    const [, directory] = /gofka\.audit\.dir=\/var\/log\/(\S+?)`/.exec(security)!;
    assert.match(read("gofka.service"), new RegExp(`^LogsDirectory=${directory}$`, "m"));
  });

  it("starts a node with valid settings", () => {
    const [, line] = /^ExecStart=\/usr\/bin\/env gofka (.*)$/m.exec(read("gofka.service"))!;
    const parsed = parseArguments(line!.split(" "));
    assert.ok(parsed.command === "start");
    assert.equal(parsed.propertiesFile, "/etc/gofka/server.properties");
    const text = read("server.properties");
    assert.equal(settingsOf(text).quorum.tls, null);
    const secured = settingsOf(text.replaceAll(/^# (?=[a-z.]+=)/gm, ""));
    const key = { file: "/etc/gofka/node.pem", password: null };
    assert.deepEqual(secured.quorum.tls?.key, key);
  });

  it("includes settings for a single node that only listens locally", () => {
    const { quorum, listeners, logDirectory } = settingsOf(read("single-node.properties"));
    assert.equal(quorum.voters.length, 1);
    assert.deepEqual(
      listeners.map(({ host }) => host),
      ["127.0.0.1"],
    );
    assert.ok(read("gofka.service").includes(`--data-dir ${logDirectory}\n`));
  });

  it("sets valid NODE_OPTIONS", () => {
    assertNodeTakes(/^Environment=NODE_OPTIONS=(.*)$/m.exec(read("gofka.service"))?.[1]);
  });

  it("stops restarting a node that keeps failing at startup", () => {
    const unit = read("gofka.service");
    const numberOf = (name: string): number =>
      Number(new RegExp(`^${name}=(\\d+)$`, "m").exec(unit)?.[1]);
    const startSeconds = 5;
    const untilLimitSeconds = numberOf("StartLimitBurst") * (numberOf("RestartSec") + startSeconds);
    assert.ok(untilLimitSeconds < numberOf("StartLimitIntervalSec"));
  });

  const verify = "/usr/bin/systemd-analyze";
  const isThere = spawnSync(verify, ["--version"]).status === 0;
  it("passes systemd-analyze verify", { skip: !isThere }, (t) => {
    const unit = join(scratchDirectory(t), "gofka.service");
    copyFileSync(join(import.meta.dirname, "../deploy/gofka.service"), unit);
    const { stderr } = spawnSync(verify, ["verify", unit], { encoding: "utf8" });
    const complaints = stderr.split("\n").filter((line) => line.includes("gofka.service:"));
    assert.deepEqual(complaints, []);
  });
});
