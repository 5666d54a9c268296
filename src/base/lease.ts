// The ownership rule for reusable buffers (docs/adr/0030-buffer-leases.md).
//
// Bytes that must go back to a pool have the type `Lease`. The holder of a lease either releases it
// or hands it on, and then stops using it. Everything else is a plain `Uint8Array`, borrowed for as
// long as its lease lasts.
//
// A lease is one particular view object, so its subarrays are only borrowed. Releasing a lease twice
// does nothing. Forgetting to release it is safe too: the buffer is garbage collected instead of
// reused.
//
// Hot path.

import { assert } from "../../protocol/src/base/assert.ts";
import type { BufferPool } from "../../protocol/src/base/buffer-pool.ts";
import { uninitialized } from "../../protocol/src/base/bytes.ts";

declare const brand: unique symbol;

/** Bytes that stay valid until their holder calls `release`. The brand exists only in the type. */
export type Lease = Uint8Array<ArrayBuffer> & { readonly [brand]: true };

/** Counts the leases on one buffer, and returns the buffer to its pool after the last one. */
export class LeaseCount {
  readonly #pool: BufferPool | undefined;
  #leases = 1;

  constructor(pool: BufferPool | undefined) {
    this.#pool = pool;
  }

  isShared(): boolean {
    return this.#leases > 1;
  }

  add(): void {
    this.#leases += 1;
  }

  remove(buffer: ArrayBuffer): void {
    this.#leases -= 1;
    if (this.#leases === 0) this.#pool?.giveBack(buffer);
  }
}

/** The leases that haven't ended. */
const active = new WeakMap<Uint8Array, LeaseCount>();

// ------------------------------------------------------------ holding a lease

/** Ends a lease. Its bytes, and every view borrowed from it, may be overwritten immediately. */
export function release(lease: Lease): void {
  const count = active.get(lease);
  if (count === undefined) return;
  active.delete(lease);
  count.remove(lease.buffer);
}

/** Returns a second lease on the same bytes, or on `part`, a view of them. Nothing is copied. */
export function share(lease: Lease, part: Uint8Array = lease): Lease {
  const count = active.get(lease);
  if (count === undefined) return part as Lease;
  assert(part.buffer === lease.buffer, "a lease can only share its own bytes");
  const view = active.has(part) ? part.subarray() : part;
  count.add();
  active.set(view, count);
  return view as Lease;
}

/** Ends a lease, and returns one on the range `[from, to)` of its bytes. */
export function narrow(lease: Lease, from: number, to: number): Lease {
  if (from === 0 && to === lease.length) return lease;
  const part = share(lease, lease.subarray(from, to));
  release(lease);
  return part;
}

/**
 * Passes off bytes that no pool will reuse, such as a freshly built batch, as a lease. Releasing it
 * does nothing. Never use this on borrowed bytes.
 */
export function unpooled(bytes: Uint8Array): Lease {
  return bytes as Lease;
}

export const noBytes = unpooled(new Uint8Array(0));

// ------------------------------------------------------------ for the sources of bytes

/** Returns the first lease on a buffer that nothing else uses. `pool` gets the buffer afterward. */
export function firstLease(bytes: Uint8Array, pool?: BufferPool): Lease {
  active.set(bytes, new LeaseCount(pool));
  return bytes as Lease;
}

/** A worker's buffers for disk reads, messages from other nodes, and blobs from other workers. */
export class LeasePool {
  /** Smaller buffers aren't reused. */
  readonly bytesMin: number;
  readonly #pool: BufferPool;

  constructor(pool: BufferPool, bytesMin = 0) {
    this.#pool = pool;
    this.bytesMin = bytesMin;
  }

  /** Returns `length` uninitialized bytes. */
  take(length: number): Lease {
    if (length < this.bytesMin) return firstLease(uninitialized(length));
    return firstLease(this.#pool.take(length), this.#pool);
  }

  /** Copies bytes into a buffer that can be transferred to another worker. */
  copyForTransfer(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    if (bytes.length < this.bytesMin) return new Uint8Array(bytes);
    const copy = this.#pool.take(bytes.length);
    copy.set(bytes);
    return copy;
  }

  /** Renews a lease that another worker sent. Its buffer joins this pool. */
  adopt(blob: Uint8Array): void {
    if (blob.buffer.byteLength >= this.bytesMin) firstLease(blob, this.#pool);
  }
}

// ------------------------------------------------------------ for the runtime

/** Whether bytes from an untyped message are a lease that hasn't ended. */
export function isLease(bytes: Uint8Array): bytes is Lease {
  return active.has(bytes);
}

/**
 * If this is the only lease on its buffer, ends it without returning the buffer to its pool, and
 * returns true. The caller can then transfer the buffer to another worker.
 */
export function detach(lease: Lease): boolean {
  return active.get(lease)?.isShared() === false && active.delete(lease);
}
