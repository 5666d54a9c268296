// `CompactionTransactions` tracks transactions during a pass over the log (Kafka's
// `CleanedTransactionMetadata`). A marker must stay while any of its transaction's records remain,
// even many segments earlier (KAFKA-8351).

import {
  batchSizeOf,
  endMarkerAt,
  isTransactional,
  lastOffsetOf,
  producerIdOf,
} from "../../protocol/src/kafka/record-batch.ts";
import type { AbortedTransaction } from "./transaction-index.ts";
import { TransactionIndex } from "./transaction-index.ts";

type Aborted = { readonly entry: AbortedTransaction; hasBatches: boolean };

export class CompactionTransactions {
  /** Sorted by first offset. */
  readonly #aborted: readonly AbortedTransaction[];
  #passed = 0;
  /** The aborted transaction in progress at the current offset, by producer ID. */
  readonly #inAborted = new Map<number, Aborted>();
  /** Producers with batches whose marker hasn't been seen yet. */
  readonly #inCommitted = new Set<number>();
  #kept = new TransactionIndex();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#aborted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  /** Call for each transactional batch other than a marker. */
  isAborted(batches: Uint8Array, at: number): boolean {
    this.#pass(lastOffsetOf(batches, at));
    const producerId = producerIdOf(batches, at);
    const aborted = this.#inAborted.get(producerId);
    if (aborted === undefined) this.#inCommitted.add(producerId);
    else aborted.hasBatches = true;
    return aborted !== undefined;
  }

  /**
   * Call for each marker. Returns true if its transaction has no batches left, or it's been
   * emptied.
   */
  isOver(batches: Uint8Array, at: number): boolean {
    this.#pass(lastOffsetOf(batches, at));
    const marker = endMarkerAt(batches, at);
    const producerId = producerIdOf(batches, at);
    if (marker === undefined) return true;
    if (marker.isCommit) return !this.#inCommitted.delete(producerId);
    const aborted = this.#inAborted.get(producerId);
    this.#inAborted.delete(producerId);
    if (aborted?.hasBatches !== true) return true;
    this.#kept.append(aborted.entry);
    return false;
  }

  /** Returns the aborted transactions that ended since the last call and still have batches. */
  takeKept(): TransactionIndex {
    const kept = this.#kept;
    this.#kept = new TransactionIndex();
    return kept;
  }

  #pass(offset: number): void {
    for (; this.#passed < this.#aborted.length; this.#passed++) {
      const entry = this.#aborted[this.#passed]!;
      if (entry.firstOffset > offset) return;
      this.#inAborted.set(entry.producerId, { entry, hasBatches: false });
    }
  }
}

export function hasTransactions(batches: Uint8Array): boolean {
  for (let at = 0; at < batches.length; at += batchSizeOf(batches, at)) {
    if (isTransactional(batches, at)) return true;
  }
  return false;
}
