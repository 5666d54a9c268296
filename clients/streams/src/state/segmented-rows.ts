// Rows that have a time in their key and expire. Keys start with the time's segment, so expired
// rows form one range at the front and are deleted together. Expired rows that still exist are
// hidden.
//
//   segment int64 | key | time int64 | rest     row key
//                   key | time int64 | rest     changelog key, as in Kafka Streams

import { TIME_BYTES, readTime, writeTime } from "./encoding.ts";
import type { KeyLayout, Row, Rows } from "./store-definition.ts";

const SEGMENT_BYTES = TIME_BYTES;
const SEGMENT_MS_MIN = 60_000;

export type TimeRange = {
  /** Earliest time in milliseconds since 1970, inclusive. Default: 0. */
  readonly fromMs?: number;
  /** Latest time in milliseconds since 1970, inclusive. Default: no limit. */
  readonly toMs?: number;
  /** Iterates from newest to oldest. Default: false. */
  readonly isDescending?: boolean;
};

/** `tailBytes` is the combined size of the time and the rest. */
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

  /** The caller fills in the rest, starting at `restOf(rowKey)`. */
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
  /** Highest time in any key. */
  #latestMs: number;
  #firstSegment = 0;

  /** `spanMs` is how much earlier than its latest record a key's time can be. */
  constructor(rows: Rows, keys: KeysInSegments, spanMs = 0) {
    this.#rows = rows;
    this.#keys = keys;
    // After a restart only record timestamps are known. Underestimate, so that no live row is
    // hidden.
    this.#latestMs = Math.max(-1, rows.latestMs - spanMs);
  }

  /** Highest timestamp of any record written. */
  get recordTimeMs(): number {
    return this.#rows.latestMs;
  }

  /** Earliest time that hasn't expired. */
  get #leastMs(): number {
    return Math.max(0, this.#latestMs - this.#keys.retentionMs + 1);
  }

  get(rowKey: Uint8Array): Row | undefined {
    return this.#keys.timeOf(rowKey) < this.#leastMs ? undefined : this.#rows.get(rowKey);
  }

  /** Returns false if the row has already expired. */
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

  /** Returns one key's rows in time order. */
  *ofKey(key: Uint8Array, { fromMs = 0, toMs, isDescending }: TimeRange): Iterable<Row> {
    const keys = this.#keys;
    const firstMs = Math.max(fromMs, this.#leastMs);
    // A sliding window can start right after the latest record.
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
      // Rows of longer keys with the same prefix can sort in between.
      for (const row of this.#rows.range(range)) if (row.key.byteLength === length) yield row;
    }
  }

  /** Ordered by segment, then key. */
  *all(): Iterable<Row> {
    const leastMs = this.#leastMs;
    for (const row of this.#rows.range({})) if (this.#keys.timeOf(row.key) >= leastMs) yield row;
  }
}

function between(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, n) => first + n);
}
