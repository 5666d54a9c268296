// A group's durable committed offsets, and the offsets that are pending in open transactions.

export type StoredOffset = {
  readonly offset: bigint;
  /** -1 if the client didn't send one. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  readonly commitTimestampMs: number;
  /** -1 to use the broker's retention. */
  readonly expireTimestampMs: number;
  /** The zero UUID if the topic ID wasn't known at commit time. */
  readonly topicId: string;
  /** Position in `__consumer_offsets`, or -1 until durable. The later of two commits wins. */
  readonly recordOffset: number;
};

/** Fills in `recordOffset` once the commit is durable. Done in place, because commits are a hot path. */
function setRecordOffset(stored: { recordOffset: number }, recordOffset: number): void {
  stored.recordOffset = recordOffset;
}

export class OffsetStore {
  readonly #topics = new Map<string, Map<number, StoredOffset>>();
  readonly transactions = new OpenTransactions();

  /** True if there are no committed or pending offsets. */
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

  /** Applies the transaction's offsets on commit, or drops them on abort. */
  endTransaction(producerId: number, isCommit: boolean): void {
    const offsets = this.transactions.end(producerId);
    if (!isCommit) return;
    for (const { topic, partition, stored } of offsets) {
      const recordOffset = this.get(topic, partition)?.recordOffset ?? -1;
      if (recordOffset < stored.recordOffset) this.put(topic, partition, stored);
    }
  }
}

// ------------------------------------------------------------ offsets in open transactions
//
// A partition has no stable offset from the moment a transactional commit is accepted, even before
// it's written. Its next owner waits for the transaction to end, so it doesn't start before an
// offset that is about to be committed (KIP-447).
//
// Write results can arrive out of log order, so conflicts are resolved by record offset, just as
// during replay (`OffsetMetadataManager.replay`).

export type OffsetOfPartition = {
  readonly topic: string;
  readonly partition: number;
  readonly stored: StoredOffset;
};

class OpenTransactions {
  readonly #written = new Map<number, Map<string, OffsetOfPartition>>();
  /** Number of transactions and in-flight commits that have an offset for each partition. */
  readonly #counts = new Map<string, number>();
  #commitsInFlight = 0;
  /** Record offsets of the tombstones that were written while commits were in flight. */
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

  /** Call before writing the offsets, and then call either `written` or `failed`. */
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

  /** Adds an offset that is already in the log. */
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

  /** Applies the tombstone at `recordOffset`. */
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

  /** Removes and returns the transaction's offsets. */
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
