// The JavaScript snappy codec, compared with the native library.

import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import snappy from "snappy";
import { snappyBlockCompress, snappyBlockDecompress } from "../../src/codec/snappy-block.ts";

/** A mix of near repeats, far repeats and random bytes. */
const contents = fc
  .array(
    fc.tuple(fc.uint8Array({ maxLength: 200 }), fc.integer({ min: 1, max: 40 }), fc.boolean()),
    { maxLength: 12 },
  )
  .map((parts) => {
    const pieces = parts.flatMap(([bytes, times, isAgain]) => [
      ...Array<Uint8Array>(times).fill(bytes),
      ...(isAgain ? [parts[0]![0]] : []),
    ]);
    return new Uint8Array(Buffer.concat(pieces)).subarray(0, 64 * 1024);
  });

test("interoperates with the native library in both directions", () => {
  fc.assert(
    fc.property(contents, (content) => {
      const ours = snappyBlockCompress(content);
      assert.deepEqual(new Uint8Array(snappy.uncompressSync(ours) as Buffer), content);
      const theirs = snappy.compressSync(content);
      assert.deepEqual(snappyBlockDecompress(theirs, content.length), content);
      assert.deepEqual(snappyBlockDecompress(ours, content.length), content);
    }),
    { numRuns: 300 },
  );
});

test("shrinks text and barely expands random bytes", () => {
  const text = new TextEncoder().encode("an order of three pieces; ".repeat(1000));
  assert.ok(snappyBlockCompress(text).length < text.length / 15);
  const noise = crypto.getRandomValues(new Uint8Array(32 * 1024));
  assert.ok(snappyBlockCompress(noise).length < noise.length + 100);
});

test("agrees with the native library on corrupted blocks", () => {
  fc.assert(
    fc.property(contents, fc.nat(), fc.nat(255), (content, at, byte) => {
      const block = new Uint8Array(snappy.compressSync(content));
      // Leave the declared length intact, because the caller checks it.
      const head = content.length < 0x80 ? 1 : content.length < 0x4000 ? 2 : 3;
      if (block.length === head) return;
      block[head + (at % (block.length - head))] = byte;
      let native: Uint8Array | undefined;
      try {
        native = new Uint8Array(snappy.uncompressSync(block) as Buffer);
      } catch {
        native = undefined;
      }
      assert.deepEqual(snappyBlockDecompress(block, content.length), native);
    }),
    { numRuns: 500 },
  );
});
