// Offsets in transactions (KIP-98, KIP-447), with the group's log beside it: whatever happens, a group that is
// brought to life from the log knows the same as the one that wrote it.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { answerOf, DELETED_TOPIC_ID, GroupStage, refusalOf } from "./stage.ts";

const DAY_MS = 86_400_000;
const UNSTABLE = -ErrorCode.UNSTABLE_OFFSET_COMMIT;

/** What is committed, and what of it is stable, of the group and of one that reads its log. */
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

test("offsets of a transaction count when it commits, and are waited for until then", () => {
  const stage = new GroupStage();
  stage.commit({ "t-0": 1, "t-1": 1 });
  const committing = stage.commitInTransaction(7, { "t-0": 5, "t-2": 5 });
  assert.deepEqual(answerOf(committing).errorCodes, [0, 0]);
  assertOffsets(stage, { "t-0": 1, "t-1": 1 }, { "t-0": UNSTABLE, "t-1": 1, "t-2": UNSTABLE });
  stage.endTransaction(7, true);
  assertOffsets(stage, { "t-0": 5, "t-1": 1, "t-2": 5 }, { "t-0": 5, "t-1": 1, "t-2": 5 });
});

test("offsets of an aborted transaction have never been", () => {
  const stage = new GroupStage();
  stage.commitInTransaction(7, { "t-0": 5 });
  assert.equal(stage.state, "Empty");
  stage.endTransaction(7, false);
  assertOffsets(stage, {}, { "t-0": -1 });
  assert.equal(stage.state, "unknown");
});

test("a transaction ends what its own producer has put, and that once", () => {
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

test("from the moment it is taken, before it is written, a commit is waited for", () => {
  const stage = new GroupStage();
  stage.isHeld = true;
  const committing = stage.commitInTransaction(7, { "t-0": 5 });
  assert.deepEqual(stage.stableOffsets(0), { "t-0": UNSTABLE });
  stage.settleInTransaction(ErrorCode.INVALID_PRODUCER_EPOCH);
  assert.equal(refusalOf(committing), ErrorCode.INVALID_PRODUCER_EPOCH);
  assertOffsets(stage, {}, { "t-0": -1 });
  assert.equal(stage.state, "unknown");
});

test("of a plain commit and one in a transaction the later in the log is right", () => {
  const stage = new GroupStage();
  stage.commitInTransaction(7, { "t-0": 5, "t-1": 5 });
  stage.commit({ "t-0": 3 });
  assertOffsets(stage, { "t-0": 3 }, { "t-0": UNSTABLE, "t-1": UNSTABLE });
  stage.endTransaction(7, true);
  assertOffsets(stage, { "t-0": 3, "t-1": 5 }, { "t-0": 3, "t-1": 5 });
});

test("whose answer comes late was still written when it was", () => {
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

test("of two transactions the later in the log is right, whichever ends first", () => {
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

test("an offset does not expire while a transaction has one for its partition, nor does the group", () => {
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

test("what is deleted is deleted in transactions as well", () => {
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

test("who commits for a member is fenced by its generation, not by a rebalance under way", () => {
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
  // A producer need not say for whom.
  assert.deepEqual(answerOf(commit({})).errorCodes, [0]);
  stage.join({ memberId });
  assert.deepEqual(answerOf(commit({ memberId, generationIdOrMemberEpoch: 2 })).errorCodes, [0]);
});
