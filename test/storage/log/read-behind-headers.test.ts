// Compaction can reduce a segment to an empty batch. A read must continue past it.

import assert from "node:assert/strict";
import { it } from "node:test";
import { recordCountOf, recordsFrom } from "../../../protocol/src/kafka/record-batch.ts";
import { compact, keyedBatch } from "../../support/compaction-fixtures.ts";
import { LogHarness } from "../../support/log-harness.ts";

it("reads past empty batches until it finds records", () => {
  // Each segment holds one batch.
  const fixture = new LogHarness({ cleanupPolicy: ["compact"], segmentBytes: 120 });
  const { driver, log } = fixture;
  for (const text of ["a1", "a2", "a3", "a4", "z1", "z2"]) {
    const batch = keyedBatch(log.logEndOffset, [{ key: text[0]!, value: text[1]! }]);
    driver.run(log.append(batch.bytes, batch.info, fixture.nowMs));
  }
  driver.run(compact(log, fixture.nowMs));
  const read = (offset: number, maxBytes = 1_000) =>
    driver.run(log.read(offset, maxBytes, log.logEndOffset, true));
  // Java's poll treats a response without records as the end of the data.
  const offsets = [...recordsFrom(read(0), 0)].map(({ offset }) => offset);
  assert.deepEqual(offsets, [3]);
  assert.equal(recordCountOf(read(0, 10)), 0, "no further than it was asked for");
  assert.equal(recordCountOf(read(3)), 1);
});
