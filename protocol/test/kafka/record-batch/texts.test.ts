// Strings are written into a batch as UTF-8, for any buffer size and encoded length.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import fc from "fast-check";
import { BatchBuilder, buildBatch } from "../../../src/kafka/record-batch.ts";

const text = fc.oneof(
  fc.string({ unit: "grapheme", maxLength: 80 }),
  fc.string({ unit: "binary", maxLength: 300 }),
  fc.constantFrom("é".repeat(63), "é".repeat(64), "x".repeat(8_191), "€".repeat(5_000)),
);
const record = fc.record({ key: fc.option(text), value: fc.option(text), timestampMs: fc.nat() });

test("a batch built from strings equals one built from their UTF-8 bytes", () => {
  fc.assert(
    fc.property(
      fc.array(record, { minLength: 1, maxLength: 80 }),
      fc.nat(20_000),
      (records, room) => {
        const builder = new BatchBuilder({}, Buffer.alloc(room, 0xff));
        for (const { key, value, timestampMs } of records) {
          builder.write(key, value, undefined, timestampMs);
        }
        const bytesOf = (content: string | null) =>
          content === null ? null : Buffer.from(content);
        const expected = records.map(({ key, value, timestampMs }) => {
          return { key: bytesOf(key), value: bytesOf(value), timestampMs };
        });
        assert.deepEqual(builder.build(), buildBatch(expected));
      },
    ),
    { numRuns: 200 },
  );
});
