// Records in formats 0 and 1, rewritten as batches of format 2.

import { strict as assert } from "node:assert";
import { describe, it } from "node:test";
import { readFetched } from "../../../../clients/node/src/fetched-records.ts";
import { buildBatch, withoutOldFormats } from "../../../src/kafka/record-batch.ts";
import { asSample, samples } from "./samples.ts";

function read(bytes: Uint8Array) {
  const { records, damaged } = readFetched(withoutOldFormats(bytes), 0);
  return { records: records.map(asSample), damaged };
}

const batchAt = (baseOffset: number) =>
  buildBatch([{ value: null, timestampMs: 5 }], { baseOffset });

for (const { name, bytes, records } of samples) {
  describe(name, () => {
    it("yields the same records as Kafka, even between newer batches", () => {
      assert.deepEqual(read(bytes), { records, damaged: false });
      const [first, last] = [1, 300].map((offset) => ({
        offset,
        timestamp: 5,
        key: null,
        value: null,
      }));
      const mixed = Buffer.concat([batchAt(1), bytes, batchAt(300)]);
      assert.deepEqual(read(mixed), { records: [first, ...records, last], damaged: false });
    });

    it("returns the complete messages of a response that is cut off", () => {
      for (let end = 0; end < bytes.length; end += 7) {
        const found = read(bytes.subarray(0, end));
        assert.deepEqual(found, {
          records: records.slice(0, found.records.length),
          damaged: false,
        });
      }
      assert.ok(read(bytes.subarray(0, -1)).records.length >= 3);
    });

    it("reports a corrupt byte after returning the records before it", () => {
      const changed = Buffer.from(bytes);
      changed[changed.length - 1]! ^= 1;
      assert.deepEqual(read(changed), { ...read(bytes.subarray(0, -1)), damaged: true });
    });
  });
}

it("batches of format 2 aren't copied", () => {
  const bytes = batchAt(1);
  assert.equal(withoutOldFormats(bytes), bytes);
});
