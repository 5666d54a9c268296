// Admission control for request bodies: a byte budget shared by all connections of a worker. A
// frame reserves its bytes before its body is read, and frees them once the request is answered.
// Frames that don't fit wait in FIFO order, so small frames can't starve a large one. A frame
// larger than the whole pool is admitted alone.
//
// A reservation can be held for a long time: the body may never arrive, or a stalled disk may delay
// the response. Each size class therefore has its own pool. A client that announces a large frame
// and sends nothing only blocks other large frames (until it times out), and batches waiting for
// the disk can't block Metadata requests.

import { assert } from "../../../../protocol/src/base/assert.ts";

/** Size classes and their shares of the budget. The smallest class rarely carries records. */
const CLASSES = [
  { frameBytesMax: 4 * 1024, share: 1 / 16 },
  { frameBytesMax: 64 * 1024, share: 3 / 16 },
  { frameBytesMax: Infinity, share: 3 / 4 },
] as const;

/** The part of the pools that a connection uses. */
export type Admission = Pick<AdmissionPool, "reserve" | "free" | "stopWaiting">;

export class AdmissionPools implements Admission {
  readonly bytesMax: number;
  readonly #pools: readonly AdmissionPool[];

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
    this.#pools = CLASSES.map(({ share }) => new AdmissionPool(bytesMax * share));
  }

  get bytes(): number {
    return this.#pools.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  get waiting(): number {
    return this.#pools.reduce((sum, { waiting }) => sum + waiting, 0);
  }

  reserve(connectionId: number, bytes: number, admitted: () => void): boolean {
    return this.#poolOf(bytes).reserve(connectionId, bytes, admitted);
  }

  free(bytes: number): void {
    this.#poolOf(bytes).free(bytes);
  }

  stopWaiting(connectionId: number): void {
    for (const pool of this.#pools) pool.stopWaiting(connectionId);
  }

  #poolOf(bytes: number): AdmissionPool {
    const at = bytes <= CLASSES[0].frameBytesMax ? 0 : bytes <= CLASSES[1].frameBytesMax ? 1 : 2;
    return this.#pools[at]!;
  }
}

export class AdmissionPool {
  readonly bytesMax: number;
  #bytes = 0;
  /** Waiting frames by connection id, in arrival order. */
  readonly #waiting = new Map<number, { readonly bytes: number; readonly admitted: () => void }>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /** Bytes currently reserved. */
  get bytes(): number {
    return this.#bytes;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Returns true if the bytes were reserved. Otherwise queues the connection and calls `admitted`
   * once they are, unless `stopWaiting` is called first.
   */
  reserve(connectionId: number, bytes: number, admitted: () => void): boolean {
    assert(!this.#waiting.has(connectionId), "a connection waits for one frame at a time");
    if (this.#waiting.size === 0 && this.#hasRoom(bytes)) {
      this.#bytes += bytes;
      return true;
    }
    this.#waiting.set(connectionId, { bytes, admitted });
    return false;
  }

  free(bytes: number): void {
    this.#bytes -= bytes;
    assert(this.#bytes >= 0, "more bytes were freed than reserved");
    this.#admitNext();
  }

  stopWaiting(connectionId: number): void {
    if (this.#waiting.delete(connectionId)) this.#admitNext();
  }

  #hasRoom(bytes: number): boolean {
    return this.#bytes === 0 || this.#bytes + bytes <= this.bytesMax;
  }

  #admitNext(): void {
    for (const [connectionId, { bytes, admitted }] of this.#waiting) {
      if (!this.#hasRoom(bytes)) return;
      this.#waiting.delete(connectionId);
      this.#bytes += bytes;
      admitted();
    }
  }
}
