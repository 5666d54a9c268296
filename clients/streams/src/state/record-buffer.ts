// Records of a stream that wait, in the order of their timestamps. Rows as Kafka Streams has them in the changelogs of such
// buffers.

import type { RecordPlace, StreamRecord } from "../record.ts";
import type { Serde } from "../serdes.ts";
import { TIME_BYTES, readTime, readUint32, writeTime, writeUint32 } from "../time-bytes.ts";
import { readUpdate, writtenUpdate } from "./held-update.ts";
import type { Row, Rows } from "./rows.ts";
import type { StoreDefinition } from "./store-definition.ts";

export interface RecordBuffer<K, V> {
  /** The latest timestamp of a record that has been here; -1 before the first. */
  readonly latestMs: number;
  /** The timestamp of the first one; Infinity: there is none. */
  readonly firstMs: number;
  add(record: StreamRecord<K, V>, place: RecordPlace | undefined): void;
  /** Those up to this time, which are taken out. `latestMs`: what time it is, if no record has said so. */
  take(untilMs: number, latestMs?: number): StreamRecord<K, V>[];
}

type Serdes<K, V> = { readonly key: Serde<K>; readonly value: Serde<V> };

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

/** A zero, the timestamp, the key, and a number that tells equal ones apart. */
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
    this.#rows.put(rowKey, writtenUpdate(held), timestamp);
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
    const { timestamp, headers, newValue } = readUpdate(value);
    const written = key.subarray(KEY_AT, key.byteLength - NUMBER_BYTES);
    return {
      key: this.#serdes.key.deserialize(written),
      value: this.#serdes.value.deserialize(newValue ?? new Uint8Array()),
      timestamp,
      headers,
    };
  }
}
