import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { GroupStage, subscription, text } from "../stage.ts";

const groupInstanceId = "instance";

test("a returning static member keeps its assignment, without a rebalance", () => {
  const stage = new GroupStage();
  const [old] = stage.stable(1, { groupInstanceId });
  const back = stage.join({ groupInstanceId }).value;
  assert.notEqual(back.memberId, old!.memberId);
  assert.match(back.memberId, /^instance-/);
  assert.deepEqual(
    [back.errorCode, back.generationId, back.leader, back.skipAssignment, back.members.length],
    [ErrorCode.NONE, 1, back.memberId, true, 1],
  );
  assert.equal(stage.state, "Stable");
  assert.equal(text(stage.sync(back, {}, { groupInstanceId }).value.assignment), "0");
  // The replacement is stored, so the new member ID survives a restart.
  assert.equal(stage.restart().heartbeat(back, groupInstanceId), ErrorCode.NONE);
  assert.equal(stage.restart().heartbeat(old!, groupInstanceId), ErrorCode.FENCED_INSTANCE_ID);
});

test("a returning leader that can't skip the assignment isn't reported as the leader", () => {
  const stage = new GroupStage();
  const [old] = stage.stable(1, { groupInstanceId });
  const back = stage.join({ groupInstanceId, supportsSkippingAssignment: false }).value;
  assert.deepEqual(
    [back.leader, back.skipAssignment, back.members.length],
    [old!.memberId, false, 0],
  );
});

test("fences the previous owner of an instance ID in every request", () => {
  const stage = new GroupStage();
  const [old] = stage.stable(1, { groupInstanceId });
  const back = stage.join({ groupInstanceId }).value;
  assert.equal(back.errorCode, ErrorCode.NONE);
  const { memberId } = old!;
  const { FENCED_INSTANCE_ID, UNKNOWN_MEMBER_ID } = ErrorCode;
  assert.equal(stage.heartbeat(old!, groupInstanceId), FENCED_INSTANCE_ID);
  assert.equal(stage.sync(old!, {}, { groupInstanceId }).value.errorCode, FENCED_INSTANCE_ID);
  assert.equal(stage.join({ memberId, groupInstanceId }).value.errorCode, FENCED_INSTANCE_ID);
  assert.deepEqual(stage.leave({ memberId, groupInstanceId }), [FENCED_INSTANCE_ID]);
  const fenced = { memberId, groupInstanceId, generationIdOrMemberEpoch: 1 };
  assert.deepEqual(stage.commit({ "t-0": 1 }, fenced).value, { refused: FENCED_INSTANCE_ID });
  assert.equal(stage.heartbeat(old!), UNKNOWN_MEMBER_ID);
  assert.equal(stage.heartbeat(back, "another"), UNKNOWN_MEMBER_ID);
});

test("answers the previous owner's parked join or sync when it's fenced", () => {
  const stage = new GroupStage();
  const members = stage.stable(2);
  const joining = stage.join({ groupInstanceId });
  assert.ok(!joining.answered);
  const again = stage.join({ groupInstanceId });
  assert.equal(joining.value.errorCode, ErrorCode.FENCED_INSTANCE_ID);
  for (const { memberId } of members) stage.join({ memberId });
  const { memberId, generationId, errorCode } = again.value;
  assert.equal(errorCode, ErrorCode.NONE);

  // A new owner during the sync phase starts another rebalance.
  const syncing = stage.sync({ memberId, generationId }, {}, { groupInstanceId });
  const third = stage.join({ groupInstanceId });
  assert.equal(syncing.value.errorCode, ErrorCode.FENCED_INSTANCE_ID);
  assert.ok(!third.answered);
  assert.equal(stage.state, "PreparingRebalance");
});

test("rebalances when a static member returns with different protocols", () => {
  const stage = new GroupStage();
  const protocols = { range: subscription("t"), sticky: subscription("t") };
  stage.stable(1, { groupInstanceId, protocols });
  const back = stage.join({ groupInstanceId, protocols: { sticky: subscription("t") } }).value;
  assert.deepEqual([back.generationId, back.protocolName], [2, "sticky"]);
  assert.equal(stage.rebalances()[0]!.cause, "static member returned");
});

test("an absent static member stays in the group until the sync deadline", () => {
  const stage = new GroupStage();
  const options = { rebalanceTimeoutMs: 6_000, sessionTimeoutMs: 10_000 };
  const [leader] = stage.stable(1, options);
  const { memberId } = leader!;
  const joining = stage.join({ ...options, groupInstanceId });
  const second = stage.join({ ...options, memberId }).value;
  stage.sync(second);
  stage.sync(joining.value, {}, { groupInstanceId });
  // The other member waits for it only until the rebalance timeout.
  const third = stage.join({ ...options, memberId });
  stage.advance(6_000);
  assert.deepEqual(
    third.value.members.map((member) => member.groupInstanceId),
    [null, groupInstanceId],
  );
  stage.sync(third.value);
  stage.heartbeat(third.value);
  stage.advance(6_000);
  assert.equal(stage.rebalances()[0]!.cause, "no assignment asked for in time");
  const fourth = stage.join({ ...options, memberId });
  assert.equal(fourth.value.members.length, 1);
});

test("restores the previous owner if the new one can't be stored", () => {
  const stage = new GroupStage();
  const [old] = stage.stable(1, { groupInstanceId });
  stage.isHeld = true;
  const back = stage.join({ groupInstanceId });
  stage.settle(ErrorCode.NOT_ENOUGH_REPLICAS);
  assert.equal(back.value.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  assert.equal(stage.heartbeat(old!, groupInstanceId), ErrorCode.NONE);
});

test("fails a static member's join after offsets.commit.timeout.ms if the write is stuck", () => {
  const stage = new GroupStage({ config: { offsetsCommitTimeoutMs: 5_000 } });
  stage.stable(1, { groupInstanceId, sessionTimeoutMs: 30_000 });
  stage.isHeld = true;
  const back = stage.join({ groupInstanceId, sessionTimeoutMs: 30_000 });
  stage.advance(4_999);
  assert.ok(!back.answered);
  stage.advance(1);
  assert.equal(back.value.errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  // The member retries once writes succeed again.
  stage.settle();
  stage.isHeld = false;
  const again = stage.join({ groupInstanceId, sessionTimeoutMs: 30_000 }).value;
  assert.deepEqual([again.errorCode, again.generationId], [ErrorCode.NONE, 1]);
  assert.equal(text(stage.sync(again, {}, { groupInstanceId }).value.assignment), "0");
  assert.equal(stage.state, "Stable");
});
