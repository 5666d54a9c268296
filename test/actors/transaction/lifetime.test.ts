// Transactional IDs over time: timeouts, disk failures, expiration and coordinator changes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { p0, p1, TransactionStage } from "./stage.ts";

const { NONE, CONCURRENT_TRANSACTIONS, PRODUCER_FENCED, INVALID_PRODUCER_ID_MAPPING } = ErrorCode;

test("aborts a transaction that times out, and fences its producer", () => {
  const stage = new TransactionStage();
  const producer = stage.init("t", undefined, 5_000);
  stage.add(producer);
  stage.harness.advance(4_999);
  assert.equal(stage.markers.length, 0);
  stage.harness.advance(1);
  stage.harness.advance(0);
  const { marker } = stage.markers[0]!.args as { marker: { isCommit: boolean } };
  assert.equal(marker.isCommit, false);
  stage.mark();
  assert.equal(stage.status(), "CompleteAbort");
  assert.equal(stage.end(producer).errorCode, PRODUCER_FENCED);
  assert.deepEqual(stage.add(producer), [PRODUCER_FENCED]);
});

test("the timeout keeps running under the next coordinator", () => {
  const stage = new TransactionStage();
  stage.add(stage.init("t", undefined, 5_000));
  stage.harness.advance(3_000);
  const next = stage.restart();
  // The new node's clock starts over, at the transaction's start time.
  next.harness.advance(4_999);
  assert.equal(next.markers.length, 0);
  next.harness.advance(1_000);
  next.harness.advance(0);
  assert.equal(next.markers.length, 1);
});

test("retries markers until every partition has one", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  stage.add(producer, [p0, p1]);
  stage.end(producer);
  stage.mark(NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  assert.equal(stage.markers.length, 0);
  stage.harness.advance(1_000);
  assert.deepEqual((stage.markers[0]!.args as { partitions: unknown }).partitions, [p1]);
  stage.mark(ErrorCode.REQUEST_TIMED_OUT);
  stage.harness.advance(1_000);
  stage.mark();
  assert.equal(stage.status(), "CompleteCommit");
});

test("a deleted topic doesn't block its transaction forever", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  stage.add(producer);
  stage.end(producer);
  let tries = 0;
  for (; stage.status() === "PrepareCommit" && tries < 100; tries++) {
    stage.mark(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    stage.harness.advance(1_000);
  }
  assert.ok(tries > 1, "the topic may be too new for this node");
  assert.equal(stage.status(), "CompleteCommit");
});

test("a failed write leaves the transaction unchanged", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  stage.add(producer);
  stage.harness.disk.failNext("write", "ENOSPC");
  const failed = stage.end(producer);
  assert.notEqual(failed.errorCode, NONE);
  assert.equal(stage.status(), "Ongoing");
  assert.equal(stage.markers.length, 0);
});

test("expires unused IDs and keeps active ones", () => {
  const config = { idExpirationMs: 60_000, idExpirationCheckIntervalMs: 10_000 };
  const stage = new TransactionStage({ config });
  const old = stage.init("old");
  const busy = stage.init("busy", undefined, 900_000);
  stage.add(busy, [p0], { transactionalId: "busy" });
  stage.harness.advance(55_000);
  stage.init("young");
  stage.harness.advance(15_000);
  stage.harness.advance(0);
  assert.equal(stage.status("old"), undefined);
  assert.equal(stage.status("busy"), "Ongoing");
  assert.equal(stage.status("young"), "Empty");
  const late = stage.adding(old, [p0], { transactionalId: "old" });
  assert.deepEqual(late.value.errorCodes, [INVALID_PRODUCER_ID_MAPPING]);
  const next = stage.restart();
  assert.equal(next.status("old"), undefined);
  assert.equal(next.status("young"), "Empty");
});

test("a settings change doesn't postpone the ID expiration check", () => {
  const config = { idExpirationMs: 60_000, idExpirationCheckIntervalMs: 100_000 };
  const stage = new TransactionStage({ config });
  stage.init("old");
  stage.harness.advance(90_000);
  stage.configure(2);
  stage.harness.advance(10_000);
  stage.harness.advance(0);
  assert.equal(stage.status("old"), undefined);
});

test("honors a short transactional.id.expiration.ms", () => {
  const config = { idExpirationMs: 2_000, idExpirationCheckIntervalMs: 500 };
  const stage = new TransactionStage({ config });
  const producer = stage.init("short");
  stage.add(producer, [p0], { transactionalId: "short" });
  stage.end(producer, true, { transactionalId: "short" });
  stage.mark();
  stage.harness.advance(1_900);
  assert.equal(stage.status("short"), "CompleteCommit");
  stage.harness.advance(700);
  stage.harness.advance(0);
  assert.equal(stage.status("short"), undefined);
});

test("an idle ID has no actor until it's used again", () => {
  const stage = new TransactionStage();
  const ids = Array.from({ length: 100 }, (_, number) => `t${number}`);
  const producers = ids.map((id) => stage.init(id));
  const { actors } = stage.harness.worker.stats();
  stage.harness.advance(20_000);
  assert.equal(stage.harness.worker.stats().actors, actors - ids.length);
  const transactionalId = ids[42]!;
  assert.deepEqual(stage.add(producers[42]!, [p0], { transactionalId }), [NONE]);
  assert.equal(stage.status(transactionalId), "Ongoing");
});

test("adds 1,000 partitions to one transaction, one at a time", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  const partitions = Array.from({ length: 1_000 }, (_, index) => ({ topicName: "wide", index }));
  for (const partition of partitions) assert.deepEqual(stage.add(producer, [partition]), [NONE]);
  stage.end(producer);
  assert.deepEqual((stage.markers[0]!.args as { partitions: unknown }).partitions, partitions);
});

test("accepts a 10 KiB ID, and rejects one that doesn't fit in a record", () => {
  const stage = new TransactionStage();
  const long = "x".repeat(10 * 1024);
  assert.equal(stage.init(long).errorCode, NONE);
  assert.equal(stage.restart().status(long), "Empty");
  assert.equal(stage.init("x".repeat(40_000)).errorCode, ErrorCode.UNKNOWN_SERVER_ERROR);
  assert.equal(stage.init("next").errorCode, NONE);
});

test("rejects more partitions than fit in a record, and keeps the transaction usable", () => {
  const stage = new TransactionStage();
  const producer = stage.init();
  stage.add(producer);
  const many = Array.from({ length: 5_000 }, (_, at) => {
    return { topicName: `${at}`.padEnd(249, "x"), index: 0 };
  });
  const codes = new Set(stage.add(producer, many));
  assert.deepEqual([...codes], [ErrorCode.UNKNOWN_SERVER_ERROR], "the same error as Kafka");
  assert.equal(stage.end(producer).errorCode, NONE);
  assert.deepEqual((stage.markers[0]!.args as { partitions: unknown }).partitions, [p0]);
});

test("returns NOT_COORDINATOR after resigning", () => {
  const stage = new TransactionStage({ disk: memoryDisk() });
  const producer = stage.init();
  stage.add(producer);
  const resigned = stage.ask("resign", {});
  assert.ok(resigned.answered);
  assert.equal(stage.end(producer).errorCode, ErrorCode.NOT_COORDINATOR);
  assert.deepEqual(stage.add(producer), [ErrorCode.NOT_COORDINATOR]);
});

test("follows the cluster's transaction.version, even when it changes", () => {
  const stage = new TransactionStage({ clusterVersion: 0 });
  const first = stage.init();
  stage.add(first, [p0], { transactionVersion: 0 });
  assert.equal(stage.init().errorCode, CONCURRENT_TRANSACTIONS);
  stage.mark();
  const second = stage.init();
  stage.configure(2);
  stage.add(second);
  const ended = stage.end(second);
  assert.deepEqual([ended.errorCode, ended.producerEpoch], [NONE, second.producerEpoch + 1]);
  stage.mark();
  stage.configure(0);
  stage.add(ended, [p0], { transactionVersion: 0 });
  const old = stage.end(ended, true, { transactionVersion: 0 });
  assert.deepEqual([old.errorCode, old.producerEpoch], [NONE, ended.producerEpoch]);
  assert.equal(stage.restart({ clusterVersion: 2 }).status(), "PrepareCommit");
});
