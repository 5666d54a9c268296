// Messages as programs get them, out of batches as they lie in the log.
//
// Hot: one object for each message, and a view for its key and its value.

import { VarintReader } from "../../../../protocol/src/base/varint.ts";
import {
  baseOffsetOf,
  baseTimestampOf,
  isLogAppendTime,
  maxTimestampOf,
  readRecordTime,
  recordBytesOf,
  recordCountOf,
} from "../../../../protocol/src/kafka/record-batch.ts";
import { readableBatches } from "../fetched-records.ts";
import type { HandedBatches } from "../group/assigned-partition.ts";

/** A header that came several times is an array. */
export type ReceivedHeaders = Record<string, Buffer | null | (Buffer | null)[]>;

export class ReceivedMessage {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since 1970, by the producer or by the broker, as the topic has it. */
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: ReceivedHeaders;

  /** @internal */
  constructor(
    topic: string,
    partition: number,
    offset: number,
    timestamp: number,
    key: Buffer | null,
    value: Buffer | null,
    headers: ReceivedHeaders,
  ) {
    this.topic = topic;
    this.partition = partition;
    this.offset = offset;
    this.timestamp = timestamp;
    this.key = key;
    this.value = value;
    this.headers = headers;
  }
}

/** undefined: some of it are no records. */
export function messagesOf(handed: HandedBatches): ReceivedMessage[] | undefined {
  const messages: ReceivedMessage[] = [];
  for (const { batches, aborted } of handed.parts) {
    for (const at of readableBatches(batches, aborted)) {
      if (!readBatch(handed, batches, at, messages)) return undefined;
    }
  }
  return messages;
}

function readBatch(
  { topic, partition, fetchOffset }: HandedBatches,
  batches: Uint8Array,
  at: number,
  into: ReceivedMessage[],
): boolean {
  const inflated = recordBytesOf(batches, at);
  if (!inflated.ok) return false;
  const { buffer, byteOffset, byteLength } = inflated.value;
  const bytes = Buffer.from(buffer, byteOffset, byteLength);
  const baseOffset = baseOffsetOf(batches, at);
  const baseTimestamp = baseTimestampOf(batches, at);
  const appendTime = isLogAppendTime(batches, at) ? Number(maxTimestampOf(batches, at)) : undefined;
  const reader = new VarintReader(bytes);
  for (let left = recordCountOf(batches, at); left > 0; left--) {
    const length = reader.varint();
    const end = reader.at + length;
    if (reader.bad || length <= 0 || end > byteLength) return false;
    reader.at += 1;
    const ownTime = Number(readRecordTime(reader, baseTimestamp));
    const offset = baseOffset + reader.varint();
    if (offset < fetchOffset) {
      reader.at = end;
      continue;
    }
    const key = readBytes(reader, bytes, end);
    const value = readBytes(reader, bytes, end);
    const headers = readHeaders(reader, bytes, end);
    if (reader.bad || headers === undefined) return false;
    reader.at = end;
    const timestamp = appendTime ?? ownTime;
    into.push(new ReceivedMessage(topic, partition, offset, timestamp, key, value, headers));
  }
  return true;
}

function readBytes(reader: VarintReader, bytes: Buffer, end: number): Buffer | null {
  const length = reader.varint();
  if (length === -1) return null;
  const from = reader.at;
  if (length < 0 || length > end - from) {
    reader.bad = true;
    return null;
  }
  reader.at = from + length;
  return bytes.subarray(from, from + length);
}

function readHeaders(
  reader: VarintReader,
  bytes: Buffer,
  end: number,
): ReceivedHeaders | undefined {
  const count = reader.varint();
  const headers: ReceivedHeaders = {};
  if (count === 0) return headers;
  if (count < 0 || count * 2 > end - reader.at) return undefined;
  for (let left = count; left > 0; left--) {
    const key = readBytes(reader, bytes, end);
    const value = readBytes(reader, bytes, end);
    if (reader.bad || key === null) return undefined;
    addHeader(headers, key.toString("utf8"), value);
  }
  return headers;
}

function addHeader(headers: ReceivedHeaders, name: string, value: Buffer | null): void {
  const before = Object.hasOwn(headers, name) ? headers[name] : undefined;
  const now = before === undefined ? value : [before, value].flat();
  // An assignment would change what the object inherits from.
  if (name !== "__proto__") headers[name] = now;
  else Object.defineProperty(headers, name, { value: now, enumerable: true, configurable: true });
}
