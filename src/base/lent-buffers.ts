// Buffers that were lent, and by how many they are held: who was handed one, and everyone it was passed on
// to. Each gives it back once, in any order; after the last it is lent again. Who loses one instead keeps it
// from being used again, and harms nobody; the garbage collector has it then.

import type { BufferPool } from "../../protocol/src/base/buffer-pool.ts";

export class LentBuffers {
  /** Smaller ones are not worth the trouble: they are not lent, and of them nothing is noted. */
  readonly bytesMin: number;
  readonly #pool: BufferPool;
  readonly #holders = new WeakMap<ArrayBuffer, number>();

  constructor(pool: BufferPool, bytesMin = 0) {
    this.#pool = pool;
    this.bytesMin = bytesMin;
  }

  /** `length` bytes of any content, to one holder. */
  take(length: number): Uint8Array<ArrayBuffer> {
    const bytes = this.#pool.take(length);
    this.#holders.set(bytes.buffer, 1);
    return bytes;
  }

  /** There is one holder more; of a buffer that was not lent nothing is noted. */
  retain(buffer: ArrayBuffer): void {
    const holders = this.#holders.get(buffer);
    if (holders !== undefined) this.#holders.set(buffer, holders + 1);
  }

  /** One holder gives it back. */
  recycle(buffer: ArrayBuffer): void {
    const holders = this.#holders.get(buffer);
    if (holders === undefined) return;
    if (holders > 1) return void this.#holders.set(buffer, holders - 1);
    this.#holders.delete(buffer);
    this.#pool.giveBack(buffer);
  }

  /** Lent elsewhere, and moved here by its only holder: it belongs to this pool from now on. */
  adopt(buffer: ArrayBuffer): void {
    if (buffer.byteLength >= this.bytesMin) this.#holders.set(buffer, 1);
  }

  /** The same bytes, to one holder. */
  copy(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    if (bytes.length < this.bytesMin) return new Uint8Array(bytes);
    const copy = this.take(bytes.length);
    copy.set(bytes);
    return copy;
  }
}
