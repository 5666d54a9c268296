// The records of one side of a join, by key and time. Several of the same key and time are all kept, in the order in
// which they came.

import type { Serde } from "../serdes.ts";
import { TIME_BYTES, readUint32, writeUint32 } from "../time-bytes.ts";
import type { TimedValue } from "./key-value-store.ts";
import type { Rows } from "./rows.ts";
import type { TimeRange } from "./segmented-rows.ts";
import { KeysInSegments, SegmentedRows } from "./segmented-rows.ts";
import type { StoreDefinition } from "./store-definition.ts";

export interface JoinStore<K, V> {
  /** A `null` is not kept. */
  add(key: K, value: V | null, timestamp: number): void;
  /** Removes all records with this key and timestamp. */
  remove(key: K, timestamp: number): void;
  /** In the order of their timestamps. */
  partnersOf(key: K, range: TimeRange): Iterable<TimedValue<V>>;
  /** The latest timestamp that was added; -1 before the first. */
  readonly recordTimeMs: number;
}

export type JoinStoreOptions<K, V> = {
  readonly key: Serde<K>;
  readonly value: Serde<V>;
  readonly retentionMs: number;
};

export function joinStore<K, V>(
  name: string,
  { key, value, retentionMs }: JoinStoreOptions<K, V>,
): StoreDefinition<JoinStore<K, V>> {
  const layout = new KeysInSegments(retentionMs, TIME_BYTES + 4);
  return {
    name,
    changelog: { cleanupPolicy: "delete", retentionMs },
    layout,
    open: ({ rows }) => new JoinRows(rows, layout, key, value),
  };
}

class JoinRows<K, V> implements JoinStore<K, V> {
  readonly #rows: SegmentedRows;
  readonly #keys: KeysInSegments;
  readonly #key: Serde<K>;
  readonly #value: Serde<V>;
  /** Up to here there may be rows that were written before a restart. */
  readonly #restoredMs: number;
  #sequence = 0;

  constructor(rows: Rows, keys: KeysInSegments, key: Serde<K>, value: Serde<V>) {
    this.#rows = new SegmentedRows(rows, keys);
    this.#keys = keys;
    this.#key = key;
    this.#value = value;
    this.#restoredMs = rows.latestMs;
  }

  get recordTimeMs(): number {
    return this.#rows.recordTimeMs;
  }

  add(key: K, value: V | null, timestamp: number): void {
    if (value === null) return;
    const keyBytes = this.#key.serialize(key);
    if (timestamp <= this.#restoredMs) this.#goOnBehind(keyBytes, timestamp);
    this.#sequence = (this.#sequence + 1) % 2 ** 31;
    const rowKey = this.#keys.rowKeyOf(keyBytes, timestamp);
    writeUint32(rowKey, this.#keys.restOf(rowKey), this.#sequence);
    this.#rows.put(rowKey, this.#value.serialize(value), timestamp);
  }

  /** Records of before a restart came before those of after it. */
  #goOnBehind(keyBytes: Uint8Array, timestamp: number): void {
    const range = { fromMs: timestamp, toMs: timestamp, isDescending: true };
    for (const { key } of this.#rows.ofKey(keyBytes, range)) {
      this.#sequence = Math.max(this.#sequence, readUint32(key, this.#keys.restOf(key)));
      return;
    }
  }

  remove(key: K, timestamp: number): void {
    const range = { fromMs: timestamp, toMs: timestamp };
    const rows = [...this.#rows.ofKey(this.#key.serialize(key), range)];
    for (const row of rows) this.#rows.put(row.key, null, timestamp);
  }

  *partnersOf(key: K, range: TimeRange): Iterable<TimedValue<V>> {
    for (const { value, timestamp } of this.#rows.ofKey(this.#key.serialize(key), range)) {
      yield { value: this.#value.deserialize(value), timestamp };
    }
  }
}
