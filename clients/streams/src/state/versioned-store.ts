// The versioned store, which can look up a key's value as of a past time. Every version, including
// a delete, is its own row.

import type { Duration } from "../check-options.ts";
import { checkStore, millisecondsOf } from "../check-options.ts";
import type { Serde } from "../serdes.ts";
import { canonicalSerde } from "../serdes.ts";
import type { KeyRange, KeyValueStore, StoredRow, TimedValue } from "./key-value-store.ts";
import { successorOf } from "./key-value-store.ts";
import type { Row, Rows, StoreDefinition } from "./store-definition.ts";

/** `value` is `null` if the version is a delete. */
type Version<V> = { readonly value: V | null; readonly timestamp: number };

/**
 * A key-value store that also keeps earlier versions of each value. `get` and `range` return the
 * newest.
 */
export interface VersionedStore<K, V> extends KeyValueStore<K, V> {
  /**
   * Returns the value that was valid at `timestamp`. Before the history starts, finds only a value
   * that is still current.
   */
  getAsOf(key: K, timestamp: number): TimedValue<V> | undefined;
  /** Returns the newest version, even if it's a delete. */
  newest(key: K): Version<V> | undefined;
  /** True if `timestamp` is before the start of the history. */
  isTooOld(timestamp: number): boolean;
}

export type VersionedStoreDefinition<K, V> = StoreDefinition<VersionedStore<K, V>> & {
  readonly historyMs: number;
};

const DAY_MS = 86_400_000;

/**
 * Defines a versioned store. Pass the result to a processor's `stores` and to `context.store()`.
 */
export function versionedStore<K, V>(
  name: string,
  given: {
    /** Serde for the keys. */
    readonly key: Serde<K>;
    /** Serde for the values. */
    readonly value: Serde<V>;
    /** How long replaced versions can still be looked up, in stream time. */
    readonly history: Duration;
  },
): VersionedStoreDefinition<K, V> {
  checkStore("versionedStore", name, given);
  const historyMs = millisecondsOf(given.history, `the history of ${name}`);
  return {
    name,
    historyMs,
    changelog: {
      cleanupPolicy: "compact",
      // Compaction must not remove versions that are within the history.
      settings: { "min.compaction.lag.ms": String(historyMs + DAY_MS) },
    },
    layout: versionLayout,
    open: ({ rows }) => new VersionedRows(rows, canonicalSerde(given.key), given.value, historyMs),
  };
}

export function isVersioned<K, V>(
  store: StoreDefinition<Pick<KeyValueStore<K, V>, "get">> | undefined,
): store is VersionedStoreDefinition<K, V> {
  return store !== undefined && "historyMs" in store;
}

export function historyOf<K, V>(
  store: StoreDefinition<Pick<KeyValueStore<K, V>, "get">> | undefined,
): number | undefined {
  return isVersioned(store) ? store.historyMs : undefined;
}

/** Every SWEEP_EVERY updates, SWEEP_ROWS rows are checked for expiry. */
const SWEEP_EVERY = 1024;
const SWEEP_ROWS = 4096;

class VersionedRows<K, V> implements VersionedStore<K, V> {
  readonly #rows: Rows;
  readonly #key: Serde<K>;
  readonly #value: Serde<V>;
  readonly #historyMs: number;
  #putCount = 0;
  /** Key at which the next sweep starts. */
  #sweepFrom: Uint8Array | undefined;

  constructor(rows: Rows, key: Serde<K>, value: Serde<V>, historyMs: number) {
    this.#rows = rows;
    this.#key = key;
    this.#value = value;
    this.#historyMs = historyMs;
  }

  get(key: K): TimedValue<V> | undefined {
    return present(this.newest(key));
  }

  newest(key: K): Version<V> | undefined {
    return this.#newestUntil(this.#key.serialize(key), Number.MAX_SAFE_INTEGER);
  }

  getAsOf(key: K, timestamp: number): TimedValue<V> | undefined {
    const written = this.#key.serialize(key);
    const version = this.#newestUntil(written, timestamp);
    if (version === undefined || !this.isTooOld(timestamp)) return present(version);
    // Before the history starts, only a version that is still current is known to be right.
    const newest = this.#newestUntil(written, Number.MAX_SAFE_INTEGER);
    return newest?.timestamp === version.timestamp ? present(version) : undefined;
  }

  isTooOld(timestamp: number): boolean {
    return timestamp < this.#rows.latestMs - this.#historyMs;
  }

  put(key: K, value: V | null, timestamp: number): void {
    const written = value === null ? null : this.#value.serialize(value);
    const rowKey = versionKey(this.#key.serialize(key), timestamp);
    this.#rows.put(rowKey, versionLayout.rowValue(written), timestamp);
    this.#putCount += 1;
    if (this.#putCount % SWEEP_EVERY === 0) this.#sweep();
  }

  *range({ from, to, isDescending = false }: KeyRange<K> = {}): Iterable<StoredRow<K, V>> {
    const range = {
      ...(from !== undefined && { from: versionKey(this.#key.serialize(from), 0) }),
      ...(to !== undefined && { to: versionKey(successorOf(this.#key.serialize(to)), 0) }),
      isDescending,
    };
    // A key's newest version is its last row when ascending, and its first when descending.
    let last: Row | undefined;
    for (const row of this.#rows.range(range)) {
      const isNextKey = last === undefined || !isSameKey(last, row);
      const done = isDescending ? row : last;
      if (isNextKey && done !== undefined) yield* this.#present(done);
      last = row;
    }
    if (!isDescending && last !== undefined) yield* this.#present(last);
  }

  *#present(row: Row): Iterable<StoredRow<K, V>> {
    const { value, timestamp } = this.#read(row);
    if (value === null) return;
    yield { key: this.#key.deserialize(keyOfVersion(row.key)), value, timestamp };
  }

  #newestUntil(key: Uint8Array, timestamp: number): Version<V> | undefined {
    const from = versionKey(key, 0);
    const to = successorOf(versionKey(key, timestamp));
    for (const row of this.#rows.range({ from, to, isDescending: true })) return this.#read(row);
    return undefined;
  }

  #read({ value, timestamp }: Row): Version<V> {
    const written = versionLayout.changelogValue(value);
    return { value: written === null ? null : this.#value.deserialize(written), timestamp };
  }

  /** Deletes some of the versions that were replaced before the history starts. */
  #sweep(): void {
    const beginMs = this.#rows.latestMs - this.#historyMs;
    const old: Row[] = [];
    let last: Row | undefined;
    let count = 0;
    for (const row of this.#rows.range(this.#sweepFrom ? { from: this.#sweepFrom } : {})) {
      if (last !== undefined && isOver(last, row, beginMs)) old.push(last);
      last = row;
      count += 1;
      if (count > SWEEP_ROWS) break;
    }
    const isAtEnd = count <= SWEEP_ROWS;
    if (isAtEnd && last !== undefined && isOver(last, undefined, beginMs)) old.push(last);
    this.#sweepFrom = isAtEnd ? undefined : last?.key;
    for (const { key } of old) this.#rows.forget({ from: key, to: successorOf(key) });
  }
}

function present<V>(version: Version<V> | undefined): TimedValue<V> | undefined {
  return version === undefined || version.value === null
    ? undefined
    : { value: version.value, timestamp: version.timestamp };
}

function isSameKey(a: Row, b: Row): boolean {
  return Buffer.compare(a.key.subarray(0, -8), b.key.subarray(0, -8)) === 0;
}

/** True if the version was replaced, or is a delete, by the start of the history. */
function isOver(row: Row, next: Row | undefined, beginMs: number): boolean {
  if (next !== undefined && isSameKey(row, next)) return timeOfVersion(next.key) <= beginMs;
  return timeOfVersion(row.key) <= beginMs && versionLayout.changelogValue(row.value) === null;
}

// Row layout: sorted by key bytes, then time. The changelog has only the key and value, since its
// records have timestamps.

const ESCAPED_ZERO = 0xff;
/** Two zero bytes that end the key, then the timestamp. */
const TAIL_BYTES = 2 + 8;

/** Escapes a zero in the key as 00 ff, so that the terminating zeros sort before any longer key. */
export function versionKey(key: Uint8Array, timestamp: number): Uint8Array {
  const zeros = countZeros(key);
  const written = Buffer.allocUnsafe(key.byteLength + zeros + TAIL_BYTES);
  if (zeros === 0) written.set(key);
  else escapeInto(written, key);
  const end = key.byteLength + zeros;
  written.writeUInt16BE(0, end);
  written.writeUInt32BE(Math.floor(timestamp / 2 ** 32), end + 2);
  written.writeUInt32BE(timestamp % 2 ** 32, end + 6);
  return written;
}

function countZeros(key: Uint8Array): number {
  let count = 0;
  for (let at = key.indexOf(0); at >= 0; at = key.indexOf(0, at + 1)) count += 1;
  return count;
}

function escapeInto(written: Uint8Array, key: Uint8Array): void {
  let at = 0;
  for (const byte of key) {
    written[at++] = byte;
    if (byte === 0) written[at++] = ESCAPED_ZERO;
  }
}

export function keyOfVersion(rowKey: Uint8Array): Uint8Array {
  const escaped = rowKey.subarray(0, rowKey.byteLength - TAIL_BYTES);
  if (!escaped.includes(0)) return escaped;
  return escaped.filter((_, at) => at === 0 || escaped[at - 1] !== 0);
}

export function timeOfVersion(rowKey: Uint8Array): number {
  const view = new DataView(rowKey.buffer, rowKey.byteOffset + rowKey.byteLength - 8, 8);
  return view.getUint32(0) * 2 ** 32 + view.getUint32(4);
}

const DELETED = Uint8Array.of(0);

const versionLayout = {
  rowOrder: "versions by time",
  rowKey: versionKey,
  changelogKey: keyOfVersion,
  rowValue(value: Uint8Array | null): Uint8Array {
    if (value === null) return DELETED;
    const written = new Uint8Array(value.byteLength + 1);
    written[0] = 1;
    written.set(value, 1);
    return written;
  },
  changelogValue: (value: Uint8Array | null): Uint8Array | null =>
    value === null || value[0] === 0 ? null : value.subarray(1),
};
