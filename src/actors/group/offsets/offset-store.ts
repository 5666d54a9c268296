// The offsets that a group has committed, as they are known to be durable, and those that wait for the end
// of a transaction.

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
  readonly recordOffset: number;
};

/** Fills in `recordOffset` once the commit is durable. Done in place, because commits are a hot path. */
function setRecordOffset(stored: { recordOffset: number }, recordOffset: number): void {
  stored.recordOffset = recordOffset;
}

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

  /** Applies offsets that were written in the batch at `baseOffset`. */
  commit(offsets: readonly OffsetOfPartition[], baseOffset: number): void {
    for (const { topic, partition, stored } of offsets) {
      setRecordOffset(stored, baseOffset);
      this.put(topic, partition, stored);
    }
  }

  /** Applies the tombstone at `recordOffset`. */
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

// Offsets that transactions have put and that do not count yet. From the moment a commit is taken, before it
// is written, its partitions have no stable offset: whoever is assigned them next waits for the transaction
// to end, and does not begin behind what it is about to commit (KIP-447).
//
// Answers may come in another order than the log has. So what is written is compared by offset, as when the
// log is read anew (`OffsetMetadataManager.replay`).

export type OffsetOfPartition = {
  readonly topic: string;
  readonly partition: number;
  readonly stored: StoredOffset;
};

class OpenTransactions {
  readonly #written = new Map<number, Map<string, OffsetOfPartition>>();
  /** How many transactions, and commits that are being written, have an offset for a partition. */
  readonly #counts = new Map<string, number>();
  #commitsInFlight = 0;
  /** Where tombstones lie that were written beside those commits. */
  readonly #tombstones = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  has(topic: string, partition: number): boolean {
    return this.#counts.size > 0 && this.#counts.has(keyOf(topic, partition));
  }

  *[Symbol.iterator](): Generator<OffsetOfPartition> {
    for (const offsets of this.#written.values()) yield* offsets.values();
  }

  /** These are about to be written. Either `written` or `failed` follows. */
  begin(offsets: readonly OffsetOfPartition[]): void {
    this.#commitsInFlight += 1;
    for (const { topic, partition } of offsets) this.#count(keyOf(topic, partition), 1);
  }

  failed(offsets: readonly OffsetOfPartition[]): void {
    for (const { topic, partition } of offsets) this.#count(keyOf(topic, partition), -1);
    this.#settled();
  }

  written(producerId: number, offsets: readonly OffsetOfPartition[], baseOffset: number): void {
    for (const each of offsets) {
      setRecordOffset(each.stored, baseOffset);
      const key = keyOf(each.topic, each.partition);
      this.#count(key, -1);
      if ((this.#tombstones.get(key) ?? -1) < each.stored.recordOffset) this.put(producerId, each);
    }
    this.#settled();
  }

  #settled(): void {
    this.#commitsInFlight -= 1;
    if (this.#commitsInFlight === 0) this.#tombstones.clear();
  }

  /** It is in the log. */
  put(producerId: number, offset: OffsetOfPartition): void {
    const key = keyOf(offset.topic, offset.partition);
    let offsets = this.#written.get(producerId);
    if (offsets === undefined) {
      offsets = new Map();
      this.#written.set(producerId, offsets);
    }
    if (!offsets.has(key)) this.#count(key, 1);
    offsets.set(key, offset);
  }

  /** There is a tombstone for it at `recordOffset`. */
  remove(topic: string, partition: number, recordOffset: number): void {
    if (this.#counts.size === 0) return;
    const key = keyOf(topic, partition);
    if (this.#commitsInFlight > 0) this.#tombstones.set(key, recordOffset);
    for (const [producerId, offsets] of this.#written) {
      const written = offsets.get(key);
      if (written === undefined || written.stored.recordOffset > recordOffset) continue;
      offsets.delete(key);
      this.#count(key, -1);
      if (offsets.size === 0) this.#written.delete(producerId);
    }
  }

  /** What the transaction had put. */
  end(producerId: number): readonly OffsetOfPartition[] {
    const offsets = this.#written.get(producerId);
    if (offsets === undefined) return [];
    this.#written.delete(producerId);
    for (const key of offsets.keys()) this.#count(key, -1);
    return [...offsets.values()];
  }

  #count(key: string, by: number): void {
    const count = (this.#counts.get(key) ?? 0) + by;
    if (count === 0) this.#counts.delete(key);
    else this.#counts.set(key, count);
  }
}

function keyOf(topic: string, partition: number): string {
  return `${partition}/${topic}`;
}
