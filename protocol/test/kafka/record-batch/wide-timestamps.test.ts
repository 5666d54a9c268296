// A timestamp can be any 64-bit value. A producer that sends nanoseconds is accepted if the topic
// has no bounds and rejected otherwise, and stored timestamps keep full precision.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Prng } from "../../../../src/base/prng.ts";
import { ErrorCode } from "../../../src/kafka/error-codes.ts";
import { batchFromJson } from "../../../src/kafka/json/batch.ts";
import { integerJson } from "../../../src/kafka/json/text.ts";
import { recordBatchJobs } from "../../../src/kafka/record-batch/jobs.ts";
import {
  attributesAt,
  checkProducedBatch,
  firstRecordSince,
  isCrcRight,
  maxTimestampOf,
  readBatchCheck,
  recordsOf,
  stampTimestamps,
  timestampOf,
} from "../../../src/kafka/record-batch.ts";
import { times } from "../../../../test/oracle/odd-batches.ts";
import { NOW_MS, rulesOf } from "./rules.ts";

const unbounded = { afterMaxMs: Number.MAX_SAFE_INTEGER, beforeMaxMs: Number.MAX_SAFE_INTEGER };
const largestOf = (all: readonly bigint[]) =>
  all.reduce((most, each) => (each > most ? each : most), -1n);

function batchWith(all: readonly bigint[], maxTimestamp = largestOf(all)): Uint8Array {
  const baseTimestamp = all[0]!;
  return batchFromJson({
    baseOffset: 0,
    partitionLeaderEpoch: -1,
    magic: 2,
    crc: 0,
    attributes: 0,
    lastOffsetDelta: all.length - 1,
    baseTimestamp: integerJson(baseTimestamp),
    maxTimestamp: integerJson(maxTimestamp),
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    records: all.map((time, offsetDelta) => ({
      offsetDelta,
      timestampDelta: integerJson(BigInt.asIntN(64, time - baseTimestamp)),
      key: null,
      value: "",
      headers: [],
    })),
  });
}

test("accepts any mix of timestamps, and returns the exact maximum", () => {
  const seed = Date.now() % 1_000_000;
  const prng = new Prng(seed, "wide timestamps");
  for (let round = 0; round < 500; round++) {
    const near = () => BigInt(NOW_MS + prng.below(1_000));
    const all = Array.from({ length: 1 + prng.below(5) }, () =>
      prng.chance(0.3) ? near() : prng.pick(times),
    );
    const context = `seed ${seed}: ${all.join(" ")}`;
    const batch = batchWith(all);
    const check = checkProducedBatch(batch, rulesOf(unbounded));
    const largest = largestOf(all);
    assert.ok(check.ok, `${context}: ${check.ok || check.message}`);
    assert.equal(check.maxTimestamp, timestampOf(largest), context);
    const index = largest < 0n ? 0 : all.indexOf(largest);
    assert.equal(check.maxTimestampIndex, index, context);
    // The job returns the same result.
    const rules = rulesOf(unbounded);
    assert.deepEqual(readBatchCheck(recordBatchJobs.checkRecords(batch, rules)), check);
    const read = [...recordsOf(batch)].map(({ timestamp }) => timestamp);
    assert.deepEqual(read, all.map(Number), context);
    const found = firstRecordSince(batch, timestampOf(largest), 0);
    if (largest >= 0n) assert.equal(found?.offset, index, context);
  }
});

test("corrects a wrong maximum timestamp from the producer", () => {
  const all = [BigInt(NOW_MS), 2n ** 62n + 1n];
  const batch = batchWith(all, 5n);
  const check = checkProducedBatch(batch, rulesOf(unbounded));
  assert.ok(check.ok);
  stampTimestamps(batch, 0, "CreateTime", check.maxTimestamp);
  assert.equal(maxTimestampOf(batch), 2n ** 62n + 1n);
  assert.ok(isCrcRight(batch));
  assert.deepEqual(batch, batchWith(all));
});

test("applies the topic's bounds to nanosecond timestamps", () => {
  const nanoseconds = BigInt(NOW_MS) * 1_000_000n + 1n;
  for (const all of [[nanoseconds], [BigInt(NOW_MS), nanoseconds]]) {
    const check = checkProducedBatch(batchWith(all), rulesOf());
    assert.ok(!check.ok && check.errorCode === ErrorCode.INVALID_TIMESTAMP);
    const [{ batchIndex, message } = assert.fail("no record is named")] = check.recordErrors;
    assert.equal(batchIndex, all.length - 1);
    assert.match(message, /timestamp 1700000000000000001 is outside the range/);
  }
  const longAgo = checkProducedBatch(batchWith([-(2n ** 60n)]), rulesOf({ beforeMaxMs: 1_000 }));
  assert.ok(!longAgo.ok && longAgo.errorCode === ErrorCode.INVALID_TIMESTAMP);
});

test("rejects a timestamp so early that Java's arithmetic wraps, as Kafka does", () => {
  const [earliest, early] = [-(2n ** 63n), BigInt(NOW_MS) - 2n ** 63n + 1n];
  assert.equal(checkProducedBatch(batchWith([earliest]), rulesOf()).ok, false);
  assert.ok(checkProducedBatch(batchWith([early]), rulesOf()).ok);
  assert.ok(checkProducedBatch(batchWith([earliest]), rulesOf(unbounded)).ok);
});

test("clears unassigned attribute bits when stamping timestamps", () => {
  const batch = batchWith([BigInt(NOW_MS)], 5n);
  const clean = batchWith([BigInt(NOW_MS)]);
  batch.set([0x40, 0x80], attributesAt);
  stampTimestamps(batch, 0, "CreateTime", NOW_MS);
  assert.deepEqual(batch, clean);
});
