// Decodes the records in a batch, for clients, tools and lookups by timestamp. Records are created
// lazily, as views into the batch's bytes.

import type { Outcome } from "../../base/outcome.ts";
import { failure, success } from "../../base/outcome.ts";
import { VarintReader } from "../../base/varint.ts";
import type { Timestamp } from "./header.ts";
import {
  baseOffsetOf,
  baseTimestampOf,
  batchSizeAt,
  isLogAppendTime,
  maxTimestampOf,
  recordCountOf,
  timestampOf,
} from "./header.ts";
import { INFLATED_BYTES_MAX, recordBytesOf } from "./compression.ts";

export type RecordHeader = { readonly key: string; readonly value: Uint8Array | null };

export type RecordView = {
  readonly offset: number;
  /** Milliseconds since 1970. Values beyond 2^53 are rounded. */
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
};

/**
 * Yields the records of the batch at `at`. Stops at the first malformed one and returns the
 * failure.
 */
export function* recordsOf(
  batch: Uint8Array,
  at = 0,
  inflatedBytesMax = INFLATED_BYTES_MAX,
): Generator<RecordView, Outcome<null>, void> {
  const bytes = recordBytesOf(batch, at, inflatedBytesMax);
  if (!bytes.ok) return bytes;
  const baseOffset = baseOffsetOf(batch, at);
  const baseTimestamp = baseTimestampOf(batch, at);
  const appendTimeMs = isLogAppendTime(batch, at) ? Number(maxTimestampOf(batch, at)) : undefined;
  const reader = new VarintReader(bytes.value);
  const count = recordCountOf(batch, at);
  for (let index = 0; index < count; index++) {
    const length = reader.varint();
    const end = reader.at + length;
    if (reader.bad || length <= 0 || end > bytes.value.length) return cutShort(index);
    reader.at += 1;
    const timestamp = Number(readRecordTime(reader, baseTimestamp));
    const offset = baseOffset + reader.varint();
    const key = readBytes(reader, end);
    const value = readBytes(reader, end);
    const headers = readHeaders(reader, end);
    if (reader.bad || headers === undefined) return cutShort(index);
    reader.at = end;
    yield { offset, timestamp: appendTimeMs ?? timestamp, key, value, headers };
  }
  return success(null);
}

/** Reads a record's timestamp delta and returns its absolute timestamp. */
export function readRecordTime(reader: VarintReader, baseTimestamp: Timestamp): Timestamp {
  const { at } = reader;
  if (typeof baseTimestamp === "number") {
    const timestamp = baseTimestamp + reader.varlong();
    if (!reader.bad && Number.isSafeInteger(timestamp)) return timestamp;
    // The value exceeds 2^53 or is incomplete. Reread it exactly; an incomplete one fails again.
    reader.bad = false;
    reader.at = at;
  }
  return timestampOf(BigInt(baseTimestamp) + reader.exactVarlong());
}

/**
 * Finds the first record at or after both `timestamp` and `leastOffset`. Returns undefined if there
 * isn't one, or if an earlier record is malformed.
 */
export function firstRecordSince(
  batch: Uint8Array,
  timestamp: Timestamp,
  leastOffset: number,
): { readonly offset: number; readonly timestamp: Timestamp } | undefined {
  const bytes = recordBytesOf(batch);
  if (!bytes.ok) return undefined;
  const baseTimestamp = baseTimestampOf(batch);
  const appendTime = isLogAppendTime(batch) ? maxTimestampOf(batch) : undefined;
  const reader = new VarintReader(bytes.value);
  for (let left = recordCountOf(batch); left > 0; left--) {
    const length = reader.varint();
    const end = reader.at + length;
    reader.at += 1;
    const ownTime = readRecordTime(reader, baseTimestamp);
    const offset = baseOffsetOf(batch) + reader.varint();
    if (reader.bad || length <= 0 || end > bytes.value.length) return undefined;
    const found = appendTime ?? ownTime;
    if (found >= timestamp && offset >= leastOffset) return { offset, timestamp: found };
    reader.at = end;
  }
  return undefined;
}

/**
 * Yields the records at or after `fromOffset` in a sequence of batches, such as a fetch response.
 */
export function* recordsFrom(batches: Uint8Array, fromOffset: number): Generator<RecordView> {
  for (let at = 0; ;) {
    const size = batchSizeAt(batches, at);
    if (size <= 0) return;
    for (const record of recordsOf(batches, at)) if (record.offset >= fromOffset) yield record;
    at += size;
  }
}

function cutShort(index: number) {
  return failure("corrupt", `record ${index} is cut short`);
}

function readBytes(reader: VarintReader, end: number): Uint8Array | null {
  const length = reader.varint();
  if (length === -1) return null;
  if (length < -1 || length > end - reader.at) {
    reader.bad = true;
    return null;
  }
  const bytes = reader.bytes.subarray(reader.at, reader.at + length);
  reader.at += length;
  return bytes;
}

/** Keep a leading byte order mark, as Java does. */
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });
const noHeaders: readonly RecordHeader[] = [];

function readHeaders(reader: VarintReader, end: number): readonly RecordHeader[] | undefined {
  const count = reader.varint();
  if (count === 0) return noHeaders;
  if (count < 0 || count * 2 > end - reader.at) return undefined;
  const headers: RecordHeader[] = [];
  for (let i = 0; i < count; i++) {
    const key = readBytes(reader, end);
    const value = readBytes(reader, end);
    if (reader.bad || key === null) return undefined;
    headers.push({ key: textOf(key), value });
  }
  return headers;
}

/** Header keys are almost always short ASCII, for which a loop is faster than TextDecoder. */
function textOf(bytes: Uint8Array): string {
  if (bytes.byteLength > 32) return utf8.decode(bytes);
  let text = "";
  for (const byte of bytes) {
    if (byte >= 0x80) return utf8.decode(bytes);
    text += String.fromCharCode(byte);
  }
  return text;
}
