import { strict as assert } from "node:assert";
import { test } from "node:test";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";
import type { Lease } from "../../../src/base/lease.ts";
import { firstLease, release } from "../../../src/base/lease.ts";
import { batchOf, partition, Stage } from "./stage.ts";
import { ReplicaSet } from "../../support/replica-set.ts";

/** Returns a batch in a pooled buffer, like that of a request. */
function pooledBatch(pool: BufferPool): Lease {
  const batch = batchOf(["a"]);
  const lease = firstLease(pool.take(batch.length), pool);
  lease.set(batch);
  return lease;
}

test("acks=all waits until every in-sync replica has the batch", () => {
  const set = new ReplicaSet();
  const produced = set.produce(["a"]);
  assert.equal(produced.answered, false);
  set.copy(2);
  assert.equal(produced.answered, false);
  assert.equal(set.highWatermark, 0);
  set.copy(3);
  assert.equal(produced.value.baseOffset, 0);
  assert.equal(set.highWatermark, 1);
  assert.deepEqual(Stage.batches(set.fetch(0)), [0]);
  set.assertSameLogs(1, 2, 3);
});

test("acks=1 waits only for the leader, and acks=0 doesn't wait", () => {
  const set = new ReplicaSet({ config: { "gofka.flush.policy": "group" } });
  set.node(1).disk.hold("datasync");
  const none = set.produce(["a"], { acks: 0 });
  const own = set.produce(["b"], { acks: 1 });
  const all = set.produce(["c"]);
  assert.deepEqual([none.answered, own.answered, all.answered], [true, false, false]);
  set.node(1).disk.open();
  assert.deepEqual([own.answered, all.answered], [true, false]);
  assert.equal(set.highWatermark, 0);
  set.copyAll();
  assert.equal(all.answered, true);
  assert.equal(set.highWatermark, 3);
});

test("a follower rejects client requests, and a leader rejects replication", () => {
  const set = new ReplicaSet();
  const code = ErrorCode.NOT_LEADER_OR_FOLLOWER;
  assert.equal(set.produce(["a"], { at: 2 }).value.errorCode, code);
  assert.equal(set.fetch(0, 2).errorCode, code);
  const taken = set.take(2);
  assert.equal(set.give(1, taken).value.errorCode, code);
  const args = { brokerId: 3, leaderEpoch: 0, offset: 0, lastEpoch: -1, maxBytes: 100 };
  assert.equal(set.node(2).ask(partition, "replicaFetch", args).value.errorCode, code);
});

test("serves a follower that keeps up from the request's buffer, which is free once the producer is answered", () => {
  const set = new ReplicaSet();
  const pool = new BufferPool(1024);
  const batch = pooledBatch(pool);
  const produced = set.produce(batch);
  const taken = set.take(2);
  assert.equal(taken.reply.records.buffer, batch.buffer);
  set.given(2, taken);
  set.report(2);
  assert.equal(pool.keptBytes, 0);
  set.copy(3);
  assert.equal(produced.answered, true);
  assert.equal(pool.keptBytes, 1024);
  set.assertSameLogs(1, 2, 3);
});

test("reads small batches from the log, many at a time", () => {
  const set = new ReplicaSet();
  for (const value of ["a", "b", "c"]) set.produce([value]);
  assert.deepEqual(Stage.batches(set.take(2).reply), [0, 1, 2]);
});

test("releases the batch of a rejected request", () => {
  for (const options of [{ acks: 7 }, { acks: -1 }]) {
    const set = new ReplicaSet({ config: { "max.message.bytes": "20" } });
    const pool = new BufferPool(1024);
    assert.notEqual(set.produce(pooledBatch(pool), options).value.errorCode, ErrorCode.NONE);
    assert.equal(pool.keptBytes, 1024);
  }
});

test("keeps the request's buffer in use while a follower that left the in-sync set still needs it", () => {
  const set = new ReplicaSet();
  const pool = new BufferPool(1024);
  const produced = set.produce(pooledBatch(pool));
  const taken = set.take(2);
  set.setIsr([1, 3]);
  set.copy(3);
  assert.equal(produced.answered, true);
  assert.equal(pool.keptBytes, 0);
  release(taken.reply.records);
  assert.equal(pool.keptBytes, 1024);
  const next = batchOf(["b"]);
  set.produce(next);
  assert.notEqual(
    set.take(3).reply.records.buffer,
    next.buffer,
    "read from the log while a follower is out of sync",
  );
});
