// Compaction's record of which offsets are obsolete: a map by key, and bitmaps by offset.
//
// `KeyMap` holds the latest offset of every key (Kafka's `SkimpyOffsetMap`). Keys are 128-bit
// digests, so the chance of a collision among n keys is about n^2 / 2^129. A slot takes 24 bytes,
// as in Kafka. All slots are allocated up front, because rehashing millions of keys would stall the
// worker. Untouched pages use no memory.
//
// Hot: once per record.

import {
  baseOffsetOf,
  lastOffsetOf,
  recordCountOf,
  WORDS_PER_DIGEST,
} from "../../../protocol/src/kafka/record-batch.ts";

const BYTES_PER_SLOT = WORDS_PER_DIGEST * 4 + 8;

/** Slots store offset + 1, so that zeroed memory is an empty map. */
const FREE = 0;
const FIRST_SLOTS = 1024;

export class KeyMap {
  /** Maximum number of keys. */
  readonly sizeMax: number;
  private readonly loadFactor: number;
  private digests: Int32Array;
  private nextOffsets: Float64Array;
  private count = 0;

  /** At least one key always fits. `keysExpected` is an upper bound. */
  constructor(bytesMax: number, loadFactor: number, keysExpected: number) {
    const slotsMax = Math.max(2, Math.floor(bytesMax / BYTES_PER_SLOT));
    this.loadFactor = Math.min(loadFactor, 0.95);
    this.sizeMax = Math.max(1, Math.floor(slotsMax * this.loadFactor));
    const wanted = Math.ceil(keysExpected / this.loadFactor) + 1;
    const slots = Math.min(slotsMax, Math.max(FIRST_SLOTS, wanted));
    this.digests = new Int32Array(slots * WORDS_PER_DIGEST);
    this.nextOffsets = new Float64Array(slots);
  }

  get size(): number {
    return this.count;
  }

  hasRoomFor(keys: number): boolean {
    return this.count + keys <= this.sizeMax;
  }

  /**
   * Stores `offset` for the four-word digest at `words[at]`. The larger offset wins. Returns the
   * losing offset, or -1 for a new key.
   */
  put(words: Int32Array, at: number, offset: number): number {
    if (this.count + 1 > this.nextOffsets.length * this.loadFactor) this.grow();
    const slot = this.slotOf(words, at);
    const known = this.nextOffsets[slot]!;
    if (known === FREE) {
      this.count += 1;
      for (let word = 0; word < WORDS_PER_DIGEST; word++) {
        this.digests[slot * WORDS_PER_DIGEST + word] = words[at + word]!;
      }
    }
    if (offset + 1 <= known) return offset;
    this.nextOffsets[slot] = offset + 1;
    return known - 1;
  }

  /** Returns the key's latest offset, or -1. */
  get(words: Int32Array, at: number): number {
    return this.nextOffsets[this.slotOf(words, at)]! - 1;
  }

  /**
   * Returns the key's slot, or a free one. Digests are uniformly distributed, so no rehash is
   * needed.
   */
  private slotOf(words: Int32Array, at: number): number {
    const { digests, nextOffsets } = this;
    const slots = nextOffsets.length;
    let slot = (words[at]! >>> 0) % slots;
    while (nextOffsets[slot]! !== FREE) {
      const digest = slot * WORDS_PER_DIGEST;
      if (
        digests[digest] === words[at] &&
        digests[digest + 1] === words[at + 1] &&
        digests[digest + 2] === words[at + 2] &&
        digests[digest + 3] === words[at + 3]
      ) {
        break;
      }
      slot = slot + 1 === slots ? 0 : slot + 1;
    }
    return slot;
  }

  /** Only needed when a single batch has more keys than the limit allows. */
  private grow(): void {
    const { digests, nextOffsets, count } = this;
    const slots = nextOffsets.length * 2;
    this.digests = new Int32Array(slots * WORDS_PER_DIGEST);
    this.nextOffsets = new Float64Array(slots);
    this.count = 0;
    for (let slot = 0; slot < nextOffsets.length; slot++) {
      const next = nextOffsets[slot]!;
      if (next !== FREE) this.put(digests, slot * WORDS_PER_DIGEST, next - 1);
    }
    this.count = count;
  }
}

const BITMAPS = 2;

/**
 * Two bits per mapped offset: whether a later record has the same key, and
 * whether the record is a tombstone. With them, the second pass needs neither digests nor the map.
 */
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

  markTombstone(offset: number): void {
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
