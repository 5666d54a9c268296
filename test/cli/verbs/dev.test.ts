// `gofka dev` as a process.

import assert from "node:assert/strict";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, it } from "node:test";
import { TestClient } from "../../support/kafka-client.ts";
import { runGofka } from "../../support/node-process.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofka } from "./stage.ts";

const ready = /ready at (\S+?),? data.*Press Ctrl-C to stop\.\n$/s;

/**
 * Finds ports for two nodes and their controllers, below the range used by outgoing connections.
 */
async function freeRange(): Promise<number> {
  const isFree = (port: number): Promise<boolean> =>
    new Promise((resolve) => {
      const server = createServer().once("error", () => resolve(false));
      server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
    });
  for (let first = 21_000; first < 23_000; first += 20) {
    const free = await Promise.all([0, 1, 10, 11].map((offset) => isFree(first + offset)));
    if (free.every(Boolean)) return first;
  }
  assert.fail("no free ports");
}

describe("gofka dev", () => {
  it("creates the requested topics and advertises a reachable address", async (t) => {
    const node = runGofka(t, ["dev", "--topic", "orders:6", "--topic", "a.b"]);
    const [, address = ""] = await node.heard(ready);
    using client = new TestClient(address);
    const { topics, brokers } = await client.metadata(["orders", "a.b"]);
    const counts = new Map(topics.map(({ name, partitions }) => [name, partitions.length]));
    assert.deepEqual([counts.get("orders"), counts.get("a.b")], [6, 1]);
    assert.equal(
      `${brokers[0]!.host}:${brokers[0]!.port}`,
      address.replace("localhost", "127.0.0.1"),
    );
    node.signal("SIGINT");
    assert.equal((await node.ended()).code, 0);
  });

  it("serves the console and prints its address, unless that's turned off", async (t) => {
    const without = runGofka(t, ["dev", "--port", "0", "--no-console"]);
    const [, url = ""] = await runGofka(t, ["dev", "--port", "0"]).heard(/Console: (\S+)\n/);
    assert.match(url, /^http:\/\/127\.0\.0\.1:\d+\/console\/$/);
    assert.equal((await fetch(new URL("/health/ready", url))).status, 200);
    await without.heard(ready);
    assert.doesNotMatch(without.stdout, /Console/);
  });

  it("uses the next port if 9092 is taken, and says so", async (t) => {
    const first = runGofka(t, ["dev"]);
    const [, one = ""] = await first.heard(ready);
    const second = runGofka(t, ["dev"]);
    const [, other = ""] = await second.heard(ready);
    const [lower, higher] = [one, other].map((address) => Number(address.split(":").at(-1)));
    assert.ok(higher! > lower!);
    await second.heard(/port 9092 is in use/);
    // The suggested commands include the actual port.
    await second.heard(new RegExp(`gofka consume greetings -b ${other}\\n`));
    const port = String(lower);
    const third = runGofka(t, ["dev", "--port", port]);
    await third.heard(/in use/);
    assert.equal((await third.ended()).code, 1);
  });

  it("names its address in the suggested commands if a profile would apply", async (t) => {
    const node = runGofka(t, ["dev"], { env: { GOFKA_PROFILE: "prod" } });
    await node.heard(ready);
    assert.match(node.stdout, /gofka produce greetings -b localhost:\d+\n/);
  });

  it("restarts several nodes from their data directory", async (t) => {
    const port = await freeRange();
    const words = ["dev", "--nodes", "2", "--topic", "kept", "--data-dir"];
    const folder = join(scratchDirectory(t), "data");
    for (const round of [1, 2]) {
      const nodes = runGofka(t, [...words, folder, "--port", String(port)]);
      const [, addresses = ""] = await nodes.heard(ready);
      assert.equal(addresses, `127.0.0.1:${port},127.0.0.1:${port + 1}`);
      using client = new TestClient(addresses.split(",")[1]!);
      const [topic] = (await client.metadata(["kept"])).topics;
      assert.equal(topic!.partitions[0]!.replicaNodes.length, 2);
      await client.produce("kept", 0, [`round ${round}`]);
      const wanted = round === 1 ? ["round 1"] : ["round 1", "round 2"];
      assert.deepEqual(await client.values("kept", 0), wanted);
      nodes.signal("SIGTERM");
      assert.equal((await nodes.ended()).code, 0);
    }
    const other = await gofka(`${words.join(" ")} ${folder} --port ${port + 1}`);
    assert.equal(other.code, 1);
    assert.match(other.err, new RegExp(`uses ports starting at ${port}; omit --port`));
  });

  it("picks free ports for several nodes with --port 0", async (t) => {
    const nodes = runGofka(t, ["dev", "--nodes", "2", "--port", "0"]);
    const [, addresses = ""] = await nodes.heard(ready);
    const ports = addresses.split(",").map((address) => Number(address.split(":").at(-1)));
    assert.ok(ports.length === 2 && ports.every((each) => each > 1024), addresses);
    assert.doesNotMatch(nodes.stderr, /in use/);
    nodes.signal("SIGTERM");
    assert.equal((await nodes.ended()).code, 0);
  });

  it("advertises the address from --advertise", async (t) => {
    const node = runGofka(t, ["dev", "--advertise", "kafka.test:19092"]);
    const [, address = ""] = await node.heard(ready);
    using client = new TestClient(address);
    const [broker] = (await client.metadata([])).brokers;
    assert.deepEqual([broker!.host, broker!.port], ["kafka.test", 19_092]);
  });

  it("rejects invalid options", async () => {
    const wrong: readonly (readonly [string, RegExp])[] = [
      ["dev --nodes 9", /--nodes must be an integer from 1 to 5/],
      ["dev --topic orders:many", /partition count of --topic orders must be an integer/],
      ["dev --nodes 3 --advertise x", /--advertise only works with one node/],
      ["dev --set nonsense", /--set must be KEY=VALUE/],
    ];
    for (const [line, pattern] of wrong) {
      const { code, err } = await gofka(line);
      assert.equal(code, 2);
      assert.match(err, pattern);
    }
  });
});
