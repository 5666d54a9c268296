// Compaction keeps the last record of every key at its original offset.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import type { CodecName } from "../../../protocol/src/kafka/record-batch.ts";
import {
  baseOffsetOf,
  baseSequenceOf,
  baseTimestampOf,
  codecNameOf,
  hasDeleteHorizon,
  isCrcRight,
  lastOffsetOf,
  leaderEpochOf,
  producerIdOf,
  recordCountOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import type { BatchOptions } from "../../../protocol/src/kafka/record-batch.ts";
import type { StoredRecord, Keyed } from "../../support/compaction-fixtures.ts";
import {
  batchesOf,
  compact,
  foundIn,
  keyedBatch,
  latest,
  recordsIn,
} from "../../support/compaction-fixtures.ts";
import { START_MS } from "../../support/log-fixtures.ts";
import { logNames, LogHarness } from "../../support/log-harness.ts";

const compacted = { cleanupPolicy: ["compact"] as const };

class Fixture extends LogHarness {
  readonly written: StoredRecord[] = [];

  put(records: readonly Keyed[], options: BatchOptions = {}): void {
    const batch = keyedBatch(this.log.logEndOffset, records, options);
    this.driver.run(this.log.append(batch.bytes, batch.info, this.nowMs));
    this.written.push(...foundIn(batch));
  }

  /** Rolls the log, since compaction skips the active segment. */
  rollNow(): void {
    this.nowMs += 1_000_000;
    this.driver.run(this.log.rollIfDue(this.nowMs));
  }

  compact(changes: Parameters<typeof compact>[2] = {}) {
    return this.driver.run(compact(this.log, this.nowMs, changes));
  }

  batches(from?: number): Uint8Array[] {
    return this.driver.run(batchesOf(this.log, from));
  }

  records(from?: number): StoredRecord[] {
    return recordsIn(this.batches(from));
  }
}

function fixtureOf(changes: ConstructorParameters<typeof LogHarness>[0] = {}): Fixture {
  return new Fixture({ ...compacted, segmentMs: 900_000, ...changes });
}

const summarize = (records: readonly StoredRecord[]): string[] =>
  records.map(({ offset, key, value }) => `${offset} ${key}=${value}`);

describe("compaction", () => {
  it("keeps the last record of every key, at its offset, and never touches the active segment", () => {
    const fixture = fixtureOf();
    fixture.put([
      { key: "a", value: "1" },
      { key: "b", value: "1" },
    ]);
    fixture.put([{ key: "a", value: "2" }]);
    fixture.put([
      { key: "c", value: "1" },
      { key: "a", value: "3" },
    ]);
    fixture.rollNow();
    fixture.put([{ key: "b", value: "2" }]);
    const report = fixture.compact();
    assert.equal(report?.cleanedTo, 5);
    assert.equal(report.keysMapped, 3);
    assert.deepEqual(summarize(fixture.records()), ["1 b=1", "3 c=1", "4 a=3", "5 b=2"]);
    assert.equal(fixture.log.logEndOffset, 6);
    assert.equal(fixture.compact(), undefined, "there is nothing more to do");
  });

  it("returns the next batch for a read inside a gap", () => {
    const fixture = fixtureOf();
    for (const value of ["1", "2", "3"]) fixture.put([{ key: "a", value }]);
    fixture.put([{ key: "b", value: "1" }]);
    fixture.rollNow();
    fixture.put([{ key: "z", value: "1" }]);
    fixture.compact();
    for (const from of [0, 1, 2])
      assert.deepEqual(summarize(fixture.records(from)), summarize(fixture.records(2)));
    assert.deepEqual(summarize(fixture.records(1)), ["2 a=3", "3 b=1", "4 z=1"]);
    assert.deepEqual(summarize(fixture.records(3)), ["3 b=1", "4 z=1"]);
  });

  for (const compression of ["none", "gzip", "snappy", "lz4", "zstd"] satisfies CodecName[]) {
    it(`rebuilds only batches that lose records, and keeps their codec: ${compression}`, () => {
      const fixture = fixtureOf();
      const value = "x".repeat(200);
      fixture.put(
        [
          { key: "a", value },
          { key: "b", value },
        ],
        { compression, leaderEpoch: 3 },
      );
      fixture.put(
        [
          { key: "c", value },
          { key: "d", value },
        ],
        { compression, leaderEpoch: 3 },
      );
      const untouched = fixture.batches()[1]!;
      fixture.put([{ key: "a", value: "2" }], { compression, leaderEpoch: 4 });
      fixture.rollNow();
      fixture.compact();
      const [first, second, third] = fixture.batches();
      assert.deepEqual(second, untouched);
      assert.equal(codecNameOf(first!), compression);
      assert.ok(isCrcRight(first!) && isCrcRight(third!));
      assert.deepEqual(
        [baseOffsetOf(first!), lastOffsetOf(first!), recordCountOf(first!), leaderEpochOf(first!)],
        [0, 1, 1, 3],
      );
      assert.deepEqual(
        fixture.records(),
        fixture.written.filter(({ offset }) => offset > 0),
      );
    });
  }

  it("removes a tombstone delete.retention.ms after first seeing it, and no earlier", () => {
    const fixture = fixtureOf();
    fixture.put([{ key: "a", value: "1" }]);
    fixture.put([
      { key: "b", value: "1" },
      { key: "a", value: null },
    ]);
    fixture.put([{ key: "c", value: "1" }]);
    fixture.rollNow();
    fixture.compact({ deleteRetentionMs: 5_000_000 });
    assert.deepEqual(summarize(fixture.records()), ["1 b=1", "2 a=null", "3 c=1"]);
    const [withTombstone, without] = fixture.batches();
    assert.ok(hasDeleteHorizon(withTombstone!));
    assert.equal(baseTimestampOf(withTombstone!), fixture.nowMs + 5_000_000);
    assert.ok(!hasDeleteHorizon(without!));
    assert.deepEqual(
      fixture.records(),
      fixture.written.filter(({ offset }) => offset > 0),
      "timestamps and all",
    );

    fixture.put([{ key: "x", value: "1" }]);
    fixture.rollNow();
    fixture.compact({ deleteRetentionMs: 5_000_000 });
    assert.deepEqual(summarize(fixture.records()).slice(0, 2), ["1 b=1", "2 a=null"]);
    fixture.nowMs += 5_000_000;
    fixture.put([{ key: "y", value: "1" }]);
    fixture.rollNow();
    fixture.compact({ deleteRetentionMs: 5_000_000 });
    assert.deepEqual(summarize(fixture.records()), ["1 b=1", "3 c=1", "4 x=1", "5 y=1"]);
  });

  it("keeps at least the header of a producer's last batch, to preserve its sequence", () => {
    const fixture = fixtureOf();
    const producer = { producerId: 7, producerEpoch: 1 };
    fixture.put([{ key: "a", value: "1" }], { ...producer, baseSequence: 0 });
    fixture.put([{ key: "a", value: "2" }], { ...producer, baseSequence: 1 });
    fixture.put([{ key: "a", value: "3" }], { producerId: 8, producerEpoch: 0, baseSequence: 0 });
    fixture.rollNow();
    fixture.put([{ key: "z", value: "1" }]);
    fixture.compact();
    assert.deepEqual(summarize(fixture.records()), ["2 a=3", "3 z=1"]);
    const [empty] = fixture.batches();
    assert.deepEqual(
      [baseOffsetOf(empty!), recordCountOf(empty!), producerIdOf(empty!), baseSequenceOf(empty!)],
      [1, 0, 7, 1],
    );
    assert.ok(fixture.log.producers.describe(fixture.nowMs).length === 2);
    for (const name of fixture.names().filter((each) => each.endsWith(".snapshot"))) {
      fixture.files.do("unlink", { path: `${fixture.log.directory}/${name}` });
    }
    const before = fixture.log.producers.describe(fixture.nowMs);
    fixture.driver.run(fixture.log.sync());
    fixture.reopen({ recoveryPoint: 0 });
    assert.deepEqual(fixture.log.producers.describe(fixture.nowMs), before);
  });

  it("ignores the timestamps of empty batches in lookups", () => {
    const fixture = fixtureOf({ segmentBytes: 120 });
    fixture.put([{ key: "a", value: "1", timestampMs: START_MS + 500_000 }]);
    fixture.rollNow();
    fixture.put([{ key: "a", value: "2", timestampMs: START_MS }]);
    fixture.rollNow();
    fixture.put([{ key: "z", value: "1", timestampMs: START_MS - 1 }]);
    fixture.compact();
    assert.deepEqual(summarize(fixture.records()), ["1 a=2", "2 z=1"]);
    assert.equal(recordCountOf(fixture.batches()[0]!), 0);
    const newest = () => fixture.driver.run(fixture.log.maxTimestamp(fixture.log.logEndOffset));
    assert.equal(newest()?.offset, 1);
    for (const name of fixture.names().filter((each) => each.endsWith("index"))) {
      fixture.files.do("unlink", { path: `${fixture.log.directory}/${name}` });
    }
    fixture.reopen({ cleanStart: false });
    assert.equal(newest()?.offset, 1);
  });

  it("merges small segments and keeps their indexes correct", () => {
    const fixture = fixtureOf({ segmentBytes: 2_000, indexIntervalBytes: 100 });
    for (let round = 0; round < 60; round++) {
      fixture.put([{ key: `k${round % 7}`, value: "v".repeat(100) }]);
      if (round % 3 === 0) fixture.put([{ key: `own${round}`, value: "v" }]);
    }
    const before = fixture.log.segmentCount;
    fixture.rollNow();
    fixture.compact();
    // Segments are grouped by their size before compaction, so merging takes a second pass.
    fixture.put([{ key: "k0", value: "v" }]);
    fixture.rollNow();
    fixture.compact();
    assert.ok(fixture.log.segmentCount < before / 2, `${before} -> ${fixture.log.segmentCount}`);
    const expected = [...latest(fixture.written).values()].sort((a, b) => a.offset - b.offset);
    assert.deepEqual(fixture.records(), expected);
    for (const { offset, timestampMs } of expected) {
      const found = fixture.driver.run(
        fixture.log.offsetForTimestamp(timestampMs, fixture.log.logEndOffset),
      );
      assert.equal(found?.offset, offset);
    }
    fixture.nowMs += 100_000;
    fixture.driver.run(fixture.log.unlinkDue(fixture.nowMs));
    assert.equal(logNames(fixture.names()).length, fixture.log.segmentCount);
    assert.deepEqual(
      fixture.names().filter((name) => /deleted|swap|cleaned/.test(name)),
      [],
    );
    // A reopened log gives the same results, with and without its index files.
    for (const remove of [false, true]) {
      fixture.driver.run(fixture.log.close());
      const indexes = fixture.names().filter((name) => remove && name.endsWith("index"));
      for (const name of indexes)
        fixture.files.do("unlink", { path: `${fixture.log.directory}/${name}` });
      const report = fixture.reopen({ cleanStart: true });
      assert.deepEqual(report.damaged, []);
      assert.deepEqual(fixture.records(), expected);
    }
  });

  it("makes several passes when the map is too small for all keys", () => {
    const fixture = fixtureOf({ segmentBytes: 1_500 });
    for (let round = 0; round < 4; round++) {
      for (let key = 0; key < 40; key++) fixture.put([{ key: `k${key}`, value: `${round}` }]);
    }
    fixture.rollNow();
    const report = fixture.compact({ mapBytes: 24 * 12 });
    assert.ok(report !== undefined && report.keysMapped <= 12);
    assert.equal(report.cleanedTo, 160);
    assert.deepEqual(
      fixture.records(),
      fixture.written.filter(({ offset }) => offset >= 120),
    );
  });

  it("honors the dirty ratio and the minimum and maximum lag", () => {
    const fixture = fixtureOf();
    for (let at = 0; at < 10; at++)
      fixture.put([{ key: "a", value: "1", timestampMs: fixture.nowMs }]);
    const ripe = { minCompactionLagMs: 2_000_000 };
    fixture.rollNow();
    assert.equal(fixture.compact(ripe), undefined, "too young");
    fixture.nowMs += 2_000_000;
    assert.ok(fixture.compact(ripe) !== undefined);
    for (let at = 0; at < 10; at++)
      fixture.put([{ key: `b${at}`, value: "1", timestampMs: fixture.nowMs }]);
    fixture.rollNow();
    fixture.compact();
    fixture.put([{ key: "c", value: "1", timestampMs: fixture.nowMs }]);
    fixture.rollNow();
    assert.equal(fixture.compact({ minCleanableDirtyRatio: 0.5 }), undefined, "not dirty enough");
    const impatient = { minCleanableDirtyRatio: 0.5, maxCompactionLagMs: 500_000 };
    assert.ok(fixture.compact(impatient) !== undefined, "overdue");
  });

  it("removes records without a key", () => {
    const fixture = fixtureOf();
    fixture.put([
      { key: null, value: "1" },
      { key: "a", value: "1" },
    ]);
    fixture.rollNow();
    fixture.compact();
    assert.deepEqual(summarize(fixture.records()), ["1 a=1"]);
  });

  it("fails on a corrupt segment and leaves it unchanged", () => {
    const fixture = fixtureOf();
    fixture.put([{ key: "a", value: "1" }]);
    fixture.put([{ key: "a", value: "2" }]);
    fixture.rollNow();
    const path = `${fixture.log.directory}/00000000000000000000.log`;
    const sound = fixture.files.read(path);
    // Corrupt a record, and then a base offset, which the checksum doesn't cover.
    for (const at of [70, 80]) {
      const bytes = sound.slice();
      bytes[at]! ^= 1;
      fixture.files.write(path, bytes);
      assert.equal(fixture.fault(compact(fixture.log, fixture.nowMs)), "corrupt");
      assert.deepEqual(fixture.files.read(path), bytes);
    }
  });

  it("respects the log start offset, and also deletes by age with compact,delete", () => {
    const fixture = fixtureOf({ cleanupPolicy: ["compact", "delete"], retentionMs: 10_000_000 });
    fixture.put([{ key: "a", value: "1", timestampMs: fixture.nowMs }]);
    fixture.put([{ key: "b", value: "1", timestampMs: fixture.nowMs }]);
    fixture.rollNow();
    fixture.put([{ key: "a", value: "2", timestampMs: fixture.nowMs }]);
    fixture.rollNow();
    fixture.compact({ deleteRetentionMs: 0 });
    assert.deepEqual(summarize(fixture.records()), ["1 b=1", "2 a=2"]);
    fixture.nowMs = START_MS + 10_000_000;
    fixture.put([{ key: "c", value: "1", timestampMs: fixture.nowMs }]);
    fixture.rollNow();
    fixture.nowMs = START_MS + 12_500_000;
    fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, fixture.log.logEndOffset));
    assert.deepEqual(summarize(fixture.records()), ["3 c=1"]);
  });

  it("matches a simple model for random writes", () => {
    for (let seed = 1; seed <= 25; seed++) {
      const prng = new Prng(seed, "compaction");
      const fixture = fixtureOf({
        segmentBytes: 1_200,
        indexIntervalBytes: prng.pick([0, 200, 4096]),
      });
      let cleanedTo = 0;
      for (let round = 0; round < 4; round++) {
        for (let batch = prng.between(1, 25); batch > 0; batch--) {
          const records = Array.from({ length: prng.between(1, 5) }, () => ({
            key: `key-${prng.below(12)}`,
            value: prng.chance(0.2) ? null : "v".repeat(prng.below(60)),
          }));
          const compression = prng.pick(["none", "lz4", "zstd"] as const);
          fixture.put(records, { compression });
        }
        fixture.rollNow();
        const changes = {
          deleteRetentionMs: prng.pick([0, 10_000_000]),
          mapBytes: prng.pick([240, 1e6]),
        };
        cleanedTo = fixture.compact(changes)?.cleanedTo ?? cleanedTo;
        judge(fixture, cleanedTo, seed);
      }
    }
  });
});

function judge(fixture: Fixture, cleanedTo: number, seed: number): void {
  const records = fixture.records();
  const note = `seed ${seed}`;
  const byOffset = new Map(fixture.written.map((record) => [record.offset, record]));
  for (const record of records) assert.deepEqual(record, byOffset.get(record.offset), note);
  const kept = new Set(records.map(({ offset }) => offset));
  for (const [key, last] of latest(fixture.written)) {
    const isThere = kept.has(last.offset);
    assert.ok(isThere || last.value === null, `${note}: ${key} has lost its last value`);
    // A deleted key stays deleted after its tombstone is removed.
    const others = records.filter((each) => each.key === key && each.offset < cleanedTo);
    assert.ok(others.length <= 1, `${note}: ${key} is there ${others.length} times`);
    if (!isThere) assert.equal(others.length, 0, `${note}: ${key} has come back`);
  }
}
