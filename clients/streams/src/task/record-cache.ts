// Results that wait for the next commit: of several updates of a key only the latest goes on, with the value that the
// row had before the first.

import type { CacheBudget } from "../state/cache-budget.ts";
import { entryBytes } from "../state/cache-budget.ts";
import type { Change, StreamRecord, Updates } from "../processor.ts";
import { textOf } from "../state/encoding.ts";

type Update<K, V> = StreamRecord<K, Change<V>>;

/** Changed in place: a record that is gone at once costs less than one that stays. */
type CacheEntry<K, V> = {
  readonly id: unknown;
  readonly key: K;
  readonly oldValue: V | null;
  newValue: V | null;
  timestamp: number;
  headers: Update<K, V>["headers"];
  bytes: number;
  /** Counts up with each update of any key. */
  sequence: number;
};

export class RecordCache<K, V> implements Updates<K, V> {
  readonly #forward: (update: Update<K, V>) => void;
  readonly #budget: CacheBudget;
  readonly #entries = new Map<unknown, CacheEntry<K, V>>();
  #sequence = 0;

  constructor(forward: (update: Update<K, V>) => void, budget: CacheBudget) {
    this.#forward = forward;
    this.#budget = budget;
  }

  forward({ key, value, timestamp, headers }: Update<K, V>): void {
    const { newValue, oldValue } = value;
    const id = identityOf(key);
    const sequence = (this.#sequence += 1);
    const bytes = entryBytes(newValue);
    const entry = this.#entries.get(id);
    this.#budget.add(bytes - (entry?.bytes ?? 0));
    if (entry !== undefined) {
      entry.newValue = newValue;
      entry.bytes = bytes;
      entry.timestamp = timestamp;
      entry.headers = headers;
      entry.sequence = sequence;
      return;
    }
    this.#entries.set(id, { id, key, oldValue, newValue, timestamp, headers, bytes, sequence });
    if (this.#budget.isOver) this.#send(Math.ceil(this.#entries.size / 4));
  }

  pending(key: K): Change<V> | undefined {
    const entry = this.#entries.get(identityOf(key));
    return entry && { newValue: entry.newValue, oldValue: entry.oldValue };
  }

  /** Everything that waits, and what comes of it meanwhile. */
  flush(): void {
    while (this.#entries.size > 0) this.#send(this.#entries.size);
  }

  /** Nobody is to hear of it. */
  clear(): void {
    for (const { bytes } of this.#entries.values()) this.#budget.release(bytes);
    this.#entries.clear();
  }

  #send(count: number): void {
    for (const entry of this.#oldest(count)) {
      const { key, newValue, oldValue, timestamp, headers } = entry;
      if (!this.#entries.delete(entry.id)) continue;
      this.#budget.release(entry.bytes);
      // A row that has come and gone since the last commit never was.
      if (newValue === null && oldValue === null) continue;
      this.#forward({ key, value: { newValue, oldValue }, timestamp, headers });
    }
  }

  /** Those that were updated longest ago, in this order. */
  #oldest(count: number): CacheEntry<K, V>[] {
    let oldest = [...this.#entries.values()];
    if (count < oldest.length) {
      const lastSequence = Float64Array.from(oldest, ({ sequence }) => sequence).sort()[count - 1]!;
      oldest = oldest.filter(({ sequence }) => sequence <= lastSequence);
    }
    return oldest.sort((one, other) => one.sequence - other.sequence);
  }
}

function identityOf(key: unknown): unknown {
  if (typeof key === "string") return key;
  if (key instanceof Uint8Array) return textOf(key);
  return typeof key === "object" ? JSON.stringify(key) : key;
}
