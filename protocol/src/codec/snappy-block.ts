// Raw snappy blocks in plain JavaScript, as a fallback for the native package. A block is a varint
// with the uncompressed length, followed by literals and copies of earlier output.

import { uninitialized } from "../base/bytes.ts";

/** Element types, in the low two bits of the first byte. Type 3 is a copy with a 32-bit offset. */
const LITERAL = 0;
const NEAR_COPY = 1;
const COPY = 2;

/** From this value on, a literal's length follows in one to four extra bytes. */
const LONG_LITERAL = 60;
const COPY_BYTES_MAX = 64;
const MATCH_BYTES_MIN = 4;
const HASH_BITS = 13;

/**
 * Returns undefined for a corrupt block. `length` is the declared size, which the caller has
 * checked.
 */
export function snappyBlockDecompress(bytes: Uint8Array, length: number): Uint8Array | undefined {
  const content = uninitialized(length);
  let from = 0;
  while (bytes[from]! >= 0x80) from += 1;
  from += 1;
  let to = 0;
  while (from < bytes.length) {
    const tag = bytes[from++]!;
    const kind = tag & 3;
    if (kind === LITERAL) {
      let size = tag >> 2;
      if (size >= LONG_LITERAL) {
        const sizeBytes = size - LONG_LITERAL + 1;
        size = littleEndian(bytes, from, sizeBytes);
        from += sizeBytes;
      }
      size += 1;
      if (size > bytes.length - from || size > length - to) return undefined;
      content.set(bytes.subarray(from, from + size), to);
      from += size;
      to += size;
      continue;
    }
    const isNear = kind === NEAR_COPY;
    const distanceBytes = isNear ? 1 : kind === COPY ? 2 : 4;
    const size = isNear ? ((tag >> 2) & 7) + MATCH_BYTES_MIN : (tag >> 2) + 1;
    const distance = littleEndian(bytes, from, distanceBytes) + (isNear ? (tag >> 5) << 8 : 0);
    from += distanceBytes;
    if (distance === 0 || distance > to || size > length - to || from > bytes.length) {
      return undefined;
    }
    // Copy byte by byte, because the source can overlap the destination.
    for (const end = to + size; to < end; to++) content[to] = content[to - distance]!;
  }
  return to === length ? content : undefined;
}

/** Bytes past the end read as zero. The caller checks the bounds afterward. */
function littleEndian(bytes: Uint8Array, at: number, count: number): number {
  let value = 0;
  for (let i = 0; i < count; i++) value += (bytes[at + i] ?? 0) * 2 ** (8 * i);
  return value;
}

/** Compresses at most 64 KiB, because positions and offsets are 16-bit. */
export function snappyBlockCompress(bytes: Uint8Array): Uint8Array {
  const block = new BlockWriter(bytes);
  const seen = new Uint16Array(1 << HASH_BITS);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let literalFrom = 0;
  let at = 1;
  while (at + MATCH_BYTES_MIN <= bytes.length) {
    const four = view.getUint32(at, true);
    const slot = Math.imul(four, 0x9e3779b1) >>> (32 - HASH_BITS);
    const before = seen[slot]!;
    seen[slot] = at;
    if (view.getUint32(before, true) !== four) {
      // The step size grows with the distance from the last match.
      at += 1 + ((at - literalFrom) >> 5);
      continue;
    }
    let end = at + MATCH_BYTES_MIN;
    while (end < bytes.length && bytes[end] === bytes[end - at + before]) end += 1;
    block.literal(literalFrom, at);
    block.copy(at - before, end - at);
    at = end;
    literalFrom = end;
  }
  block.literal(literalFrom, bytes.length);
  return block.written();
}

class BlockWriter {
  readonly #source: Uint8Array;
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(source: Uint8Array) {
    this.#source = source;
    // The worst case is all literals. A copy is never larger than the bytes it replaces.
    this.#bytes = uninitialized(source.length + Math.ceil(source.length / 6) + 32);
    let length = source.length;
    for (; length >= 0x80; length >>>= 7) this.#put((length & 0x7f) | 0x80);
    this.#put(length);
  }

  literal(from: number, to: number): void {
    if (from === to) return;
    const size = to - from - 1;
    if (size < LONG_LITERAL) this.#put(size << 2);
    else {
      const isShort = size < 0x100;
      this.#put((LONG_LITERAL + (isShort ? 0 : 1)) << 2);
      this.#put(size & 0xff);
      if (!isShort) this.#put(size >> 8);
    }
    this.#bytes.set(this.#source.subarray(from, to), this.#at);
    this.#at += to - from;
  }

  copy(distance: number, length: number): void {
    for (let left = length; left > 0; left -= COPY_BYTES_MAX) {
      this.#put(((Math.min(left, COPY_BYTES_MAX) - 1) << 2) | COPY);
      this.#put(distance & 0xff);
      this.#put(distance >> 8);
    }
  }

  written(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  #put(byte: number): void {
    this.#bytes[this.#at++] = byte;
  }
}
