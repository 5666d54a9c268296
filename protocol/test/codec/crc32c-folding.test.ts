// The WebAssembly CRC-32C, compared with the table.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { crc32cOf } from "../../src/base/crc32c.ts";
import { foldedCrc32c } from "../../src/codec/crc32c-folding.ts";

const PIECE_BYTES = 128 * 1024;
const bytes = createHash("shake128", { outputLength: 3 * PIECE_BYTES })
  .update("crc")
  .digest();

function assertMatches(start: number, length: number): void {
  const end = start + length;
  assert.equal(foldedCrc32c(bytes, start, end), crc32cOf(bytes, start, end), `${start}..${end}`);
}

test("matches the table for every length up to 3,000 bytes", () => {
  // Longest first, so that each input finds the leftovers of a longer one in memory.
  for (let length = 3000; length >= 0; length--) assertMatches(length % 17, length);
});

test("matches the table for inputs of several pieces", () => {
  for (const pieces of [1, 2]) {
    for (const more of [-1, 0, 1, 767, 768, 769, 5000])
      assertMatches(3, pieces * PIECE_BYTES + more);
  }
});

test("leaves the input unchanged", () => {
  const copy = Buffer.from(bytes);
  foldedCrc32c(copy, 0, copy.length);
  assert.ok(copy.equals(bytes));
});
