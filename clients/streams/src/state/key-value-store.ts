// Values by key, each with the timestamp of the record that it came from.

import { checkStore } from "../check-options.ts";
import type { Serde } from "../serdes.ts";
import { canonicalSerde } from "../serdes.ts";
import type { HeldValue } from "./held-values.ts";
import { HeldValues } from "./held-values.ts";
import type { Row, RowCounts, Rows } from "./rows.ts";
import type { StoreDefinition } from "./store-definition.ts";

export type TimedValue<V> = { readonly value: V; readonly timestamp: number };
export type StoredRow<K, V> = TimedValue<V> & { readonly key: K };
export type KeyRange<K> = {
  readonly from?: K;
  /** It is part of the range. */
  readonly to?: K;
  readonly isDescending?: boolean;
};

/** For those who may look and not touch. */
export interface ReadableKeyValueStore<K, V> {
  get(key: K): TimedValue<V> | undefined;
  /** In the order of the keys' bytes. */
  range(range?: KeyRange<K>): Iterable<StoredRow<K, V>>;
}

export interface KeyValueStore<K, V> extends ReadableKeyValueStore<K, V> {
  /** `null` deletes. */
  put(key: K, value: V | null, timestamp: number): void;
}

export type KeyValueStoreOptions<K, V> = {
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  /** Without a changelog the store begins empty wherever its task is started. */
  readonly hasChangelog?: boolean;
};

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
  readonly #held: HeldValues<K, V> | undefined;

  constructor(rows: Rows, key: Serde<K>, value: Serde<V>) {
    this.#rows = rows;
    this.#counts = rows.counts ?? { gets: 0, puts: 0 };
    this.#key = key;
    this.#value = value;
    const { valueRoom } = rows;
    if (key.isPlain === undefined || value.isPlain === undefined || valueRoom === undefined) return;
    const write = (each: HeldValue<K, V>): void => {
      this.#write(each.key, each.value, each.timestamp);
    };
    this.#held = new HeldValues(valueRoom, this.#counts, write);
    rows.holdBack?.(this.#held);
  }

  get(key: K): TimedValue<V> | undefined {
    const held = this.#held?.get(key);
    if (held !== undefined) {
      this.#counts.gets += 1;
      const { value, timestamp } = held;
      return value === null ? undefined : { value, timestamp };
    }
    const row = this.#rows.get(this.#key.serialize(key));
    const value = row === undefined ? null : this.#value.deserialize(row.value);
    const timestamp = row?.timestamp ?? -1;
    if (this.#canHold(key, value)) this.#held?.keep(key, value, timestamp);
    return value === null ? undefined : { value, timestamp };
  }

  put(key: K, value: V | null, timestamp: number): void {
    if (this.#held === undefined) return this.#write(key, value, timestamp);
    if (this.#canHold(key, value)) return this.#held.put(key, value, timestamp);
    this.#held.flush();
    // Others may have the bytes of a key that is not plain.
    if (this.#key.isPlain?.(key) === true) this.#held.delete(key);
    else this.#held.clear();
    this.#write(key, value, timestamp);
  }

  #canHold(key: K, value: V | null): boolean {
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
      ...(to !== undefined && { to: behind(this.#key.serialize(to)) }),
      isDescending,
    };
    this.#held?.flush();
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

/** There are many of them, and their number alone is bounded. */
function isLong(value: unknown): boolean {
  return typeof value === "string" && value.length > 100;
}

/** The least key that comes after this one. */
export function behind(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.byteLength + 1);
  next.set(key);
  return next;
}
