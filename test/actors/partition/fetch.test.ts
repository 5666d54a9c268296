import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { recordsFrom } from "../../../protocol/src/kafka/record-batch.ts";
import { DiskByHand } from "../../support/disk-by-hand.ts";
import { batchOf, leader, LOG_FILE, partition, Stage } from "./stage.ts";

/** Offsets 0-2, 3, 4-8. */
function filled(): Stage {
  const stage = new Stage();
  stage.produced(["a", "b", "c"]);
  stage.produced(["d"]);
  stage.produced(["e", "f", "g", "h", "i"]);
  return stage;
}

test("returns the whole batch, unchanged, for an offset inside it", () => {
  const stage = new Stage();
  const batch = batchOf(["a", "b", "c"]);
  const original = batch.slice();
  stage.produce(batch);
  const { records } = stage.fetch(1);
  assert.equal(records.length, original.length);
  // Only the stamped fields differ: base offset and leader epoch.
  assert.deepEqual(records.subarray(16), original.subarray(16));
  const offsets = [...recordsFrom(records, 1)].map(({ offset }) => offset);
  assert.deepEqual(offsets, [1, 2]);
});

test("returns the whole batches that fit, and an oversized first batch if allowed", () => {
  const stage = filled();
  assert.deepEqual(Stage.batches(stage.fetch(0)), [0, 3, 4]);
  const one = stage.fetch(0, { maxBytes: 1 });
  assert.deepEqual(Stage.batches(one), [0]);
  const two = stage.fetch(0, { maxBytes: one.records.length + 80 });
  assert.deepEqual(Stage.batches(two), [0, 3]);
  const none = stage.fetch(0, { maxBytes: 1, wholeFirstBatch: false });
  assert.equal(none.errorCode, ErrorCode.NONE);
  assert.equal(none.records.length, 0);
});

test("returns no records and no error at the log end", () => {
  const { errorCode, records, highWatermark, lastStableOffset, logStartOffset } = filled().fetch(9);
  assert.equal(errorCode, ErrorCode.NONE);
  assert.equal(records.length, 0);
  assert.deepEqual([highWatermark, lastStableOffset, logStartOffset], [9, 9, 0]);
});

test("returns no records and no error between the high watermark and the log end", () => {
  const stage = filled();
  stage.harness.disk.hold("datasync");
  stage.produce(batchOf(["j", "k"]));
  for (const offset of [9, 10, 11]) {
    const { errorCode, records, highWatermark } = stage.fetch(offset);
    assert.deepEqual([errorCode, records.length, highWatermark], [ErrorCode.NONE, 0, 9]);
  }
  assert.equal(stage.fetch(12).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
});

test("returns OFFSET_OUT_OF_RANGE, with empty fields, past the log end or before its start", () => {
  const stage = filled();
  stage.harness.ask(partition, "deleteRecords", { offset: 4 });
  stage.harness.answer("writeCheckpoints", { ok: true, value: null });
  for (const offset of [10, 3, -1]) {
    const reply = stage.fetch(offset);
    assert.equal(reply.errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
    assert.deepEqual(
      [reply.highWatermark, reply.lastStableOffset, reply.logStartOffset],
      [-1, -1, -1],
    );
    assert.ok(reply.records instanceof Uint8Array);
    assert.equal(reply.records.length, 0);
    assert.equal(reply.abortedTransactions, null);
  }
  assert.equal(stage.fetch(4).logStartOffset, 4);
});

test("without aborted transactions, returns null for read_uncommitted and [] for read_committed", () => {
  const stage = filled();
  assert.equal(stage.fetch(0).abortedTransactions, null);
  assert.deepEqual(stage.fetch(0, { readCommitted: true }).abortedTransactions, []);
  assert.deepEqual(Stage.batches(stage.fetch(0, { readCommitted: true })), [0, 3, 4]);
});

test("rejects a leader epoch other than the current one", () => {
  const stage = filled();
  const errorAt = (currentLeaderEpoch: number) => stage.fetch(0, { currentLeaderEpoch }).errorCode;
  assert.equal(errorAt(-1), ErrorCode.NONE);
  assert.equal(errorAt(3), ErrorCode.NONE);
  assert.equal(errorAt(2), ErrorCode.FENCED_LEADER_EPOCH);
  assert.equal(errorAt(-2), ErrorCode.NONE, "every negative epoch means unset");
  assert.equal(errorAt(4), ErrorCode.UNKNOWN_LEADER_EPOCH);
});

test("returns the diverging epoch to a client whose log has diverged", () => {
  const stage = new Stage({ settings: { role: leader(1) } });
  stage.produced(["a", "b"]);
  stage.configure({}, 4);
  stage.produced(["c"]);
  // The leader's log has epoch 1 at offsets 0 and 1, and epoch 4 at offset 2.
  const at = (fetchOffset: number, lastFetchedEpoch: number) =>
    stage.fetch(fetchOffset, { lastFetchedEpoch, currentLeaderEpoch: 4 });
  assert.equal(at(2, 1).divergingEpoch, null);
  assert.deepEqual(Stage.batches(at(2, 1)), [2]);
  const further = at(3, 1);
  assert.equal(further.errorCode, ErrorCode.NONE);
  assert.deepEqual(further.divergingEpoch, { epoch: 1, endOffset: 2 });
  assert.equal(further.records.length, 0);
  assert.equal(further.highWatermark, 3);
  // For an epoch that the leader never had, the logs diverge at the end of the previous one.
  assert.deepEqual(at(2, 2).divergingEpoch, { epoch: 1, endOffset: 2 });
  assert.equal(at(3, 4).divergingEpoch, null);
  assert.equal(at(3, 9).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
});

test("a read error fails the fetch but not the partition", () => {
  const stage = filled();
  const restarted = stage.restart({ cleanStart: true, recoveryPoint: 9 });
  restarted.harness.disk.failNext("read", "EIO");
  assert.equal(restarted.fetch(0).errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  assert.deepEqual(Stage.batches(restarted.fetch(0)), [0, 3, 4]);
  assert.equal(restarted.produced(["j"]), 9);
});

test("never serves a corrupt batch, but serves the batches around it", () => {
  const stage = filled();
  const files = new DiskByHand(stage.disk);
  const second = stage.fetch(0, { maxBytes: 1 }).records.length;
  const bytes = files.read(LOG_FILE);
  bytes[second + 65]! ^= 0xff;
  files.write(LOG_FILE, bytes);
  const restarted = stage.restart({ cleanStart: true, recoveryPoint: 9 });
  assert.deepEqual(Stage.batches(restarted.fetch(0)), [0]);
  assert.equal(restarted.fetch(3).errorCode, ErrorCode.CORRUPT_MESSAGE);
  assert.deepEqual(Stage.batches(restarted.fetch(4)), [4]);
  assert.equal(restarted.produced(["j"]), 9);
  assert.deepEqual(Stage.batches(restarted.fetch(4)), [4, 9]);
});

test("serves reads while a write is stuck", () => {
  const stage = filled();
  stage.harness.disk.hold("write");
  const stuck = stage.produce(batchOf(["j"]));
  assert.deepEqual(Stage.batches(stage.fetch(0)), [0, 3, 4]);
  assert.equal(stuck.answered, false);
});

test("returns records in a buffer that the reader owns", () => {
  const stage = filled();
  const first = stage.fetch(0).records;
  first.fill(0);
  assert.deepEqual(Stage.batches(stage.fetch(0)), [0, 3, 4]);
});
