import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import { looksCorrupted, looksUnwritten } from "../../../src/storage/recovery/lost-write.ts";
import { batchOf } from "../../support/log-fixtures.ts";

/** Zeroes the given sectors of a batch at `position`, as if they had never been written. */
function without(bytes: Uint8Array, position: number, sectors: readonly number[]): Uint8Array {
  const torn = bytes.slice();
  for (let at = 0; at < torn.length; at++) {
    if (sectors.includes(Math.floor((position + at) / 512))) torn[at] = 0;
  }
  return torn;
}

describe("a batch with a wrong checksum", () => {
  it("looks unwritten if any of its sectors is missing", () => {
    const prng = new Prng(1);
    for (let round = 0; round < 2_000; round++) {
      const position = prng.below(4_000);
      const baseOffset = prng.between(1, 1_000_000);
      const { bytes } = batchOf(baseOffset, { valueBytes: prng.between(600, 3_000), fill: 7 });
      const first = Math.floor(position / 512);
      const last = Math.floor((position + bytes.length - 1) / 512);
      const missing = prng.between(first, last);
      const tail = (position + bytes.length) % 512;
      // Too few bytes to distinguish from the batch's own zeros.
      if (missing === last && tail > 0 && tail < 16) continue;
      if (missing === first && 512 - (position % 512) < 8) continue;
      const torn = without(bytes, position, [missing]);
      const suspect = { bytes: torn, position, baseOffset, isFileEnd: false };
      assert.ok(looksUnwritten(suspect), `at ${position}, sector ${missing} of ${first}-${last}`);
      assert.ok(!looksCorrupted(suspect), `at ${position}, sector ${missing} of ${first}-${last}`);
    }
  });

  it("doesn't look unwritten if a bit has flipped", () => {
    const prng = new Prng(2);
    const misjudged = { 7: 0, 0: 0 };
    for (let round = 0; round < 4_000; round++) {
      const position = prng.below(4_000);
      const fill = round % 2 === 0 ? 0 : 7;
      const { bytes } = batchOf(5, { valueBytes: prng.between(600, 3_000), fill });
      bytes[prng.below(bytes.length)]! ^= 1 << prng.below(8);
      const suspect = { bytes, position, baseOffset: 5, isFileEnd: false };
      if (looksUnwritten(suspect)) misjudged[fill] += 1;
    }
    assert.equal(misjudged[7], 0);
    // All-zero records can be misjudged if the flipped bit is next to a sector boundary.
    assert.ok(misjudged[0] < 40, `${misjudged[0]} of 2,000`);
  });

  it("looks unwritten if the file ends early, unless its length field is corrupt", () => {
    const { bytes } = batchOf(5, { valueBytes: 500, fill: 7 });
    const short = { bytes: bytes.slice(0, 300), position: 77, baseOffset: 5, isFileEnd: true };
    assert.ok(looksUnwritten(short) && !looksCorrupted(short));
    bytes[10]! ^= 4;
    const wrong = { bytes, position: 77, baseOffset: 5, isFileEnd: true };
    assert.ok(!looksUnwritten(wrong) && looksCorrupted(wrong));
  });

  it("looks corrupted if it's the last batch and complete", () => {
    for (const at of [13, 22, 40, 60, 200]) {
      const { bytes } = batchOf(5, { valueBytes: 500, fill: 7 });
      bytes[at]! ^= 2;
      assert.ok(
        looksCorrupted({ bytes, position: 77, baseOffset: 5, isFileEnd: true }),
        `byte ${at}`,
      );
    }
    const garbage = new Prng(3).bytes(500);
    assert.ok(!looksCorrupted({ bytes: garbage, position: 0, baseOffset: 5, isFileEnd: true }));
  });
});
