// A simulated node with two data directories on separate disks, one of which hangs or fails.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import type { DeliveryReport } from "../../clients/node/src/producer-batch.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { SimulatedNode, simulatedAddress } from "../../test/support/simulated-node.ts";

const TOPIC = "orders";
const SECOND = "/second";
/** Half of this exceeds the number of syncs that one worker has in flight. */
const PARTITIONS = 12;
const all = Array.from({ length: PARTITIONS }, (_, index) => index);
/** Partitions in the second directory. */
const odd = all.filter((index) => index % 2 === 1);

/** The topic's even partitions are in the first directory, the odd ones in the second. */
class World {
  readonly sim: SimulatedNode;
  /** Each disk gets its own connection, because responses on a connection arrive in request order. */
  private readonly producers: readonly Producer[];

  constructor(workers: number) {
    const resolved = resolveBrokerSettings({
      "node.id": "1",
      listeners: "PLAINTEXT://node:9092",
      "log.dirs": `/first,${SECOND}`,
    });
    assert.ok("settings" in resolved);
    this.sim = new SimulatedNode(7, resolved.settings, workers);
    const bootstrap = [simulatedAddress];
    const clusters = ["first", "second"].map(
      (clientId) => new Cluster(this.sim.ports, { bootstrap, clientId, requestTimeoutMs: 60_000 }),
    );
    this.producers = clusters.map((cluster) => new Producer(cluster, { attemptsMax: 5 }));
    let created = false;
    new Admin(clusters[0]!).createTopics(
      [{ name: TOPIC, partitions: PARTITIONS, configs: {} }],
      (outcome) => {
        created = outcome.ok && outcome.value.topics[0]!.errorCode === 0;
      },
    );
    this.sim.until("the topic is created", () => created);
    for (const index of all) this.mustBeTaken(index);
  }

  /** Sends a record. The returned object receives its result and latency. */
  send(index: number): { delivery?: DeliveryReport; afterMs?: number } {
    const sent: { delivery?: DeliveryReport; afterMs?: number } = {};
    const sentMs = this.sim.scheduler.nowMs();
    const record = { value: Buffer.from("value"), timestampMs: 1_700_000_000_000 };
    this.producers[index % 2]!.send(TOPIC, index, record, (delivery) => {
      sent.delivery = delivery;
      sent.afterMs = this.sim.scheduler.nowMs() - sentMs;
    });
    return sent;
  }

  mustBeTaken(index: number): number {
    const sent = this.send(index);
    this.sim.until(`partition ${index} answers`, () => sent.delivery !== undefined);
    assert.equal(sent.delivery?.kind, "ok", JSON.stringify(sent.delivery));
    return sent.afterMs!;
  }

  p99(index: number): number {
    const times = Array.from({ length: 200 }, () => this.mustBeTaken(index));
    return times.sort((a, b) => a - b)[197]!;
  }
}

for (const workers of [1, 2]) {
  describe(`a node with two disks and ${workers} worker(s)`, () => {
    for (const syncsAlone of [true, false]) {
      const what = syncsAlone ? "whose syncs hang" : "that hangs";
      it(`doesn't let a disk ${what} delay partitions on the other`, () => {
        const world = new World(workers);
        const quiet = world.p99(0);
        world.sim.disk.standsStill = { below: SECOND, syncsAlone };
        const stuck = odd.map((index) => world.send(index));
        world.sim.scheduler.runFor(50);
        const meanwhile = world.p99(0);
        assert.ok(meanwhile <= 3 * quiet, `p99 ${quiet} -> ${meanwhile} ms`);
        assert.ok(stuck.every(({ delivery }) => delivery === undefined));
        world.sim.disk.standsStill = null;
        const isTaken = (): boolean => stuck.every(({ delivery }) => delivery?.kind === "ok");
        world.sim.until("the others are answered", isTaken);
      });
    }

    it("takes a failed disk's partitions offline until the disk is back and the node restarts", () => {
      const world = new World(workers);
      world.sim.disk.failsBelow = SECOND;
      const lost = world.send(1);
      world.sim.until("it is refused", () => lost.delivery !== undefined);
      assert.notEqual(lost.delivery?.kind, "ok");
      // Long enough for the broker to detect that the whole directory failed.
      world.sim.scheduler.runFor(5_000);
      const neighbour = world.send(3);
      world.sim.until("its neighbor is rejected", () => neighbour.delivery !== undefined);
      assert.notEqual(neighbour.delivery?.kind, "ok");
      for (const index of [0, 2]) world.mustBeTaken(index);
      assert.deepEqual(world.sim.failures, []);
      assert.equal(world.sim.node.state, "up");

      world.sim.disk.failsBelow = null;
      world.sim.killAndStart();
      for (const index of all) world.mustBeTaken(index);
    });

    it("exits when the disk with the metadata log fails", () => {
      const world = new World(workers);
      world.sim.disk.failsBelow = "/first";
      world.send(0);
      world.sim.until("the node ends", () => world.sim.failures.length > 0);
    });
  });
}
