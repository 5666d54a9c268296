// Where a node listens on different operating systems, and what it advertises to clients.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import { describe, it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { tcpSockets } from "../../src/net/sockets.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../protocol/src/kafka/messages/10-find-coordinator.ts";
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from "../../protocol/src/kafka/messages/60-describe-cluster.ts";
import { hasIpv6 } from "../support/ipv6.ts";
import { listenersOn } from "../support/kernel-listeners.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { freePorts } from "../support/node-cluster.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

const preload = join(import.meta.dirname, "../support/systems/other-system.cjs");
const coordinatorApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
const clusterApi = { request: DescribeClusterRequest, response: DescribeClusterResponse };

describe("several worker threads behind one listener", () => {
  for (const platform of ["darwin", "win32", "linux"]) {
    it(`are all used: ${platform}`, async (t) => {
      const node = runGofka(
        t,
        ["start", "--port", "0", "--workers", "2", "--data-dir", join(scratchDirectory(t), "data")],
        { nodeOptions: ["--require", preload], env: { GOFKA_TEST_PLATFORM: platform } },
      );
      const address = await node.ready();
      using client = new TestClient(address);
      await client.createTopic("spread", 6);
      for (let partition = 0; partition < 6; partition++) {
        await client.produce("spread", partition, [`to ${partition}`]);
        assert.deepEqual(await client.values("spread", partition), [`to ${partition}`]);
      }
      if (process.platform === "linux") {
        assert.equal(listenersOn(Number(address.split(":").at(-1))), 1);
      }
      node.signal("SIGTERM");
      assert.equal((await node.ended()).code, 0);
    });
  }
});

describe("two nodes that start on the same port at the same time", () => {
  it("don't share it, even with several workers: one starts and the other fails", async (t) => {
    const scratch = scratchDirectory(t);
    for (let round = 0; round < 5; round++) {
      const [port] = await freePorts(1);
      const start = (name: string) =>
        runGofka(t, [
          ...["start", "--port", String(port), "--workers", "2"],
          ...["--data-dir", join(scratch, `${name}${round}`)],
        ]);
      const nodes = [start("a"), start("b")];
      const ends = await Promise.all(
        nodes.map(async (node) => {
          await node.heard(/ready at|it is in use/);
          return node.stdout.includes("ready at") ? "serves" : (await node.ended()).code;
        }),
      );
      assert.deepEqual(new Set(ends), new Set(["serves", 1]), `round ${round}`);
      for (const node of nodes) if (!node.hasEnded) node.signal("SIGKILL");
      await Promise.all(nodes.map((node) => node.ended()));
    }
  });
});

/** The listener setup of the Docker Compose files that come with Kafka's images. */
async function composeSettings() {
  const [inside, outside] = (await freePorts(2)) as [number, number];
  const settings = {
    listeners: `PLAINTEXT://127.0.0.1:${inside},PLAINTEXT_HOST://127.0.0.1:${outside}`,
    "advertised.listeners": `PLAINTEXT://localhost:${inside},PLAINTEXT_HOST://127.0.0.1:${outside}`,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
    "inter.broker.listener.name": "PLAINTEXT",
  };
  return { settings, inside, outside };
}

/** Collects the broker's address from every API that reports it. */
async function advertisedTo(client: TestClient): Promise<string[]> {
  const { brokers } = await client.metadata([]);
  const { brokers: described } = await client.ask(clusterApi, {
    includeClusterAuthorizedOperations: false,
  });
  let coordinators: readonly { host: string; port: number }[] = [];
  await until("the offsets topic exists", async () => {
    const found = await client.ask(coordinatorApi, { keyType: 0, coordinatorKeys: ["g"] });
    ({ coordinators } = found);
    return found.coordinators[0]!.errorCode === 0;
  });
  return [...brokers, ...coordinators, ...described].map(({ host, port }) => `${host}:${port}`);
}

describe("a node with two listeners", () => {
  for (const workers of [0, 2]) {
    it(`advertises the listener that the client connected to, with ${workers} worker threads`, async () => {
      const { settings, inside, outside } = await composeSettings();
      await using node = await Gofka.start({ workers, logLevel: "silent", config: settings });
      assert.equal(node.bootstrapServers, `127.0.0.1:${inside}`);
      const places = [
        [inside, `localhost:${inside}`],
        [outside, `127.0.0.1:${outside}`],
      ] as const;
      for (const [port, expected] of places) {
        using client = new TestClient(`127.0.0.1:${port}`);
        assert.deepEqual(new Set(await advertisedTo(client)), new Set([expected]));
      }
    });
  }
});

describe("a node that listens on localhost", () => {
  it("accepts both IPv4 and IPv6 connections", async (t) => {
    if (!hasIpv6) return t.diagnostic("NOT RUN: IPv6 is off here");
    await using node = await Gofka.start({
      workers: 2,
      logLevel: "silent",
      config: { listeners: "PLAINTEXT://localhost:0" },
    });
    for (const host of ["127.0.0.1", "[::1]", "localhost"]) {
      using client = new TestClient(`${host}:${node.port}`);
      assert.equal((await client.metadata([])).brokers[0]!.host, "localhost");
    }
  });
});

describe("a node that advertises the host at which it was reached", () => {
  it("gives each client the host that it connected to, in every API", async (t) => {
    if (process.platform !== "linux") return t.diagnostic("NOT RUN: 127.0.0.2 is unavailable");
    await using node = await Gofka.start({
      logLevel: "silent",
      config: { listeners: "PLAINTEXT://:0", "gofka.advertise.reached.host": true },
    });
    for (const host of ["127.0.0.1", "127.0.0.2"]) {
      using client = new TestClient(`${host}:${node.port}`);
      assert.deepEqual(new Set(await advertisedTo(client)), new Set([`${host}:${node.port}`]));
    }
  });
});

describe("a node that listens on all interfaces", () => {
  it("advertises the machine's name", async () => {
    const { name } = await new Promise<{ name: string }>((resolve) =>
      tcpSockets.machineName(resolve),
    );
    await using node = await Gofka.start({
      logLevel: "silent",
      config: { listeners: "PLAINTEXT://:0" },
    });
    assert.equal(node.host, "127.0.0.1");
    using client = new TestClient(node.bootstrapServers);
    const [broker] = (await client.metadata([])).brokers;
    assert.deepEqual([broker!.host, broker!.port], [name, node.port]);
  });

  it("also starts without IPv6, including its controller", async (t) => {
    const settings = [
      "listeners=PLAINTEXT://:0,LOCAL://localhost:0,CONTROLLER://:0",
      "controller.listener.names=CONTROLLER",
      "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,LOCAL:PLAINTEXT",
      `log.dirs=${join(scratchDirectory(t), "data")}`,
    ];
    const node = runGofka(
      t,
      ["start", "--workers", "2", ...settings.flatMap((setting) => ["--set", setting])],
      { nodeOptions: ["--require", preload], env: { GOFKA_TEST_NO_IPV6: "1" } },
    );
    using client = new TestClient(await node.ready());
    assert.equal((await client.metadata([])).brokers.length, 1);
    assert.match(
      node.stdout + node.stderr,
      /"host":"0\.0\.0\.0","port":\d+,"msg":"listening for other nodes"/,
    );
  });
});
