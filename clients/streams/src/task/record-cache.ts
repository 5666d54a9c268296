// Caches a table's updates until the next commit. Only the latest update of each key is forwarded,
// with the old value from before the first.

import type { CacheBudget } from "../state/cache-budget.ts";
import { entryBytes } from "../state/cache-budget.ts";
import type { Change, StreamRecord, Updates } from "../processor.ts";
import { textOf } from "../state/encoding.ts";

type Update<K, V> = StreamRecord<K, Change<V>>;

/** Updated in place, because short-lived records are cheaper to collect than retained ones. */
type CacheEntry<K, V> = {
  readonly id: unknown;
  readonly key: K;
  readonly oldValue: V | null;
  newValue: V | null;
  timestamp: number;
  headers: Update<K, V>["headers"];
  bytes: number;
  /** Orders entries by their last update. */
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

  /** Forwards all entries, including those added while flushing. */
  flush(): void {
    while (this.#entries.size > 0) this.#send(this.#entries.size);
  }

  /** Discards all entries without forwarding them. */
  clear(): void {
    for (const { bytes } of this.#entries.values()) this.#budget.release(bytes);
    this.#entries.clear();
  }

  #send(count: number): void {
    for (const entry of this.#oldest(count)) {
      const { key, newValue, oldValue, timestamp, headers } = entry;
      if (!this.#entries.delete(entry.id)) continue;
      this.#budget.release(entry.bytes);
      // Skip a row that was created and deleted since the last commit.
      if (newValue === null && oldValue === null) continue;
      this.#forward({ key, value: { newValue, oldValue }, timestamp, headers });
    }
  }

  /** Returns the least recently updated entries, oldest first. */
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
