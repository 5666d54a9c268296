// `SupersededOffsets` has two bits per mapped offset: whether a later record has the same key, and
// whether the record is a tombstone. With them, the second pass needs neither digests nor the map.

import {
  baseOffsetOf,
  lastOffsetOf,
  recordCountOf,
} from "../../protocol/src/kafka/record-batch.ts";

const BITMAPS = 2;

export class SupersededOffsets {
  private readonly from: number;
  private readonly superseded: Uint8Array;
  private readonly tombstones: Uint8Array;
  /** End of the offset range that the bitmaps cover. */
  private readonly end: number;

  /** Covers no offsets at all if the range doesn't fit in `bytesMax`. */
  constructor(from: number, end: number, bytesMax: number) {
    const bytes = Math.ceil((end - from) / 8);
    const isTooLong = bytes * BITMAPS > bytesMax;
    this.from = from;
    this.end = isTooLong ? from : end;
    this.superseded = new Uint8Array(isTooLong ? 0 : bytes);
    this.tombstones = new Uint8Array(isTooLong ? 0 : bytes);
  }

  /** Marks a record as obsolete. Also used for records without a key. */
  supersede(offset: number): void {
    this.set(this.superseded, offset);
  }

  bury(offset: number): void {
    this.set(this.tombstones, offset);
  }

  isSuperseded(offset: number): boolean {
    return this.has(this.superseded, offset);
  }

  isTombstone(offset: number): boolean {
    return this.has(this.tombstones, offset);
  }

  /** Whether the bitmaps fully describe a mapped batch, which requires a record at every offset. */
  covers(batches: Uint8Array, at: number): boolean {
    const base = baseOffsetOf(batches, at);
    const last = lastOffsetOf(batches, at);
    return base >= this.from && last < this.end && last - base + 1 === recordCountOf(batches, at);
  }

  private set(bits: Uint8Array, offset: number): void {
    if (offset < this.from || offset >= this.end) return;
    const index = offset - this.from;
    bits[Math.floor(index / 8)]! |= 1 << (index & 7);
  }

  private has(bits: Uint8Array, offset: number): boolean {
    const index = offset - this.from;
    return ((bits[Math.floor(index / 8)]! >>> (index & 7)) & 1) === 1;
  }
}
