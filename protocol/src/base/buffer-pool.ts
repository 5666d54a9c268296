// Buffers that are used again and again. A fresh megabyte for every request or answer costs its
// zeroing, its page faults and a share of the garbage collector's time, which together were more than
// all the rest of a produce or a fetch; a buffer given back costs nothing.
//
// Whoever gives one back promises that nobody looks at its bytes any more. Its first bytes are
// overwritten at once, so that a broken promise shows as a wrong checksum and not once in a while.

import { uninitialized } from "./bytes.ts";

/** What is written over the head of a buffer that was given back. */
export const POISON = 0xdb;
const POISONED_BYTES = 64;
/**
 * From here on a larger buffer is taken rather than a fresh one: what is not needed of it costs nothing new.
 * Up to twice as large, since whoever counts what is lent counts what was asked for.
 */
const LARGE_BYTES = 1024 * 1024;
const LARGER_TIMES_MAX = 2;

/** Four sizes to an octave: at most a quarter of a buffer is never used. */
function roomFor(length: number): number {
  const step = 2 ** Math.max(10, Math.floor(Math.log2(length)) - 2);
  return Math.ceil(length / step) * step;
}

type BufferPoolOptions = {
  /** How much of the head of a buffer that was given back is overwritten. */
  readonly poisonedBytes?: number;
  /** What is lent at present: so much less is kept when another buffer has to be made. */
  readonly lentBytes?: () => number;
};

export class BufferPool {
  readonly #keptBytesMax: number;
  readonly #poisonedBytes: number;
  readonly #lentBytes: () => number;
  /** By size; the size that was given back last is the last. No list is empty. */
  readonly #free = new Map<number, Uint8Array<ArrayBuffer>[]>();
  #keptBytes = 0;
  /** So many have lain here unused since `freeUnused` was last called. */
  #unusedBytes = 0;

  /** Keeps at most so many bytes for later. */
  constructor(keptBytesMax: number, options: BufferPoolOptions = {}) {
    this.#keptBytesMax = keptBytesMax;
    this.#poisonedBytes = options.poisonedBytes ?? POISONED_BYTES;
    this.#lentBytes = options.lentBytes ?? (() => 0);
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** `length` bytes of any content. */
  take(length: number): Uint8Array<ArrayBuffer> {
    const size = this.#sizeFor(length);
    if (size !== undefined) return this.#takeFree(size).subarray(0, length);
    this.#shrinkTo(Math.max(0, this.#keptBytesMax - this.#lentBytes()));
    return uninitialized(roomFor(length)).subarray(0, length);
  }

  /** Whether `take` would allocate nothing. */
  hasRoomFor(length: number): boolean {
    return this.#sizeFor(length) !== undefined;
  }

  /** A buffer that `take` gave, and nobody needs any more. One that has moved to another thread is gone. */
  giveBack(buffer: ArrayBuffer): void {
    if (buffer.byteLength === 0) return;
    const whole = new Uint8Array(buffer);
    whole.fill(POISON, 0, this.#poisonedBytes);
    const room = whole.length;
    if (room > this.#keptBytesMax) return void buffer.transfer(0);
    const free = this.#free.get(room) ?? [];
    // Sizes that were in use once make room for those that are now: else they would fill the pool for
    // good, and every buffer from then on would be a fresh one.
    this.#free.delete(room);
    free.push(whole);
    this.#free.set(room, free);
    this.#keptBytes += room;
    this.#shrinkTo(this.#keptBytesMax);
  }

  /** Frees what nobody has needed since the last call, except for `keptBytes` of it. */
  freeUnused(keptBytes: number): void {
    this.#shrinkTo(Math.max(keptBytes, this.#keptBytes - this.#unusedBytes));
    this.#unusedBytes = this.#keptBytes;
  }

  /** Freed at once: the garbage collector would be called for little else. */
  #shrinkTo(keptBytes: number): void {
    while (this.#keptBytes > keptBytes) {
      const [oldestSize] = this.#free.keys();
      this.#takeFree(oldestSize!).buffer.transfer(0);
    }
  }

  /** Of what is kept, the size that serves `length` best; undefined: none does. */
  #sizeFor(length: number): number | undefined {
    const room = roomFor(length);
    if (this.#free.has(room)) return room;
    if (length < LARGE_BYTES) return undefined;
    let best: number | undefined;
    for (const size of this.#free.keys()) {
      if (size > room && (best === undefined || size < best)) best = size;
    }
    return best !== undefined && best <= room * LARGER_TIMES_MAX ? best : undefined;
  }

  #takeFree(size: number): Uint8Array<ArrayBuffer> {
    const free = this.#free.get(size)!;
    const buffer = free.pop()!;
    if (free.length === 0) this.#free.delete(size);
    this.#keptBytes -= size;
    this.#unusedBytes = Math.min(this.#unusedBytes, this.#keptBytes);
    return buffer;
  }
}
