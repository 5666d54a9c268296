import { strict as assert } from "node:assert";
import { test } from "node:test";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { DiskByHand } from "../../support/disk-by-hand.ts";
import { batchOf, DIRECTORY, partition, Stage } from "./stage.ts";

const HOUR_MS = 3_600_000;

function logFiles(stage: Stage): string[] {
  const names = new DiskByHand(stage.disk).list(DIRECTORY);
  return names.filter((name) => /\.log(\.deleted)?$/.test(name));
}

const createsSegment = ({ operation, args }: DiskRequest): boolean =>
  operation === "create" && args.path.endsWith(".log");

function deleteRecords(stage: Stage, offset: number) {
  const asked = stage.harness.ask(partition, "deleteRecords", { offset });
  if (!asked.answered) stage.harness.answer("writeCheckpoints", success(null));
  return asked.value;
}

// ---------------------------------------------------------------- DeleteRecords

test("deletes records up to an offset, or up to the high watermark", () => {
  const stage = new Stage();
  stage.produced(["a", "b", "c"]);
  stage.produced(["d"]);
  assert.deepEqual(deleteRecords(stage, 2), { errorCode: ErrorCode.NONE, lowWatermark: 2 });
  assert.equal(stage.listOffset(-2).offset, 2);
  assert.equal(stage.fetch(1).errorCode, ErrorCode.OFFSET_OUT_OF_RANGE);
  assert.deepEqual(Stage.batches(stage.fetch(2)), [0, 3]);
  assert.deepEqual(deleteRecords(stage, 1), { errorCode: ErrorCode.NONE, lowWatermark: 2 });
  assert.deepEqual(deleteRecords(stage, -1), { errorCode: ErrorCode.NONE, lowWatermark: 4 });
  assert.equal(stage.produced(["e"]), 4);
});

test("rejects a deletion that isn't allowed", () => {
  const stage = new Stage();
  stage.produced(["a"]);
  const refused = { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, lowWatermark: -1 };
  assert.deepEqual(deleteRecords(stage, 2), refused);
  assert.deepEqual(deleteRecords(stage, -2), refused);
  stage.configure({ "cleanup.policy": "compact" });
  assert.equal(deleteRecords(stage, 1).errorCode, ErrorCode.POLICY_VIOLATION);
  stage.configure({ "cleanup.policy": "compact,delete" });
  assert.equal(deleteRecords(stage, 1).errorCode, ErrorCode.NONE);
});

test("replies to DeleteRecords only once the new log start is checkpointed", () => {
  const stage = new Stage();
  stage.produced(["a", "b"]);
  const asked = stage.harness.ask(partition, "deleteRecords", { offset: 1 });
  assert.equal(asked.answered, false);
  // The broker collects checkpoints from every partition, including this one.
  assert.equal(stage.harness.ask(partition, "checkpoint", {}).value.logStartOffset, 1);
  stage.harness.answer("writeCheckpoints", success(null));
  assert.equal(asked.value.lowWatermark, 1);
});

test("fails DeleteRecords until a retry manages to write the checkpoint", () => {
  const stage = new Stage();
  stage.produced(["a", "b", "c"]);
  const unkept = stage.harness.ask(partition, "deleteRecords", { offset: 2 });
  stage.harness.answer("writeCheckpoints", failure("stopped", "worker 0 is down"));
  const refused = { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, lowWatermark: -1 };
  assert.deepEqual(unkept.value, refused);
  assert.ok(stage.harness.logged.some(({ level }) => level === "warn"));
  // The same applies when there's nothing left to delete, and for a lower offset.
  for (const offset of [2, 1]) {
    const again = stage.harness.ask(partition, "deleteRecords", { offset });
    assert.equal(again.answered, false);
    stage.harness.answer("writeCheckpoints", failure("ENOSPC", "full"));
    assert.deepEqual(again.value, refused);
  }
  const kept = { errorCode: ErrorCode.NONE, lowWatermark: 2 };
  assert.deepEqual(deleteRecords(stage, 1), kept);
  const known = stage.harness.ask(partition, "deleteRecords", { offset: 2 });
  assert.deepEqual(known.value, kept);
});

// ---------------------------------------------------------------- retention

test("renames expired segments at once, and unlinks them after a delay", () => {
  const config = {
    "internal.segment.bytes": "1000",
    "retention.ms": String(HOUR_MS),
    "file.delete.delay.ms": "600000",
  };
  const stage = new Stage({ config });
  stage.produced(["x".repeat(800)]);
  stage.produced(["y".repeat(800)]);
  assert.equal(logFiles(stage).length, 2);
  stage.harness.advance(HOUR_MS + 300_000);
  assert.equal(stage.listOffset(-2).offset, 2);
  assert.equal(stage.listOffset(-1).offset, 2);
  assert.equal(logFiles(stage).filter((name) => name.endsWith(".deleted")).length, 2);
  stage.harness.advance(600_000);
  assert.deepEqual(logFiles(stage), ["00000000000000000002.log"]);
  assert.equal(stage.produced(["z"]), 2);
});

test("checks retention 30 s after the start, and then at every interval", () => {
  for (let run = 0; run < 20; run++) {
    const stage = new Stage({ config: { "retention.ms": "1000" } });
    stage.produced(["a"]);
    stage.harness.advance(29_000);
    assert.equal(stage.listOffset(-2).offset, 0);
    stage.harness.advance(7_000);
    assert.equal(stage.listOffset(-2).offset, 1);
    stage.produced(["b"]);
    stage.harness.advance(290_000);
    assert.equal(stage.listOffset(-2).offset, 1);
    stage.harness.advance(10_000);
    assert.equal(stage.listOffset(-2).offset, 2);
  }
});

test("a partition created after the first check waits for the next one", () => {
  const retentionChecks = { firstMs: -40_000, intervalMs: 300_000 };
  const stage = new Stage({ config: { "retention.ms": "1000" }, settings: { retentionChecks } });
  stage.produced(["a"]);
  stage.harness.advance(259_000);
  assert.equal(stage.listOffset(-2).offset, 0);
  stage.harness.advance(7_000);
  assert.equal(stage.listOffset(-2).offset, 1);
});

test("deletes old segments by size", () => {
  const config = { "internal.segment.bytes": "1000", "retention.bytes": "2000" };
  const stage = new Stage({ config });
  for (let i = 0; i < 6; i++) stage.produced(["x".repeat(800)]);
  stage.harness.advance(300_000);
  assert.ok(stage.listOffset(-2).offset > 0);
  const { sizeBytes } = stage.harness.ask(partition, "describeLog", {}).value;
  assert.ok(sizeBytes >= 2_000 && sizeBytes < 3_000);
});

test("a full partition rejects records until retention has made room", () => {
  const stage = new Stage({
    config: {
      "internal.segment.bytes": "1000",
      "gofka.partition.bytes.max": "3000",
      "retention.ms": String(HOUR_MS),
    },
  });
  const batch = () => stage.produce(batchOf(["x".repeat(400)])).value;
  const taken = Array.from({ length: 10 }, batch).filter(({ errorCode }) => errorCode === 0);
  assert.equal(taken.length, 6);
  const { errorCode, errorMessage } = batch();
  assert.equal(errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  assert.match(errorMessage!, /gofka\.partition\.bytes\.max/);
  assert.equal(stage.fetch(0).highWatermark, 6, "reads still work");
  const warnings = stage.harness.logged.filter(({ event }) => event.includes("bytes.max"));
  assert.equal(warnings.length, 1);
  stage.harness.advance(2 * HOUR_MS);
  assert.equal(batch().errorCode, 0);
});

test("applies a new retention config at the next check", () => {
  const stage = new Stage();
  stage.produced(["a"]);
  stage.harness.advance(2 * HOUR_MS);
  assert.equal(stage.listOffset(-2).offset, 0);
  stage.configure({ "retention.ms": String(HOUR_MS) });
  stage.harness.advance(300_000);
  assert.equal(stage.listOffset(-2).offset, 1);
});

test("rolls a segment after segment.ms, even without writes", () => {
  const stage = new Stage({ config: { "segment.ms": String(HOUR_MS) } });
  stage.produced(["a"]);
  stage.harness.advance(2 * HOUR_MS);
  assert.equal(logFiles(stage).length, 2);
});

test("retries retention after a full disk, and fails the partition after an I/O error", () => {
  const config = { "retention.ms": "1000" };
  const full = new Stage({ config });
  full.produced(["a"]);
  full.harness.disk.failNext(createsSegment, "ENOSPC");
  full.harness.advance(300_000);
  full.harness.advance(300_000);
  assert.equal(full.listOffset(-2).offset, 1);

  const bad = new Stage({ config });
  bad.produced(["a"]);
  bad.harness.disk.failNext(createsSegment, "EIO");
  bad.harness.advance(300_000);
  assert.equal(bad.produce(batchOf(["b"])).value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
});

test("runs maintenance after the write in progress", () => {
  const stage = new Stage({ config: { "retention.ms": "1000" } });
  stage.produced(["a"]);
  stage.harness.disk.hold("write");
  const stuck = stage.produce(batchOf(["b"]));
  stage.harness.advance(600_000);
  assert.equal(stage.listOffset(-2).offset, 0);
  stage.harness.disk.open();
  assert.equal(stuck.value.baseOffset, 1);
});

// ---------------------------------------------------------------- settings

test("applies config changes at runtime", () => {
  const stage = new Stage();
  stage.configure({ "max.message.bytes": "100" });
  const large = batchOf(["x".repeat(200)]);
  assert.equal(stage.produce(large).value.errorCode, ErrorCode.MESSAGE_TOO_LARGE);
  stage.configure({});
  assert.equal(stage.produce(large).value.errorCode, ErrorCode.NONE);
});

test("applies a config that arrives before the log is open", () => {
  const stage = new Stage({ prepare: ({ disk }) => disk.hold("create") });
  stage.configure({ "max.message.bytes": "100" }, 8);
  stage.harness.disk.open();
  const large = batchOf(["x".repeat(200)]);
  assert.equal(stage.produce(large).value.errorCode, ErrorCode.MESSAGE_TOO_LARGE);
  assert.equal(stage.listOffset(-1).leaderEpoch, 8);
});

// ---------------------------------------------------------------- closing and removing

test("close finishes pending writes, rejects new ones, and leaves a clean log", () => {
  const stage = new Stage();
  stage.harness.disk.hold("datasync");
  const waiting = stage.produce(batchOf(["a"]));
  const closed = stage.harness.ask(partition, "close", {});
  const late = stage.produce(batchOf(["b"]));
  assert.equal(late.value.errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  assert.equal(waiting.answered || closed.answered, false);
  stage.harness.disk.open();
  assert.equal(waiting.value.errorCode, ErrorCode.NONE);
  assert.deepEqual(closed.value, {
    clean: true,
    recoveryPoint: 1,
    logStartOffset: 0,
    highWatermark: 1,
    firstDirtyOffset: 0,
  });
  assert.deepEqual(stage.harness.ask(partition, "close", {}).value, closed.value);

  const next = stage.restart({ cleanStart: true, recoveryPoint: 1 });
  assert.deepEqual(Stage.batches(next.fetch(0)), [0]);
  assert.ok(!next.harness.logged.some(({ event }) => event === "log recovered"));
});

test("close also syncs under the os policy", () => {
  const stage = new Stage({ config: { "gofka.flush.policy": "os" } });
  stage.produced(["a"]);
  const { clean, recoveryPoint } = stage.harness.ask(partition, "close", {}).value;
  assert.deepEqual([clean, recoveryPoint], [true, 1]);
});

test("close isn't clean if the sync fails", () => {
  const stage = new Stage({ config: { "gofka.flush.policy": "os" } });
  stage.produced(["a"]);
  stage.harness.disk.failNext("datasync", "EIO");
  const { clean, recoveryPoint } = stage.harness.ask(partition, "close", {}).value;
  assert.deepEqual([clean, recoveryPoint], [false, 0]);
});

test("remove rejects all requests at once, and replies when the directory is gone", () => {
  const stage = new Stage();
  stage.produced(["a"]);
  stage.harness.disk.hold("datasync");
  const waiting = stage.produce(batchOf(["b"]));
  stage.harness.disk.hold("rename");
  const removed = stage.harness.ask(partition, "remove", {});
  const gone = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  assert.equal(waiting.value.errorCode, gone);
  assert.equal(stage.produce(batchOf(["c"])).value.errorCode, gone);
  assert.equal(stage.fetch(0).errorCode, gone);
  assert.equal(removed.answered, false);
  stage.harness.disk.open();
  assert.deepEqual(removed.value, success(null));
  assert.deepEqual(new DiskByHand(stage.disk).list("/data"), []);
});

test("remove also deletes a batch that was being written", () => {
  const stage = new Stage();
  stage.harness.disk.hold("write");
  const writing = stage.produce(batchOf(["a"]));
  const removed = stage.harness.ask(partition, "remove", {});
  stage.harness.disk.open();
  assert.equal(writing.value.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  assert.deepEqual(removed.value, success(null));
});

test("removes a partition whose log failed to open", () => {
  const stage = new Stage({ prepare: ({ disk }) => disk.failNext("create", "EIO") });
  assert.deepEqual(stage.harness.ask(partition, "remove", {}).value, success(null));
  assert.deepEqual(new DiskByHand(stage.disk).list("/data"), []);
});
