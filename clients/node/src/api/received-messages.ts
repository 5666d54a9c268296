// Decodes fetched record batches into the messages that applications receive.
//
// Hot path: allocates one object per message, plus views for its key and value.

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

/** Header values by name. A repeated header has an array of values. */
export type ReceivedHeaders = Record<string, Buffer | null | (Buffer | null)[]>;

/** A message read from a topic. */
export class ReceivedMessage {
  /** Topic name. */
  readonly topic: string;
  /** Partition number. */
  readonly partition: number;
  /** Position in the partition. */
  readonly offset: number;
  /**
   * Milliseconds since 1970. Set by the producer or the broker, depending on the topic's
   * `message.timestamp.type`.
   */
  readonly timestamp: number;
  /** Key, or null if the message has none. */
  readonly key: Buffer | null;
  /** Value, or null for a tombstone. */
  readonly value: Buffer | null;
  /** Headers by name. */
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

/** Returns undefined if a batch is corrupt. */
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
  // Assigning to `__proto__` would change the object's prototype.
  if (name !== "__proto__") headers[name] = now;
  else Object.defineProperty(headers, name, { value: now, enumerable: true, configurable: true });
}
