// Encodes LZ4 blocks, the sequences of literals and matches inside a frame (lz4.ts). Plain
// JavaScript is enough: a broker only compresses when a topic's codec differs from the producer's.
// The decoder, which runs constantly, is in lz4-memory.ts.
//
// Hot path.

const minMatch = 4;
/** A count of 15 in a token continues in the following bytes. */
const countContinues = 15;
/** The last match starts at least 12 bytes before the end, and the last 5 bytes are literals. */
const matchSearchEnd = 12;
const lastLiterals = 5;
const hashBits = 14;
const windowBytes = 0xffff;
/** From this length on, the built-in copy is faster than a loop. */
const BUILT_IN_COPY = 32;

/** Returns the maximum encoded size of `length` bytes. */
export function lz4BlockBound(length: number): number {
  return length + Math.ceil(length / 255) + 16;
}

export class Lz4Encoder {
  readonly #input: Uint8Array;
  readonly #inputView: DataView;
  readonly #output: Uint8Array;

  constructor(input: Uint8Array, output: Uint8Array) {
    this.#input = input;
    this.#inputView = new DataView(input.buffer, input.byteOffset, input.byteLength);
    this.#output = output;
  }

  /**
   * Encodes `input[start, end)` as an independent block at `outAt`, and returns the next output
   * position. The output must have room for `lz4BlockBound` bytes.
   */
  encode(start: number, end: number, outAt: number): number {
    const input = this.#input;
    const view = this.#inputView;
    const table = seenAt;
    // Entries from earlier blocks are all below `first`, so the table doesn't need to be cleared.
    const first = reservePositions(end - start);
    const bias = first - start;
    const searchEnd = end - matchSearchEnd;
    let anchor = start;
    let at = start;
    // The step size grows with the number of misses.
    let misses = 64;
    while (at <= searchEnd) {
      const word = view.getInt32(at, true);
      const slot = hash(word);
      let from = table[slot]! - bias;
      table[slot] = at + bias;
      if (from < start || at - from > windowBytes || view.getInt32(from, true) !== word) {
        at += misses++ >>> 6;
        continue;
      }
      misses = 64;
      const end4 = this.#matchEnd(at + minMatch, from + minMatch, end - lastLiterals);
      while (at > anchor && from > start && input[at - 1] === input[from - 1]) {
        at -= 1;
        from -= 1;
      }
      outAt = this.#sequence(anchor, at, outAt, at - from, end4 - at - minMatch);
      at = end4;
      anchor = end4;
      if (at <= searchEnd) table[hash(view.getInt32(at - 2, true))] = at - 2 + bias;
    }
    const tokenAt = outAt;
    outAt = this.#literals(anchor, end, outAt + 1);
    this.#output[tokenAt] = Math.min(end - anchor, countContinues) << 4;
    return outAt;
  }

  #matchEnd(at: number, from: number, end: number): number {
    const view = this.#inputView;
    while (at < end - 4 && view.getInt32(at, true) === view.getInt32(from, true)) {
      at += 4;
      from += 4;
    }
    while (at < end && this.#input[at] === this.#input[from]) {
      at += 1;
      from += 1;
    }
    return at;
  }

  /**
   * Writes the literals `[anchor, at)` and a match. `extra` is the match length minus the minimum.
   */
  #sequence(anchor: number, at: number, outAt: number, offset: number, extra: number): number {
    const output = this.#output;
    const tokenAt = outAt;
    outAt = this.#literals(anchor, at, outAt + 1);
    output[outAt++] = offset;
    output[outAt++] = offset >>> 8;
    const literals = Math.min(at - anchor, countContinues);
    output[tokenAt] = (literals << 4) | Math.min(extra, countContinues);
    return extra < countContinues ? outAt : this.#count(outAt, extra - countContinues);
  }

  #literals(from: number, to: number, outAt: number): number {
    const count = to - from;
    if (count >= countContinues) outAt = this.#count(outAt, count - countContinues);
    const input = this.#input;
    const output = this.#output;
    const stop = outAt + count;
    if (count >= BUILT_IN_COPY) output.set(input.subarray(from, from + count), outAt);
    else while (outAt < stop) output[outAt++] = input[from++]!;
    return stop;
  }

  #count(outAt: number, rest: number): number {
    while (rest >= 255) {
      this.#output[outAt++] = 255;
      rest -= 255;
    }
    this.#output[outAt++] = rest;
    return outAt;
  }
}

/** Last position of each hash, counted across all blocks that this thread has encoded. */
const seenAt = new Int32Array(1 << hashBits);
let nextPosition = 1;

/** Reserves the next `count` positions. Clears `seenAt` before they would overflow. */
function reservePositions(count: number): number {
  if (nextPosition + count > 0x7fff_ffff) {
    seenAt.fill(0);
    nextPosition = 1;
  }
  const first = nextPosition;
  nextPosition += count;
  return first;
}

function hash(word: number): number {
  return Math.imul(word, 0x9e3779b1) >>> (32 - hashBits);
}
