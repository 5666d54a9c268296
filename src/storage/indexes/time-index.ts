// A segment's sparse time index, in Kafka's `.timeindex` format (`TimeIndex`, KIP-33). Each entry
// is an eight-byte timestamp and a four-byte relative offset, both ascending. The batch that ends
// at the offset has that timestamp, and no earlier record has a larger one. Entries stay encoded in
// memory, because timestamps may use all 64 bits.

import { assert } from "../../../protocol/src/base/assert.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import {
  readInt32,
  readTimestamp,
  writeInt32,
  writeTimestamp,
} from "../../../protocol/src/kafka/record-batch.ts";
import { endWithoutZeros, RELATIVE_OFFSET_MAX } from "./offset-index.ts";

export const TIME_INDEX_ENTRY_BYTES = 12;
const OFFSET_AT = 8;

const FIRST_CAPACITY = 16;

export class TimeIndex {
  readonly baseOffset: number;
  private entries: Uint8Array;
  private count = 0;
  /** -1 if the index is empty. */
  lastTimestamp: Timestamp = -1;

  constructor(baseOffset: number, capacity = FIRST_CAPACITY) {
    this.baseOffset = baseOffset;
    this.entries = new Uint8Array(capacity * TIME_INDEX_ENTRY_BYTES);
  }

  get size(): number {
    return this.count;
  }

  get memoryBytes(): number {
    return this.entries.byteLength;
  }

  get lastOffset(): number {
    return this.count === 0 ? this.baseOffset : this.offsetAt(this.count - 1);
  }

  /** Adds an entry only if the timestamp is larger than all earlier ones. */
  append(timestamp: Timestamp, offset: number): void {
    if (timestamp <= this.lastTimestamp) return;
    const relative = offset - this.baseOffset;
    assert(relative >= 0 && relative <= RELATIVE_OFFSET_MAX, `time index offset ${offset}`);
    assert(
      offset >= this.lastOffset,
      `time index entry ${timestamp} for ${offset} does not ascend`,
    );
    const at = this.count * TIME_INDEX_ENTRY_BYTES;
    if (at === this.entries.length) this.grow();
    writeTimestamp(this.entries, at, timestamp);
    writeInt32(this.entries, at + OFFSET_AT, relative);
    this.count += 1;
    this.lastTimestamp = timestamp;
  }

  timestampAt(slot: number): Timestamp {
    return readTimestamp(this.entries, slot * TIME_INDEX_ENTRY_BYTES);
  }

  offsetAt(slot: number): number {
    return this.baseOffset + readInt32(this.entries, slot * TIME_INDEX_ENTRY_BYTES + OFFSET_AT);
  }

  /** Returns an offset such that every batch ending below it is older than `timestamp`. */
  offsetBefore(timestamp: Timestamp): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.timestampAt(middle) <= timestamp) low = middle + 1;
      else high = middle;
    }
    return low === 0 ? this.baseOffset : this.offsetAt(low - 1);
  }

  /** Drops the entries at or above `offset`. */
  truncateTo(offset: number): void {
    while (this.count > 0 && this.offsetAt(this.count - 1) >= offset) this.count -= 1;
    this.lastTimestamp = this.count === 0 ? -1 : this.timestampAt(this.count - 1);
  }

  encode(): Uint8Array {
    return this.entries.slice(0, this.count * TIME_INDEX_ENTRY_BYTES);
  }

  private grow(): void {
    const entries = new Uint8Array(
      Math.max(FIRST_CAPACITY * TIME_INDEX_ENTRY_BYTES, this.entries.length * 2),
    );
    entries.set(this.entries);
    this.entries = entries;
  }
}

/** Returns null if the bytes aren't a valid time index. Ignores Kafka's zero padding. */
export function decodeTimeIndex(baseOffset: number, bytes: Uint8Array): TimeIndex | null {
  if (bytes.length % TIME_INDEX_ENTRY_BYTES !== 0) return null;
  const end = endWithoutZeros(bytes, TIME_INDEX_ENTRY_BYTES);
  const index = new TimeIndex(baseOffset, end / TIME_INDEX_ENTRY_BYTES);
  for (let at = 0; at < end; at += TIME_INDEX_ENTRY_BYTES) {
    const timestamp = readTimestamp(bytes, at);
    const relative = readInt32(bytes, at + OFFSET_AT);
    if (timestamp <= index.lastTimestamp) return null;
    if (relative < 0 || baseOffset + relative < index.lastOffset) return null;
    index.append(timestamp, baseOffset + relative);
  }
  return index;
}
