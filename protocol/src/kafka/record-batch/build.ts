// Builds record batches for clients, the node's internal logs and tests. Records are encoded
// straight into one growing buffer, and only their bytes are kept.
//
// Hot path in clients.

import { sizeOfVarint, writeVarint, writeVarlong } from "../../base/varint.ts";
import type { CodecName } from "../../codec/compression.ts";
import { codecNumber, compress } from "../../codec/compression.ts";
import {
  attributesAt,
  baseOffsetAt,
  baseSequenceAt,
  baseTimestampAt,
  batchLengthAt,
  codecMask,
  controlBit,
  lastOffsetDeltaAt,
  leaderEpochAt,
  lengthOverhead,
  logAppendTimeBit,
  magicAt,
  maxTimestampAt,
  producerEpochAt,
  producerIdAt,
  recordCountAt,
  recordsAt,
  stampCrc,
  transactionalBit,
  writeInt16,
  writeInt32,
  writeInt64,
} from "./header.ts";

type Headers = readonly { readonly key: string; readonly value: Uint8Array | null }[];

export type RecordDraft = {
  readonly key?: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: Headers;
  readonly timestampMs: number;
};

export type BatchOptions = {
  readonly compression?: CodecName;
  readonly compressionLevel?: number;
  readonly baseOffset?: number;
  readonly leaderEpoch?: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly transactional?: boolean;
  readonly control?: boolean;
  readonly logAppendTimeMs?: number;
};

/** Strings are encoded as UTF-8. */
export type Content = string | Uint8Array | null;

/** Room for the header and a few records. */
const FIRST_BYTES = 512;
/** Maximum size of a record's length, attributes, deltas, and key, value and header lengths. */
const FRAME_BYTES_MAX = 5 + 1 + 10 + 5 + 3 * 5;
/** Maximum UTF-8 bytes per UTF-16 code unit. */
const BYTES_OF_UNIT_MAX = 3;

export class BatchBuilder {
  readonly #options: BatchOptions;
  /** Starts with space for the header, which is written last. */
  #bytes: Buffer;
  #at = recordsAt;
  #count = 0;
  #baseTimestamp = 0;
  #maxTimestamp = 0;

  /** Uses `memory` as the initial buffer if it's large enough. */
  constructor(options: BatchOptions = {}, memory?: Buffer) {
    this.#options = options;
    const isEnough = memory !== undefined && memory.byteLength >= FIRST_BYTES;
    this.#bytes = isEnough ? memory : Buffer.allocUnsafe(FIRST_BYTES);
  }

  get recordCount(): number {
    return this.#count;
  }

  /** The current buffer. An uncompressed result of `seal` is a view into it. */
  get memory(): Buffer {
    return this.#bytes;
  }

  /** Uncompressed size of the batch. */
  get sizeBytes(): number {
    return this.#at;
  }

  append({ key = null, value, headers, timestampMs }: RecordDraft): void {
    this.write(key, value, headers, timestampMs);
  }

  /** Like `append`, without a record object. */
  write(key: Content, value: Content, headers: Headers | undefined, timestampMs: number): void {
    if (this.#count === 0) this.#baseTimestamp = this.#maxTimestamp = timestampMs;
    else if (timestampMs > this.#maxTimestamp) this.#maxTimestamp = timestampMs;
    const delta = timestampMs - this.#baseTimestamp;
    const index = this.#count++;
    const headerBytes = headers === undefined ? 1 : sizeOfHeaders(headers);
    const frame = FRAME_BYTES_MAX + headerBytes;
    let bytes = this.#bytes;
    if (this.#at + frame + mostBytesOf(key) + mostBytesOf(value) > bytes.length) {
      bytes = this.#room(frame + bytesOf(key) + bytesOf(value));
    }
    // Assume one byte per character, which is usually right. Otherwise the record is moved
    // afterward.
    const likely = 3 + headerBytes + sizeOfLikely(key) + sizeOfLikely(value);
    const start = this.#at;
    const body = start + sizeOfVarint(likely);
    let at = body;
    bytes[at++] = 0; // attributes, unused
    at = writeVarlong(bytes, at, delta);
    at = writeVarint(bytes, at, index);
    at = writeContent(bytes, at, key);
    at = writeContent(bytes, at, value);
    at = headers === undefined ? writeVarint(bytes, at, 0) : writeHeaders(bytes, at, headers);
    const size = at - body;
    const moved = start + sizeOfVarint(size);
    if (moved !== body) bytes.copyWithin(moved, body, at);
    writeVarint(bytes, start, size);
    this.#at = moved + size;
  }

  /** Returns the batch with its checksum, in its own memory. Requires at least one record. */
  build(): Uint8Array<ArrayBuffer> {
    const batch = this.seal(this.#options);
    return isOwn(batch) ? batch : new Uint8Array(batch);
  }

  /**
   * Like `build`, but avoids the copy where possible. Sealing again, for example with other
   * options, overwrites the returned bytes.
   */
  seal(options: BatchOptions): Uint8Array {
    if (this.#count === 0) throw new RangeError("a batch needs at least one record");
    const { compression = "none", compressionLevel } = options;
    const written = this.#bytes.subarray(0, this.#at);
    const batch =
      compression === "none"
        ? written
        : withRoom(compress(compression, written.subarray(recordsAt), compressionLevel));
    const count = this.#count;
    const baseTimestamp = this.#baseTimestamp;
    writeHeader(batch, options, { count, baseTimestamp, maxTimestamp: this.#maxTimestamp });
    return batch;
  }

  #room(size: number): Buffer {
    const needed = this.#at + size;
    if (needed > this.#bytes.byteLength) {
      const larger = Buffer.allocUnsafeSlow(Math.max(needed, this.#bytes.byteLength * 2));
      larger.set(this.#bytes.subarray(0, this.#at));
      this.#bytes = larger;
    }
    return this.#bytes;
  }
}

/** Builds a batch with its checksum. Requires at least one record. */
export function buildBatch(
  records: readonly RecordDraft[],
  options: BatchOptions = {},
): Uint8Array<ArrayBuffer> {
  const builder = new BatchBuilder(options);
  for (const record of records) builder.append(record);
  return builder.build();
}

/** True if the array spans its whole buffer. */
function isOwn(bytes: Uint8Array): bytes is Uint8Array<ArrayBuffer> {
  return bytes.constructor === Uint8Array && bytes.buffer.byteLength === bytes.byteLength;
}

function withRoom(records: Uint8Array): Uint8Array<ArrayBuffer> {
  const batch = new Uint8Array(recordsAt + records.byteLength);
  batch.set(records, recordsAt);
  return batch;
}

function writeHeader(
  batch: Uint8Array,
  options: BatchOptions,
  facts: { count: number; baseTimestamp: number; maxTimestamp: number },
): void {
  const { compression = "none", logAppendTimeMs } = options;
  let attributes = codecNumber(compression) & codecMask;
  if (options.transactional === true) attributes |= transactionalBit;
  if (options.control === true) attributes |= controlBit;
  if (logAppendTimeMs !== undefined) attributes |= logAppendTimeBit;
  writeInt64(batch, baseOffsetAt, options.baseOffset ?? 0);
  writeInt32(batch, batchLengthAt, batch.byteLength - lengthOverhead);
  writeInt32(batch, leaderEpochAt, options.leaderEpoch ?? -1);
  batch[magicAt] = 2;
  writeInt16(batch, attributesAt, attributes);
  writeInt32(batch, lastOffsetDeltaAt, facts.count - 1);
  writeInt64(batch, baseTimestampAt, facts.baseTimestamp);
  writeInt64(batch, maxTimestampAt, logAppendTimeMs ?? facts.maxTimestamp);
  writeInt64(batch, producerIdAt, options.producerId ?? -1);
  writeInt16(batch, producerEpochAt, options.producerEpoch ?? -1);
  writeInt32(batch, baseSequenceAt, options.baseSequence ?? -1);
  writeInt32(batch, recordCountAt, facts.count);
  stampCrc(batch);
}

function sizeOfBytes(bytes: Uint8Array | null): number {
  return bytes === null ? 1 : sizeOfVarint(bytes.byteLength) + bytes.byteLength;
}

function writeBytes(bytes: Uint8Array, at: number, value: Uint8Array | null): number {
  if (value === null) return writeVarint(bytes, at, -1);
  const length = value.byteLength;
  at = writeVarint(bytes, at, length);
  // A call to `set` costs about as much as copying 24 bytes in a loop.
  if (length > 24) bytes.set(value, at);
  else for (let i = 0; i < length; i++) bytes[at + i] = value[i]!;
  return at + length;
}

function mostBytesOf(content: Content): number {
  if (content === null) return 0;
  return typeof content === "string" ? content.length * BYTES_OF_UNIT_MAX : content.byteLength;
}

function bytesOf(content: Content): number {
  if (content === null) return 0;
  return typeof content === "string" ? Buffer.byteLength(content) : content.byteLength;
}

function sizeOfLikely(content: Content): number {
  if (content === null) return 1;
  const length = typeof content === "string" ? content.length : content.byteLength;
  return sizeOfVarint(length) + length;
}

function writeContent(bytes: Buffer, at: number, content: Content): number {
  if (typeof content !== "string") return writeBytes(bytes, at, content);
  const from = at + sizeOfVarint(content.length);
  const end = writeText(bytes, from, content);
  const length = end - from;
  const moved = at + sizeOfVarint(length);
  if (moved !== from) bytes.copyWithin(moved, from, end);
  writeVarint(bytes, at, length);
  return moved + length;
}

/** Up to this length, a loop is faster than `Buffer.write`. */
const LOOP_LETTERS_MAX = 20;

function writeText(bytes: Buffer, from: number, text: string): number {
  const { length } = text;
  if (length > LOOP_LETTERS_MAX) return from + bytes.write(text, from, "utf8");
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) return from + bytes.write(text, from, "utf8");
    bytes[from + i] = unit;
  }
  return from + length;
}

function sizeOfHeaders(headers: Headers): number {
  let size = sizeOfVarint(headers.length);
  for (const { key, value } of headers) {
    const keyBytes = sizeOfUtf8(key);
    size += sizeOfVarint(keyBytes) + keyBytes + sizeOfBytes(value);
  }
  return size;
}

function writeHeaders(bytes: Uint8Array, at: number, headers: Headers): number {
  at = writeVarint(bytes, at, headers.length);
  for (const { key, value } of headers) {
    at = writeVarint(bytes, at, sizeOfUtf8(key));
    at = writeUtf8(bytes, at, key);
    at = writeBytes(bytes, at, value);
  }
  return at;
}

const utf8 = new TextEncoder();

/**
 * True for ASCII. Header keys almost always are, and a loop encodes them faster than TextEncoder.
 */
function isPlain(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) >= 0x80) return false;
  return true;
}

function sizeOfUtf8(text: string): number {
  return isPlain(text) ? text.length : utf8.encode(text).byteLength;
}

function writeUtf8(bytes: Uint8Array, at: number, text: string): number {
  if (!isPlain(text)) return at + utf8.encodeInto(text, bytes.subarray(at)).written;
  for (let i = 0; i < text.length; i++) bytes[at + i] = text.charCodeAt(i);
  return at + text.length;
}
