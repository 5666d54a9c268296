// Records of a left or outer join that have found no partner yet, in the order of their times. It also keeps the join's
// stream time, which both sides move.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { RecordHeader, StreamRecord } from "../record.ts";
import type { Serde } from "../serdes.ts";
import { TIME_BYTES, readTime, writeTime } from "../time-bytes.ts";
import { CountedReader, CountedWriter } from "./counted-bytes.ts";
import type { JoinStore } from "./join-store.ts";
import { textOf } from "./key-text.ts";
import type { Row, Rows } from "./rows.ts";
import type { StoreDefinition } from "./store-definition.ts";

export type Side = "left" | "right";
export type Unmatched<K, V> = StreamRecord<K, V> & { readonly side: Side };

export interface UnmatchedStore<K, L, R> {
  readonly streamTimeMs: number;
  /** All records of each side. Each side's operator sets the store that it has: that of its partners. */
  readonly joinStores: Partial<Record<Side, JoinStore<K, unknown>>>;
  advance(timestamp: number): void;
  /** The time of the first one that waits; Infinity: none does. */
  firstMs(side: Side): number;
  add(side: Side, record: StreamRecord<K, L | R>): void;
  /** All of this key and time: they have a partner now. */
  remove(side: Side, key: K, timestamp: number): void;
  /** Takes out those of before these times, the oldest first, of equal ones the right side's. */
  takeBefore(leftMs: number, rightMs: number): Iterable<Unmatched<K, L | R>>;
}

export type UnmatchedStoreOptions<K, L, R> = {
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

/** A row's value begins so: a list whose entries have their lengths before them. */
const LIST = Uint8Array.of(1);
const SIDES = ["right", "left"] as const;

/** `id` compares as the row's key does. */
type Waiting = { readonly id: string; readonly rowKey: Uint8Array };

const newHeap = (): OrderedHeap<Waiting> => new OrderedHeap((a, b) => a.id < b.id);

type Entry = { readonly value: Uint8Array; readonly headers: readonly RecordHeader[] };

class UnmatchedRows<K, L, R> implements UnmatchedStore<K, L, R> {
  readonly #rows: Rows;
  readonly #serdes: UnmatchedStoreOptions<K, L, R>;
  /** In the order of their rows, those of each side for themselves: one may have to wait longer than the other. */
  readonly #waiting = { left: newHeap(), right: newHeap() };
  readonly joinStores = {};
  streamTimeMs: number;

  constructor(rows: Rows, serdes: UnmatchedStoreOptions<K, L, R>) {
    this.#rows = rows;
    this.#serdes = serdes;
    this.streamTimeMs = rows.latestMs;
    for (const { key } of rows.range({})) this.#wait(key);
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
    const entries = [...(before === undefined ? [] : readEntries(before.value)), entry];
    this.#rows.put(rowKey, writtenEntries(side, entries), timestamp);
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
      for (const { value, headers } of readEntries(row.value)) {
        yield { side, key, value: serde.deserialize(value), timestamp, headers };
      }
    }
  }

  *#takeFrom(waiting: OrderedHeap<Waiting>, beforeMs: number): Iterable<Row> {
    for (let next = waiting.peek(); next !== undefined; next = waiting.peek()) {
      if (readTime(next.rowKey, 0) >= beforeMs) return;
      waiting.pop();
      // Most have found a partner by now.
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

/** Headers follow the entries, where Kafka Streams, which does not keep them, no longer looks. */
function writtenEntries(side: Side, entries: readonly Entry[]): Uint8Array {
  const writer = new CountedWriter().raw(LIST).int32(entries.length);
  const sideByte = Uint8Array.of(SIDES.indexOf(side));
  for (const { value } of entries) writer.counted(Buffer.concat([sideByte, value]));
  const hasHeaders = entries.some(({ headers }) => headers.length > 0);
  if (hasHeaders) for (const { headers } of entries) writer.headers(headers);
  return writer.done();
}

function readEntries(row: Uint8Array): Entry[] {
  const reader = new CountedReader(row.subarray(LIST.byteLength));
  const values = Array.from({ length: reader.int32() }, () => reader.bytes()!.subarray(1));
  return values.map((value) => ({ value, headers: reader.isAtEnd ? [] : reader.headers() }));
}
