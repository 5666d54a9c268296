// Sends requests to the wrong replica, with the wrong leader epoch, or posing as a replica. The
// topic has three replicas and has changed leaders once. Error codes and leader hints must match
// Kafka's.
//
//   node test/foreign/replica-requests.ts [--against gofka|kafka]

import assert from "node:assert/strict";
import { ErrorCode } from "../../protocol/src/kafka/error-codes.ts";
import { ProduceRequest, ProduceResponse } from "../../protocol/src/kafka/messages/00-produce.ts";
import { FetchRequest, FetchResponse } from "../../protocol/src/kafka/messages/01-fetch.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../protocol/src/kafka/messages/02-list-offsets.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../protocol/src/kafka/messages/03-metadata.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from "../../protocol/src/kafka/messages/45-alter-partition-reassignments.ts";
import { buildBatch } from "../../protocol/src/kafka/record-batch.ts";
import { isWhole, partitionsAt } from "../support/failover/leader-view.ts";
import { ThreeNodes } from "./cluster/three-nodes.ts";
import { until } from "./cluster/until.ts";
import { Checks, whichBroker } from "./harness.ts";
import { RawConnection } from "./raw-connection.ts";

const TOPIC = "asked";
const WITHIN_MS = 60_000;
/** Gofka doesn't support fetching from followers (KIP-392). */
const servesReads = whichBroker() === "kafka";

const createApi = { request: CreateTopicsRequest, response: CreateTopicsResponse };
const metadataApi = { request: MetadataRequest, response: MetadataResponse };
const produceApi = { request: ProduceRequest, response: ProduceResponse };
const fetchApi = { request: FetchRequest, response: FetchResponse };
const listApi = { request: ListOffsetsRequest, response: ListOffsetsResponse };
const epochApi = { request: OffsetForLeaderEpochRequest, response: OffsetForLeaderEpochResponse };
const reassignApi = {
  request: AlterPartitionReassignmentsRequest,
  response: AlterPartitionReassignmentsResponse,
};

const checks = new Checks();
const cluster = await ThreeNodes.start(whichBroker());
const open = (nodeId: number) => RawConnection.open(cluster.node(nodeId - 1).bootstrap);

async function create(brokerIds: readonly number[][], name: string, validateOnly: boolean) {
  const assignments = brokerIds.map((ids, partitionIndex) => ({ partitionIndex, brokerIds: ids }));
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  const body = { topics: [topic], timeoutMs: 30_000, validateOnly };
  return (await (await open(1)).ask(createApi, 7, body)).topics[0]!.errorCode;
}

/** Forces a leader change. Returns the new leader once all replicas are back in sync. */
async function secondLeader(): Promise<{ leader: number; leaderEpoch: number; topicId: string }> {
  assert.equal(await create([[3, 1, 2]], TOPIC, false), ErrorCode.NONE);
  const whole = (): Promise<true> =>
    until("all replicas are in sync", WITHIN_MS, async () => {
      const view = await partitionsAt(cluster.node(0).bootstrap, TOPIC);
      return (view !== undefined && isWhole(view)) || undefined;
    });
  await whole();
  await cluster.stop(2);
  await cluster.start(2);
  await whole();
  const body = { topics: [{ name: TOPIC }], allowAutoTopicCreation: false };
  const { topics } = await (await open(1)).ask(metadataApi, 12, body);
  const { leaderId, leaderEpoch } = topics[0]!.partitions[0]!;
  return { leader: leaderId, leaderEpoch, topicId: topics[0]!.topicId };
}

try {
  const { leader, leaderEpoch, topicId } = await secondLeader();
  const follower = leader === 3 ? 1 : 3;
  const [past, future] = [leaderEpoch - 1, leaderEpoch + 1];
  assert.ok(past >= 0, `the leader epoch is ${leaderEpoch}`);

  await checks.check("a follower rejects Produce and names the leader", async () => {
    const records = buildBatch([{ value: new TextEncoder().encode("a"), timestampMs: 1e12 }]);
    const topicData = [{ topicId, partitionData: [{ index: 0, records }] }];
    const body = { acks: -1, timeoutMs: 5_000, topicData };
    const answer = await (await open(follower)).ask(produceApi, 13, body);
    const { errorCode, currentLeader } = answer.responses[0]!.partitionResponses[0]!;
    assert.equal(errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assert.deepEqual(currentLeader, { leaderId: leader, leaderEpoch });
    assert.deepEqual(
      answer.nodeEndpoints.map(({ nodeId, port }) => [nodeId, port]),
      [[leader, cluster.ports[leader - 1]]],
    );
  });

  const { NONE, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER } = ErrorCode;
  const asked = [
    ["the leader", leader, -1, NONE],
    ["the leader", leader, leaderEpoch, NONE],
    ["the leader", leader, past, FENCED_LEADER_EPOCH],
    ["the leader", leader, future, UNKNOWN_LEADER_EPOCH],
    ["a follower", follower, -1, NOT_LEADER_OR_FOLLOWER],
    ["a follower", follower, leaderEpoch, NOT_LEADER_OR_FOLLOWER],
    ["a follower", follower, past, FENCED_LEADER_EPOCH],
    ["a follower", follower, future, UNKNOWN_LEADER_EPOCH],
  ] as const;
  for (const [who, nodeId, currentLeaderEpoch, expected] of asked) {
    await checks.check(`requests to ${who} with leader epoch ${currentLeaderEpoch}`, async () => {
      const connection = await open(nodeId);
      const listed = await connection.ask(listApi, 8, {
        replicaId: -1,
        isolationLevel: 0,
        topics: [
          {
            name: TOPIC,
            partitions: [{ partitionIndex: 0, currentLeaderEpoch, timestamp: -2n }],
          },
        ],
      });
      assert.equal(listed.topics[0]!.partitions[0]!.errorCode, expected, "ListOffsets");
      const ended = await connection.ask(epochApi, 4, {
        replicaId: -1,
        topics: [
          { topic: TOPIC, partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch: 0 }] },
        ],
      });
      assert.equal(ended.topics[0]!.partitions[0]!.errorCode, expected, "OffsetForLeaderEpoch");
      const partition = { partition: 0, currentLeaderEpoch, fetchOffset: 0, partitionMaxBytes: 9 };
      const topics = [{ topicId, partitions: [partition] }];
      const body = { maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] };
      const fetched = await connection.ask(fetchApi, 16, body);
      const isServed = servesReads && expected === NOT_LEADER_OR_FOLLOWER;
      const { errorCode } = fetched.responses[0]!.partitions[0]!;
      assert.equal(errorCode, isServed ? NONE : expected, "Fetch");
    });
  }

  await checks.check("rejects a fetch from an unknown replica", async () => {
    const partition = { partition: 0, fetchOffset: 0, partitionMaxBytes: 9 };
    const topics = [{ topicId, partitions: [partition] }];
    const replicaState = { replicaId: 9, replicaEpoch: 7 };
    const body = { replicaState, maxWaitMs: 0, minBytes: 0, topics, forgottenTopicsData: [] };
    const { responses } = await (await open(leader)).ask(fetchApi, 16, body);
    assert.equal(responses[0]!.partitions[0]!.errorCode, NOT_LEADER_OR_FOLLOWER);
  });

  const placements = [
    ["an unknown broker", [[1, 9]]],
    ["the same broker twice", [[1, 1]]],
    ["no broker", [[]]],
    ["different numbers of brokers", [[1, 2], [1]]],
    ["a negative broker id", [[-1, 2]]],
  ] as const;
  for (const [what, brokerIds] of placements) {
    await checks.check(`rejects an assignment to ${what}`, async () => {
      const lists = brokerIds.map((ids) => [...ids]);
      const errorCode = await create(lists, "refused", true);
      assert.equal(errorCode, ErrorCode.INVALID_REPLICA_ASSIGNMENT);
      if (lists.length > 1) return;
      const partitions = [{ partitionIndex: 0, replicas: lists[0]! }];
      const body = { timeoutMs: 30_000, topics: [{ name: TOPIC, partitions }] };
      const moved = await (await open(2)).ask(reassignApi, 0, body);
      const answer = moved.responses[0]!.partitions[0]!;
      assert.equal(
        answer.errorCode,
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        "AlterPartitionReassignments",
      );
    });
  }
} finally {
  await cluster.stopAll();
}
checks.finish();
process.exit();
