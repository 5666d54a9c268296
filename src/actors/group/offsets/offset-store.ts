// The offsets that a group has committed, as they are known to be durable, and those that wait for the end
// of a transaction.

import { OpenTransactions } from "./open-transactions.ts";

export type StoredOffset = {
  readonly offset: bigint;
  /** -1: not told. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** -1: when the broker's retention says so. */
  readonly expireTimestampMs: number;
  /** The zero id: not known when it was committed. */
  readonly topicId: string;
  /** Where in the coordinator's partition; of two for a partition the later one is right. Set when it is durable. */
  recordOffset: number;
};

export class OffsetStore {
  readonly #topics = new Map<string, Map<number, StoredOffset>>();
  readonly transactions = new OpenTransactions();

  /** Nothing is committed, nor about to be. */
  get isEmpty(): boolean {
    return this.#topics.size === 0 && this.transactions.isEmpty;
  }

  get topics(): ReadonlyMap<string, ReadonlyMap<number, StoredOffset>> {
    return this.#topics;
  }

  get(topic: string, partition: number): StoredOffset | undefined {
    return this.#topics.get(topic)?.get(partition);
  }

  put(topic: string, partition: number, stored: StoredOffset): void {
    let partitions = this.#topics.get(topic);
    if (partitions === undefined) {
      partitions = new Map();
      this.#topics.set(topic, partitions);
    }
    partitions.set(partition, stored);
  }

  /** There is a tombstone for it at `recordOffset`. */
  remove(topic: string, partition: number, recordOffset: number): void {
    this.transactions.remove(topic, partition, recordOffset);
    const partitions = this.#topics.get(topic);
    partitions?.delete(partition);
    if (partitions?.size === 0) this.#topics.delete(topic);
  }

  /** What it has put counts from now on, or is forgotten. */
  endTransaction(producerId: number, isCommit: boolean): void {
    const offsets = this.transactions.end(producerId);
    if (!isCommit) return;
    for (const { topic, partition, stored } of offsets) {
      const recordOffset = this.get(topic, partition)?.recordOffset ?? -1;
      if (recordOffset < stored.recordOffset) this.put(topic, partition, stored);
    }
  }
}
