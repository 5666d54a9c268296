// From what a fetch answered to records: whole batches only, each with a right checksum, without the
// control batches and without what lies before the offset that was asked for. Who reads what is committed is
// told by the broker which transactions were aborted, and leaves their records out here (KIP-98).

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

/** With the epoch of the leader that has written it (KIP-320). */
export type FetchedRecord = RecordView & { readonly leaderEpoch: number };

export type FetchedRecords = {
  readonly records: readonly FetchedRecord[];
  /** Of the last whole batch; -1: there is none. */
  readonly leaderEpoch: number;
  /** Where to go on: behind the last whole batch, however few of its offsets have a record. */
  readonly nextOffset: number;
  /** Something is wrong with the batch at `nextOffset`. */
  readonly damaged: boolean;
};

/** Of the producer, from this offset up to its next marker. */
export type AbortedTransaction = { readonly producerId: number; readonly firstOffset: number };

/**
 * `batches` may end in a part of one: a limit cut it off, and the next fetch brings it whole. `isChecked`: by
 * `checkFetched`, whose sums need not be made again.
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

/** The same without a look at the records. */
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

/** All of the batch's records or none of them. */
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

/** Where the batches begin whose records are to be read, in bytes that `checkFetched` has found whole. */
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

/** Asked of each batch in the order of the log, over as many reads as there are. */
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
    // What comes after the marker is another transaction.
    return isControl(batches, at) ? this.#open.delete(producerId) : this.#open.has(producerId);
  }
}
