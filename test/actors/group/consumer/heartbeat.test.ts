// Consumer group members, tested through the group actor: joining, reconciliation, fencing and
// leaving.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { ConsumerHeartbeatArgs } from "../../../../src/actors/group/messages.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { GROUP, GroupStage, Member, topicIdOf } from "./stage.ts";

function stageWith(topics: Readonly<Record<string, number>>, config = {}): GroupStage {
  return new GroupStage({ topics, config });
}

function member(stage: GroupStage, memberId: string, ...topics: readonly string[]): Member {
  return new Member(stage, memberId, { subscribedTopicNames: topics });
}

/** Returns two reconciled members that share topic `t`. */
function pair(stage: GroupStage): { a: Member; b: Member } {
  const a = member(stage, "a", "t");
  const b = member(stage, "b", "t");
  a.join();
  b.join();
  a.beat();
  a.beat();
  b.beat();
  return { a, b };
}

describe("a consumer group member", () => {
  it("gets all partitions immediately when it joins an empty group", () => {
    const stage = stageWith({ t: 3 });
    const a = member(stage, "a", "t");
    const reply = a.join();
    assert.equal(reply.errorCode, ErrorCode.NONE);
    assert.equal(reply.memberEpoch, 2);
    assert.equal(reply.heartbeatIntervalMs, 5_000);
    assert.deepEqual(a.owns("t"), ["t-0", "t-1", "t-2"]);
    assert.deepEqual(stage.summary, {
      groupId: GROUP,
      state: "Stable",
      protocolType: "consumer",
      groupType: "consumer",
      memberCount: 1,
    });
  });

  it("gets a partition only after its previous owner has revoked it", () => {
    const stage = stageWith({ t: 4 });
    const a = member(stage, "a", "t");
    const b = member(stage, "b", "t");
    a.join();
    assert.deepEqual(b.join().assignment, { topicPartitions: [] });
    assert.equal(b.epoch, 3);
    // The first member is asked to revoke, and keeps its epoch until it confirms.
    const response = a.send(a.args());
    assert.equal(response.memberEpoch, 2);
    assert.deepEqual(response.assignment?.topicPartitions, [
      { topicId: topicIdOf("t"), partitions: [0, 1] },
    ]);
    assert.equal(b.beat().assignment, null);
    assert.equal(stage.state, "Reconciling");
    a.take(response);
    assert.equal(a.beat().memberEpoch, 3);
    b.beat();
    assert.deepEqual(
      [a.owns("t"), b.owns("t")],
      [
        ["t-0", "t-1"],
        ["t-2", "t-3"],
      ],
    );
    assert.equal(stage.state, "Stable");
  });

  it("gets its ID from the coordinator in version 0", () => {
    const stage = stageWith({ t: 1 });
    const reply = member(stage, "", "t").join({ apiVersion: 0 });
    assert.equal(reply.errorCode, ErrorCode.NONE);
    assert.match(reply.memberId!, /^[\w-]{22}$/);
  });

  it("belongs to the group even without any topics", () => {
    const stage = stageWith({ t: 1 });
    const a = member(stage, "a");
    assert.equal(a.join().memberEpoch, 1);
    assert.equal(stage.state, "Stable");
    assert.equal(a.beat({ subscribedTopicNames: ["t"] }).memberEpoch, 2);
    assert.deepEqual(a.owns("t"), ["t-0"]);
  });

  it("receives its assignment on a change, on joining and after a full request", () => {
    const stage = stageWith({ t: 1 });
    const a = member(stage, "a", "t");
    a.join();
    assert.equal(a.beat().assignment, null);
    const everything = {
      rebalanceTimeoutMs: 1_000,
      subscribedTopicNames: ["t"],
      topicPartitions: a.listed,
    };
    assert.equal(a.beat(everything).assignment!.topicPartitions.length, 1);
    assert.equal(a.join().assignment!.topicPartitions.length, 1);
    assert.equal(a.epoch, 2);
  });

  it("loses the topics it unsubscribes from to the members that still subscribe", () => {
    const stage = stageWith({ t: 2, u: 1 });
    const a = member(stage, "a", "t", "u");
    const b = member(stage, "b", "u");
    a.join();
    b.join();
    a.beat({ subscribedTopicNames: ["t"] });
    a.beat();
    b.beat();
    assert.deepEqual(a.owns("t", "u"), ["t-0", "t-1"]);
    assert.deepEqual(b.owns("t", "u"), ["u-0"]);
  });

  it("releases all its partitions when it leaves", () => {
    const stage = stageWith({ t: 4 });
    const { a, b } = pair(stage);
    const reply = b.leave();
    assert.equal(reply.errorCode, ErrorCode.NONE);
    assert.equal(reply.memberEpoch, -1);
    a.beat();
    assert.equal(a.owns("t").length, 4);
    assert.equal(b.beat().errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    a.leave();
    assert.equal(stage.state, "Empty");
  });

  it("can vote for an assignor", () => {
    const stage = stageWith({ t: 3, u: 3 });
    const a = member(stage, "a", "t", "u");
    a.join({ serverAssignor: "range" });
    const described = stage.answer("describeConsumerGroup", { groupId: GROUP });
    assert.equal(described.assignorName, "range");
    const b = member(stage, "b", "t", "u");
    b.join({ serverAssignor: "range" });
    a.beat();
    a.beat();
    b.beat();
    assert.deepEqual(a.owns("t", "u"), ["t-0", "t-1", "u-0", "u-1"]);
    assert.deepEqual(b.owns("t", "u"), ["t-2", "u-2"]);
  });

  it("waits for the assignment interval before it gets a new target", () => {
    const stage = stageWith({ t: 2 }, { "group.consumer.assignment.interval.ms": "1000" });
    const a = member(stage, "a", "t");
    const b = member(stage, "b", "t");
    a.join();
    stage.advance(10);
    assert.equal(b.join().memberEpoch, 2);
    assert.equal(stage.state, "Assigning");
    stage.advance(1_000);
    a.beat();
    a.beat();
    b.beat();
    assert.deepEqual([a.owns("t"), b.owns("t")], [["t-0"], ["t-1"]]);
  });

  it("doesn't wait longer when the clock is set back", () => {
    const stage = stageWith({ t: 2 }, { "group.consumer.assignment.interval.ms": "1000" });
    const a = member(stage, "a", "t");
    const b = member(stage, "b", "t");
    a.join();
    stage.harness.clock.jumpWall(-3_600_000);
    b.join();
    stage.advance(1_000);
    a.beat();
    a.beat();
    b.beat();
    assert.deepEqual([a.owns("t"), b.owns("t")], [["t-0"], ["t-1"]]);
  });

  it("is rejected when the group is full", () => {
    const stage = stageWith({ t: 2 }, { "group.consumer.max.size": "1" });
    const a = member(stage, "a", "t");
    a.join();
    assert.equal(member(stage, "b", "t").join().errorCode, ErrorCode.GROUP_MAX_SIZE_REACHED);
    assert.equal(a.join().errorCode, ErrorCode.NONE);
  });
});

describe("a heartbeat's member epoch", () => {
  it("fences the member if it's wrong, but the member can rejoin", () => {
    const stage = stageWith({ t: 1 });
    const a = member(stage, "a", "t");
    a.join();
    for (const memberEpoch of [3, 100]) {
      const reply = a.send(a.args({ memberEpoch }));
      assert.equal(reply.errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
      assert.match(reply.errorMessage!, /greater member epoch/);
    }
    a.beat({ subscribedTopicNames: [] });
    a.beat();
    a.beat({ subscribedTopicNames: ["t"] });
    assert.equal(a.epoch, 4);
    const old = a.send(a.args({ memberEpoch: 2, topicPartitions: [] }));
    assert.equal(old.errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
    assert.equal(a.join().memberEpoch, 4);
    assert.deepEqual(a.owns("t"), ["t-0"]);
  });

  it("may be the previous one if the last response could have been lost", () => {
    const stage = stageWith({ t: 2 });
    const { a, b } = pair(stage);
    b.leave();
    // The response with the new epoch is lost.
    assert.equal(a.send(a.args({ topicPartitions: a.listed })).memberEpoch, 4);
    assert.equal(a.epoch, 3);
    assert.equal(a.beat().memberEpoch, 4);
    const tooMuch = [{ topicId: topicIdOf("u"), partitions: [0] }];
    const more = a.send(a.args({ memberEpoch: 3, topicPartitions: tooMuch }));
    assert.equal(more.errorCode, ErrorCode.FENCED_MEMBER_EPOCH);
  });

  it("returns UNKNOWN_MEMBER_ID or GROUP_ID_NOT_FOUND if the member or the group doesn't exist", () => {
    const stage = stageWith({ t: 1 });
    const a = member(stage, "a", "t");
    assert.equal(a.send(a.args({ memberEpoch: 3 })).errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    assert.equal(a.send(a.args({ memberEpoch: -1 })).errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
    member(stage, "b", "t").join();
    assert.equal(a.send(a.args({ memberEpoch: 3 })).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    assert.equal(a.send(a.args({ memberEpoch: -1 })).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
  });
});

describe("a consumer group's deadlines", () => {
  it("remove a member whose session expires", () => {
    const stage = stageWith({ t: 4 });
    const { a, b } = pair(stage);
    for (let i = 0; i < 4; i++) {
      stage.advance(10_000);
      a.beat();
    }
    assert.equal(a.owns("t").length, 2);
    stage.advance(5_001);
    a.beat();
    assert.equal(a.owns("t").length, 4);
    assert.equal(b.beat().errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it("remove a member that doesn't revoke within its rebalance timeout", () => {
    const stage = stageWith({ t: 4 });
    const a = member(stage, "a", "t");
    const b = member(stage, "b", "t");
    a.join({ rebalanceTimeoutMs: 20_000 });
    b.join();
    // The member keeps sending heartbeats but never revokes.
    for (let i = 0; i < 3; i++) {
      assert.equal(a.send(a.args()).errorCode, ErrorCode.NONE);
      b.beat();
      stage.advance(7_000);
    }
    assert.equal(a.send(a.args()).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    b.beat();
    assert.equal(b.owns("t").length, 4);
  });

  it("give every member a full session after a restart", () => {
    const stage = stageWith({ t: 2 });
    pair(stage);
    const again = new GroupStage({ topics: { t: 2 }, records: stage.records() });
    again.advance(44_000);
    assert.equal(again.answer("describeConsumerGroup", { groupId: GROUP }).members.length, 2);
    again.advance(2_000);
    assert.equal(again.answer("describeConsumerGroup", { groupId: GROUP }).members.length, 0);
  });
});

describe("topic changes", () => {
  it("cause a rebalance when a subscribed topic is created, grows or is deleted", () => {
    const stage = stageWith({});
    const a = member(stage, "a", "t");
    a.join();
    assert.deepEqual(a.owns("t"), []);
    stage.haveTopics({ t: 1, other: 5 });
    assert.equal(a.beat().memberEpoch, 3);
    assert.deepEqual(a.owns("t"), ["t-0"]);
    stage.haveTopics({ t: 3 });
    a.beat();
    assert.deepEqual(a.owns("t"), ["t-0", "t-1", "t-2"]);
    stage.haveTopics({});
    a.beat();
    a.beat();
    assert.deepEqual(a.owns("t"), []);
    assert.equal(stage.state, "Stable");
  });

  it("are ignored for topics without subscribers", () => {
    const stage = stageWith({ t: 1 });
    const a = member(stage, "a", "t");
    a.join();
    const written = stage.batches.length;
    stage.haveTopics({ t: 1, u: 3 });
    assert.equal(a.beat().memberEpoch, 2);
    assert.equal(stage.batches.length, written);
  });
});

describe("an invalid heartbeat", () => {
  const cases: readonly (readonly [string, Partial<ConsumerHeartbeatArgs>, ErrorCode])[] = [
    ["no member id", { memberId: "" }, ErrorCode.INVALID_REQUEST],
    ["no group id", { groupId: " " }, ErrorCode.INVALID_REQUEST],
    ["an empty instance id", { instanceId: "" }, ErrorCode.INVALID_REQUEST],
    ["an empty rack", { rackId: "" }, ErrorCode.INVALID_REQUEST],
    ["no rebalance timeout", { rebalanceTimeoutMs: -1 }, ErrorCode.INVALID_REQUEST],
    ["no owned partitions", { topicPartitions: null }, ErrorCode.INVALID_REQUEST],
    ["no subscription", { subscribedTopicNames: null }, ErrorCode.INVALID_REQUEST],
    ["an epoch below -2", { memberEpoch: -3 }, ErrorCode.INVALID_REQUEST],
    ["a static leave without an instance id", { memberEpoch: -2 }, ErrorCode.INVALID_REQUEST],
    ["an unknown assignor", { serverAssignor: "mine" }, ErrorCode.UNSUPPORTED_ASSIGNOR],
    ["a bad pattern", { subscribedTopicRegex: "(" }, ErrorCode.INVALID_REGULAR_EXPRESSION],
  ];
  for (const [what, more, errorCode] of cases) {
    it(`is rejected: ${what}`, () => {
      const stage = stageWith({ t: 1 });
      const reply = member(stage, "a", "t").join(more);
      assert.equal(reply.errorCode, errorCode, reply.errorMessage ?? "");
      assert.notEqual(reply.errorMessage, null);
      // A rejected join writes nothing.
      assert.deepEqual(stage.batches, []);
    });
  }
});
