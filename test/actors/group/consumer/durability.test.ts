// A consumer group replies only once a change is in the log, and rolls back changes that can't be
// stored.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import type { Refused } from "../../../../src/actors/group/messages.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClassicClient, GROUP, GroupStage, Member } from "./stage.ts";

function stageAndMember() {
  const stage = new GroupStage({ topics: { t: 2 } });
  const a = new Member(stage, "a", { subscribedTopicNames: ["t"] });
  const b = new Member(stage, "b", { subscribedTopicNames: ["t"] });
  return { stage, a, b };
}

describe("a consumer group", () => {
  it("replies once the change is durable", () => {
    const { stage, a } = stageAndMember();
    stage.stores = false;
    const join = stage.ask("consumerHeartbeat", a.joinArgs());
    assert.ok(!join.answered);
    assert.equal(stage.summary, undefined);
    stage.store();
    assert.ok(join.answered);
    assert.equal(stage.state, "Stable");
  });

  it("delays a read until the changes that it depends on are durable", () => {
    const { stage, a } = stageAndMember();
    stage.stores = false;
    const join = stage.ask("consumerHeartbeat", a.joinArgs());
    const asked = [
      stage.ask("consumerHeartbeat", a.args({ memberEpoch: 1 })),
      stage.ask("consumerHeartbeat", a.args({ memberEpoch: 7 })),
      stage.ask("describeConsumerGroup", { groupId: GROUP }),
    ];
    assert.ok(asked.every(({ answered }) => !answered));
    stage.store();
    assert.ok(join.answered && asked.every(({ answered }) => answered));
    assert.equal(stage.batches.length, 1);
  });

  it("rolls back and fails all changes that were built on a rejected write", () => {
    const { stage, a, b } = stageAndMember();
    a.join();
    const before = stage.answer("describeConsumerGroup", { groupId: GROUP });
    stage.stores = false;
    const first = stage.ask("consumerHeartbeat", b.joinArgs());
    const c = new Member(stage, "c", { subscribedTopicNames: ["t"] });
    const second = stage.ask("consumerHeartbeat", c.joinArgs());
    const third = stage.ask("consumerHeartbeat", a.args({ topicPartitions: a.listed }));
    stage.stores = true;
    stage.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
    for (const asked of [first, second, third]) {
      assert.deepEqual(asked.value, { refused: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    }
    assert.deepEqual(stage.answer("describeConsumerGroup", { groupId: GROUP }), before);
    assert.equal(stage.batches.length, 1);
    // The group still works afterward.
    b.join();
    a.beat();
    a.beat();
    b.beat();
    assert.deepEqual([a.owns("t"), b.owns("t")], [["t-0"], ["t-1"]]);
  });

  it("mentions max.message.bytes to a member whose change is too large", () => {
    const { stage, a } = stageAndMember();
    stage.stores = false;
    const join = stage.ask("consumerHeartbeat", a.joinArgs());
    stage.stores = true;
    stage.refuse(ErrorCode.MESSAGE_TOO_LARGE);
    const { refused, why } = join.value as Refused;
    assert.equal(refused, ErrorCode.UNKNOWN_SERVER_ERROR);
    assert.match(why ?? "", /larger than max\.message\.bytes; .* __consumer_offsets/);
  });

  it("keeps the changes that were durable before a rejected write", () => {
    const { stage, a, b } = stageAndMember();
    stage.stores = false;
    const first = stage.ask("consumerHeartbeat", a.joinArgs());
    const second = stage.ask("consumerHeartbeat", b.joinArgs());
    stage.store();
    assert.ok(first.answered && !second.answered);
    stage.stores = true;
    stage.refuse(ErrorCode.KAFKA_STORAGE_ERROR);
    assert.deepEqual(second.value, { refused: ErrorCode.NOT_COORDINATOR });
    const { members } = stage.answer("describeConsumerGroup", { groupId: GROUP });
    assert.deepEqual(
      members.map(({ memberId }) => memberId),
      ["a"],
    );
  });

  it("rejects a change that can't be encoded in a record", () => {
    const { stage, a, b } = stageAndMember();
    a.join();
    // No request can carry this ID, but one that the coordinator derives from a client ID can be
    // this long.
    const long = { memberId: "m".repeat(40_000) };
    const refused = stage.ask("consumerHeartbeat", b.joinArgs(long));
    assert.deepEqual(refused.value, { refused: ErrorCode.UNKNOWN_SERVER_ERROR });
    stage.stores = false;
    const before = stage.ask("consumerHeartbeat", b.joinArgs());
    const between = stage.ask("consumerHeartbeat", b.joinArgs(long));
    const after = stage.ask("consumerHeartbeat", a.args({ topicPartitions: a.listed }));
    stage.stores = true;
    stage.store();
    assert.ok(before.outcome?.ok && "memberEpoch" in before.outcome.value);
    for (const asked of [between, after]) {
      assert.deepEqual(asked.value, { refused: ErrorCode.UNKNOWN_SERVER_ERROR });
    }
    assert.equal(stage.answer("describeConsumerGroup", { groupId: GROUP }).members.length, 2);
  });

  it("fails a classic member's join after offsets.commit.timeout.ms if the write is stuck", () => {
    const config = { "offsets.commit.timeout.ms": "5000" };
    const stage = new GroupStage({ config, topics: { t: 2 } });
    new Member(stage, "a", { subscribedTopicNames: ["t"] }).join();
    const classic = new ClassicClient(stage, ["t"]);
    stage.stores = false;
    const join = classic.askToJoin();
    stage.advance(4_999);
    assert.ok(!join.answered);
    stage.advance(1);
    assert.deepEqual(join.value, { refused: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    stage.stores = true;
    stage.advance(0);
    // The earlier timeout must not cut a later join short.
    stage.advance(4_999);
    stage.stores = false;
    const second = new ClassicClient(stage, ["t"]);
    const joining = second.askToJoin();
    stage.advance(1);
    assert.ok(!joining.answered);
    stage.store();
    assert.equal(second.joined(joining.value).errorCode, ErrorCode.NONE);
  });

  it("removes an expired member even if the first write fails", () => {
    const { stage, a } = stageAndMember();
    a.join();
    stage.stores = false;
    stage.advance(45_000);
    stage.stores = true;
    stage.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
    assert.equal(stage.state, "Stable");
    for (let waited = 0; waited < 60_000; waited += 5_000) stage.advance(5_000);
    assert.equal(stage.state, "Empty");
  });

  it("doesn't exist if its first write fails", () => {
    const { stage, a } = stageAndMember();
    stage.stores = false;
    const join = stage.ask("consumerHeartbeat", a.joinArgs());
    stage.refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
    assert.deepEqual(join.value, { refused: ErrorCode.COORDINATOR_NOT_AVAILABLE });
    assert.deepEqual(stage.ask("describeConsumerGroup", { groupId: GROUP }).value, {
      refused: ErrorCode.GROUP_ID_NOT_FOUND,
      why: "Group g not found.",
    });
  });
});
