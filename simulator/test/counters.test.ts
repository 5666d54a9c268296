// A simulated node's counters, including timings, are the same for every run of a seed.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { NodeCounts } from "../../src/actors/front-door/counters/reading.ts";
import { Admin } from "../../clients/node/src/admin.ts";
import { Cluster } from "../../clients/node/src/cluster.ts";
import { Producer } from "../../clients/node/src/producer.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { SimulatedNode, simulatedAddress } from "../../test/support/simulated-node.ts";

const CLIENTS = 6;
const RECORDS = 50;

/**
 * Returns the counters of a node with three workers, after all clients' records are acknowledged.
 */
function counted(seed: number): NodeCounts {
  const resolved = resolveBrokerSettings({
    "node.id": "1",
    listeners: "PLAINTEXT://node:9092",
    "log.dirs": "/data",
  });
  assert.ok("settings" in resolved);
  const sim = new SimulatedNode(seed, resolved.settings, 3);
  const clusters = Array.from({ length: CLIENTS }, (_, n) => {
    const options = { bootstrap: [simulatedAddress], clientId: `client ${n}` };
    return new Cluster(sim.ports, options);
  });
  let isCreated = false;
  new Admin(clusters[0]!).createTopics([{ name: "orders", partitions: CLIENTS }], ({ ok }) => {
    isCreated = ok;
  });
  sim.until("the topic is created", () => isCreated);
  let acked = 0;
  for (const [index, cluster] of clusters.entries()) {
    const producer = new Producer(cluster, {});
    for (let n = 0; n < RECORDS; n++) {
      const record = { value: Buffer.from("value"), timestampMs: 1_700_000_000_000 };
      producer.send("orders", index, record, ({ kind }) => {
        if (kind === "ok") acked += 1;
      });
    }
  }
  sim.until("all is acked", () => acked === CLIENTS * RECORDS);
  let counts: NodeCounts | undefined;
  sim.node.count((told) => {
    counts = told;
  });
  sim.until("its workers have reported", () => counts !== undefined);
  return counts!;
}

describe("a simulated node", () => {
  it("counts its workers' requests, with identical results for the same seed", () => {
    const counts = counted(1);
    assert.equal(counts.topics.get("orders")!.messagesIn, CLIENTS * RECORDS);
    assert.equal(counts.clients.length, CLIENTS);
    const produced = counts.apis.find(({ apiKey }) => apiKey === 0)!;
    assert.ok(produced.time("totalUs").percentile(0.5) > 0);
    assert.deepEqual(counted(1), counts);
  });
});
