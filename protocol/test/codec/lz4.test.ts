// LZ4 frames: xxHash's published values, every header option, and interoperability.

import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import lz4 from "lz4-napi";
import { need } from "../../src/base/outcome.ts";
import { isLinkedLz4, lz4Compress, lz4Decompress } from "../../src/codec/lz4.ts";
import { xxhash32 } from "../../src/codec/xxhash32.ts";

const utf8 = new TextEncoder();
const le32 = (value: number) =>
  [value, value >>> 8, value >>> 16, value >>> 24].map((x) => x & 255);

type Options = {
  flags: number;
  sizeCode?: number;
  contentBytes?: number;
  blocks: readonly (readonly number[])[];
  plain?: boolean;
  after?: readonly number[];
};

/** Builds a frame by hand. `flags` excludes the version. */
function frame({ flags, sizeCode = 4, contentBytes, blocks, plain, after = [] }: Options) {
  const head = [0x40 | flags, sizeCode << 4];
  if (contentBytes !== undefined) head.push(...le32(contentBytes), ...le32(contentBytes / 2 ** 32));
  const bytes = [...le32(0x184d2204), ...head, (xxhash32(Uint8Array.from(head)) >>> 8) & 255];
  for (const block of blocks) {
    bytes.push(...le32((plain ? 0x8000_0000 : 0) + block.length), ...block);
    if ((flags & 0x10) !== 0) bytes.push(...le32(xxhash32(Uint8Array.from(block))));
  }
  return Uint8Array.from([...bytes, ...le32(0), ...after]);
}

const literals = (text: string) => [text.length << 4, ...utf8.encode(text)];
const decoded = (bytes: Uint8Array, bytesMax = 1000) =>
  new TextDecoder().decode(need(lz4Decompress(bytes, bytesMax)));
function faultOf(bytes: Uint8Array, bytesMax = 1000): string {
  const outcome = lz4Decompress(bytes, bytesMax);
  return outcome.ok ? "" : `${outcome.fault} ${outcome.detail}`;
}

test("xxHash32 matches its published values", () => {
  assert.equal(xxhash32(new Uint8Array(0)), 0x02cc5d05);
  assert.equal(xxhash32(utf8.encode("a")), 0x550d7456);
  assert.equal(xxhash32(utf8.encode("abc")), 0x32d153ff);
  assert.equal(xxhash32(utf8.encode("Nobody inspects the spammish repetition")), 0xe2293b2f);
});

test("writes the same header as Java: independent 64 KiB blocks", () => {
  const head = [0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82];
  assert.deepEqual([...lz4Compress(utf8.encode("x")).subarray(0, 7)], head);
});

test("allows references to earlier blocks only in a linked frame", () => {
  // No literals, a 12-byte match at offset 4, then the last literals.
  const second = [0x08, 4, 0, ...literals("!!!!!")];
  const blocks = [literals("abcd"), second];
  assert.equal(decoded(frame({ flags: 0, blocks })), "abcdabcdabcdabcd!!!!!");
  assert.match(faultOf(frame({ flags: 0x20, blocks })), /corrupt .*damaged/);
  assert.equal(isLinkedLz4(frame({ flags: 0, blocks })), true);
  assert.equal(isLinkedLz4(frame({ flags: 0x20, blocks })), false);
  assert.equal(isLinkedLz4(Uint8Array.of(1, 2, 3)), false);
});

test("verifies sizes and checksums", () => {
  const blocks = [literals("hello "), literals("world")];
  const sum = le32(xxhash32(utf8.encode("hello world")));
  const all = { flags: 0x3c, contentBytes: 11, blocks, after: sum };
  assert.equal(decoded(frame(all), 11), "hello world");
  assert.match(
    faultOf(frame({ ...all, contentBytes: 12 })),
    /has 11 bytes, but the frame header says 12/,
  );
  assert.match(faultOf(frame({ ...all, after: [1, 2, 3, 4] })), /checksum of the content is wrong/);
  assert.match(faultOf(frame({ ...all, after: [] })), /checksum of the content is missing/);
  const flipped = frame(all);
  flipped[20]! ^= 1;
  assert.match(faultOf(flipped), /checksum of a block/);
  const head = frame(all);
  head[14]! ^= 1;
  assert.match(faultOf(head), /checksum of the frame header/);
});

test("rejects malformed headers and trailing bytes", () => {
  const blocks = [literals("x")];
  assert.match(faultOf(frame({ flags: 0x21, blocks })), /dictionary/);
  assert.match(faultOf(frame({ flags: 0x20, sizeCode: 3, blocks })), /size code/);
  assert.match(faultOf(frame({ flags: 0x20, blocks, after: [0] })), /bytes after the end/);
  assert.match(
    faultOf(frame({ flags: 0x20, blocks }).subarray(1)),
    /doesn't start with the frame magic number/,
  );
  assert.match(faultOf(frame({ flags: 0xa0, blocks })), /version/);
});

test("doesn't allocate for a forged content size", () => {
  const claims = frame({ flags: 0x28, contentBytes: 500_000_000, blocks: [literals("x")] });
  const before = process.memoryUsage().arrayBuffers;
  assert.match(faultOf(claims, 1_000_000_000), /has 1 bytes, but/);
  assert.ok(process.memoryUsage().arrayBuffers - before < 1_000_000);
  assert.match(faultOf(claims, 1000), /tooLarge/);
});

test("rejects a block that is larger than the header allows", () => {
  const block = Array.from({ length: 65_537 }, () => 7);
  const frames = [4, 5].map((sizeCode) =>
    frame({ flags: 0x20, sizeCode, blocks: [block], plain: true }),
  );
  assert.match(faultOf(frames[0]!, 100_000), /larger than the frame header/);
  assert.equal(need(lz4Decompress(frames[1]!, 100_000)).length, 65_537);
});

test("interoperates with another implementation in both directions", () => {
  const words = fc.array(fc.constantFrom("alpha ", "beta ", "gamma\n", "0123456789", "\u0000"), {
    maxLength: 20_000,
  });
  fc.assert(
    fc.property(words, (parts) => {
      const bytes = Buffer.from(parts.join(""));
      const ours = Buffer.from(lz4Compress(bytes));
      assert.deepEqual(lz4.decompressFrameSync(ours), bytes);
      const options = { contentChecksum: true, blockChecksums: true };
      const theirs = lz4.compressFrameSync(bytes, options);
      assert.deepEqual(Buffer.from(need(lz4Decompress(theirs, bytes.length))), bytes);
    }),
    { numRuns: 40 },
  );
});
