// Requests for partitions that another node leads, with and without a local replica.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../../../protocol/src/kafka/messages/02-list-offsets.ts";
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import {
  DescribeLogDirsRequest,
  DescribeLogDirsResponse,
} from "../../../../protocol/src/kafka/messages/35-describe-log-dirs.ts";
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from "../../../../protocol/src/kafka/messages/61-describe-producers.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { NODE_ID, TestDoor, topicId, topicRecords } from "../test-door.ts";

const OTHER = 2;
const EPOCH = 5;

/** "followed" is led by another node and has a replica here, "foreign" has none. */
function door(): TestDoor {
  const inEpoch = (replicas: number[]) => (record: MetadataRecord) => {
    if (record.kind !== "PartitionRecord") return record;
    return { ...record, value: { ...record.value, replicas, isr: replicas, leaderEpoch: EPOCH } };
  };
  return new TestDoor({
    records: [
      ...topicRecords("followed", 1, OTHER).map(inEpoch([OTHER, NODE_ID])),
      ...topicRecords("foreign", 1, OTHER).map(inEpoch([OTHER])),
    ] as MetadataRecord[],
  });
}

/** Topic, the client's leader epoch, and the expected error. */
const refusals = [
  ["followed", -1, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  ["followed", EPOCH, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  ["followed", EPOCH - 1, ErrorCode.FENCED_LEADER_EPOCH],
  ["followed", EPOCH + 1, ErrorCode.UNKNOWN_LEADER_EPOCH],
  ["foreign", EPOCH - 1, ErrorCode.NOT_LEADER_OR_FOLLOWER],
  ["foreign", EPOCH + 1, ErrorCode.NOT_LEADER_OR_FOLLOWER],
] as const;

describe("a partition that another node leads", () => {
  for (const [name, currentLeaderEpoch, expected] of refusals) {
    test(`returns error ${expected} for "${name}" with leader epoch ${currentLeaderEpoch}`, () => {
      const client = door().connect();
      client.send(ListOffsetsRequest, 8, {
        replicaId: -1,
        isolationLevel: 0,
        topics: [{ name, partitions: [{ partitionIndex: 0, currentLeaderEpoch, timestamp: -1n }] }],
      });
      const listed = client.take(ListOffsetsResponse, 8).topics[0]!.partitions[0]!;
      client.send(OffsetForLeaderEpochRequest, 4, {
        topics: [
          { topic: name, partitions: [{ partition: 0, currentLeaderEpoch, leaderEpoch: 1 }] },
        ],
      });
      const ended = client.take(OffsetForLeaderEpochResponse, 4).topics[0]!.partitions[0]!;
      const partition = { partition: 0, currentLeaderEpoch, fetchOffset: 0, partitionMaxBytes: 9 };
      client.send(FetchRequest, 16, {
        maxWaitMs: 0,
        minBytes: 0,
        topics: [{ topicId: topicId(name), partitions: [partition] }],
        forgottenTopicsData: [],
      });
      const fetched = client.take(FetchResponse, 16).responses[0]!.partitions[0]!;
      assert.deepEqual(
        [listed.errorCode, ended.errorCode, fetched.errorCode],
        [expected, expected, expected],
      );
    });
  }

  test("reports the size and producers of the local replica", () => {
    const d = door();
    const client = d.connect();
    client.send(DescribeLogDirsRequest, 4, { topics: null });
    const space = { totalBytes: 1, freeBytes: 1 };
    d.answer("describeLogDirectories", { directories: [{ path: "/d", failed: false, ...space }] });
    d.answer("describeLog", { errorCode: 0, logDirectory: "/d", sizeBytes: 7, offsetLag: 0 });
    const { topics } = client.take(DescribeLogDirsResponse, 4).results[0]!;
    assert.deepEqual(
      topics.map(({ name, partitions }) => [name, partitions[0]!.partitionSize]),
      [["followed", 7]],
    );

    const asked = ["followed", "foreign"].map((name) => ({ name, partitionIndexes: [0] }));
    client.send(DescribeProducersRequest, 0, { topics: asked });
    d.answer("describeProducers", { errorCode: 0, producers: [] });
    const described = client.take(DescribeProducersResponse, 0).topics;
    assert.deepEqual(
      described.map(({ partitions }) => partitions[0]!.errorCode),
      [ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER],
    );
  });
});
