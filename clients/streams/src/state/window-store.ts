// Window and session stores: values by key and window, kept for a retention period.

import type { Duration } from "../check-options.ts";
import { checkStore, millisecondsOf } from "../check-options.ts";
import type { Serde } from "../serdes.ts";
import { canonicalSerde } from "../serdes.ts";
import { TIME_BYTES, readTime, writeTime } from "./encoding.ts";
import type { Windowed } from "../windows.ts";
import type { StoredRow, TimedValue } from "./key-value-store.ts";
import type { Row, StoreDefinition } from "./store-definition.ts";
import type { TimeRange } from "./segmented-rows.ts";
import { KeysInSegments, SegmentedRows } from "./segmented-rows.ts";

type Entry<K, V> = StoredRow<Windowed<K>, V>;

/** The read methods of a window or session store. */
export interface ReadableWindowStore<K, V> {
  /** Returns the value and timestamp for a key and window, or undefined if it has none. */
  get(key: Windowed<K>): TimedValue<V> | undefined;
  /**
   * Iterates in time order over a key's windows that start in the range, or its sessions that end
   * in it.
   */
  windowsOf(key: K, range?: TimeRange): Iterable<Entry<K, V>>;
  /** Iterates over all windows that haven't expired. */
  all(): Iterable<Entry<K, V>>;
}

/** A store of values by key and window, or by key and session. */
export interface WindowStore<K, V> extends ReadableWindowStore<K, V> {
  /** Sets a window's value. `null` deletes it. A window that has expired is ignored. */
  put(key: Windowed<K>, value: V | null, timestamp: number): void;
  /** Highest timestamp written, in milliseconds. -1 before the first. */
  readonly recordTimeMs: number;
  /** Returns the serialized key, which orders windows with the same times. */
  keyBytes(key: Windowed<K>): Uint8Array;
}

export type WindowStoreOptions<K, V> = {
  /** Serde for the keys, without their windows. */
  readonly key: Serde<K>;
  /** Serde for the values. */
  readonly value: Serde<V>;
  /** How long a window is kept after its start, or a session after its end, in stream time. */
  readonly retention: Duration;
  /**
   * Whether to back the store with a changelog topic. Without one, it's empty whenever its task
   * starts. Default: true.
   */
  readonly hasChangelog?: boolean;
};

/**
 * Defines a store for windows of length `size`. Pass the result to a processor's `stores` and to
 * `context.store()`.
 */
export function windowStore<K, V>(
  name: string,
  {
    size,
    ...options
  }: WindowStoreOptions<K, V> & {
    /** Length of each window. */
    readonly size: Duration;
  },
): StoreDefinition<WindowStore<K, V>> {
  checkStore("windowStore", name, options);
  const sizeMs = size === Infinity ? size : millisecondsOf(size, `the size of windows in ${name}`);
  return defined(name, options, {
    // A sequence number follows the time. It's always 0, since each window has one value.
    tailBytes: TIME_BYTES + 4,
    spanMs: sizeMs,
    timeOf: ({ start }) => start,
    writeRest: (to, at) => to.fill(0, at),
    timesOf: (start) => ({ start, end: start + sizeMs }),
  });
}

/**
 * Defines a store for sessions. Pass the result to a processor's `stores` and to `context.store()`.
 */
export function sessionStore<K, V>(
  name: string,
  options: WindowStoreOptions<K, V>,
): StoreDefinition<WindowStore<K, V>> {
  checkStore("sessionStore", name, options);
  return defined(name, options, {
    tailBytes: 2 * TIME_BYTES,
    spanMs: 0,
    timeOf: ({ end }) => end,
    writeRest: (to, at, { start }) => writeTime(to, at, start),
    timesOf: (end, rowKey, at) => ({ start: readTime(rowKey, at), end }),
  });
}

type Times = { readonly start: number; readonly end: number };

/** How a window's times are encoded in a key. */
type Format = {
  readonly tailBytes: number;
  /** How much earlier than a record's timestamp the key's time can be. */
  readonly spanMs: number;
  readonly timeOf: (times: Times) => number;
  readonly writeRest: (to: Uint8Array, at: number, times: Times) => void;
  readonly timesOf: (timeMs: number, rowKey: Uint8Array, restAt: number) => Times;
};

function defined<K, V>(
  name: string,
  { key, value, retention, hasChangelog = true }: WindowStoreOptions<K, V>,
  format: Format,
): StoreDefinition<WindowStore<K, V>> {
  const isKept = retention === Infinity;
  const retentionMs = isKept ? retention : millisecondsOf(retention, `the retention of ${name}`, 1);
  const layout = new KeysInSegments(retentionMs, format.tailBytes);
  const changelog = isKept
    ? ({ cleanupPolicy: "compact" } as const)
    : { cleanupPolicy: "compact,delete" as const, retentionMs };
  return {
    name,
    changelog: hasChangelog ? changelog : undefined,
    layout,
    open: ({ rows }) =>
      new WindowRows(new SegmentedRows(rows, layout, format.spanMs), layout, {
        key: canonicalSerde(key),
        value,
        format,
      }),
  };
}

class WindowRows<K, V> implements WindowStore<K, V> {
  readonly #rows: SegmentedRows;
  readonly #keys: KeysInSegments;
  readonly #key: Serde<K>;
  readonly #value: Serde<V>;
  readonly #format: Format;
  /** Caches the last row key, since a `get` is usually followed by a `put` of the same window. */
  #last: { readonly key: Windowed<K>; readonly rowKey: Uint8Array } | undefined;

  constructor(
    rows: SegmentedRows,
    keys: KeysInSegments,
    given: { readonly key: Serde<K>; readonly value: Serde<V>; readonly format: Format },
  ) {
    this.#rows = rows;
    this.#keys = keys;
    this.#key = given.key;
    this.#value = given.value;
    this.#format = given.format;
  }

  get recordTimeMs(): number {
    return this.#rows.recordTimeMs;
  }

  get(key: Windowed<K>): TimedValue<V> | undefined {
    const row = this.#rows.get(this.#rowKeyOf(key));
    return row && { value: this.#value.deserialize(row.value), timestamp: row.timestamp };
  }

  put(key: Windowed<K>, value: V | null, timestamp: number): void {
    const written = value === null ? null : this.#value.serialize(value);
    this.#rows.put(this.#rowKeyOf(key), written, timestamp);
  }

  keyBytes(key: Windowed<K>): Uint8Array {
    return this.#keys.keyOf(this.#rowKeyOf(key));
  }

  *windowsOf(key: K, range: TimeRange = {}): Iterable<Entry<K, V>> {
    for (const row of this.#rows.ofKey(this.#key.serialize(key), range)) yield this.#read(row, key);
  }

  *all(): Iterable<Entry<K, V>> {
    for (const row of this.#rows.all()) {
      yield this.#read(row, this.#key.deserialize(this.#keys.keyOf(row.key)));
    }
  }

  #rowKeyOf(key: Windowed<K>): Uint8Array {
    if (this.#last?.key === key) return this.#last.rowKey;
    const rowKey = this.#keys.rowKeyOf(this.#key.serialize(key.key), this.#format.timeOf(key));
    this.#format.writeRest(rowKey, this.#keys.restOf(rowKey), key);
    this.#last = { key, rowKey };
    return rowKey;
  }

  #read({ key: rowKey, value, timestamp }: Row, key: K): Entry<K, V> {
    const rest = this.#keys.restOf(rowKey);
    const times = this.#format.timesOf(this.#keys.timeOf(rowKey), rowKey, rest);
    return { key: { key, ...times }, value: this.#value.deserialize(value), timestamp };
  }
}
