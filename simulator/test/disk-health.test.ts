// A hanging disk is reported in health checks and metrics, by its own node and by the controller.

import assert from "node:assert/strict";
import { it } from "node:test";
import { Producer } from "../../clients/node/src/producer.ts";
import type { NodeReport } from "../../src/node/node-report.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

it("reports a hanging disk until it responds again", () => {
  const settings = { "log.dirs": "/data,/second", "gofka.flush.policy": "group" };
  const cluster = new SimCluster({ nodes: 3, settings });
  const client = cluster.client(1);
  let isMade = false;
  client.admin.createTopics([{ name: "t", partitions: 4, replicationFactor: 3 }], () => {
    isMade = true;
  });
  cluster.until("the topic is created", () => isMade);
  const producer = new Producer(client.cluster, { lingerMs: 1, attemptsMax: 1_000 });
  const write = (): void => {
    for (const partition of [0, 1, 2, 3]) {
      producer.send("t", partition, { value: new Uint8Array(1), timestampMs: 0 }, () => {});
    }
    cluster.until("all records are acknowledged", () => producer.pending() === 0);
  };
  const blocked = () => {
    const reports = new Map<number, NodeReport>();
    for (const id of [1, 2, 3]) cluster.node(id).read((report) => reports.set(id, report));
    cluster.until("all nodes report", () => reports.size === 3);
    const readings = [1, 2, 3].map((id) => reports.get(id)!.metadata!.controller);
    const { brokers } = readings.find(({ isActive }) => isActive)!;
    return {
      own: readings[1]!.blockedDirectories,
      brokers: brokers.filter((each) => each.blockedDirectories > 0).map((each) => each.brokerId),
    };
  };
  write();
  const { disk } = cluster.node(2);
  disk.standsStill = { below: "/second", syncsAlone: true };
  write();
  assert.deepEqual(blocked(), { own: ["/second"], brokers: [2] });
  disk.standsStill = null;
  cluster.pass(20_000);
  assert.deepEqual(blocked(), { own: [], brokers: [] });
});
