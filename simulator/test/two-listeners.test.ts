// A simulated node with two listeners advertises the one that the client connected to.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import { SimClock, SimWall } from "../src/twins/clock.ts";
import { calmDisk, SimDisk } from "../src/twins/disk.ts";
import { Life } from "../src/core/life.ts";
import { calmNetwork, SimNetwork } from "../src/twins/network.ts";
import { SimPeerNetwork } from "../src/twins/peers.ts";
import { SimRandom } from "../src/twins/random.ts";
import { Scheduler } from "../src/core/scheduler.ts";
import { SimNode } from "../src/worlds/sim-node.ts";
import { SimMachine, SimSockets } from "../src/twins/sockets.ts";

const metadataApi = { request: MetadataRequest, response: MetadataResponse };

/** Returns the address that the node advertises on each of the ports. */
function told(seed: number, ports: readonly number[]): string[] {
  const scheduler = new Scheduler(seed);
  const network = new SimNetwork(scheduler, calmNetwork);
  const machines = new Map(
    ["node", "desk"].map((name) => [name, new SimMachine(network, name)] as const),
  );
  const wall = new SimWall(1_700_000_000_000);
  const resolved = resolveBrokerSettings({
    listeners: "PLAINTEXT://node:9092,OUTSIDE://:9192",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT",
    "log.dirs": "/data",
  });
  assert.ok("settings" in resolved);
  const disk = new SimDisk(scheduler.stream("disk"), calmDisk);
  const peers = new SimPeerNetwork(network);
  const node = new SimNode(
    { scheduler, machine: machines.get("node")!, machines, peers, disk, wall },
    { config: resolved.settings, workers: 3, timerLatenessMs: 0.1, bug: undefined },
    { failed: (reason) => assert.fail(reason), logged: () => {}, workerStarts: () => {} },
  );
  node.start();
  assert.ok(scheduler.runUntil(() => node.state === "up", 60_000));
  const life = new Life(scheduler, "desk");
  const clock = new SimClock(life, wall, scheduler.stream("clock"), 0.1);
  const sockets = new SimSockets(life, machines.get("desk")!, machines);
  const random = new SimRandom(scheduler.stream("random"));
  return ports.map((port) => {
    const bootstrap = [{ host: "node", port }];
    const cluster = new Cluster({ sockets, clock, random }, { bootstrap });
    let heard = "";
    cluster.callAny(metadataApi, { topics: [], allowAutoTopicCreation: false }, (outcome) => {
      const [broker] = outcome.ok ? outcome.value.brokers : [];
      heard = `${broker?.host}:${broker?.port}`;
    });
    assert.ok(scheduler.runUntil(() => heard !== "", 60_000));
    cluster.close();
    return heard;
  });
}

describe("a simulated node with two listeners", () => {
  it("advertises the listener that the client used, even without port sharing", () => {
    for (let seed = 1; seed <= 8; seed++) {
      assert.deepEqual(told(seed, [9092, 9192]), ["node:9092", "node:9192"], `seed ${seed}`);
    }
  });
});
