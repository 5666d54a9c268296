// A transaction coordinator that has been replaced and doesn't know it: its old epoch must not fence the producer.

import assert from "node:assert/strict";
import { it } from "node:test";
import { CoordinatorType } from "../../clients/node/src/group/coordinator-link.ts";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../protocol/src/kafka/messages/10-find-coordinator.ts";
import { buildBatch } from "../../protocol/src/kafka/record-batch.ts";
import * as apis from "../src/workload/transactions/apis.ts";
import { SimCluster } from "../../test/support/sim-cluster.ts";

const findApi = { request: FindCoordinatorRequest, response: FindCoordinatorResponse };
const metadataApi = { request: MetadataRequest, response: MetadataResponse };
const transactionalId = "billing";
const TOPIC = "orders";

it("a partitioned coordinator redirects a producer that has a newer epoch", () => {
  const cluster = new SimCluster({
    nodes: 3,
    settings: {
      "offsets.topic.replication.factor": "3",
      "transaction.state.log.replication.factor": "3",
    },
  });
  const clients = [1, 2, 3].map((nodeId) => cluster.client(nodeId));
  const at = (nodeId: number) => clients[nodeId - 1]!;
  const find = (nodeId: number, keyType: number, coordinatorKeys: string[]) =>
    cluster.ask(at(nodeId), findApi, { keyType, coordinatorKeys }).coordinators;
  /** Asks `nodeId` for the coordinator until that one gives the producer a new epoch. */
  const begin = (nodeId: number, except = -1) => {
    for (let tries = 0; tries < 100; tries++, cluster.pass(100)) {
      const coordinator = find(nodeId, CoordinatorType.TRANSACTION, [transactionalId])[0]!.nodeId;
      if (coordinator < 0 || coordinator === except) continue;
      const body = { transactionalId, transactionTimeoutMs: 60_000 };
      const { errorCode, producerId, producerEpoch } = cluster.ask(
        at(coordinator),
        apis.initProducerId,
        body,
      );
      if (errorCode === ErrorCode.NONE)
        return { coordinator, producer: { transactionalId, producerId, producerEpoch } };
    }
    return assert.fail("no coordinator");
  };
  const first = begin(1);
  const old = at(first.coordinator);
  cluster.createTopic(old, TOPIC, 3);
  const [topic] = cluster.ask(old, metadataApi, { topics: [{ name: TOPIC }] }).topics;
  const index = topic!.partitions.find(
    ({ leaderId }) => leaderId === first.coordinator,
  )!.partitionIndex;
  const groups = Array.from({ length: 20 }, (_, n) => `group-${n}`);
  const groupId = find(first.coordinator, CoordinatorType.GROUP, groups).find(
    ({ nodeId }) => nodeId === first.coordinator,
  )!.key;
  cluster.pass(1_000);

  cluster.cutOff(first.coordinator, 60_000);
  const { coordinator, producer } = begin((first.coordinator % 3) + 1, first.coordinator);

  const records = buildBatch([{ key: null, value: null, timestampMs: 1_800_000_000_000 }], {
    ...{ ...producer, baseSequence: 0, transactional: true },
  });
  const topicData = [{ name: TOPIC, topicId: topic!.topicId, partitionData: [{ index, records }] }];
  const produced = cluster.ask(old, apis.produce.new, {
    transactionalId,
    acks: -1,
    timeoutMs: 3_000,
    topicData,
  });
  const topics = [
    {
      name: TOPIC,
      partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: "" }],
    },
  ];
  const committed = cluster.ask(old, apis.commitOffsets.new, { ...producer, groupId, topics });
  const ended = cluster.ask(old, apis.endTransaction.new, { ...producer, committed: true });
  assert.deepEqual(
    [
      produced.responses[0]!.partitionResponses[0]!.errorCode,
      committed.topics[0]!.partitions[0]!.errorCode,
      ended.errorCode,
    ],
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NOT_COORDINATOR, ErrorCode.NOT_COORDINATOR],
  );

  const zombie = { ...first.producer, committed: true };
  assert.equal(
    cluster.ask(at(coordinator), apis.endTransaction.new, zombie).errorCode,
    ErrorCode.PRODUCER_FENCED,
  );
});
