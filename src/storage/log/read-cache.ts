// Caches that speed up consumers at the tail of a log: shared buffers and position hints.
//
// When many consumers follow a log, one reads the file and the rest get the same bytes from
// `SharedReads`. All logs on a worker share one LRU cache, so that one limit bounds its memory.
//
// The cache and each reader hold a lease on a shared buffer, which is reused after the last one
// ends. With fresh buffers, garbage collection took a third of the worker's time with ten consumers
// (benchmarks `tail-10` and `tail-100`).
//
// Hot: once per fetched partition.

import { batchSizeAt } from "../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../base/lease.ts";
import { release, share } from "../../base/lease.ts";
import type { Segment } from "./segment.ts";

const SHARED_READS_BYTES_DEFAULT = 8 * 1024 * 1024;
/** Keeps one log from evicting all the others. */
const READ_BYTES_MAX = 1024 * 1024;

type Kept = { readonly position: number; readonly bytes: Lease };

export class SharedReads {
  readonly bytesMax: number;
  /** Keyed by segment rather than path, because a recreated topic has the same paths. */
  readonly #bySegment = new Map<Segment, Kept>();
  #bytes = 0;
  /** Incremented whenever a cached file may have changed. */
  changes = 0;

  constructor(bytesMax = SHARED_READS_BYTES_DEFAULT) {
    this.bytesMax = bytesMax;
  }

  get bytesUsed(): number {
    return this.#bytes;
  }

  /**
   * Returns the range if it's fully cached and starts with a whole batch. Don't modify the result.
   */
  find(segment: Segment, position: number, length: number): Lease | undefined {
    const kept = this.#bySegment.get(segment);
    if (kept === undefined) return undefined;
    const at = position - kept.position;
    if (at < 0 || at + length > kept.bytes.length) return undefined;
    const found = kept.bytes.subarray(at, at + length);
    return batchSizeAt(found, 0) > 0 ? share(kept.bytes, found) : undefined;
  }

  keep(segment: Segment, position: number, bytes: Lease): void {
    this.#evict(segment);
    this.#bySegment.set(segment, { position, bytes });
    this.#bytes += bytes.length;
    for (const oldest of this.#bySegment.keys()) {
      if (this.#bytes <= this.bytesMax) return;
      this.#evict(oldest);
    }
  }

  /** Call when the segment's content has changed or been deleted. */
  drop(segment: Segment): void {
    this.changes += 1;
    this.#evict(segment);
  }

  #evict(segment: Segment): void {
    const kept = this.#bySegment.get(segment);
    if (kept === undefined) return;
    this.#bySegment.delete(segment);
    this.#bytes -= kept.bytes.length;
    release(kept.bytes);
  }
}

const CROWD_MAX = 60;
const CROWDED_FROM = 20;

/** Detects three or more readers at the same position, the point at which caching pays off. */
export class ReadCrowd {
  #score = 0;
  #position = -1;

  /** Counts a cache hit. */
  shared(): void {
    this.#score = Math.min(this.#score + 2, CROWD_MAX);
  }

  /** Counts a read from the file. Returns whether its result is worth caching. */
  reads(position: number, length: number): boolean {
    if (position === this.#position) this.shared();
    else this.#score = Math.max(this.#score - 3, 0);
    this.#position = position;
    return this.#score >= CROWDED_FROM && length <= READ_BYTES_MAX;
  }
}

const HINTS_MAX = 16;

/**
 * Remembers where recent reads ended, so that a sequential consumer finds its next batch without
 * the index. Uses plain arrays that grow on demand, since most logs are never read.
 */
export class ReadHints {
  private readonly offsets: number[] = [];
  private readonly bases: number[] = [];
  private readonly positions: number[] = [];
  private next = 0;

  /** Records that the batch with base offset `offset` starts at `position` in the segment. */
  remember(offset: number, segmentBase: number, position: number): void {
    const known = this.offsets.indexOf(offset);
    const slot = known < 0 ? this.next : known;
    if (known < 0) this.next = (this.next + 1) % HINTS_MAX;
    this.offsets[slot] = offset;
    this.bases[slot] = segmentBase;
    this.positions[slot] = position;
  }

  /** Returns -1 if there's no hint. */
  positionOf(offset: number, segmentBase: number): number {
    const slot = this.offsets.indexOf(offset);
    return slot >= 0 && this.bases[slot] === segmentBase ? this.positions[slot]! : -1;
  }

  /** Call when bytes have been moved or removed. */
  clear(): void {
    this.offsets.fill(-1);
  }
}
