// The addresses that a cluster advertises to clients, and nodes that connect over IPv6.

import { strict as assert } from "node:assert";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { hasIpv6 } from "../support/ipv6.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { freePorts } from "../support/node-cluster.ts";
import type { Program } from "../support/node-process.ts";
import { runGofka } from "../support/node-process.ts";
import { scratchDirectory } from "../support/scratch.ts";

type Settings = Readonly<Record<string, string>>;

async function twoNodes(
  t: TestContext,
  controllerHost: string,
  listenersOf: (at: number) => Settings & { readonly listeners: string },
): Promise<Program[]> {
  const scratch = scratchDirectory(t);
  const ports = await freePorts(2);
  const voters = ports.map((port, at) => `${at + 1}@${controllerHost}:${port}`).join();
  const nodes = ports.map((port, at) => {
    const { listeners, ...more } = listenersOf(at);
    const settings = {
      "node.id": String(at + 1),
      "controller.quorum.voters": voters,
      "controller.listener.names": "CONTROLLER",
      listeners: `${listeners},CONTROLLER://${controllerHost}:${port}`,
      "log.dirs": join(scratch, String(at)),
      ...more,
    };
    const words = Object.entries(settings).flatMap(([key, value]) => ["--set", `${key}=${value}`]);
    return runGofka(t, ["start", "--workers", "0", ...words]);
  });
  await Promise.all(nodes.map((node) => node.ready()));
  return nodes;
}

async function brokersAt(address: string): Promise<string[]> {
  using client = new TestClient(address);
  let brokers: readonly { nodeId: number; host: string; port: number }[] = [];
  await until("both nodes are advertised", async () => {
    ({ brokers } = await client.metadata([]));
    return brokers.length === 2;
  });
  return brokers.toSorted((a, b) => a.nodeId - b.nodeId).map(({ host, port }) => `${host}:${port}`);
}

describe("a cluster whose nodes have two listeners each", () => {
  it("advertises all nodes on the listener that the client connected to", async (t) => {
    const inside = await freePorts(2);
    const outside = await freePorts(2);
    await twoNodes(t, "127.0.0.1", (at) => ({
      listeners: `PLAINTEXT://127.0.0.1:${inside[at]},PLAINTEXT_HOST://127.0.0.1:${outside[at]}`,
      "advertised.listeners": `PLAINTEXT://localhost:${inside[at]},PLAINTEXT_HOST://127.0.0.1:${outside[at]}`,
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
      "inter.broker.listener.name": "PLAINTEXT",
    }));
    for (const at of [0, 1]) {
      assert.deepEqual(
        await brokersAt(`127.0.0.1:${inside[at]}`),
        inside.map((port) => `localhost:${port}`),
      );
      assert.deepEqual(
        await brokersAt(`127.0.0.1:${outside[at]}`),
        outside.map((port) => `127.0.0.1:${port}`),
      );
    }
  });
});

describe("a cluster whose controllers don't use 127.0.0.1", () => {
  for (const host of ["[::1]", "LOCALHOST"]) {
    it(`forms at ${host}`, async (t) => {
      if (host.includes(":") && !hasIpv6) return t.diagnostic("NOT RUN: IPv6 is off here");
      const nodes = await twoNodes(t, host, () => ({ listeners: "PLAINTEXT://127.0.0.1:0" }));
      for (const node of nodes) {
        assert.match(node.stdout, /of 2 voters; node [12] leads/);
        assert.equal((await brokersAt(await node.ready())).length, 2);
      }
    });
  }
});
