// Offsets that transactions have put and that do not count yet. From the moment a commit is taken, before it
// is written, its partitions have no stable offset: whoever is assigned them next waits for the transaction
// to end, and does not begin behind what it is about to commit (KIP-447).
//
// Answers may come in another order than the log has. So what is written is compared by offset, as when the
// log is read anew (`OffsetMetadataManager.replay`).

import type { StoredOffset } from "./offset-store.ts";

export type OffsetOfPartition = {
  readonly topic: string;
  readonly partition: number;
  readonly stored: StoredOffset;
};

export class OpenTransactions {
  readonly #written = new Map<number, Map<string, OffsetOfPartition>>();
  /** How many transactions, and commits that are being written, have an offset for a partition. */
  readonly #counts = new Map<string, number>();
  #commitsUnderWay = 0;
  /** Where tombstones lie that were written beside those commits. */
  readonly #tombstones = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  has(topic: string, partition: number): boolean {
    return this.#counts.size > 0 && this.#counts.has(nameOf(topic, partition));
  }

  *[Symbol.iterator](): Generator<OffsetOfPartition> {
    for (const offsets of this.#written.values()) yield* offsets.values();
  }

  /** These are about to be written. Either `written` or `failed` follows. */
  begin(offsets: readonly OffsetOfPartition[]): void {
    this.#commitsUnderWay += 1;
    for (const { topic, partition } of offsets) this.#count(nameOf(topic, partition), 1);
  }

  failed(offsets: readonly OffsetOfPartition[]): void {
    for (const { topic, partition } of offsets) this.#count(nameOf(topic, partition), -1);
    this.#settled();
  }

  written(producerId: number, offsets: readonly OffsetOfPartition[]): void {
    for (const each of offsets) {
      const name = nameOf(each.topic, each.partition);
      this.#count(name, -1);
      if ((this.#tombstones.get(name) ?? -1) < each.stored.recordOffset) this.put(producerId, each);
    }
    this.#settled();
  }

  #settled(): void {
    this.#commitsUnderWay -= 1;
    if (this.#commitsUnderWay === 0) this.#tombstones.clear();
  }

  /** It is in the log. */
  put(producerId: number, offset: OffsetOfPartition): void {
    const name = nameOf(offset.topic, offset.partition);
    let offsets = this.#written.get(producerId);
    if (offsets === undefined) {
      offsets = new Map();
      this.#written.set(producerId, offsets);
    }
    if (!offsets.has(name)) this.#count(name, 1);
    offsets.set(name, offset);
  }

  /** There is a tombstone for it at `recordOffset`. */
  remove(topic: string, partition: number, recordOffset: number): void {
    if (this.#counts.size === 0) return;
    const name = nameOf(topic, partition);
    if (this.#commitsUnderWay > 0) this.#tombstones.set(name, recordOffset);
    for (const [producerId, offsets] of this.#written) {
      const written = offsets.get(name);
      if (written === undefined || written.stored.recordOffset > recordOffset) continue;
      offsets.delete(name);
      this.#count(name, -1);
      if (offsets.size === 0) this.#written.delete(producerId);
    }
  }

  /** What the transaction had put. */
  end(producerId: number): readonly OffsetOfPartition[] {
    const offsets = this.#written.get(producerId);
    if (offsets === undefined) return [];
    this.#written.delete(producerId);
    for (const name of offsets.keys()) this.#count(name, -1);
    return [...offsets.values()];
  }

  #count(name: string, by: number): void {
    const count = (this.#counts.get(name) ?? 0) + by;
    if (count === 0) this.#counts.delete(name);
    else this.#counts.set(name, count);
  }
}

function nameOf(topic: string, partition: number): string {
  return `${partition}/${topic}`;
}
