// Transactional offsets (KIP-98, KIP-447). Each check also runs against a group reloaded from the
// log, which must agree with the live one.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { answerOf, DELETED_TOPIC_ID, GroupStage, refusalOf } from "./stage.ts";

const DAY_MS = 86_400_000;
const UNSTABLE = -ErrorCode.UNSTABLE_OFFSET_COMMIT;

/** Checks the committed and stable offsets of both the live group and a reloaded one. */
function assertOffsets(
  stage: GroupStage,
  counted: Readonly<Record<string, number>>,
  stable: Readonly<Record<string, number>>,
): void {
  const partitions = Object.keys(stable).map((key) => Number(key.split("-")[1]));
  for (const each of [stage, stage.restart()]) {
    assert.deepEqual(each.offsets(), counted);
    assert.deepEqual(each.stableOffsets(...partitions), stable);
  }
}

test("transactional offsets are unstable until the transaction commits", () => {
  const stage = new GroupStage();
  stage.commit({ "t-0": 1, "t-1": 1 });
  const committing = stage.commitInTransaction(7, { "t-0": 5, "t-2": 5 });
  assert.deepEqual(answerOf(committing).errorCodes, [0, 0]);
  assertOffsets(stage, { "t-0": 1, "t-1": 1 }, { "t-0": UNSTABLE, "t-1": 1, "t-2": UNSTABLE });
  stage.endTransaction(7, true);
  assertOffsets(stage, { "t-0": 5, "t-1": 1, "t-2": 5 }, { "t-0": 5, "t-1": 1, "t-2": 5 });
});

test("an abort discards the transaction's offsets", () => {
  const stage = new GroupStage();
  stage.commitInTransaction(7, { "t-0": 5 });
  assert.equal(stage.state, "Empty");
  stage.endTransaction(7, false);
  assertOffsets(stage, {}, { "t-0": -1 });
  assert.equal(stage.state, "unknown");
});

test("a marker applies only to its own producer's offsets, and only once", () => {
  const stage = new GroupStage();
  stage.commitInTransaction(7, { "t-0": 5 });
  stage.commitInTransaction(7, { "t-0": 6 });
  stage.commitInTransaction(8, { "t-1": 9 });
  stage.endTransaction(7, true);
  assertOffsets(stage, { "t-0": 6 }, { "t-0": 6, "t-1": UNSTABLE });
  stage.commitInTransaction(7, { "t-0": 7 });
  stage.endTransaction(8, true);
  stage.endTransaction(7, false);
  assertOffsets(stage, { "t-0": 6, "t-1": 9 }, { "t-0": 6, "t-1": 9 });
});

test("an offset is unstable as soon as its commit is accepted, before it's written", () => {
  const stage = new GroupStage();
  stage.isHeld = true;
  const committing = stage.commitInTransaction(7, { "t-0": 5 });
  assert.deepEqual(stage.stableOffsets(0), { "t-0": UNSTABLE });
  stage.settleInTransaction(ErrorCode.INVALID_PRODUCER_EPOCH);
  assert.equal(refusalOf(committing), ErrorCode.INVALID_PRODUCER_EPOCH);
  assertOffsets(stage, {}, { "t-0": -1 });
  assert.equal(stage.state, "unknown");
});

test("between a plain and a transactional commit, the later one in the log wins", () => {
  const stage = new GroupStage();
  stage.commitInTransaction(7, { "t-0": 5, "t-1": 5 });
  stage.commit({ "t-0": 3 });
  assertOffsets(stage, { "t-0": 3 }, { "t-0": UNSTABLE, "t-1": UNSTABLE });
  stage.endTransaction(7, true);
  assertOffsets(stage, { "t-0": 3, "t-1": 5 }, { "t-0": 3, "t-1": 5 });
});

test("orders a commit by its log position even if its reply arrives late", () => {
  for (const isDeleted of [false, true]) {
    const stage = new GroupStage();
    stage.commit({ "t-0": 1 });
    stage.isHeld = true;
    stage.commitInTransaction(7, { "t-0": 5 });
    const answer = stage.writeInTransaction();
    if (isDeleted) stage.deleteOffsets({ t: [0] });
    else stage.commit({ "t-0": 3 });
    stage.settle();
    answer();
    stage.isHeld = false;
    const before = isDeleted ? {} : { "t-0": 3 };
    assertOffsets(stage, before, { "t-0": isDeleted ? -1 : UNSTABLE });
    stage.endTransaction(7, true);
    assertOffsets(stage, before, { "t-0": isDeleted ? -1 : 3 });
  }
});

test("between two transactions, the later commit in the log wins, whichever ends first", () => {
  for (const first of [7, 8]) {
    const stage = new GroupStage();
    stage.commitInTransaction(7, { "t-0": 5 });
    stage.commitInTransaction(8, { "t-0": 6 });
    stage.endTransaction(first, true);
    assertOffsets(stage, { "t-0": first === 7 ? 5 : 6 }, { "t-0": UNSTABLE });
    stage.endTransaction(15 - first, true);
    assertOffsets(stage, { "t-0": 6 }, { "t-0": 6 });
  }
});

test("neither an offset nor its group expires while a transaction has an offset for the partition", () => {
  const stage = new GroupStage();
  stage.commit({ "t-0": 1, "t-1": 1 });
  stage.commitInTransaction(7, { "t-0": 5 });
  stage.advance(8 * DAY_MS);
  stage.tell("expireOffsets");
  assertOffsets(stage, { "t-0": 1 }, { "t-0": UNSTABLE, "t-1": -1 });
  stage.endTransaction(7, false);
  stage.tell("expireOffsets");
  assertOffsets(stage, {}, { "t-0": -1 });
  assert.equal(stage.state, "unknown");
});

test("deletions also remove offsets in open transactions", () => {
  const deletions: readonly ((stage: GroupStage) => void)[] = [
    (stage) => stage.deleteOffsets({ t: [0, 1] }),
    (stage) => stage.delete(),
    (stage) => stage.deleteTopics("t"),
  ];
  for (const remove of deletions) {
    const stage = new GroupStage();
    stage.commit({ "t-0": 1 });
    stage.commitInTransaction(7, { "t-0": 5, "t-1": 5 }, { topicId: DELETED_TOPIC_ID });
    remove(stage);
    assertOffsets(stage, {}, { "t-0": -1, "t-1": -1 });
    stage.endTransaction(7, true);
    assertOffsets(stage, {}, { "t-0": -1, "t-1": -1 });
    assert.equal(stage.state, "unknown");
  }
});

test("a transactional commit is fenced by the generation, but not by an ongoing rebalance", () => {
  const stage = new GroupStage();
  const unknown = { memberId: "x", generationIdOrMemberEpoch: 0 };
  assert.equal(
    refusalOf(stage.commitInTransaction(7, { "t-0": 1 }, unknown)),
    ErrorCode.ILLEGAL_GENERATION,
  );
  const [member] = stage.stable(1);
  const { memberId } = member!;
  const commit = (more: Parameters<GroupStage["commitInTransaction"]>[2]) =>
    stage.commitInTransaction(7, { "t-0": 1 }, more);
  const refused = [
    [{ memberId, generationIdOrMemberEpoch: 0 }, ErrorCode.ILLEGAL_GENERATION],
    [{ memberId, generationIdOrMemberEpoch: -1 }, ErrorCode.ILLEGAL_GENERATION],
    [{ memberId: "x", generationIdOrMemberEpoch: 1 }, ErrorCode.UNKNOWN_MEMBER_ID],
    [{ groupInstanceId: "i" }, ErrorCode.UNKNOWN_MEMBER_ID],
  ] as const;
  for (const [more, expected] of refused) assert.equal(refusalOf(commit(more)), expected);
  // The producer doesn't have to identify a member.
  assert.deepEqual(answerOf(commit({})).errorCodes, [0]);
  stage.join({ memberId });
  assert.deepEqual(answerOf(commit({ memberId, generationIdOrMemberEpoch: 2 })).errorCodes, [0]);
});
