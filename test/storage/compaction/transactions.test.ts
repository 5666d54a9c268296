// Compacting a log with transactions. Aborted records are removed right away, and a marker only
// once its records are gone and its delete horizon has passed (KAFKA-8351, KIP-534).

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import {
  baseOffsetOf,
  buildEndMarker,
  isControl,
  recordCountOf,
  stampBaseOffset,
  stampLeaderEpoch,
} from "../../../protocol/src/kafka/record-batch.ts";
import { batchInfoAt } from "../../../src/storage/log.ts";
import { batchesOf, compact, keyedBatch } from "../../support/compaction-fixtures.ts";
import { LogHarness } from "../../support/log-harness.ts";
import { committedOf } from "../../support/read-committed.ts";

const HORIZON_MS = 50_000;
const EXPIRY_MS = 400_000;

class Fixture extends LogHarness {
  readonly #sequences = new Map<number, number>();

  constructor() {
    const cleanupPolicy = ["compact"] as const;
    super({ cleanupPolicy, segmentMs: 1_000, producerIdExpirationMs: EXPIRY_MS });
  }

  put(producerId: number, records: Readonly<Record<string, string>>): void {
    const baseSequence = this.#sequences.get(producerId) ?? 0;
    const drafts = Object.entries(records).map(([key, value]) => ({ key, value }));
    this.#sequences.set(producerId, baseSequence + drafts.length);
    const options = { producerId, producerEpoch: 0, baseSequence, transactional: true };
    const { bytes, info } = keyedBatch(this.log.logEndOffset, drafts, options);
    this.driver.run(this.log.append(bytes, info, this.nowMs));
  }

  end(producerId: number, isCommit: boolean): void {
    const marker = { producerId, producerEpoch: 0, coordinatorEpoch: 0, isCommit };
    const bytes = buildEndMarker({ ...marker, timestampMs: this.nowMs });
    stampBaseOffset(bytes, 0, this.log.logEndOffset);
    stampLeaderEpoch(bytes, 0, 0);
    this.driver.run(this.log.append(bytes, batchInfoAt(bytes), this.nowMs));
  }

  /** Rolls the log, since compaction skips the active segment. */
  roll(afterMs = 2_000): void {
    this.nowMs += afterMs;
    this.driver.run(this.log.rollIfDue(this.nowMs));
  }

  compact(): void {
    this.driver.run(compact(this.log, this.nowMs, { deleteRetentionMs: HORIZON_MS }));
  }

  /** The batches' base offsets. Markers have a star, and empty batches are in parentheses. */
  get layout(): string {
    const batches = this.driver.run(batchesOf(this.log));
    return batches
      .map((batch) => {
        const text = `${baseOffsetOf(batch)}${isControl(batch) ? "*" : ""}`;
        return recordCountOf(batch) === 0 ? `(${text})` : text;
      })
      .join(" ");
  }

  /** Returns the offset and value of each record that a `read_committed` consumer sees. */
  committed(maxBytes = 1e6): string[] {
    const end = this.log.lastStableOffset(this.log.logEndOffset);
    const records: string[] = [];
    for (let offset = 0; offset < end;) {
      const batches = this.driver.run(this.log.read(offset, maxBytes, end, true));
      if (batches.length === 0) break;
      const aborted = this.driver.run(this.log.abortedAmong(offset, batches));
      const found = committedOf(batches, aborted, offset);
      records.push(...found.records);
      offset = found.nextOffset;
    }
    return records;
  }

  /** Deletes the derived files and reopens the log, which rebuilds them from the batches. */
  startAnew(): void {
    this.driver.run(this.log.sync());
    for (const name of this.names().filter((each) => /\.(snapshot|txnindex)$/.test(each))) {
      this.files.do("unlink", { path: `${this.log.directory}/${name}` });
    }
    this.reopen({ cleanStart: false, recoveryPoint: 0, logStartOffset: 0 });
  }
}

describe("compaction of transactions", () => {
  it("removes aborted records without letting them supersede earlier ones", () => {
    const fixture = new Fixture();
    fixture.put(1, { a: "kept", b: "old" });
    fixture.end(1, true);
    fixture.put(2, { a: "aborted" });
    fixture.end(2, false);
    fixture.put(1, { b: "new" });
    fixture.end(1, true);
    fixture.roll();
    fixture.compact();
    // An active producer's last batch stays, to preserve its sequence number.
    assert.equal(fixture.layout, "0 2* (3) 4* 5 6*");
    assert.deepEqual(fixture.committed(), ["0 kept", "5 new"]);
  });

  it("keeps a marker until its transaction's records are gone, across many segments", () => {
    const fixture = new Fixture();
    fixture.put(1, { a: "1" });
    fixture.roll();
    fixture.put(2, { a: "aborted" });
    fixture.roll();
    fixture.end(2, false);
    fixture.end(1, true);
    fixture.roll(EXPIRY_MS);
    fixture.compact();
    // This pass removed the aborted records, so it still keeps their marker.
    assert.equal(fixture.layout, "0 2* 3*");
    fixture.put(3, { b: "1" });
    fixture.end(3, true);
    fixture.roll();
    fixture.compact();
    // The marker's delete horizon starts now, which gives readers time to pass it.
    assert.equal(fixture.layout, "0 2* 3* 4 5*");
    fixture.put(3, { b: "2" });
    fixture.end(3, true);
    fixture.roll(HORIZON_MS);
    fixture.compact();
    assert.equal(fixture.layout, "0 3* 5* 6 7*");
    fixture.startAnew();
    assert.equal(fixture.log.lastStableOffset(8), 8);
    assert.deepEqual(fixture.committed(), ["0 1", "6 2"]);
  });

  it("keeps the last committed record of each key in random histories", () => {
    for (let seed = 1; seed <= 60; seed++) {
      const prng = new Prng(seed, "transactions");
      const fixture = new Fixture();
      const open = new Map<number, Map<string, string>>();
      const committed = new Map<string, string>();
      for (let step = 0; step < 80; step++) {
        const producerId = prng.below(4);
        const mine = open.get(producerId) ?? new Map<string, string>();
        if (mine.size > 0 && prng.chance(0.4)) {
          const isCommit = prng.chance(0.5);
          fixture.end(producerId, isCommit);
          open.delete(producerId);
          // The latest record is determined by write order, not commit order.
          if (isCommit) for (const [key, line] of mine) takeLatest(committed, key, line);
        } else {
          const key = `k${prng.below(5)}`;
          mine.set(key, `${fixture.log.logEndOffset} ${step}`);
          open.set(producerId, mine);
          fixture.put(producerId, { [key]: `${step}` });
        }
        if (prng.chance(0.15)) fixture.roll(prng.chance(0.2) ? EXPIRY_MS : 2_000);
        if (prng.chance(0.1)) fixture.compact();
        if (prng.chance(0.05)) fixture.startAnew();
      }
      for (const producerId of open.keys()) fixture.end(producerId, false);
      const expected = [...committed.values()];
      for (let pass = 0; pass < 3; pass++) {
        fixture.roll(HORIZON_MS);
        fixture.compact();
        const last = new Map<string, string>();
        for (const line of fixture.committed([1, 150, 1e6][prng.below(3)])) last.set(line, line);
        for (const line of expected) assert.ok(last.has(line), `seed ${seed}: ${line}`);
      }
      assert.deepEqual(fixture.committed().toSorted(), expected.toSorted(), `seed ${seed}`);
      fixture.startAnew();
      assert.equal(
        fixture.log.lastStableOffset(fixture.log.logEndOffset),
        fixture.log.logEndOffset,
      );
      assert.deepEqual(fixture.committed().toSorted(), expected.toSorted(), `seed ${seed}`);
    }
  });
});

function takeLatest(committed: Map<string, string>, key: string, line: string): void {
  const before = committed.get(key);
  const offsetOf = (text: string): number => Number.parseInt(text, 10);
  if (before === undefined || offsetOf(before) < offsetOf(line)) committed.set(key, line);
}
