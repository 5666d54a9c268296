import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import * as produce from "../../../../protocol/src/kafka/messages/00-produce.ts";
import * as offsetCommit from "../../../../protocol/src/kafka/messages/08-offset-commit.ts";
import * as offsetFetch from "../../../../protocol/src/kafka/messages/09-offset-fetch.ts";
import * as findCoordinator from "../../../../protocol/src/kafka/messages/10-find-coordinator.ts";
import * as joinGroup from "../../../../protocol/src/kafka/messages/11-join-group.ts";
import * as syncGroup from "../../../../protocol/src/kafka/messages/14-sync-group.ts";
import * as describeGroups from "../../../../protocol/src/kafka/messages/15-describe-groups.ts";
import * as deleteGroups from "../../../../protocol/src/kafka/messages/42-delete-groups.ts";
import { batch, TestDoor, topicId, topicRecords } from "../test-door.ts";

function door(): TestDoor {
  return new TestDoor({
    records: [...topicRecords("__consumer_offsets", 1), ...topicRecords("a", 2)],
  });
}

describe("group requests", () => {
  test("FindCoordinator returns Kafka's success message for each version", () => {
    const d = door();
    const client = d.connect();
    for (const [version, message] of [
      [1, "NONE"],
      [3, "NONE"],
      [4, ""],
    ] as const) {
      const [key, coordinatorKeys] = version < 4 ? ["g", []] : ["", ["g"]];
      const body = { key, keyType: 0, coordinatorKeys };
      client.send(findCoordinator.FindCoordinatorRequest, version, body);
      const found = client.take(findCoordinator.FindCoordinatorResponse, version);
      const result = version < 4 ? found : found.coordinators[0]!;
      assert.deepEqual([result.errorCode, result.nodeId, result.errorMessage], [0, 1, message]);
    }
  });

  test("parked JoinGroup and SyncGroup requests hold no request memory", () => {
    const properties = { "queued.max.request.bytes": "2000", "socket.request.max.bytes": "2000" };
    const records = [...topicRecords("__consumer_offsets", 1), ...topicRecords("a", 1)];
    const d = new TestDoor({ records, properties });
    const [member, follower, producer] = [d.connect(), d.connect(), d.connect()];
    const metadata = new Uint8Array(1500).fill(7);
    member.send(joinGroup.JoinGroupRequest, 5, {
      ...{ groupId: "g", sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000, memberId: "m" },
      ...{ protocolType: "consumer", protocols: [{ name: "range", metadata }] },
    });
    const assignments = [{ memberId: "m", assignment: metadata }];
    const inGeneration = { groupId: "g", generationId: 1, memberId: "m" };
    follower.send(syncGroup.SyncGroupRequest, 3, { ...inGeneration, assignments });
    const topicData = [{ name: "a", partitionData: [{ index: 0, records: batch(1500) }] }];
    producer.send(produce.ProduceRequest, 9, { acks: 1, timeoutMs: 1000, topicData });
    assert.equal(d.asked("produce").length, 1);
    const [joined] = d.asked("joinGroup")[0]!.args["protocols"] as { metadata: Uint8Array }[];
    assert.deepEqual(joined!.metadata, metadata);
  });

  test("SyncGroup requires the protocol from v5", () => {
    const d = door();
    const client = d.connect();
    const body = { groupId: "g", generationId: 1, memberId: "m", assignments: [] };
    client.send(syncGroup.SyncGroupRequest, 5, { ...body, protocolType: "consumer" });
    assert.equal(client.take(syncGroup.SyncGroupResponse, 5).errorCode, 23);
    client.send(syncGroup.SyncGroupRequest, 4, body);
    assert.equal(d.asked("syncGroup").length, 1);
  });

  test("OffsetCommit omits topics without partitions", () => {
    const d = door();
    const client = d.connect();
    const one = { partitionIndex: 1, committedOffset: 5n, committedMetadata: null };
    client.send(offsetCommit.OffsetCommitRequest, 8, {
      groupId: "g",
      generationIdOrMemberEpoch: -1,
      memberId: "",
      topics: [
        { name: "a", partitions: [] },
        { name: "a", partitions: [one] },
      ],
    });
    d.answer("commitOffsets", { errorCodes: [0] });
    const { topics } = client.take(offsetCommit.OffsetCommitResponse, 8);
    assert.deepEqual(
      topics.map(({ partitions }) => partitions),
      [[{ partitionIndex: 1, errorCode: 0 }]],
    );
  });

  test("OffsetFetch ignores a topic that's created during the request", () => {
    const d = door();
    const client = d.connect();
    const topics = ["new", "a"].map((name) => ({ topicId: topicId(name), partitionIndexes: [0] }));
    client.send(offsetFetch.OffsetFetchRequest, 10, { groups: [{ groupId: "g", topics }] });
    d.change(...topicRecords("new", 1));
    const committed = { partitionIndex: 0, offset: 7n, leaderEpoch: 0, metadata: "", errorCode: 0 };
    d.answer("fetchOffsets", { topics: [{ name: "a", partitions: [committed] }] });
    const { groups } = client.take(offsetFetch.OffsetFetchResponse, 10);
    const result = groups[0]!.topics.flatMap(({ partitions }) =>
      partitions.map(({ errorCode, committedOffset }) => [errorCode, committedOffset]),
    );
    assert.deepEqual(result, [
      [100, -1n],
      [0, 7n],
    ]);
  });

  test("OffsetCommit keeps results aligned when a partition is created during the request", () => {
    const d = door();
    const client = d.connect();
    const partitions = [2, 0, 1].map((partitionIndex) => ({
      ...{ partitionIndex, committedOffset: 5n, committedMetadata: null },
    }));
    const member = { groupId: "g", generationIdOrMemberEpoch: -1, memberId: "" };
    const topics = [{ name: "a", partitions }];
    client.send(offsetCommit.OffsetCommitRequest, 8, { ...member, topics });
    d.change(topicRecords("a", 3).at(-1)!);
    d.answer("commitOffsets", { errorCodes: [0, 12] });
    const [topic] = client.take(offsetCommit.OffsetCommitResponse, 8).topics;
    const codes = topic!.partitions.map(({ partitionIndex, errorCode }) => [
      partitionIndex,
      errorCode,
    ]);
    assert.deepEqual(codes, [
      [2, 3],
      [0, 0],
      [1, 12],
    ]);
  });

  test("an empty group id can be described and deleted", () => {
    const d = door();
    const client = d.connect();
    client.send(describeGroups.DescribeGroupsRequest, 6, {
      groups: ["", "gone"],
      includeAuthorizedOperations: true,
    });
    const described = { state: "Empty", protocolType: "", protocolName: "", members: [] };
    d.answer("describeGroup", described);
    d.answer("describeGroup", { refused: 69, why: "not found" });
    const { groups } = client.take(describeGroups.DescribeGroupsResponse, 6);
    assert.deepEqual(
      groups.map(({ groupState, errorCode, authorizedOperations }) => [
        groupState,
        errorCode,
        authorizedOperations > 0,
      ]),
      [
        ["Empty", 0, true],
        ["Dead", 69, false],
      ],
    );
    client.send(deleteGroups.DeleteGroupsRequest, 2, { groupsNames: [""] });
    d.answer("deleteGroup", { errorCode: 0 });
    const { results } = client.take(deleteGroups.DeleteGroupsResponse, 2);
    assert.deepEqual(results, [{ groupId: "", errorCode: 0 }]);
  });
});
