// Transactions of a log that its `read_committed` readers must wait for: those that are open, and those that have
// ended with a marker that not everybody in sync has yet (`ongoingTxns` and `unreplicatedTxns` of Kafka's
// `ProducerStateManager`). The first offset of the earliest is the last stable offset.

import type { Linked } from "../base/linked-list.ts";
import { LinkedList } from "../base/linked-list.ts";

export class UnstableTransaction implements Linked<UnstableTransaction> {
  readonly producerId: number;
  readonly firstOffset: number;
  /** When this process heard of it, by the wall clock. */
  readonly heardOfMs: number;
  /** That of its marker; `Infinity` while it is open. */
  lastOffset = Infinity;

  before: UnstableTransaction | undefined;
  after: UnstableTransaction | undefined;
  isLinked = false;

  constructor(producerId: number, firstOffset: number, heardOfMs: number) {
    this.producerId = producerId;
    this.firstOffset = firstOffset;
    this.heardOfMs = heardOfMs;
  }
}

export class UnstableTransactions {
  /** By first offset: they begin in the order of the log. */
  readonly #all = new LinkedList<UnstableTransaction>();
  /** By last offset. */
  #ended: UnstableTransaction[] = [];

  begin(producerId: number, firstOffset: number, nowMs: number): UnstableTransaction {
    const transaction = new UnstableTransaction(producerId, firstOffset, nowMs);
    this.#all.add(transaction);
    return transaction;
  }

  /** Its marker is in the log, at `lastOffset`. */
  end(transaction: UnstableTransaction, lastOffset: number): void {
    transaction.lastOffset = lastOffset;
    this.#ended.push(transaction);
  }

  /** Everybody in sync has what lies below. */
  settle(highWatermark: number): void {
    if (this.#ended.length === 0 || this.#ended[0]!.lastOffset >= highWatermark) return;
    const left = this.#ended.findIndex(({ lastOffset }) => lastOffset >= highWatermark);
    const settled = this.#ended.splice(0, left < 0 ? this.#ended.length : left);
    for (const transaction of settled) this.#all.delete(transaction);
  }

  /** Of the earliest; `Infinity`: there is none. */
  get firstOffset(): number {
    return this.#all.first?.firstOffset ?? Infinity;
  }

  /** The earliest that is open; undefined: none is. */
  get firstOpen(): UnstableTransaction | undefined {
    let transaction = this.#all.first;
    while (transaction !== undefined && transaction.lastOffset !== Infinity) {
      transaction = transaction.after;
    }
    return transaction;
  }

  /** In the order in which they began. */
  open(): UnstableTransaction[] {
    return this.#all.all().filter(({ lastOffset }) => lastOffset === Infinity);
  }

  clear(): void {
    for (const transaction of this.#all.all()) this.#all.delete(transaction);
    this.#ended = [];
  }
}
