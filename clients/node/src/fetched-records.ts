// Decodes the records in a fetch response. Reads only complete batches with a valid checksum, and
// skips control batches and records before the fetch offset. For `read_committed`, it also skips
// the transactions that the broker lists as aborted (KIP-98).

import type { RecordView } from "../../../protocol/src/kafka/record-batch.ts";
import {
  batchSizeAt,
  impossibleBatch,
  isControl,
  isCrcRight,
  isTransactional,
  lastOffsetOf,
  leaderEpochOf,
  nextOffsetOf,
  producerIdOf,
  recordsOf,
} from "../../../protocol/src/kafka/record-batch.ts";

/** A record with the epoch of the leader that wrote it (KIP-320). */
export type FetchedRecord = RecordView & { readonly leaderEpoch: number };

export type FetchedRecords = {
  readonly records: readonly FetchedRecord[];
  /** Leader epoch of the last complete batch, or -1 if there isn't one. */
  readonly leaderEpoch: number;
  /** Next offset to fetch: the end of the last complete batch, even if it has gaps. */
  readonly nextOffset: number;
  /** True if the batch at `nextOffset` is corrupt. */
  readonly damaged: boolean;
};

/** Covers the producer's records from `firstOffset` to its next marker. */
export type AbortedTransaction = { readonly producerId: number; readonly firstOffset: number };

/**
 * `batches` may end with a partial batch, which the next fetch returns in full. Set `isChecked` if
 * `checkFetched` has already verified the checksums.
 */
export function readFetched(
  batches: Uint8Array,
  fetchOffset: number,
  aborted: readonly AbortedTransaction[] | AbortedTransactions = [],
  isChecked = false,
): FetchedRecords {
  const transactions =
    aborted instanceof AbortedTransactions ? aborted : new AbortedTransactions(aborted);
  const records: FetchedRecord[] = [];
  let nextOffset = fetchOffset;
  let leaderEpoch = -1;
  for (let at = 0; ;) {
    const size = batchSizeAt(batches, at);
    if (size === 0) return { records, leaderEpoch, nextOffset, damaged: false };
    if (size === impossibleBatch || !(isChecked || isCrcRight(batches, at))) {
      return { records, leaderEpoch, nextOffset, damaged: true };
    }
    const isLeftOut = transactions.covers(batches, at) || isControl(batches, at);
    if (!isLeftOut && !readBatch(batches, at, fetchOffset, records)) {
      return { records, leaderEpoch, nextOffset, damaged: true };
    }
    leaderEpoch = leaderEpochOf(batches, at);
    nextOffset = Math.max(nextOffset, nextOffsetOf(batches, at));
    at += size;
  }
}

/** Like `readFetched`, but only validates the batches without decoding records. */
export function checkFetched(
  batches: Uint8Array,
  fetchOffset: number,
): Omit<FetchedRecords, "records"> {
  let nextOffset = fetchOffset;
  let leaderEpoch = -1;
  for (let at = 0; ;) {
    const size = batchSizeAt(batches, at);
    if (size === 0) return { leaderEpoch, nextOffset, damaged: false };
    if (size === impossibleBatch || !isCrcRight(batches, at)) {
      return { leaderEpoch, nextOffset, damaged: true };
    }
    leaderEpoch = leaderEpochOf(batches, at);
    nextOffset = Math.max(nextOffset, nextOffsetOf(batches, at));
    at += size;
  }
}

/** Appends all of the batch's records, or none if it's corrupt. */
function readBatch(
  batches: Uint8Array,
  at: number,
  fetchOffset: number,
  records: FetchedRecord[],
): boolean {
  const leaderEpoch = leaderEpochOf(batches, at);
  const before = records.length;
  const reading = recordsOf(batches, at);
  for (;;) {
    const { done, value } = reading.next();
    if (done === true) {
      if (!value.ok) records.length = before;
      return value.ok;
    }
    if (value.offset >= fetchOffset) records.push({ ...value, leaderEpoch });
  }
}

/** Returns the positions of the batches to deliver. The bytes must have passed `checkFetched`. */
export function readableBatches(
  batches: Uint8Array,
  aborted: readonly AbortedTransaction[],
): readonly number[] {
  const transactions = new AbortedTransactions(aborted);
  const places: number[] = [];
  for (let at = 0; ;) {
    const size = batchSizeAt(batches, at);
    if (size <= 0) return places;
    if (!transactions.covers(batches, at) && !isControl(batches, at)) places.push(at);
    at += size;
  }
}

/** Tracks aborted transactions across reads. Call `covers` for every batch, in log order. */
export class AbortedTransactions {
  readonly #next: AbortedTransaction[];
  readonly #open = new Set<number>();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#next = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  covers(batches: Uint8Array, at: number): boolean {
    const lastOffset = lastOffsetOf(batches, at);
    while ((this.#next[0]?.firstOffset ?? Infinity) <= lastOffset) {
      this.#open.add(this.#next.shift()!.producerId);
    }
    if (this.#open.size === 0 || !isTransactional(batches, at)) return false;
    const producerId = producerIdOf(batches, at);
    // A marker ends the aborted transaction. The producer's later batches belong to a new one.
    return isControl(batches, at) ? this.#open.delete(producerId) : this.#open.has(producerId);
  }
}
