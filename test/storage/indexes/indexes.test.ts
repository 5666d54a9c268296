// Lookups in the offset and time indexes, and their file formats.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import { decodeOffsetIndex, OffsetIndex } from "../../../src/storage/indexes/offset-index.ts";
import { decodeTimeIndex, TimeIndex } from "../../../src/storage/indexes/time-index.ts";

const steps = fc.array(
  fc.tuple(fc.integer({ min: 1, max: 500 }), fc.integer({ min: 1, max: 5000 })),
  { maxLength: 200 },
);

describe("offset index", () => {
  it("agrees with a linear search, also after truncation", () => {
    fc.assert(
      fc.property(steps, fc.nat(1e6), fc.array(fc.nat(120_000)), (entries, base, questions) => {
        const index = new OffsetIndex(base);
        let list: { offset: number; position: number }[] = [];
        let [offset, position] = [base, 0];
        for (const [on, further] of entries) {
          offset += on;
          position += further;
          index.append(offset, position);
          list.push({ offset, position });
        }
        const check = (asked: number): void => {
          const before = list.findLast((entry) => entry.offset <= asked)?.position ?? 0;
          assert.equal(index.positionBefore(asked), before);
          const from = list.find((entry) => entry.offset >= asked)?.position ?? -7;
          assert.equal(index.positionFrom(asked, -7), from);
        };
        for (const question of questions) check(base + question);
        const cut = base + (questions[0] ?? 0);
        index.truncateTo(cut);
        list = list.filter((entry) => entry.offset < cut);
        assert.equal(index.size, list.length);
        for (const question of questions) check(base + question);
      }),
    );
  });

  it("round-trips and ignores Kafka's zero padding", () => {
    fc.assert(
      fc.property(steps, fc.nat(1e9), fc.nat(10), (entries, base, zeros) => {
        const index = new OffsetIndex(base);
        let [offset, position] = [base, 0];
        for (const [on, further] of entries) index.append((offset += on), (position += further));
        const bytes = index.encode();
        const padded = new Uint8Array(bytes.length + zeros * 8);
        padded.set(bytes);
        const decoded = decodeOffsetIndex(base, padded, position + 1);
        assert.ok(decoded !== null);
        assert.deepEqual(decoded.encode(), bytes);
        if (index.size > 0) assert.equal(decodeOffsetIndex(base, padded, position), null);
      }),
    );
  });

  it("decodes arbitrary bytes to an ascending index or null", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
        const index = decodeOffsetIndex(5, bytes, 1000);
        for (let slot = 1; slot < (index?.size ?? 0); slot++) {
          assert.ok(index!.offsetAt(slot) > index!.offsetAt(slot - 1));
          assert.ok(index!.positionAt(slot) < 1000);
        }
      }),
      { numRuns: 2_000 },
    );
  });
});

describe("time index", () => {
  it("agrees with a linear search, and round-trips", () => {
    fc.assert(
      fc.property(steps, fc.nat(1e6), fc.array(fc.nat(1_000_000)), (entries, base, questions) => {
        const index = new TimeIndex(base);
        const list: { timestamp: number; offset: number }[] = [];
        let [offset, timestamp] = [base, 0];
        for (const [on, later] of entries) {
          offset += on;
          // A timestamp that doesn't increase adds no entry.
          timestamp += later % 3 === 0 ? -later : later;
          if (timestamp <= index.lastTimestamp) {
            index.append(timestamp, offset);
            continue;
          }
          index.append(timestamp, offset);
          list.push({ timestamp, offset });
        }
        assert.equal(index.size, list.length);
        for (const asked of questions) {
          const before = list.findLast((entry) => entry.timestamp <= asked)?.offset ?? base;
          assert.equal(index.offsetBefore(asked), before);
        }
        const decoded = decodeTimeIndex(base, index.encode());
        assert.ok(decoded !== null);
        assert.deepEqual(decoded.encode(), index.encode());
      }),
    );
  });

  it("decodes arbitrary bytes to an ascending index or null", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 96 }), (bytes) => {
        const index = decodeTimeIndex(5, bytes);
        for (let slot = 1; slot < (index?.size ?? 0); slot++) {
          assert.ok(index!.timestampAt(slot) > index!.timestampAt(slot - 1));
          assert.ok(index!.offsetAt(slot) >= index!.offsetAt(slot - 1));
        }
      }),
      { numRuns: 2_000 },
    );
  });
});
