// Reuses the memory of acknowledged batches. Allocating fresh pages for every megabyte and
// collecting them costs more than writing the records.

import { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";

/** Smaller buffers are just as fast to allocate. */
const BYTES_MIN = 16 * 1024;
const IDLE_BYTES_MAX = 16 * 1024 * 1024;

export class BatchMemory {
  readonly #pool = new BufferPool(IDLE_BYTES_MAX);

  /**
   * Returns at least `bytes` bytes. Pooled sizes are powers of two, because a growing batch doubles
   * its buffer.
   */
  take(bytes: number): Buffer {
    if (bytes < BYTES_MIN) return Buffer.allocUnsafe(bytes);
    return Buffer.from(this.#pool.take(2 ** Math.ceil(Math.log2(bytes))).buffer);
  }

  /** Returns a buffer to the pool. The caller must not use it afterward. */
  give({ buffer, byteLength }: Buffer): void {
    const isOwn = byteLength === buffer.byteLength && buffer instanceof ArrayBuffer;
    if (isOwn && byteLength >= BYTES_MIN) this.#pool.giveBack(buffer);
  }
}
