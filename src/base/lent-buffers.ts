// Reference counting for pooled buffers. Each holder recycles a buffer once, in any order, and the
// last one returns it to the pool. Forgetting to recycle is harmless: the buffer is garbage
// collected instead of reused.

import type { BufferPool } from "../../protocol/src/base/buffer-pool.ts";

export class LentBuffers {
  /** Smaller buffers aren't pooled or tracked. */
  readonly bytesMin: number;
  readonly #pool: BufferPool;
  readonly #holders = new WeakMap<ArrayBuffer, number>();

  constructor(pool: BufferPool, bytesMin = 0) {
    this.#pool = pool;
    this.bytesMin = bytesMin;
  }

  /** Returns `length` uninitialized bytes, with one reference. */
  take(length: number): Uint8Array<ArrayBuffer> {
    const bytes = this.#pool.take(length);
    this.#holders.set(bytes.buffer, 1);
    return bytes;
  }

  /** Adds a reference. Ignores buffers that aren't from the pool. */
  retain(buffer: ArrayBuffer): void {
    const holders = this.#holders.get(buffer);
    if (holders !== undefined) this.#holders.set(buffer, holders + 1);
  }

  /** Releases one reference. */
  recycle(buffer: ArrayBuffer): void {
    const holders = this.#holders.get(buffer);
    if (holders === undefined) return;
    if (holders > 1) return void this.#holders.set(buffer, holders - 1);
    this.#holders.delete(buffer);
    this.#pool.giveBack(buffer);
  }

  /** Adds a buffer that its only holder transferred from another pool. */
  adopt(buffer: ArrayBuffer): void {
    if (buffer.byteLength >= this.bytesMin) this.#holders.set(buffer, 1);
  }

  /** Returns a copy, with one reference. */
  copy(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    if (bytes.length < this.bytesMin) return new Uint8Array(bytes);
    const copy = this.take(bytes.length);
    copy.set(bytes);
    return copy;
  }
}
