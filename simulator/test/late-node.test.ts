// Topics that are created while one of three nodes has never been up.

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const metadata = { request: MetadataRequest, response: MetadataResponse };

test("a topic with the default replication factor gets its third replica later, but one with an explicit factor doesn't", () => {
  const settings = { "default.replication.factor": "3" };
  const cluster = new SimCluster({ nodes: 3, settings }, 1, [3]);
  const client = cluster.client(1);
  const inSync = (name: string): string => {
    const { topics } = cluster.ask(client, metadata, { topics: [{ name }] });
    return topics[0]!.partitions.map(({ isrNodes }) => isrNodes.length).join();
  };
  const plans = [
    { name: "default", partitions: 2, replicationFactor: -1 },
    { name: "chosen", partitions: 2, replicationFactor: 1 },
  ];
  let isCreated = false;
  client.admin.createTopics(plans, () => (isCreated = true));
  cluster.until("the topics are created", () => isCreated);
  assert.match(inSync("default"), /^(1,1|2,2)$/);

  // The pending replica must survive a controller restart.
  for (const nodeId of [1, 2]) cluster.node(nodeId).kill();
  for (const node of cluster.world.nodes) node.start();
  cluster.pass(10_000);
  assert.deepEqual([inSync("default"), inSync("chosen")], ["3,3", "1,1"]);
});
