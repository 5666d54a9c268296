// The aborted transactions whose markers are in one segment, in memory and in Kafka's `.txnindex`
// format (`TransactionIndex`, `AbortedTxn`). Entries have 34 bytes and are in marker order:
//
//   0 version int16        10 first offset int64    26 last stable offset int64
//   2 producer id int64    18 last offset int64 (the marker's)

import {
  readInt16,
  readInt64,
  writeInt16,
  writeInt64,
} from "../../../protocol/src/kafka/record-batch.ts";

export const TRANSACTION_INDEX_ENTRY_BYTES = 34;

const VERSION = 0;
const FIRST_CAPACITY = 4;
/** Numbers per entry in memory. */
const FIELDS = 4;

export type AbortedTransaction = {
  readonly producerId: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The last stable offset after the abort. A read that ends below it needs no later entries. */
  readonly lastStableOffset: number;
};

export class TransactionIndex {
  #fields = new Float64Array(FIRST_CAPACITY * FIELDS);
  #count = 0;

  get size(): number {
    return this.#count;
  }

  get memoryBytes(): number {
    return this.#fields.byteLength;
  }

  /**
   * Returns false for an entry that's already present, which happens when a marker is rescanned.
   */
  append({ producerId, firstOffset, lastOffset, lastStableOffset }: AbortedTransaction): boolean {
    if (this.#count > 0 && lastOffset <= this.#lastOffsetAt(this.#count - 1)) return false;
    const at = this.#count * FIELDS;
    if (at === this.#fields.length) {
      const fields = new Float64Array(at * 2);
      fields.set(this.#fields);
      this.#fields = fields;
    }
    this.#fields.set([producerId, firstOffset, lastOffset, lastStableOffset], at);
    this.#count += 1;
    return true;
  }

  at(slot: number): AbortedTransaction {
    const at = slot * FIELDS;
    return {
      producerId: this.#fields[at]!,
      firstOffset: this.#fields[at + 1]!,
      lastOffset: this.#fields[at + 2]!,
      lastStableOffset: this.#fields[at + 3]!,
    };
  }

  /** Returns the first slot whose marker is at or after `offset`. */
  slotFrom(offset: number): number {
    let low = 0;
    let high = this.#count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#lastOffsetAt(middle) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Drops the entries whose markers are at or after `offset`. */
  truncateTo(offset: number): void {
    this.#count = this.slotFrom(offset);
  }

  encode(): Uint8Array {
    const bytes = new Uint8Array(this.#count * TRANSACTION_INDEX_ENTRY_BYTES);
    for (let slot = 0; slot < this.#count; slot++) {
      const at = slot * TRANSACTION_INDEX_ENTRY_BYTES;
      writeInt16(bytes, at, VERSION);
      for (let field = 0; field < FIELDS; field++) {
        writeInt64(bytes, at + 2 + field * 8, this.#fields[slot * FIELDS + field]!);
      }
    }
    return bytes;
  }

  #lastOffsetAt(slot: number): number {
    return this.#fields[slot * FIELDS + 2]!;
  }
}

/** Returns null if the bytes aren't a valid index for the segment at `baseOffset`. */
export function decodeTransactionIndex(
  baseOffset: number,
  bytes: Uint8Array,
): TransactionIndex | null {
  if (bytes.length % TRANSACTION_INDEX_ENTRY_BYTES !== 0) return null;
  const index = new TransactionIndex();
  for (let at = 0; at < bytes.length; at += TRANSACTION_INDEX_ENTRY_BYTES) {
    const producerId = readInt64(bytes, at + 2);
    const firstOffset = readInt64(bytes, at + 10);
    const lastOffset = readInt64(bytes, at + 18);
    const lastStableOffset = readInt64(bytes, at + 26);
    const isSensible =
      readInt16(bytes, at) === VERSION &&
      producerId >= 0 &&
      firstOffset >= 0 &&
      firstOffset <= lastOffset &&
      lastOffset >= baseOffset &&
      Number.isSafeInteger(lastOffset);
    const entry = { producerId, firstOffset, lastOffset, lastStableOffset };
    if (!isSensible || !index.append(entry)) return null;
  }
  return index;
}
