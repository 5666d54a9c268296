// Online migration of groups from the classic protocol to the consumer protocol, and back.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { assignmentBytes, ClassicClient, GroupStage, Member } from "./stage.ts";
import type { Config } from "./stage.ts";

const noDelay: Config = { "group.initial.rebalance.delay.ms": "0" };

function stageWith(topics: Readonly<Record<string, number>>, config: Config = {}): GroupStage {
  return new GroupStage({ topics, config: { ...noDelay, ...config } });
}

/** Creates a stable classic group whose only member owns all four partitions. */
function classicGroup(stage: GroupStage): ClassicClient {
  const classic = new ClassicClient(stage, ["t"]);
  classic.join();
  const { memberId } = classic;
  assert.equal(classic.sync([{ memberId, assignment: assignmentBytes("t", [0, 1, 2, 3]) }]), 0);
  return classic;
}

describe("a classic group", () => {
  it("upgrades and keeps its members when a consumer protocol member joins", () => {
    const stage = stageWith({ t: 4 });
    const classic = classicGroup(stage);
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    assert.equal(consumer.join().errorCode, ErrorCode.NONE);
    assert.deepEqual(consumer.owns("t"), []);
    assert.equal(consumer.epoch, 2);
    // The classic member is asked to rejoin, revokes its partitions, and rejoins once more.
    assert.equal(classic.heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
    classic.join();
    assert.equal(classic.sync(), ErrorCode.NONE);
    assert.deepEqual(classic.owns, ["t-0", "t-1"]);
    assert.equal(consumer.beat().assignment, null);
    assert.equal(classic.heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
    classic.join();
    assert.equal(classic.sync(), ErrorCode.NONE);
    assert.equal(classic.heartbeat(), ErrorCode.NONE);
    consumer.beat();
    assert.deepEqual(consumer.owns("t"), ["t-2", "t-3"]);
    assert.equal(stage.groupType, "consumer");
  });

  it("is unaffected when the joining consumer is rejected or can't be stored", () => {
    const stage = new GroupStage({ topics: { t: 4 } });
    const joining = new ClassicClient(stage, ["t"]).askToJoin();
    stage.advance(2_000);
    const consumer = new Member(stage, "c", { subscribedTopicRegex: "(" });
    assert.equal(consumer.join().errorCode, ErrorCode.INVALID_REGULAR_EXPRESSION);
    stage.advance(1_000);
    assert.ok(joining.answered, "after group.initial.rebalance.delay.ms");

    const other = new GroupStage({ topics: { t: 4 } });
    const classic = new ClassicClient(other, ["t"]);
    const first = classic.askToJoin();
    other.stores = false;
    other.ask("consumerHeartbeat", new Member(other, "c").joinArgs());
    assert.equal(classic.joined(first.value).errorCode, ErrorCode.REBALANCE_IN_PROGRESS);
    other.stores = true;
    other.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
    const second = classic.askToJoin();
    other.advance(3_000);
    assert.equal(classic.joined(second.value).errorCode, ErrorCode.NONE);
  });

  it("is still upgraded after a restart, with the same members", () => {
    const stage = stageWith({ t: 4 });
    const classic = classicGroup(stage);
    new Member(stage, "c", { subscribedTopicNames: ["t"] }).join();
    const again = new GroupStage({ topics: { t: 4 }, records: stage.records() });
    const group = again.answer("describeConsumerGroup", { groupId: "g" });
    assert.equal(group.groupEpoch, 2);
    assert.deepEqual(
      new Map(group.members.map(({ memberId, isClassic }) => [memberId, isClassic])),
      new Map([
        [classic.memberId, true],
        ["c", false],
      ]),
    );
  });

  it("expires a silent classic member after the upgrade, using its own session timeout", () => {
    const stage = stageWith({ t: 4 });
    const classic = classicGroup(stage);
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    consumer.join();
    stage.advance(10_001);
    consumer.beat();
    assert.equal(consumer.owns("t").length, 4);
    assert.equal(classic.heartbeat(), ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it("asks members with parked joins to rejoin when it upgrades", () => {
    const stage = stageWith({ t: 4 });
    classicGroup(stage);
    const second = new ClassicClient(stage, ["t"]);
    const waiting = second.askToJoin();
    assert.ok(!waiting.answered);
    new Member(stage, "c", { subscribedTopicNames: ["t"] }).join();
    assert.equal(second.joined(waiting.value).errorCode, ErrorCode.REBALANCE_IN_PROGRESS);
    assert.equal(second.join().errorCode, ErrorCode.NONE);
  });

  for (const policy of ["disabled", "DOWNGRADE"]) {
    it(`doesn't upgrade when the policy is ${policy}`, () => {
      const stage = stageWith({ t: 4 }, { "group.consumer.migration.policy": policy });
      const classic = classicGroup(stage);
      const reply = new Member(stage, "c", { subscribedTopicNames: ["t"] }).join();
      assert.equal(reply.errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
      assert.match(reply.errorMessage!, /online upgrade is disabled/);
      assert.equal(classic.heartbeat(), ErrorCode.NONE);
    });
  }

  it("doesn't upgrade if its protocol type isn't consumer", () => {
    const stage = stageWith({ t: 4 });
    const connect = new ClassicClient(stage, ["t"]);
    connect.joined(connect.askToJoin({ protocolType: "connect" }).value);
    const reply = new Member(stage, "c", { subscribedTopicNames: ["t"] }).join();
    assert.equal(reply.errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
  });

  it("upgrades under any policy when it's empty, and keeps its offsets", () => {
    const stage = stageWith({ t: 4 }, { "group.consumer.migration.policy": "disabled" });
    const classic = classicGroup(stage);
    const partitions = [{ partitionIndex: 0, offset: 7n, leaderEpoch: -1, metadata: "" }];
    const topics = [{ name: "t", topicId: "AAAAAAAAAAAAAAAAAAAAAA", partitions }];
    const commit = { ...classic.inGeneration, retentionTimeMs: -1, apiVersion: 8, topics };
    const args = { ...commit, generationIdOrMemberEpoch: classic.generation };
    assert.deepEqual(stage.answer("commitOffsets", args).errorCodes, [ErrorCode.NONE]);
    classic.leave();
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    assert.equal(consumer.join().errorCode, ErrorCode.NONE);
    const asked = [{ name: "t", topicId: "AAAAAAAAAAAAAAAAAAAAAA", partitions: [0] }];
    const fetched = stage.answer("fetchOffsets", {
      groupId: "g",
      memberId: "c",
      memberEpoch: consumer.epoch,
      requireStable: true,
      topics: asked,
    });
    assert.equal(fetched.topics[0]!.partitions[0]!.offset, 7n);
  });

  it("is restored if the upgrade can't be stored", () => {
    const stage = stageWith({ t: 4 });
    const classic = classicGroup(stage);
    stage.stores = false;
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    const join = stage.ask("consumerHeartbeat", consumer.joinArgs());
    stage.stores = true;
    stage.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
    assert.deepEqual(join.value, { refused: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    assert.equal(classic.heartbeat(), ErrorCode.NONE);
    assert.equal(stage.groupType, "classic");
  });
});

describe("a consumer group", () => {
  /** Returns one classic member and one consumer protocol member. */
  function mixed(stage: GroupStage, instanceId: string | null = null) {
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"], instanceId });
    consumer.join();
    const classic = new ClassicClient(stage, ["t"]);
    assert.equal(classic.join().errorCode, ErrorCode.NONE);
    consumer.beat();
    consumer.beat();
    assert.equal(classic.sync(), ErrorCode.NONE);
    return { consumer, classic };
  }

  it("accepts a classic member", () => {
    const stage = stageWith({ t: 4 });
    const { consumer, classic } = mixed(stage);
    assert.deepEqual(consumer.owns("t"), ["t-0", "t-1"]);
    assert.equal(classic.heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
    classic.join();
    assert.equal(classic.sync(), ErrorCode.NONE);
    assert.deepEqual(classic.owns, ["t-2", "t-3"]);
    assert.equal(classic.heartbeat(), ErrorCode.NONE);
  });

  it("downgrades when its last consumer protocol member leaves", () => {
    const stage = stageWith({ t: 4 });
    const { consumer, classic } = mixed(stage);
    assert.equal(consumer.leave().errorCode, ErrorCode.NONE);
    assert.equal(stage.groupType, "classic");
    assert.equal(classic.heartbeat(), ErrorCode.ILLEGAL_GENERATION);
    const reply = classic.join();
    assert.equal(reply.leader, classic.memberId);
    assert.deepEqual(
      reply.members.map(({ memberId }) => memberId),
      [classic.memberId],
    );
    const again = new GroupStage({ topics: { t: 4 }, records: stage.records() });
    assert.equal(again.answer("describeGroup", { groupId: "g" }).members.length, 1);
  });

  it("downgrades even if one of a member's protocols has empty metadata", () => {
    const stage = stageWith({ t: 4 });
    const { consumer, classic } = mixed(stage);
    const metadata = classic.metadata;
    const nothing = new Uint8Array(0);
    classic.joined(
      classic.askToJoin({
        protocols: [
          { name: "cooperative-sticky", metadata },
          { name: "range", metadata },
        ],
      }).value,
    );
    const other = new ClassicClient(stage, ["t"]);
    other.joined(
      other.askToJoin({
        protocols: [
          { name: "range", metadata },
          { name: "cooperative-sticky", metadata: nothing },
        ],
      }).value,
    );
    consumer.leave();
    assert.equal(stage.groupType, "classic");
  });

  it("downgrades when its last consumer protocol member expires", () => {
    const stage = stageWith({ t: 4 });
    const { classic } = mixed(stage);
    for (let waited = 0; waited < 45_000; waited += 5_000) {
      if (classic.heartbeat() === ErrorCode.REBALANCE_IN_PROGRESS) {
        classic.join();
        classic.sync();
      }
      stage.advance(5_000);
    }
    assert.equal(stage.groupType, "classic");
  });

  it("doesn't downgrade when the policy forbids it", () => {
    const stage = stageWith({ t: 4 }, { "group.consumer.migration.policy": "upgrade" });
    const { consumer, classic } = mixed(stage);
    consumer.leave();
    assert.equal(stage.groupType, "consumer");
    assert.equal(classic.heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
    classic.join();
    classic.sync();
    assert.deepEqual(classic.owns, ["t-0", "t-1", "t-2", "t-3"]);
  });

  it("becomes a new classic group when it's empty and a classic member joins", () => {
    const stage = stageWith({ t: 4 });
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    consumer.join();
    consumer.leave();
    const classic = classicGroup(stage);
    assert.deepEqual(classic.owns.length, 4);
    const again = new GroupStage({ topics: { t: 4 }, records: stage.records() });
    assert.equal(again.answer("describeGroup", { groupId: "g" }).state, "Stable");
  });

  it("lets a static classic member replace a consumer that left temporarily", () => {
    const stage = stageWith({ t: 4 });
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"], instanceId: "i" });
    const other = new Member(stage, "d", { subscribedTopicNames: ["t"] });
    consumer.join();
    other.join();
    consumer.leave(-2);
    const classic = new ClassicClient(stage, ["t"], "i");
    assert.equal(classic.join().errorCode, ErrorCode.NONE);
    assert.notEqual(classic.memberId, "c");
    const group = stage.answer("describeConsumerGroup", { groupId: "g" });
    assert.deepEqual(
      new Set(group.members.map(({ isClassic }) => isClassic)),
      new Set([false, true]),
    );
  });

  it("removes a classic member that doesn't rejoin in time", () => {
    const stage = stageWith({ t: 4 });
    const { consumer, classic } = mixed(stage);
    assert.equal(classic.heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
    for (let waited = 0; waited < 35_000; waited += 5_000) {
      classic.heartbeat();
      consumer.beat();
      stage.advance(5_000);
    }
    assert.equal(classic.heartbeat(), ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it("doesn't ask classic members to rejoin until there is a new assignment", () => {
    const interval = { "group.consumer.assignment.interval.ms": "1000" };
    const stage = stageWith({ t: 4 }, interval);
    const consumer = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    consumer.join();
    const classic = new ClassicClient(stage, ["t"]);
    classic.join();
    assert.equal(classic.sync(), ErrorCode.NONE);
    assert.equal(classic.heartbeat(), ErrorCode.NONE);
    assert.equal(stage.state, "Assigning");
    stage.advance(1_000);
    assert.equal(classic.heartbeat(), ErrorCode.REBALANCE_IN_PROGRESS);
    assert.equal(stage.state, "Reconciling");
  });

  it("rejects classic requests for its consumer protocol members, except an admin's LeaveGroup", () => {
    const stage = stageWith({ t: 4 });
    const { consumer } = mixed(stage);
    const me = { groupId: "g", memberId: "c", generationId: consumer.epoch, groupInstanceId: null };
    assert.equal(stage.answer("heartbeat", me).errorCode, ErrorCode.UNKNOWN_MEMBER_ID);
    const members = [{ memberId: "c", groupInstanceId: null, reason: null }];
    const { members: left } = stage.answer("leaveGroup", { groupId: "g", members });
    assert.equal(left[0]!.errorCode, ErrorCode.NONE);
    assert.equal(consumer.beat().errorCode, ErrorCode.GROUP_ID_NOT_FOUND);
  });
});
