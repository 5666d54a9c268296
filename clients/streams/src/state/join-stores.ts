// Stores for stream-stream joins: each side's records, and the records that are still unmatched.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { RecordHeader, StreamRecord } from "../processor.ts";
import type { Serde } from "../serdes.ts";
import {
  LengthPrefixedReader,
  LengthPrefixedWriter,
  readTime,
  readUint32,
  textOf,
  TIME_BYTES,
  writeTime,
  writeUint32,
} from "./encoding.ts";
import type { TimedValue } from "./key-value-store.ts";
import type { TimeRange } from "./segmented-rows.ts";
import { KeysInSegments, SegmentedRows } from "./segmented-rows.ts";
import type { Row, Rows, StoreDefinition } from "./store-definition.ts";

/**
 * One side's records by key and time. Duplicates of a key and time are all kept, in arrival order.
 */
export interface JoinStore<K, V> {
  /** Ignores `null` values. */
  add(key: K, value: V | null, timestamp: number): void;
  /** Removes all records with this key and timestamp. */
  remove(key: K, timestamp: number): void;
  /** Returns the key's records in the range, in timestamp order. */
  partnersOf(key: K, range: TimeRange): Iterable<TimedValue<V>>;
  /** Highest timestamp added, or -1 before the first. */
  readonly recordTimeMs: number;
}

type JoinStoreOptions<K, V> = {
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
  /** Rows up to this time may be from before a restart. */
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
    if (timestamp <= this.#restoredMs) this.#resumeSequence(keyBytes, timestamp);
    this.#sequence = (this.#sequence + 1) % 2 ** 31;
    const rowKey = this.#keys.rowKeyOf(keyBytes, timestamp);
    writeUint32(rowKey, this.#keys.restOf(rowKey), this.#sequence);
    this.#rows.put(rowKey, this.#value.serialize(value), timestamp);
  }

  /** Continues after the restored rows' sequence number, so that new records sort after them. */
  #resumeSequence(keyBytes: Uint8Array, timestamp: number): void {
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

export type Side = "left" | "right";
type Unmatched<K, V> = StreamRecord<K, V> & { readonly side: Side };

/**
 * Records of a left or outer join that have no match yet, in time order. Also holds the join's
 * stream time, which both sides advance.
 */
export interface UnmatchedStore<K, L, R> {
  readonly streamTimeMs: number;
  /** Each side's processor registers the store that it has, which is the other side's. */
  setJoinStore(side: Side, store: JoinStore<K, unknown>): void;
  joinStoreOf(side: Side): JoinStore<K, unknown>;
  advance(timestamp: number): void;
  /** Timestamp of the side's first unmatched record, or Infinity if it has none. */
  firstMs(side: Side): number;
  add(side: Side, record: StreamRecord<K, L | R>): void;
  /** Removes all records with this key and timestamp, once they have a match. */
  remove(side: Side, key: K, timestamp: number): void;
  /** Removes and returns the records before these times, oldest first and right before left. */
  takeBefore(leftMs: number, rightMs: number): Iterable<Unmatched<K, L | R>>;
}

type UnmatchedStoreOptions<K, L, R> = {
  readonly key: Serde<K>;
  readonly left: Serde<L>;
  readonly right: Serde<R>;
  readonly retentionMs: number;
};

export function unmatchedStore<K, L, R>(
  name: string,
  options: UnmatchedStoreOptions<K, L, R>,
): StoreDefinition<UnmatchedStore<K, L, R>> {
  return {
    name,
    changelog: { cleanupPolicy: "delete", retentionMs: options.retentionMs },
    open: ({ rows }) => new UnmatchedRows(rows, options),
  };
}

/** First byte of a row's value, marking a list of length-prefixed entries. */
const LIST = Uint8Array.of(1);
const SIDES = ["right", "left"] as const;

/** `id` sorts like the row key. */
type QueuedRow = { readonly id: string; readonly rowKey: Uint8Array };

const newHeap = (): OrderedHeap<QueuedRow> => new OrderedHeap((a, b) => a.id < b.id);

type Entry = { readonly value: Uint8Array; readonly headers: readonly RecordHeader[] };

class UnmatchedRows<K, L, R> implements UnmatchedStore<K, L, R> {
  readonly #rows: Rows;
  readonly #serdes: UnmatchedStoreOptions<K, L, R>;
  /** One heap per side, because the sides can have different waiting times. */
  readonly #waiting = { left: newHeap(), right: newHeap() };
  readonly #joinStores: Partial<Record<Side, JoinStore<K, unknown>>> = {};
  streamTimeMs: number;

  constructor(rows: Rows, serdes: UnmatchedStoreOptions<K, L, R>) {
    this.#rows = rows;
    this.#serdes = serdes;
    this.streamTimeMs = rows.latestMs;
    for (const { key } of rows.range({})) this.#wait(key);
  }

  setJoinStore(side: Side, store: JoinStore<K, unknown>): void {
    this.#joinStores[side] = store;
  }

  joinStoreOf(side: Side): JoinStore<K, unknown> {
    return this.#joinStores[side]!;
  }

  advance(timestamp: number): void {
    this.streamTimeMs = Math.max(this.streamTimeMs, timestamp);
  }

  firstMs(side: Side): number {
    const waiting = this.#waiting[side];
    for (let next = waiting.peek(); next !== undefined; next = waiting.peek()) {
      if (this.#rows.get(next.rowKey) !== undefined) return readTime(next.rowKey, 0);
      waiting.pop();
    }
    return Infinity;
  }

  add(side: Side, { key, value, timestamp, headers }: StreamRecord<K, L | R>): void {
    const rowKey = this.#rowKeyOf(side, key, timestamp);
    const before = this.#rows.get(rowKey);
    if (before === undefined) this.#wait(rowKey);
    const serde = this.#serdes[side] as Serde<L | R>;
    const entry = { value: serde.serialize(value), headers };
    const entries = [...(before === undefined ? [] : decodeEntries(before.value)), entry];
    this.#rows.put(rowKey, encodeEntries(side, entries), timestamp);
  }

  remove(side: Side, key: K, timestamp: number): void {
    const rowKey = this.#rowKeyOf(side, key, timestamp);
    if (this.#rows.get(rowKey) !== undefined) this.#rows.put(rowKey, null, this.streamTimeMs);
  }

  *takeBefore(leftMs: number, rightMs: number): Iterable<Unmatched<K, L | R>> {
    const due = [
      ...this.#takeFrom(this.#waiting.left, leftMs),
      ...this.#takeFrom(this.#waiting.right, rightMs),
    ];
    for (const row of due.sort((a, b) => Buffer.compare(a.key, b.key))) {
      const side = SIDES[row.key[TIME_BYTES]!]!;
      const serde = this.#serdes[side] as Serde<L | R>;
      const key = this.#serdes.key.deserialize(row.key.subarray(TIME_BYTES + 1));
      const timestamp = readTime(row.key, 0);
      for (const { value, headers } of decodeEntries(row.value)) {
        yield { side, key, value: serde.deserialize(value), timestamp, headers };
      }
    }
  }

  *#takeFrom(waiting: OrderedHeap<QueuedRow>, beforeMs: number): Iterable<Row> {
    for (let next = waiting.peek(); next !== undefined; next = waiting.peek()) {
      if (readTime(next.rowKey, 0) >= beforeMs) return;
      waiting.pop();
      // Most records have been matched and removed by now.
      const row = this.#rows.get(next.rowKey);
      if (row === undefined) continue;
      this.#rows.put(row.key, null, this.streamTimeMs);
      yield row;
    }
  }

  #wait(rowKey: Uint8Array): void {
    const side = SIDES[rowKey[TIME_BYTES]!]!;
    this.#waiting[side].push({ id: textOf(rowKey), rowKey });
  }

  #rowKeyOf(side: Side, key: K, timestamp: number): Uint8Array {
    const own = this.#serdes.key.serialize(key);
    const written = Buffer.allocUnsafe(TIME_BYTES + 1 + own.byteLength);
    writeTime(written, 0, timestamp);
    written[TIME_BYTES] = SIDES.indexOf(side);
    written.set(own, TIME_BYTES + 1);
    return written;
  }
}

/** Headers come after the entries, where Kafka Streams, which doesn't store them, ignores them. */
function encodeEntries(side: Side, entries: readonly Entry[]): Uint8Array {
  const writer = new LengthPrefixedWriter().raw(LIST).int32(entries.length);
  const sideByte = Uint8Array.of(SIDES.indexOf(side));
  for (const { value } of entries) writer.counted(Buffer.concat([sideByte, value]));
  const hasHeaders = entries.some(({ headers }) => headers.length > 0);
  if (hasHeaders) for (const { headers } of entries) writer.headers(headers);
  return writer.done();
}

function decodeEntries(row: Uint8Array): Entry[] {
  const reader = new LengthPrefixedReader(row.subarray(LIST.byteLength));
  const values = Array.from({ length: reader.int32() }, () => reader.bytes()!.subarray(1));
  return values.map((value) => ({ value, headers: reader.isAtEnd ? [] : reader.headers() }));
}
