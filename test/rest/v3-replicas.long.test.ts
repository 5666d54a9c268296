// Confluent's routes for replicas and reassignments, on three nodes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "../../clients/node/src/index.ts";
import { Gofka } from "../../src/library/index.ts";
import { until } from "../support/kafka-client.ts";
import { openCluster, serveApi } from "./served-api.ts";

test("shows a move to a stopped broker, whose replica isn't in sync", async (t) => {
  await using cluster = await Gofka.startCluster();
  const api = await serveApi(openCluster(cluster.bootstrapServers));
  t.after(() => api.close());
  const get = async (path: string) => (await api.call("GET", path)).body;
  await api.call("POST", "/topics", { topic_name: "orders", replicas_assignments: { 0: [1] } });
  await cluster.nodes[2]!.stop();
  await until("broker 3 is left out", async () => (await get("/brokers")).data.length === 2);
  assert.equal((await get("/brokers/3/configs")).error_code, 404);

  await using admin = new Kafka({ brokers: cluster.bootstrapServers }).admin();
  const partitionAssignment = [{ partition: 0, replicas: [3] }];
  await admin.alterPartitionReassignments({ topics: [{ topic: "orders", partitionAssignment }] });
  const partition = "/topics/orders/partitions/0";
  await until(
    "the replica is listed",
    async () => (await get(`${partition}/replicas/3`)).is_in_sync === false,
  );
  const move = await get(`${partition}/reassignment`);
  assert.deepEqual([move.adding_replicas, move.removing_replicas], [[3], [1]]);
  for (const topic of ["-", "orders"]) {
    assert.deepEqual((await get(`/topics/${topic}/partitions/-/reassignment`)).data, [move]);
  }
  assert.deepEqual((await get("/brokers/2/partition-replicas")).data, []);
});
