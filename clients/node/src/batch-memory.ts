// Memory of batches that were answered, for the next ones: fresh pages for every megabyte, and the collector's work for
// them, cost more than the records in it.

import { BufferPool } from "../../../protocol/src/base/buffer-pool.ts";

/** Less than this is had as fast anew. */
const BYTES_MIN = 16 * 1024;
const IDLE_BYTES_MAX = 16 * 1024 * 1024;

export class BatchMemory {
  readonly #pool = new BufferPool(IDLE_BYTES_MAX);

  /** At least so many bytes. A batch that outgrows them doubles them, so they are a power of two. */
  take(bytes: number): Buffer {
    if (bytes < BYTES_MIN) return Buffer.allocUnsafe(bytes);
    return Buffer.from(this.#pool.take(2 ** Math.ceil(Math.log2(bytes))).buffer);
  }

  /** Nobody may read it any more. */
  give({ buffer, byteLength }: Buffer): void {
    const isOwn = byteLength === buffer.byteLength && buffer instanceof ArrayBuffer;
    if (isOwn && byteLength >= BYTES_MIN) this.#pool.giveBack(buffer);
  }
}
