// Moves replicas and leaders between three nodes through the REST API.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Kafka } from "../../clients/node/src/index.ts";
import { Gofka } from "../../src/library/index.ts";
import { until } from "../support/kafka-client.ts";
import { openCluster, serveApi } from "./served-api.ts";

test("plans, follows, cancels and finishes a move, and elects the preferred leader", async (t) => {
  await using cluster = await Gofka.startCluster({
    config: { "auto.leader.rebalance.enable": false },
  });
  const api = await serveApi(openCluster(cluster.bootstrapServers));
  t.after(() => api.close());
  const get = async (path: string) => (await api.call("GET", path)).body;
  const kafka = new Kafka({ brokers: cluster.bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  const replicaAssignment = [0, 1].map((partition) => ({ partition, replicas: [1] }));
  await admin.createTopics({ topics: [{ topic: "orders", replicaAssignment }] });
  const messages = [0, 1].map((partition) => ({ partition, value: "x".repeat(10_000) }));
  await producer.send({ topic: "orders", messages });

  // The move can't finish while its target is down.
  await cluster.nodes[2]!.stop();
  await until("node 3 is fenced", async () => (await get("/node-summaries/3")).is_fenced === true);
  const wanted = { topic_names: ["orders"], node_ids: [1, 3], replication_factor: 2 };
  const plan = (await api.call("POST", "/reassignments:plan", wanted)).body;
  assert.ok(plan.total_bytes > 20_000);
  const data = [0, 1].map((at) => ({
    topic_name: "orders",
    partition_id: at,
    replicas: plan.data[at].replicas,
  }));
  assert.deepEqual(
    data.map(({ replicas }) => replicas),
    [
      [1, 3],
      [3, 1],
    ],
  );
  assert.equal((await api.call("POST", "/reassignments", { data })).status, 202);
  await until(
    "both moves are listed",
    async () => (await get("/reassignments")).partitions_count === 2,
  );
  const moving = await get("/reassignments");
  assert.deepEqual(
    [moving.data, moving.copied_bytes, moving.total_bytes],
    [plan.data, 0, plan.total_bytes],
  );
  assert.equal((await api.call("POST", "/reassignments:plan", wanted)).status, 409);

  const first = { data: [{ topic_name: "orders", partition_id: 0 }] };
  assert.deepEqual((await api.call("POST", "/reassignments:cancel", first)).body, {
    partitions_count: 1,
  });
  const early = (await api.call("POST", "/leaders:elect", {})).body;
  assert.deepEqual([early.elected_count, early.failures[0].partition_id], [0, 1]);

  await cluster.nodes[2]!.start();
  await until("the move ends", async () => (await get("/reassignments")).partitions_count === 0);
  await until(
    "node 3 can lead",
    async () => (await get("/node-summaries/3")).electable_count === 1,
  );
  assert.deepEqual((await api.call("POST", "/leaders:elect", {})).body, {
    elected_count: 1,
    failures: [],
  });
  await until("node 3 leads", async () => (await get("/node-summaries/3")).leaders_count === 1);
  assert.equal((await get("/node-summaries/3")).replicas_count, 1);
  assert.equal((await get("/quorum")).members.length, 3);
});
