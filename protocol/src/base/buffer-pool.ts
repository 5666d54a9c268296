// A pool of reusable buffers. Allocating a megabyte per request or response costs zeroing, page
// faults and garbage collection, which together took longer than the rest of a produce or fetch.
//
// A buffer must not be read after it's given back. The pool overwrites its first bytes immediately,
// so a violation shows up reliably as a checksum error.

import { uninitialized } from "./bytes.ts";

/** Fill byte for the start of a returned buffer. */
export const POISON = 0xdb;
const POISONED_BYTES = 64;
/**
 * Requests of at least this size may reuse a larger buffer. The buffer is at most twice as large,
 * because callers account for the requested size only.
 */
const LARGE_BYTES = 1024 * 1024;
const LARGER_TIMES_MAX = 2;

/** Rounds up to one of four sizes per power of two, which wastes at most a quarter of a buffer. */
function roomFor(length: number): number {
  const step = 2 ** Math.max(10, Math.floor(Math.log2(length)) - 2);
  return Math.ceil(length / step) * step;
}

type BufferPoolOptions = {
  /** Number of bytes to overwrite at the start of a returned buffer. */
  readonly poisonedBytes?: number;
  /**
   * Returns the bytes currently in use. The pool's limit shrinks by that amount when it allocates.
   */
  readonly lentBytes?: () => number;
};

export class BufferPool {
  readonly #keptBytesMax: number;
  readonly #poisonedBytes: number;
  readonly #lentBytes: () => number;
  /** Free buffers by size, with the most recently returned size last. No list is empty. */
  readonly #free = new Map<number, Uint8Array<ArrayBuffer>[]>();
  #keptBytes = 0;
  /** Bytes that have stayed in the pool since the last `freeUnused`. */
  #unusedBytes = 0;

  constructor(keptBytesMax: number, options: BufferPoolOptions = {}) {
    this.#keptBytesMax = keptBytesMax;
    this.#poisonedBytes = options.poisonedBytes ?? POISONED_BYTES;
    this.#lentBytes = options.lentBytes ?? (() => 0);
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** Returns `length` uninitialized bytes. */
  take(length: number): Uint8Array<ArrayBuffer> {
    const size = this.#sizeFor(length);
    if (size !== undefined) return this.#takeFree(size).subarray(0, length);
    this.#shrinkTo(Math.max(0, this.#keptBytesMax - this.#lentBytes()));
    return uninitialized(roomFor(length)).subarray(0, length);
  }

  /** Returns true if `take` wouldn't allocate. */
  hasRoomFor(length: number): boolean {
    return this.#sizeFor(length) !== undefined;
  }

  /**
   * Returns a buffer from `take` to the pool. Ignores one that was transferred to another thread.
   */
  giveBack(buffer: ArrayBuffer): void {
    if (buffer.byteLength === 0) return;
    const whole = new Uint8Array(buffer);
    whole.fill(POISON, 0, this.#poisonedBytes);
    const room = whole.length;
    if (room > this.#keptBytesMax) return void buffer.transfer(0);
    const free = this.#free.get(room) ?? [];
    // Evict the least recently used sizes first. Otherwise obsolete sizes would fill the pool, and
    // every `take` would allocate.
    this.#free.delete(room);
    free.push(whole);
    this.#free.set(room, free);
    this.#keptBytes += room;
    this.#shrinkTo(this.#keptBytesMax);
  }

  /** Frees the buffers that were unused since the last call, but keeps at least `keptBytes`. */
  freeUnused(keptBytes: number): void {
    this.#shrinkTo(Math.max(keptBytes, this.#keptBytes - this.#unusedBytes));
    this.#unusedBytes = this.#keptBytes;
  }

  /** Frees memory immediately instead of waiting for the garbage collector. */
  #shrinkTo(keptBytes: number): void {
    while (this.#keptBytes > keptBytes) {
      const [oldestSize] = this.#free.keys();
      this.#takeFree(oldestSize!).buffer.transfer(0);
    }
  }

  /** Returns the best free size for `length`, if there is one. */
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
