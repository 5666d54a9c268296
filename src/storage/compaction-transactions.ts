// What compaction has to know of transactions while it goes through a log from its beginning, batch by batch
// (`CleanedTransactionMetadata` of Kafka): whether a batch was aborted, and whether anything is left of the transaction
// that a marker has ended. As long as something is, the marker stays, over any number of segments (KAFKA-8351).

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
  /** By first offset. */
  readonly #aborted: readonly AbortedTransaction[];
  #passed = 0;
  /** By producer: the aborted transaction that we are in. */
  readonly #inAborted = new Map<number, Aborted>();
  /** Producers with batches that no marker has been met for yet. */
  readonly #inCommitted = new Set<number>();
  #kept = new TransactionIndex();

  constructor(aborted: readonly AbortedTransaction[]) {
    this.#aborted = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  }

  /** Of a batch of a transaction that is no marker. */
  isAborted(batches: Uint8Array, at: number): boolean {
    this.#pass(lastOffsetOf(batches, at));
    const producerId = producerIdOf(batches, at);
    const aborted = this.#inAborted.get(producerId);
    if (aborted === undefined) this.#inCommitted.add(producerId);
    else aborted.hasBatches = true;
    return aborted !== undefined;
  }

  /** Of a marker: nothing is left of what it has ended. So it is with one that has been emptied. */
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

  /** The aborted transactions whose markers have been met since this was asked last, and that something is left of. */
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
