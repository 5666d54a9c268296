// HalfSipHash against the reference implementation's vectors.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { HashKey } from "../../src/base/half-sip-hash.ts";
import { halfSipHash } from "../../src/base/half-sip-hash.ts";

/** Hashes of the inputs (), (0), (0, 1), ... with the key 00 01 02 ... 07. */
const VECTORS = [
  "218d1f59b9b83cc8",
  "be552412f8387315",
  "064f39ef7c50eb57",
  "ce0f1a45f7060679",
  "d5e78a175be52ea1",
  "cb9d7c3f2f3db580",
  "ce3e91358aa2bc25",
];

const KEY: HashKey = [0x03020100, 0x07060504];

function hashOf(bytes: Uint8Array, from = 0, to = bytes.length): string {
  const words = new Int32Array(2);
  halfSipHash(bytes, from, to, KEY, words, 0);
  return Buffer.from(words.buffer).toString("hex");
}

describe("HalfSipHash", () => {
  it("matches the reference vectors", () => {
    VECTORS.forEach((expected, length) => {
      assert.equal(hashOf(Uint8Array.from({ length }, (_, i) => i)), expected);
    });
  });

  it("reads only the given range", () => {
    for (let length = 0; length < 20; length++) {
      const part = Uint8Array.from({ length }, (_, i) => i * 7);
      const whole = new Uint8Array(length + 11).fill(0xaa);
      whole.set(part, 5);
      assert.equal(hashOf(whole, 5, 5 + length), hashOf(part));
    }
  });
});
