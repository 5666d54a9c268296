import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import type { VoterChangeResult } from "../../../../src/actors/raft-node/messages.ts";
import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import * as describeQuorum from "../../../../protocol/src/kafka/messages/55-describe-quorum.ts";
import * as addVoter from "../../../../protocol/src/kafka/messages/80-add-raft-voter.ts";
import * as removeVoter from "../../../../protocol/src/kafka/messages/81-remove-raft-voter.ts";
import { TestDoor } from "../test-door.ts";

const disk = "diskdiskdiskdiskdiskdA";
const endpoints = [{ name: "CONTROLLER", host: "one", port: 9093 }];
const quorum = {
  leaderId: 1,
  term: 4,
  leaderSinceMs: 3000,
  highWatermark: 17,
  voters: [
    {
      nodeId: 1,
      directoryId: disk,
      endpoints,
      logEndOffset: 18,
      lastFetchMs: 6000,
      lastCaughtUpMs: 5000,
    },
    {
      nodeId: 2,
      directoryId: null,
      endpoints: [],
      logEndOffset: 16,
      lastFetchMs: -1,
      lastCaughtUpMs: -1,
    },
  ],
  observers: [
    {
      nodeId: 9,
      directoryId: disk,
      endpoints: [],
      logEndOffset: 3,
      lastFetchMs: -1,
      lastCaughtUpMs: -1,
    },
  ],
};

function topicsOf(...names: string[]) {
  return names.map((topicName) => ({ topicName, partitions: [{ partitionIndex: 0 }] }));
}

describe("DescribeQuorum", () => {
  test("returns the controller's description in every version", () => {
    for (let version = 0; version <= 2; version++) {
      const door = new TestDoor();
      const client = door.connect();
      const topics = topicsOf("__cluster_metadata");
      client.send(describeQuorum.DescribeQuorumRequest, version, { topics });
      door.answer("describeQuorum", quorum);
      const response = client.take(describeQuorum.DescribeQuorumResponse, version);
      const [metadata] = response.topics.map(({ partitions }) => partitions[0]!);
      assert.deepEqual(
        [metadata!.leaderId, metadata!.leaderEpoch, metadata!.highWatermark],
        [1, 4, 17],
      );
      assert.deepEqual(
        metadata!.currentVoters.map(({ replicaId, logEndOffset }) => [replicaId, logEndOffset]),
        [
          [1, 18],
          [2, 16],
        ],
      );
      assert.equal(metadata!.observers[0]!.replicaId, 9);
      assert.equal(metadata!.leaderSinceTimestamp, 3000);
      if (version < 2) continue;
      const disks = metadata!.currentVoters.map(({ replicaDirectoryId }) => replicaDirectoryId);
      assert.deepEqual(disks, [disk, ZERO_UUID]);
      assert.deepEqual(response.nodes[0], { nodeId: 1, listeners: endpoints });
    }
  });

  test("fails every partition if the request names another topic", () => {
    const door = new TestDoor();
    const client = door.connect();
    const topics = topicsOf("__cluster_metadata", "another");
    client.send(describeQuorum.DescribeQuorumRequest, 2, { topics });
    door.answer("describeQuorum", quorum);
    const response = client.take(describeQuorum.DescribeQuorumResponse, 2);
    const errors = response.topics.map(({ partitions }) => partitions[0]!.errorCode);
    const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    assert.deepEqual([errors, response.nodes], [[unknown, unknown], []]);
    const [first] = response.topics[0]!.partitions;
    assert.deepEqual([first!.leaderId, first!.leaderEpoch, first!.highWatermark], [0, 0, 0]);
    assert.notEqual(first!.errorMessage, "");
  });

  test("returns NOT_LEADER_OR_FOLLOWER if there's no leader", () => {
    const door = new TestDoor();
    const client = door.connect();
    client.send(describeQuorum.DescribeQuorumRequest, 2, {
      topics: topicsOf("__cluster_metadata"),
    });
    const leaderless = { leaderId: -1, term: -1, highWatermark: -1, voters: [], observers: [] };
    door.answer("describeQuorum", leaderless);
    const [topic] = client.take(describeQuorum.DescribeQuorumResponse, 2).topics;
    assert.equal(topic!.partitions[0]!.errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });
});

/** Repeats the reply until the request stops retrying. */
function replyUntilTimeout(door: TestDoor, message: string, answer: unknown): void {
  while (door.asked(message).length > 0) {
    door.answer(message, answer);
    door.advance(100);
  }
}

describe("AddRaftVoter and RemoveRaftVoter", () => {
  const results: readonly (readonly [VoterChangeResult, ErrorCode])[] = [
    ["done", ErrorCode.NONE],
    ["notLeading", ErrorCode.NOT_CONTROLLER],
    ["busy", ErrorCode.REQUEST_TIMED_OUT],
    ["duplicate", ErrorCode.DUPLICATE_VOTER],
    ["unknown", ErrorCode.VOTER_NOT_FOUND],
    ["notCaughtUp", ErrorCode.REQUEST_TIMED_OUT],
    ["lastVoter", ErrorCode.INVALID_REQUEST],
  ];

  test("map each controller result to an error code", () => {
    for (const [result, errorCode] of results) {
      const door = new TestDoor();
      const client = door.connect();
      const voter = { voterId: 3, voterDirectoryId: disk };
      const more = { ...voter, clusterId: null, timeoutMs: 1000, listeners: endpoints };
      client.send(addVoter.AddRaftVoterRequest, 1, more);
      const asked = { nodeId: 3, directoryId: disk };
      assert.deepEqual(door.asked("changeVoters")[0]!.args, {
        kind: "add",
        voter: { ...asked, endpoints },
      });
      replyUntilTimeout(door, "changeVoters", { result });
      assert.equal(client.take(addVoter.AddRaftVoterResponse, 1).errorCode, errorCode);

      client.send(removeVoter.RemoveRaftVoterRequest, 0, { ...voter, clusterId: null });
      assert.deepEqual(door.asked("changeVoters")[0]!.args, {
        kind: "remove",
        voter: { ...asked, endpoints: [] },
      });
      replyUntilTimeout(door, "changeVoters", { result });
      assert.equal(client.take(removeVoter.RemoveRaftVoterResponse, 0).errorCode, errorCode);
    }
  });

  test("reject an invalid voter", () => {
    const door = new TestDoor();
    const client = door.connect();
    const voter = { voterId: 3, voterDirectoryId: disk };
    for (const wrong of [{ voterId: -1 }, { voterDirectoryId: ZERO_UUID }, { listeners: [] }]) {
      const more = { ...voter, clusterId: null, timeoutMs: 1000, listeners: endpoints, ...wrong };
      client.send(addVoter.AddRaftVoterRequest, 1, more);
      const { errorCode } = client.take(addVoter.AddRaftVoterResponse, 1);
      assert.equal(errorCode, ErrorCode.INVALID_REQUEST);
    }
    for (const wrong of [{ voterId: -1 }, { voterDirectoryId: ZERO_UUID }]) {
      client.send(removeVoter.RemoveRaftVoterRequest, 0, { clusterId: null, ...voter, ...wrong });
      const { errorCode } = client.take(removeVoter.RemoveRaftVoterResponse, 0);
      assert.equal(errorCode, ErrorCode.INVALID_REQUEST);
    }
    assert.deepEqual(door.asked("changeVoters"), []);
  });

  test("reject another cluster's id", () => {
    const door = new TestDoor();
    const client = door.connect();
    const voter = { voterId: 3, voterDirectoryId: disk, clusterId: "another" };
    client.send(removeVoter.RemoveRaftVoterRequest, 0, voter);
    const { errorCode } = client.take(removeVoter.RemoveRaftVoterResponse, 0);
    assert.equal(errorCode, ErrorCode.INCONSISTENT_CLUSTER_ID);
    assert.deepEqual(door.asked("changeVoters"), []);
  });
});
