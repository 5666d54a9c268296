// A log's directory is synced outside the write queue. Appends don't wait for that, but a batch
// isn't durable while a power failure could still lose its file.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { DiskByHand } from "../../support/disk-by-hand.ts";
import { batchOf, DIRECTORY, Stage } from "./stage.ts";

const SMALL_SEGMENTS = { "internal.segment.bytes": "1000" };
const UNSYNCED = { ...SMALL_SEGMENTS, "gofka.flush.policy": "os" };
const RETENTION_CHECK_MS = 300_000;
const large = (letter: string): string[] => [letter.repeat(800)];

function segments(stage: Stage): number {
  const names = new DiskByHand(stage.disk).list(DIRECTORY);
  return names.filter((name) => name.endsWith(".log")).length;
}

test("acknowledges a batch in a new segment once the segment's name is on disk", () => {
  const stage = new Stage({ config: SMALL_SEGMENTS });
  stage.produced(large("x"));
  stage.harness.disk.hold("syncDirectory");
  const produced = stage.produce(batchOf(large("y")));
  assert.equal(segments(stage), 2);
  assert.equal(produced.answered, false);
  assert.equal(stage.fetch(0).highWatermark, 1);
  stage.harness.disk.open();
  assert.equal(produced.value.baseOffset, 1);
  assert.equal(stage.fetch(0).highWatermark, 2);
});

test("under os, acknowledges at once, but the next roll waits for the name", () => {
  const stage = new Stage({ config: UNSYNCED });
  stage.produced(large("x"));
  stage.harness.disk.hold("syncDirectory");
  stage.produced(large("y"));
  const third = stage.produce(batchOf(large("z")));
  assert.equal(third.answered, false);
  assert.equal(segments(stage), 2);
  stage.harness.disk.open();
  assert.equal(third.value.baseOffset, 2);
  assert.equal(segments(stage), 3);
});

test("retention deletes one segment at a time without blocking appends", () => {
  const stage = new Stage({ config: { ...UNSYNCED, "retention.bytes": "2000" } });
  for (const letter of "abcdef") stage.produced(large(letter));
  stage.harness.disk.hold("syncDirectory");
  stage.harness.advance(RETENTION_CHECK_MS);
  assert.equal(stage.listOffset(-2).offset, 1);
  stage.produced(["small"]);
  assert.equal(stage.listOffset(-2).offset, 1);
  stage.harness.release(1);
  assert.equal(stage.listOffset(-2).offset, 2);
  stage.harness.disk.open();
  assert.equal(stage.listOffset(-2).offset, 3);
  const lines = stage.harness.logged.filter(({ event }) => event === "old segments deleted");
  assert.equal(lines.length, 1);
});

test("retention doesn't rewrite the leader epoch file", () => {
  const stage = new Stage({ config: { ...UNSYNCED, "retention.bytes": "2000" } });
  for (const letter of "abcdef") stage.produced(large(letter));
  const before = stage.harness.disk.requests.length;
  stage.harness.advance(RETENTION_CHECK_MS);
  assert.ok(stage.listOffset(-2).offset > 0);
  const since = stage.harness.disk.requests.slice(before);
  assert.deepEqual(
    since.filter((request) => request.includes("leader-epoch-checkpoint")),
    [],
  );
});

test("retries a directory sync after a full disk, and fails the partition after other errors", () => {
  const full = new Stage({ config: SMALL_SEGMENTS });
  full.produced(large("x"));
  full.harness.disk.failNext("syncDirectory", "ENOSPC");
  assert.equal(full.produced(large("y")), 1);

  const bad = new Stage({ config: SMALL_SEGMENTS });
  bad.produced(large("x"));
  bad.harness.disk.failNext("syncDirectory", "EIO");
  assert.equal(bad.produce(batchOf(large("y"))).value.errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
  assert.equal(bad.fetch(0).highWatermark, 1);
});
