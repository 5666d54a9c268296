// Snappy with the framing of Java's xerial library: a header, then length-prefixed blocks. The
// decoder also accepts a single raw block, which other clients send. Each block declares its
// uncompressed length, which is checked against the limit before anything is allocated.

import { inOne, joined } from "../base/bytes.ts";
import type { Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import { nativeSnappy } from "./native.ts";
import { snappyBlockCompress, snappyBlockDecompress } from "./snappy-block.ts";

/** Magic, version 1, compatible with version 1. */
const HEAD = Uint8Array.of(0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1);
const MAGIC_BYTES = 8;
/** The block size that Java uses. */
const BLOCK_BYTES = 32 * 1024;
/** The densest element encodes a 64-byte copy in 3 bytes. */
const EXPANSION_MAX = 22;
/** The library's external buffers cost six times as much as a copy. */
const options = { asBuffer: true, copyOutputData: true };

const corrupt = (detail: string) => failure("corrupt", `snappy: ${detail}`);

function startsWithMagic(bytes: Uint8Array, at: number): boolean {
  if (bytes.byteLength - at < HEAD.byteLength) return false;
  for (let i = 0; i < MAGIC_BYTES; i++) if (bytes[at + i] !== HEAD[i]) return false;
  return true;
}

export function snappyDecompress(bytes: Uint8Array, bytesMax: number): Outcome<Uint8Array> {
  if (!startsWithMagic(bytes, 0)) return rawBlock(bytes, 0, bytesMax);
  const blocks: Uint8Array[] = [];
  let total = 0;
  for (let at = HEAD.byteLength; at < bytes.byteLength;) {
    // Java reads concatenated streams as one.
    if (startsWithMagic(bytes, at)) {
      at += HEAD.byteLength;
      continue;
    }
    if (at + 4 > bytes.byteLength) return corrupt("a block's length is truncated");
    const size = new DataView(bytes.buffer, bytes.byteOffset + at, 4).getInt32(0);
    at += 4;
    if (size < 0 || size > bytes.byteLength - at)
      return corrupt(`a block cannot have ${size} bytes`);
    const block = rawBlock(bytes.subarray(at, at + size), total, bytesMax);
    if (!block.ok) return block;
    blocks.push(block.value);
    total += block.value.byteLength;
    at += size;
  }
  return success(inOne(blocks));
}

/** `before` is the decompressed size of the preceding blocks. */
function rawBlock(bytes: Uint8Array, before: number, bytesMax: number): Outcome<Uint8Array> {
  const length = uncompressedLength(bytes);
  if (length < 0) return corrupt("the length of the content is missing");
  if (before + length > bytesMax)
    return failure(
      "tooLarge",
      `snappy: the data has more than ${bytesMax} bytes when decompressed`,
    );
  if (length > bytes.byteLength * EXPANSION_MAX)
    return corrupt(`the data is too short for the ${length} bytes it declares`);
  const block = contentOf(bytes, length);
  return block === undefined ? corrupt("a block is damaged") : success(block);
}

function contentOf(bytes: Uint8Array, length: number): Uint8Array | undefined {
  const native = nativeSnappy();
  if (native === null) return snappyBlockDecompress(bytes, length);
  try {
    const block = native.uncompressSync(bytes, options) as Buffer;
    return new Uint8Array(block.buffer, block.byteOffset, block.byteLength);
  } catch {
    return undefined;
  }
}

/** Reads the varint at the start of a raw block. Returns -1 if it's invalid. */
function uncompressedLength(bytes: Uint8Array): number {
  let length = 0;
  for (let i = 0; i < 5; i++) {
    const byte = bytes[i];
    if (byte === undefined) return -1;
    length += (byte & 0x7f) * 2 ** (7 * i);
    if (byte < 0x80) return length;
  }
  return -1;
}

export function snappyCompress(bytes: Uint8Array): Uint8Array {
  const native = nativeSnappy();
  const parts: Uint8Array[] = [HEAD];
  for (let start = 0; start < bytes.byteLength; start += BLOCK_BYTES) {
    const content = bytes.subarray(start, start + BLOCK_BYTES);
    const block = native?.compressSync(content, options) ?? snappyBlockCompress(content);
    const length = new Uint8Array(4);
    new DataView(length.buffer).setInt32(0, block.byteLength);
    parts.push(length, block);
  }
  return joined(parts);
}
