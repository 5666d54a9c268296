// DER as it is written: OpenSSL refuses a certificate in which a number is longer than it has to be.

import assert from "node:assert/strict";
import { test } from "node:test";
import { integer } from "../../src/base/der.ts";

test("a number has no more zeros before it than it needs", () => {
  const written = (...bytes: number[]) => [...integer(Uint8Array.from(bytes))];
  assert.deepEqual(written(0x12, 0), [2, 2, 0x12, 0]);
  assert.deepEqual(written(0, 0x12), [2, 1, 0x12]);
  assert.deepEqual(written(0, 0, 0x80), [2, 2, 0, 0x80]);
  assert.deepEqual(written(0xff), [2, 2, 0, 0xff]);
  assert.deepEqual(written(0, 0), [2, 1, 0]);
  assert.deepEqual(written(), [2, 1, 0]);
});
