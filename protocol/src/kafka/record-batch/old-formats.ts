// Records in formats 0 and 1, which Kafka wrote before 0.11 and still returns from old segments
// (Kafka's `LegacyRecord`). The client converts them to format 2 on arrival, so no other code has
// to handle them.
//
//   offset int64 | size int32 | CRC-32 int32 | magic int8 | attributes int8 | timestamp int64, in format 1
//   key and value: each an int32 length, -1 for null, and the bytes
//
// A compressed message wraps other messages in its value, and has the offset of the last one.

import { crc32 } from "../../codec/built-in.ts";
import { codecNames, decompress } from "../../codec/compression.ts";
import { withLz4HeaderChecksum } from "../../codec/lz4.ts";
import { BatchBuilder } from "./build.ts";
import {
  baseOffsetOf,
  batchSizeAt,
  batchSizeOf,
  codecMask,
  lengthOverhead,
  logAppendTimeBit,
  magicAt,
  noTimestamp,
  readInt32,
  readInt64,
} from "./header.ts";
import { INFLATED_BYTES_MAX } from "./compression.ts";

type OldMessage = {
  readonly offset: number;
  readonly magic: number;
  readonly attributes: number;
  readonly timestamp: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
};

/** Size of a message in format 0 with neither key nor value. */
const MESSAGE_BYTES_MIN = 26;

/** True if a message in format 0 or 1 starts at `at`. It may be incomplete. */
export function isOldMessage(bytes: Uint8Array, at = 0): boolean {
  return (bytes[at + magicAt] ?? 2) < 2 && batchSizeOf(bytes, at) >= MESSAGE_BYTES_MIN;
}

/**
 * Converts old messages to batches. Bytes without any are returned as they are. An incomplete old
 * message at the end is dropped. A corrupt one is kept along with everything after it, so that
 * readers report its offset.
 */
export function withoutOldFormats(bytes: Uint8Array): Uint8Array {
  let at = endOfBatches(bytes, 0);
  if (!isOldMessage(bytes, at)) return bytes;
  const parts = [bytes.subarray(0, at)];
  while (isOldMessage(bytes, at)) {
    const run = readRun(bytes, at);
    for (const batch of batchesOf(run.messages)) parts.push(batch);
    if (run.isCutOff) return Buffer.concat(parts);
    const end = endOfBatches(bytes, run.end);
    if (end === at) break;
    parts.push(bytes.subarray(run.end, end));
    at = end;
  }
  return Buffer.concat([...parts, bytes.subarray(at)]);
}

/** Returns the end of the run of complete format 2 batches starting at `at`. */
function endOfBatches(bytes: Uint8Array, at: number): number {
  for (let size = batchSizeAt(bytes, at); size > 0; size = batchSizeAt(bytes, at)) at += size;
  return at;
}

/** Reads old messages until it reaches a corrupt or incomplete one, or a newer format. */
function readRun(bytes: Uint8Array, from: number) {
  const messages: OldMessage[] = [];
  let end = from;
  while (isOldMessage(bytes, end)) {
    const size = batchSizeOf(bytes, end);
    if (end + size > bytes.length) return { messages, end, isCutOff: true };
    const outer = readMessage(bytes.subarray(end, end + size));
    const inner = outer && unpack(outer);
    if (inner === undefined) break;
    for (const message of inner) messages.push(message);
    end += size;
  }
  return { messages, end, isCutOff: false };
}

/** Returns undefined if the message is corrupt. */
function readMessage(bytes: Uint8Array): OldMessage | undefined {
  if (crc32(bytes.subarray(magicAt)) !== readInt32(bytes, lengthOverhead) >>> 0) return undefined;
  const [magic, attributes] = [bytes[magicAt]!, bytes[magicAt + 1]!];
  let at = magicAt + 2;
  const timestamp = magic === 1 ? readInt64(bytes, at) : noTimestamp;
  if (magic === 1) at += 8;
  const readField = (): Uint8Array | null => {
    const length = readInt32(bytes, at);
    const from = at + 4;
    at = from + Math.max(0, length);
    return length < 0 ? null : bytes.subarray(from, at);
  };
  const [key, value] = [readField(), readField()];
  if (at !== bytes.length) return undefined;
  return { offset: baseOffsetOf(bytes), magic, attributes, timestamp, key, value };
}

/**
 * Returns the messages inside a compressed one, or the message itself. Returns undefined if they're
 * corrupt.
 */
function unpack(outer: OldMessage): readonly OldMessage[] | undefined {
  const codec = codecNames[outer.attributes & codecMask];
  if (codec === "none") return [outer];
  if (codec === undefined || outer.value === null) return undefined;
  // Format 0 producers computed the LZ4 frame header checksum incorrectly (KIP-57).
  const isFlawed = codec === "lz4" && outer.magic === 0;
  const packed = isFlawed ? withLz4HeaderChecksum(outer.value) : outer.value;
  const inflated = decompress(codec, packed, INFLATED_BYTES_MAX);
  if (!inflated.ok) return undefined;
  const bytes = inflated.value;
  const messages: OldMessage[] = [];
  for (let at = 0; at < bytes.length; at += batchSizeOf(bytes, at)) {
    const end = at + batchSizeOf(bytes, at);
    const isWhole = isOldMessage(bytes, at) && end <= bytes.length;
    const message = isWhole ? readMessage(bytes.subarray(at, end)) : undefined;
    if (message?.magic !== outer.magic || (message.attributes & codecMask) !== 0) return undefined;
    messages.push(message);
  }
  const last = messages.at(-1);
  if (last === undefined) return undefined;
  if (outer.magic === 0) return messages;
  // In format 1, inner offsets are relative (KIP-31), and only the wrapper has the append time
  // (KIP-32).
  const base = outer.offset - last.offset;
  const hasAppendTime = (outer.attributes & logAppendTimeBit) !== 0;
  return messages.map((message) => ({
    ...message,
    offset: base + message.offset,
    timestamp: hasAppendTime ? outer.timestamp : message.timestamp,
  }));
}

/** Builds one batch per run of consecutive offsets, since compaction leaves gaps. */
function* batchesOf(messages: readonly OldMessage[]): Generator<Uint8Array> {
  let builder: BatchBuilder | undefined;
  for (const [at, { offset, key, value, timestamp }] of messages.entries()) {
    builder ??= new BatchBuilder({ baseOffset: offset });
    builder.write(key, value, undefined, timestamp);
    if (messages[at + 1]?.offset === offset + 1) continue;
    yield builder.build();
    builder = undefined;
  }
}
