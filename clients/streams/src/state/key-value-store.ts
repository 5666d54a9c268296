// The key-value store, and its cache of deserialized values.

import type { CacheBudget } from "./cache-budget.ts";
import { entryBytes } from "./cache-budget.ts";
import { checkStore } from "../check-options.ts";
import type { Serde } from "../serdes.ts";
import { canonicalSerde } from "../serdes.ts";
import type { Row, Rows, StoreDefinition } from "./store-definition.ts";
import { RowCounts } from "./store-definition.ts";

/** A stored value with its record's timestamp, in milliseconds since 1970. */
export type TimedValue<V> = { readonly value: V; readonly timestamp: number };
export type StoredRow<K, V> = TimedValue<V> & { readonly key: K };
export type KeyRange<K> = {
  /** First key, inclusive. Default: the first in the store. */
  readonly from?: K;
  /** Last key, inclusive. Default: the last in the store. */
  readonly to?: K;
  /** Iterates from the last key to the first. Default: false. */
  readonly isDescending?: boolean;
};

/** The read methods of a key-value store. */
interface ReadableKeyValueStore<K, V> {
  /** Returns the key's value and timestamp, or undefined if it has none. */
  get(key: K): TimedValue<V> | undefined;
  /** Iterates over the rows in a range, or all rows, ordered by the keys' bytes. */
  range(range?: KeyRange<K>): Iterable<StoredRow<K, V>>;
}

/** A store of values by key. Get one with `context.store(definition)`. */
export interface KeyValueStore<K, V> extends ReadableKeyValueStore<K, V> {
  /** Sets the key's value. `null` deletes it. */
  put(key: K, value: V | null, timestamp: number): void;
}

type KeyValueStoreOptions<K, V> = {
  /** Serde for the keys. */
  readonly key: Serde<K>;
  /** Serde for the values. */
  readonly value: Serde<V>;
  /**
   * Whether to back the store with a changelog topic. Without one, it's empty whenever its task
   * starts. Default: true.
   */
  readonly hasChangelog?: boolean;
};

/**
 * Defines a key-value store. Pass the result to a processor's `stores` and to `context.store()`.
 */
export function keyValueStore<K, V>(
  name: string,
  options: KeyValueStoreOptions<K, V>,
): StoreDefinition<KeyValueStore<K, V>> {
  checkStore("keyValueStore", name, options);
  const { key, value, hasChangelog = true } = options;
  return {
    name,
    changelog: hasChangelog ? { cleanupPolicy: "compact" } : undefined,
    open: ({ rows }) => new KeyValueRows(rows, canonicalSerde(key), value),
  };
}

class KeyValueRows<K, V> implements KeyValueStore<K, V> {
  readonly #rows: Rows;
  readonly #key: Serde<K>;
  readonly #value: Serde<V>;
  readonly #counts: RowCounts;
  readonly #cache: ValueCache<K, V> | undefined;

  constructor(rows: Rows, key: Serde<K>, value: Serde<V>) {
    this.#rows = rows;
    this.#counts = rows.counts ?? new RowCounts();
    this.#key = key;
    this.#value = value;
    const { valueBudget } = rows;
    if (key.isPlain === undefined || value.isPlain === undefined || valueBudget === undefined)
      return;
    const write = (each: CachedValue<K, V>): void => {
      this.#write(each.key, each.value, each.timestamp);
    };
    this.#cache = new ValueCache(valueBudget, this.#counts, write);
    rows.holdBack?.(this.#cache);
  }

  get(key: K): TimedValue<V> | undefined {
    const cached = this.#cache?.get(key);
    if (cached !== undefined) {
      this.#counts.countGet();
      const { value, timestamp } = cached;
      return value === null ? undefined : { value, timestamp };
    }
    const row = this.#rows.get(this.#key.serialize(key));
    const value = row === undefined ? null : this.#value.deserialize(row.value);
    const timestamp = row?.timestamp ?? -1;
    if (this.#canCache(key, value)) this.#cache?.keep(key, value, timestamp);
    return value === null ? undefined : { value, timestamp };
  }

  put(key: K, value: V | null, timestamp: number): void {
    if (this.#cache === undefined) return this.#write(key, value, timestamp);
    if (this.#canCache(key, value)) return this.#cache.put(key, value, timestamp);
    this.#cache.flush();
    // A key that isn't plain may have the same bytes as a cached one.
    if (this.#key.isPlain?.(key) === true) this.#cache.delete(key);
    else this.#cache.clear();
    this.#write(key, value, timestamp);
  }

  #canCache(key: K, value: V | null): boolean {
    if (isLong(key) || isLong(value) || this.#key.isPlain?.(key) !== true) return false;
    return value === null || this.#value.isPlain?.(value) === true;
  }

  #write(key: K, value: V | null, timestamp: number): void {
    const written = value === null ? null : this.#value.serialize(value);
    this.#rows.put(this.#key.serialize(key), written, timestamp);
  }

  *range({ from, to, isDescending = false }: KeyRange<K> = {}): Iterable<StoredRow<K, V>> {
    const range = {
      ...(from !== undefined && { from: this.#key.serialize(from) }),
      ...(to !== undefined && { to: successorOf(this.#key.serialize(to)) }),
      isDescending,
    };
    this.#cache?.flush();
    for (const row of this.#rows.range(range)) yield this.#read(row);
  }

  #read({ key, value, timestamp }: Row): StoredRow<K, V> {
    return {
      key: this.#key.deserialize(key),
      value: this.#value.deserialize(value),
      timestamp,
    };
  }
}

/** The cache counts entries at a fixed size, so it skips long strings. */
function isLong(value: unknown): boolean {
  return typeof value === "string" && value.length > 100;
}

/** Returns the smallest key after this one. */
export function successorOf(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.byteLength + 1);
  next.set(key);
  return next;
}

/** Fixed size per entry, since long values aren't cached. */
const VALUE_BYTES = entryBytes(0);
/** A cache may grow to this size even if other stores use up the budget. */
const GENERATION_SIZE_MIN = 1_000;

export type CachedValue<K, V> = {
  readonly key: K;
  /** `null` caches the absence of a row. */
  value: V | null;
  timestamp: number;
  isWritten: boolean;
};

/**
 * Write-back cache that serializes a value once per commit instead of once per record. It has two
 * generations: a hit moves a value to the young one, and when the budget is exceeded the old one is
 * dropped.
 */
export class ValueCache<K, V> {
  readonly #write: (cached: CachedValue<K, V>) => void;
  /** Shared by the young generations of all stores. */
  readonly #budget: CacheBudget;
  readonly #counts: RowCounts;
  #young = new Map<K, CachedValue<K, V>>();
  #old = new Map<K, CachedValue<K, V>>();
  #unwritten: CachedValue<K, V>[] = [];
  /** Most values are written right after they were read. */
  #last: CachedValue<K, V> | undefined;

  constructor(budget: CacheBudget, counts: RowCounts, write: (cached: CachedValue<K, V>) => void) {
    this.#budget = budget;
    this.#counts = counts;
    this.#write = write;
  }

  get(key: K): CachedValue<K, V> | undefined {
    let cached = this.#young.get(key);
    if (cached === undefined) {
      cached = this.#old.get(key);
      if (cached === undefined) return undefined;
      this.#add(cached);
    }
    this.#last = cached;
    return cached;
  }

  /** Caches a value that was read from the store. */
  keep(key: K, value: V | null, timestamp: number): void {
    this.#add({ key, value, timestamp, isWritten: true });
  }

  put(key: K, value: V | null, timestamp: number): void {
    let cached = this.#last?.key === key ? this.#last : this.get(key);
    if (cached === undefined) {
      cached = { key, value, timestamp, isWritten: true };
      this.#add(cached);
    } else {
      cached.value = value;
      cached.timestamp = timestamp;
    }
    if (!cached.isWritten) {
      // Count a put that replaces an unwritten one. The others are counted when they're written.
      this.#counts.countPut();
      return;
    }
    cached.isWritten = false;
    this.#unwritten.push(cached);
  }

  /** Adds an entry that isn't in the young generation. */
  #add(cached: CachedValue<K, V>): void {
    this.#young.set(cached.key, cached);
    this.#last = cached;
    this.#budget.add(VALUE_BYTES);
    if (!this.#budget.isOver || this.#young.size < GENERATION_SIZE_MIN) return;
    this.flush();
    this.#budget.release(this.#young.size * VALUE_BYTES);
    this.#old = this.#young;
    this.#young = new Map();
  }

  flush(): void {
    const unwritten = this.#unwritten;
    this.#unwritten = [];
    for (const cached of unwritten) {
      cached.isWritten = true;
      this.#write(cached);
    }
  }

  delete(key: K): void {
    if (this.#young.delete(key)) this.#budget.release(VALUE_BYTES);
    this.#old.delete(key);
    this.#last = undefined;
  }

  /** Call when the rows have changed underneath the cache. */
  clear(): void {
    this.#budget.release(this.#young.size * VALUE_BYTES);
    this.#young = new Map();
    this.#old = new Map();
    this.#unwritten = [];
    this.#last = undefined;
  }
}
