// The transactions that `read_committed` consumers must wait for: open ones, and ended ones whose
// marker isn't fully replicated (Kafka's `ongoingTxns` and `unreplicatedTxns`). The first offset of
// the earliest one is the last stable offset.

import type { Linked } from "../../base/linked-list.ts";
import { LinkedList } from "../../base/linked-list.ts";

export class UnstableTransaction implements Linked<UnstableTransaction> {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Wall-clock time when this process first saw the transaction. */
  readonly seenAtMs: number;
  /** Offset of the marker, or `Infinity` while the transaction is open. */
  lastOffset = Infinity;

  before: UnstableTransaction | undefined;
  after: UnstableTransaction | undefined;
  isLinked = false;

  constructor(producerId: number, firstOffset: number, seenAtMs: number) {
    this.producerId = producerId;
    this.firstOffset = firstOffset;
    this.seenAtMs = seenAtMs;
  }
}

export class UnstableTransactions {
  /** Ordered by first offset. */
  readonly #all = new LinkedList<UnstableTransaction>();
  /** Ordered by last offset. */
  #ended: UnstableTransaction[] = [];

  begin(producerId: number, firstOffset: number, nowMs: number): UnstableTransaction {
    const transaction = new UnstableTransaction(producerId, firstOffset, nowMs);
    this.#all.add(transaction);
    return transaction;
  }

  /** Records that the transaction's marker was appended at `lastOffset`. */
  end(transaction: UnstableTransaction, lastOffset: number): void {
    transaction.lastOffset = lastOffset;
    this.#ended.push(transaction);
  }

  /** Drops the ended transactions whose markers are below the high watermark. */
  settle(highWatermark: number): void {
    if (this.#ended.length === 0 || this.#ended[0]!.lastOffset >= highWatermark) return;
    const left = this.#ended.findIndex(({ lastOffset }) => lastOffset >= highWatermark);
    const settled = this.#ended.splice(0, left < 0 ? this.#ended.length : left);
    for (const transaction of settled) this.#all.delete(transaction);
  }

  /** First offset of the earliest transaction, or `Infinity`. */
  get firstOffset(): number {
    return this.#all.first?.firstOffset ?? Infinity;
  }

  /** The earliest open transaction, if any. */
  get firstOpen(): UnstableTransaction | undefined {
    let transaction = this.#all.first;
    while (transaction !== undefined && transaction.lastOffset !== Infinity) {
      transaction = transaction.after;
    }
    return transaction;
  }

  /** Returns the open transactions, earliest first. */
  open(): UnstableTransaction[] {
    return this.#all.all().filter(({ lastOffset }) => lastOffset === Infinity);
  }

  clear(): void {
    for (const transaction of this.#all.all()) this.#all.delete(transaction);
    this.#ended = [];
  }
}
