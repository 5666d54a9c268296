// Stores that hold records back: the buffer of `suppress`, and the grace buffer of stream-table
// joins. Both use the row format that Kafka Streams has in the changelogs of its buffers.

import { OrderedHeap } from "../../../../protocol/src/base/ordered-heap.ts";
import type { Change, RecordPlace, StreamRecord } from "../processor.ts";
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
import type { KeyLayout, Row, Rows, StoreDefinition } from "./store-definition.ts";

type BufferedUpdate = {
  readonly timestamp: number;
  readonly place: RecordPlace | undefined;
  readonly headers: StreamRecord["headers"];
  /**
   * Last value forwarded for this key. Before the first, it's the initial aggregate where Kafka
   * Streams writes that.
   */
  readonly sentValue: Uint8Array | null;
  /** True if `sentValue` was really forwarded. */
  readonly wasSent: boolean;
  readonly oldValue: Uint8Array | null;
  readonly newValue: Uint8Array | null;
  /** Time from which the update is held. */
  readonly timeMs: number;
};

/** Written instead of the old value's length if it equals `sentValue`. */
const SAME = -2;
/** Marks `wasSent`. It comes last, where Kafka Streams ignores it. */
const SENT = Uint8Array.of(1);

function encodeUpdate(update: BufferedUpdate): Uint8Array {
  const { timestamp, place, headers, sentValue, oldValue, newValue, timeMs } = update;
  const { topic = "", partition = -1, offset = -1 } = place ?? {};
  const writer = new LengthPrefixedWriter()
    .int64(timestamp)
    .int64(offset)
    .counted(Buffer.from(topic));
  writer.int32(partition).headers(headers).counted(sentValue);
  const isSame =
    oldValue !== null && sentValue !== null && Buffer.compare(oldValue, sentValue) === 0;
  if (isSame) writer.int32(SAME);
  else writer.counted(oldValue);
  writer.counted(newValue).int64(timeMs);
  return (update.wasSent ? writer.raw(SENT) : writer).done();
}

function decodeUpdate(row: Uint8Array): BufferedUpdate {
  const reader = new LengthPrefixedReader(row);
  const [timestamp, offset] = [reader.int64(), reader.int64()];
  const place = {
    topic: Buffer.from(reader.bytes() ?? []).toString(),
    partition: reader.int32(),
    offset,
  };
  const headers = reader.headers();
  const sentValue = reader.bytes();
  const old = reader.counted();
  const oldValue = old === SAME ? sentValue : typeof old === "number" ? null : old;
  const newValue = reader.bytes();
  const timeMs = reader.int64();
  const wasSent = !reader.isAtEnd;
  return { timestamp, place, headers, sentValue, wasSent, oldValue, newValue, timeMs };
}

function timestampOfUpdate(row: Uint8Array): number {
  return readTime(row, 0);
}

/**
 * Upgrades rows from an earlier format, which had no SENT mark and no initial aggregates. Their
 * changelog records have the same timestamp as the update.
 */
function withMark(row: Uint8Array, writtenMs: number): Uint8Array {
  if (timestampOfUpdate(row) !== writtenMs) return row;
  const { sentValue, wasSent } = decodeUpdate(row);
  return sentValue === null || wasSent ? row : Buffer.concat([row, SENT]);
}

// ------------------------------------------------------------ suppress

type Update<K, V> = StreamRecord<K, Change<V>>;

/**
 * The latest held-back update of each key, in emit order. The order is kept in memory and rebuilt
 * from the rows when a task starts.
 */
export interface SuppressionStore<K, V> {
  /** Number of buffered keys. */
  readonly size: number;
  readonly byteLength: number;
  /** Buffer time of the first update, or undefined if the buffer is empty. */
  readonly firstMs: number | undefined;
  /** Highest timestamp of any update, or -1 before the first. */
  readonly recordTimeMs: number;
  /**
   * A key that is already buffered keeps its position. `initial` supplies the old value of a new
   * row.
   */
  hold(
    timeMs: number,
    update: Update<K, V>,
    place: RecordPlace | undefined,
    initial?: () => V,
  ): void;
  takeFirst(): Update<K, V> | undefined;
  /** The value that downstream last saw for this key, or undefined if the key isn't buffered. */
  sentValueOf(key: K): { readonly value: V | null } | undefined;
}

type Serdes<K, V> = { readonly key: Serde<K>; readonly value: Serde<V> };

/** Header with which Kafka Streams marks version 3 of this format. */
const VERSION = { key: "v", value: Uint8Array.of(3) };

const layout: KeyLayout = {
  rowOrder: "sent values are marked",
  rowKey: (key) => key,
  changelogKey: (key) => key,
  rowValue: (value, timestamp) => value && withMark(value, timestamp),
  rowTimestamp: (value) => (value === null ? -1 : timestampOfUpdate(value)),
};

export function suppressionStore<K, V>(
  name: string,
  serdes: Serdes<K, V>,
): StoreDefinition<SuppressionStore<K, V>> {
  return {
    name,
    changelog: { cleanupPolicy: "compact", isStampedWhenSent: true, headers: [VERSION] },
    layout,
    open: ({ rows }) => new SuppressedRows(rows, serdes),
  };
}

type QueueEntry = { readonly timeMs: number; readonly id: string; readonly key: Uint8Array };

class SuppressedRows<K, V> implements SuppressionStore<K, V> {
  readonly #rows: Rows;
  readonly #serdes: Serdes<K, V>;
  readonly #queue = new OrderedHeap<QueueEntry>((a, b) =>
    a.timeMs === b.timeMs ? a.id < b.id : a.timeMs < b.timeMs,
  );
  byteLength = 0;

  constructor(rows: Rows, serdes: Serdes<K, V>) {
    this.#rows = rows;
    this.#serdes = serdes;
    for (const row of rows.range({})) this.#add(row.key, decodeUpdate(row.value).timeMs, row);
  }

  get size(): number {
    return this.#queue.size;
  }

  get firstMs(): number | undefined {
    return this.#queue.peek()?.timeMs;
  }

  get recordTimeMs(): number {
    return this.#rows.latestMs;
  }

  hold(
    timeMs: number,
    update: Update<K, V>,
    place: RecordPlace | undefined,
    initial?: () => V,
  ): void {
    const { timestamp, headers } = update;
    const key = this.#serdes.key.serialize(update.key);
    const before = this.#rows.get(key);
    const held = before && decodeUpdate(before.value);
    const wasThere = held !== undefined || update.value.oldValue !== null;
    const oldValue = this.#bytesOf(wasThere ? update.value.oldValue : (initial?.() ?? null));
    const newValue = this.#bytesOf(update.value.newValue);
    const { sentValue, wasSent } = held ?? { sentValue: oldValue, wasSent: wasThere };
    const value = encodeUpdate({
      ...{ timestamp, place, headers, sentValue, wasSent, oldValue, newValue },
      timeMs: held?.timeMs ?? timeMs,
    });
    this.#rows.put(key, value, timestamp);
    if (before === undefined) this.#add(key, timeMs, { key, value });
    else this.byteLength += value.byteLength - before.value.byteLength;
  }

  takeFirst(): Update<K, V> | undefined {
    const entry = this.#queue.pop();
    if (entry === undefined) return undefined;
    const row = this.#rows.get(entry.key)!;
    this.byteLength -= sizeOf(row);
    this.#rows.put(entry.key, null, this.#rows.latestMs);
    const held = decodeUpdate(row.value);
    const { timestamp, headers } = held;
    // Downstream never saw the values in between.
    const change = { newValue: this.#valueOf(held.newValue), oldValue: this.#sentValueOf(held) };
    return { key: this.#serdes.key.deserialize(entry.key), value: change, timestamp, headers };
  }

  sentValueOf(key: K): { readonly value: V | null } | undefined {
    const row = this.#rows.get(this.#serdes.key.serialize(key));
    return row && { value: this.#sentValueOf(decodeUpdate(row.value)) };
  }

  #sentValueOf({ sentValue, wasSent }: BufferedUpdate): V | null {
    return wasSent ? this.#valueOf(sentValue) : null;
  }

  #add(key: Uint8Array, timeMs: number, row: Pick<Row, "key" | "value">): void {
    this.#queue.push({ timeMs, id: textOf(key), key });
    this.byteLength += sizeOf(row);
  }

  #bytesOf(value: V | null): Uint8Array | null {
    return value === null ? null : this.#serdes.value.serialize(value);
  }

  #valueOf(bytes: Uint8Array | null): V | null {
    return bytes === null ? null : this.#serdes.value.deserialize(bytes);
  }
}

function sizeOf({ key, value }: Pick<Row, "key" | "value">): number {
  return key.byteLength + value.byteLength;
}

// ------------------------------------------------------------ grace period of stream-table joins

/** Buffered records of a stream, in timestamp order. */
export interface RecordBuffer<K, V> {
  /** Highest timestamp ever buffered, or -1 before the first. */
  readonly latestMs: number;
  /** Timestamp of the first record, or Infinity if the buffer is empty. */
  readonly firstMs: number;
  add(record: StreamRecord<K, V>, place: RecordPlace | undefined): void;
  /**
   * Removes and returns the records up to `untilMs`. Pass `latestMs` if stream time advanced
   * without a record.
   */
  take(untilMs: number, latestMs?: number): StreamRecord<K, V>[];
}

export function recordBuffer<K, V>(
  name: string,
  serdes: Serdes<K, V>,
): StoreDefinition<RecordBuffer<K, V>> {
  return {
    name,
    changelog: { cleanupPolicy: "compact" },
    open: ({ rows }) => new BufferedRecords(rows, serdes),
  };
}

/** A row key is a zero byte, the timestamp, the key, and a sequence number. */
const KEY_AT = 1 + TIME_BYTES;
const NUMBER_BYTES = 4;

class BufferedRecords<K, V> implements RecordBuffer<K, V> {
  readonly #rows: Rows;
  readonly #serdes: Serdes<K, V>;
  #count = 0;
  firstMs = Infinity;

  constructor(rows: Rows, serdes: Serdes<K, V>) {
    this.#rows = rows;
    this.#serdes = serdes;
    for (const { key } of rows.range({})) {
      this.firstMs = Math.min(this.firstMs, readTime(key, 1));
      this.#count = Math.max(this.#count, readUint32(key, key.byteLength - NUMBER_BYTES));
    }
  }

  get latestMs(): number {
    return this.#rows.latestMs;
  }

  add(
    { key, value, timestamp, headers }: StreamRecord<K, V>,
    place: RecordPlace | undefined,
  ): void {
    this.#count = (this.#count + 1) >>> 0;
    const newValue = this.#serdes.value.serialize(value);
    const held = {
      timestamp,
      place,
      headers,
      sentValue: null,
      wasSent: false,
      oldValue: null,
      newValue,
      timeMs: 0,
    };
    const written = this.#serdes.key.serialize(key);
    const rowKey = Buffer.alloc(KEY_AT + written.byteLength + NUMBER_BYTES);
    writeTime(rowKey, 1, timestamp);
    rowKey.set(written, KEY_AT);
    writeUint32(rowKey, rowKey.byteLength - NUMBER_BYTES, this.#count);
    this.#rows.put(rowKey, encodeUpdate(held), timestamp);
    this.firstMs = Math.min(this.firstMs, timestamp);
  }

  take(untilMs: number, latestMs = this.latestMs): StreamRecord<K, V>[] {
    if (this.firstMs > untilMs) return [];
    const taken: Row[] = [];
    this.firstMs = Infinity;
    for (const row of this.#rows.range({})) {
      const timeMs = readTime(row.key, 1);
      if (timeMs > untilMs) {
        this.firstMs = timeMs;
        break;
      }
      taken.push(row);
    }
    for (const { key } of taken) this.#rows.put(key, null, latestMs);
    return taken.map((row) => this.#read(row));
  }

  #read({ key, value }: Row): StreamRecord<K, V> {
    const { timestamp, headers, newValue } = decodeUpdate(value);
    const written = key.subarray(KEY_AT, key.byteLength - NUMBER_BYTES);
    return {
      key: this.#serdes.key.deserialize(written),
      value: this.#serdes.value.deserialize(newValue ?? new Uint8Array()),
      timestamp,
      headers,
    };
  }
}
