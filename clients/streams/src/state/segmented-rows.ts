// Rows that have a time in their key and are kept for so long only. Each row lies in the segment of its time, so that
// what is too old is one range at the beginning, which is forgotten whole. What is too old but still there is hidden.
//
//   segment int64 | key | time int64 | rest          the row's key
//                    key | time int64 | rest          the changelog's, as Kafka Streams writes it

import { TIME_BYTES, readTime, writeTime } from "./encoding.ts";
import type { KeyLayout, Row, Rows } from "./store-definition.ts";

const SEGMENT_BYTES = TIME_BYTES;
const SEGMENT_MS_MIN = 60_000;

export type TimeRange = {
  readonly fromMs?: number;
  /** It is part of the range. */
  readonly toMs?: number;
  readonly isDescending?: boolean;
};

/** `tailBytes`: how long the time and the rest are together. */
export class KeysInSegments implements KeyLayout {
  readonly retentionMs: number;
  readonly tailBytes: number;
  readonly rowOrder: string;
  readonly keyFormat: string;
  readonly #segmentMs: number;

  constructor(retentionMs: number, tailBytes: number) {
    this.retentionMs = retentionMs;
    this.tailBytes = tailBytes;
    this.#segmentMs = Math.max(Math.floor(retentionMs / 2), SEGMENT_MS_MIN);
    this.rowOrder = `segments of ${this.#segmentMs} ms`;
    this.keyFormat = `${tailBytes} bytes of time`;
  }

  segmentOf(timeMs: number): number {
    return this.#segmentMs === Infinity ? 0 : Math.floor(timeMs / this.#segmentMs);
  }

  /** The rest is left to the caller; it begins at `restOf(row key)`. */
  rowKeyOf(key: Uint8Array, timeMs: number): Uint8Array {
    const written = Buffer.allocUnsafe(SEGMENT_BYTES + key.byteLength + this.tailBytes);
    writeTime(written, 0, this.segmentOf(timeMs));
    written.set(key, SEGMENT_BYTES);
    writeTime(written, SEGMENT_BYTES + key.byteLength, timeMs);
    return written;
  }

  restOf(rowKey: Uint8Array): number {
    return rowKey.byteLength - this.tailBytes + TIME_BYTES;
  }

  timeOf(rowKey: Uint8Array): number {
    return readTime(rowKey, rowKey.byteLength - this.tailBytes);
  }

  keyOf(rowKey: Uint8Array): Uint8Array {
    return rowKey.subarray(SEGMENT_BYTES, rowKey.byteLength - this.tailBytes);
  }

  rowKey(changelogKey: Uint8Array): Uint8Array {
    const at = changelogKey.byteLength - this.tailBytes;
    const written = this.rowKeyOf(changelogKey.subarray(0, at), readTime(changelogKey, at));
    written.set(changelogKey, SEGMENT_BYTES);
    return written;
  }

  changelogKey(rowKey: Uint8Array): Uint8Array {
    return rowKey.subarray(SEGMENT_BYTES);
  }
}

export class SegmentedRows {
  readonly #rows: Rows;
  readonly #keys: KeysInSegments;
  /** The latest time in a key. */
  #latestMs: number;
  #firstSegment = 0;

  /** `spanMs`: how far the time in a key may lie before that of its latest record. */
  constructor(rows: Rows, keys: KeysInSegments, spanMs = 0) {
    this.#rows = rows;
    this.#keys = keys;
    // After a restart only the records' time is known: rather too much is found than too little.
    this.#latestMs = Math.max(-1, rows.latestMs - spanMs);
  }

  /** Of the records that the rows are made of. */
  get recordTimeMs(): number {
    return this.#rows.latestMs;
  }

  /** Rows of this time and later ones are there. */
  get #leastMs(): number {
    return Math.max(0, this.#latestMs - this.#keys.retentionMs + 1);
  }

  get(rowKey: Uint8Array): Row | undefined {
    return this.#keys.timeOf(rowKey) < this.#leastMs ? undefined : this.#rows.get(rowKey);
  }

  /** False: it is too old to be kept. */
  put(rowKey: Uint8Array, value: Uint8Array | null, timestamp: number): boolean {
    const timeMs = this.#keys.timeOf(rowKey);
    this.advance(timeMs);
    if (timeMs < this.#leastMs) return false;
    this.#rows.put(rowKey, value, timestamp);
    return true;
  }

  advance(timeMs: number): void {
    if (timeMs <= this.#latestMs) return;
    this.#latestMs = timeMs;
    const segment = this.#keys.segmentOf(this.#leastMs);
    if (segment <= this.#firstSegment) return;
    this.#firstSegment = segment;
    const to = new Uint8Array(SEGMENT_BYTES);
    writeTime(to, 0, segment);
    this.#rows.forget({ to });
  }

  /** Those of one key, in the order of their times. */
  *ofKey(key: Uint8Array, { fromMs = 0, toMs, isDescending }: TimeRange): Iterable<Row> {
    const keys = this.#keys;
    const firstMs = Math.max(fromMs, this.#leastMs);
    // A sliding window can begin right after the latest record.
    const newestMs = Math.max(this.#latestMs, this.#rows.latestMs + 1);
    const lastMs = Math.min(toMs ?? Infinity, newestMs);
    if (firstMs > lastMs) return;
    const length = SEGMENT_BYTES + key.byteLength + keys.tailBytes;
    const segments = between(keys.segmentOf(firstMs), keys.segmentOf(lastMs));
    for (const segment of isDescending === true ? segments.reverse() : segments) {
      const [from, to] = [keys.rowKeyOf(key, firstMs), keys.rowKeyOf(key, lastMs + 1)];
      for (const bound of [from, to]) {
        writeTime(bound, 0, segment);
        bound.fill(0, keys.restOf(bound));
      }
      const range = { from, to, isDescending: isDescending === true };
      // Between two rows of a key there may be those of longer keys that begin alike.
      for (const row of this.#rows.range(range)) if (row.key.byteLength === length) yield row;
    }
  }

  /** In the order of segments, then of keys. */
  *all(): Iterable<Row> {
    const leastMs = this.#leastMs;
    for (const row of this.#rows.range({})) if (this.#keys.timeOf(row.key) >= leastMs) yield row;
  }
}

function between(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, n) => first + n);
}
