// The header of a v2 record batch: field positions, accessors, and the fields that a broker may
// rewrite (Kafka's `DefaultRecordBatch`, KIP-98). A batch is addressed by its position in a larger
// buffer. Nothing here copies or allocates.
//
//   0 baseOffset int64      16 magic int8               35 maxTimestamp int64   57 record count int32
//   8 length int32          17 CRC-32C of [21, end)     43 producerId int64     61 records
//  12 leader epoch int32    21 attributes int16         51 producerEpoch int16
//                           23 lastOffsetDelta int32    53 baseSequence int32
//                           27 baseTimestamp int64
//
// 64-bit fields are returned as numbers. A timestamp can be any 64-bit value, and is a bigint if a
// number would lose precision. Offsets and producer ids beyond 2^53 are rounded, so call
// `hasExactNumbers` first on untrusted bytes.
//
// Hot path.

import { crc32c } from "../../codec/crc32c.ts";

export const baseOffsetAt = 0;
export const batchLengthAt = 8;
export const leaderEpochAt = 12;
export const magicAt = 16;
export const crcAt = 17;
export const attributesAt = 21;
export const lastOffsetDeltaAt = 23;
export const baseTimestampAt = 27;
export const maxTimestampAt = 35;
export const producerIdAt = 43;
export const producerEpochAt = 51;
export const baseSequenceAt = 53;
export const recordCountAt = 57;
/** Start of the records, which is also the header size. */
export const recordsAt = 61;

/** Bytes that the length field excludes: the base offset and the field itself. */
export const lengthOverhead = 12;
/** Bytes needed to read the magic, in any record format. */
const bytesUpToMagic = 17;

export const codecMask = 0x07;
export const logAppendTimeBit = 0x08;
export const transactionalBit = 0x10;
export const controlBit = 0x20;
export const deleteHorizonBit = 0x40;
const knownBits = codecMask | transactionalBit | controlBit | deleteHorizonBit;

export const noProducerId = -1;
export const noTimestamp = -1;

const two32 = 0x1_0000_0000;

/**
 * A number if that is exact, otherwise a bigint, since clients may write anything, including
 * nanoseconds. The two types can be compared with `<`. For arithmetic, use `Number(timestamp)`,
 * which is off by at most 1,024.
 */
export type Timestamp = number | bigint;

export function readInt16(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) | (bytes[at + 1]! << 16)) >> 16;
}

export function readInt32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

/** Reads a 64-bit value, rounded to the nearest number. */
export function readInt64(bytes: Uint8Array, at: number): number {
  return readInt32(bytes, at) * two32 + (readInt32(bytes, at + 4) >>> 0);
}

export function writeInt16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8;
  bytes[at + 1] = value;
}

export function writeInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 24;
  bytes[at + 1] = value >> 16;
  bytes[at + 2] = value >> 8;
  bytes[at + 3] = value;
}

export function readTimestamp(bytes: Uint8Array, at: number): Timestamp {
  const value = readInt64(bytes, at);
  if (Number.isSafeInteger(value)) return value;
  const high = BigInt(readInt32(bytes, at));
  return (high << 32n) | BigInt(readInt32(bytes, at + 4) >>> 0);
}

/** Converts a bigint to a timestamp, wrapping at 64 bits like Java. */
export function timestampOf(value: bigint): Timestamp {
  const wrapped = BigInt.asIntN(64, value);
  const near = Number(wrapped);
  return Number.isSafeInteger(near) ? near : wrapped;
}

export function writeTimestamp(bytes: Uint8Array, at: number, value: Timestamp): void {
  if (typeof value === "number") return writeInt64(bytes, at, value);
  writeInt32(bytes, at, Number(BigInt.asIntN(32, value >> 32n)));
  writeInt32(bytes, at + 4, Number(BigInt.asIntN(32, value)));
}

/** `value` must be a safe integer. */
export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  writeInt32(bytes, at, Math.floor(value / two32) | 0);
  writeInt32(bytes, at + 4, value | 0);
}

// ---------------------------------------------------------------- reading (`at` is the batch's
// start)

export function baseOffsetOf(bytes: Uint8Array, at = 0): number {
  return readInt64(bytes, at + baseOffsetAt);
}

/** Total size of the batch in bytes, including the header. */
export function batchSizeOf(bytes: Uint8Array, at = 0): number {
  return lengthOverhead + readInt32(bytes, at + batchLengthAt);
}

export function leaderEpochOf(bytes: Uint8Array, at = 0): number {
  return readInt32(bytes, at + leaderEpochAt);
}

/** Works for all record formats. */
export function magicOf(bytes: Uint8Array, at = 0): number {
  return bytes[at + magicAt]!;
}

/** The stored checksum, unsigned. */
export function crcOf(bytes: Uint8Array, at = 0): number {
  return readInt32(bytes, at + crcAt) >>> 0;
}

export function attributesOf(bytes: Uint8Array, at = 0): number {
  return readInt16(bytes, at + attributesAt);
}

/** The codec id (codec/codec.ts). Ids 5 to 7 are unassigned. */
export function codecOf(bytes: Uint8Array, at = 0): number {
  return bytes[at + attributesAt + 1]! & codecMask;
}

export function isLogAppendTime(bytes: Uint8Array, at = 0): boolean {
  return (bytes[at + attributesAt + 1]! & logAppendTimeBit) !== 0;
}

export function isTransactional(bytes: Uint8Array, at = 0): boolean {
  return (bytes[at + attributesAt + 1]! & transactionalBit) !== 0;
}

export function isControl(bytes: Uint8Array, at = 0): boolean {
  return (bytes[at + attributesAt + 1]! & controlBit) !== 0;
}

/** True if `baseTimestampOf` holds the time after which tombstones may be removed (KIP-534). */
export function hasDeleteHorizon(bytes: Uint8Array, at = 0): boolean {
  return (bytes[at + attributesAt + 1]! & deleteHorizonBit) !== 0;
}

export function lastOffsetDeltaOf(bytes: Uint8Array, at = 0): number {
  return readInt32(bytes, at + lastOffsetDeltaAt);
}

export function lastOffsetOf(bytes: Uint8Array, at = 0): number {
  return baseOffsetOf(bytes, at) + lastOffsetDeltaOf(bytes, at);
}

/** The offset that follows the batch. */
export function nextOffsetOf(bytes: Uint8Array, at = 0): number {
  return lastOffsetOf(bytes, at) + 1;
}

export function baseTimestampOf(bytes: Uint8Array, at = 0): Timestamp {
  return readTimestamp(bytes, at + baseTimestampAt);
}

export function maxTimestampOf(bytes: Uint8Array, at = 0): Timestamp {
  return readTimestamp(bytes, at + maxTimestampAt);
}

/** Like `maxTimestampOf`, but ignores the stale timestamp of a batch that compaction emptied. */
export function latestTimestampOf(bytes: Uint8Array, at = 0): Timestamp {
  return recordCountOf(bytes, at) === 0 ? noTimestamp : maxTimestampOf(bytes, at);
}

/** -1 if the producer isn't idempotent. */
export function producerIdOf(bytes: Uint8Array, at = 0): number {
  return readInt64(bytes, at + producerIdAt);
}

export function producerEpochOf(bytes: Uint8Array, at = 0): number {
  return readInt16(bytes, at + producerEpochAt);
}

/** -1 if the batch has no sequence numbers. */
export function baseSequenceOf(bytes: Uint8Array, at = 0): number {
  return readInt32(bytes, at + baseSequenceAt);
}

/** The sequence number of the last record. Wraps to 0 after 2^31 - 1. */
export function lastSequenceOf(bytes: Uint8Array, at = 0): number {
  const base = baseSequenceOf(bytes, at);
  return base < 0 ? base : (base + lastOffsetDeltaOf(bytes, at)) % 0x8000_0000;
}

/** Number of records. After compaction it can be less than the number of offsets, or zero. */
export function recordCountOf(bytes: Uint8Array, at = 0): number {
  return readInt32(bytes, at + recordCountAt);
}

/** True if both the base offset and the producer id fit a number exactly. */
export function hasExactNumbers(bytes: Uint8Array, at = 0): boolean {
  return (
    Number.isSafeInteger(baseOffsetOf(bytes, at)) && Number.isSafeInteger(producerIdOf(bytes, at))
  );
}

// ---------------------------------------------------------------- sequences of batches

/** Returned by `batchSizeAt` for an invalid length or magic. */
export const impossibleBatch = -1;

/**
 * Returns the size of the batch at `at`. Returns 0 if it extends past `end` (more bytes are needed,
 * or the tail is torn), and `impossibleBatch` if its length or magic is invalid.
 */
export function batchSizeAt(bytes: Uint8Array, at: number, end = bytes.length): number {
  if (end - at < bytesUpToMagic) return 0;
  const size = batchSizeOf(bytes, at);
  if (magicOf(bytes, at) !== 2 || size < recordsAt) return impossibleBatch;
  return size > end - at ? 0 : size;
}

/** Computes the expected checksum. The batch must be complete. */
export function computeCrc(bytes: Uint8Array, at = 0): number {
  return crc32c(bytes, at + attributesAt, at + batchSizeOf(bytes, at));
}

export function isCrcRight(bytes: Uint8Array, at = 0): boolean {
  return computeCrc(bytes, at) === crcOf(bytes, at);
}

// ---------------------------------------------------------------- stamping in place

/** The checksum doesn't cover this field. */
export function stampBaseOffset(bytes: Uint8Array, at: number, baseOffset: number): void {
  writeInt64(bytes, at + baseOffsetAt, baseOffset);
}

/** The checksum doesn't cover this field. */
export function stampLeaderEpoch(bytes: Uint8Array, at: number, leaderEpoch: number): void {
  writeInt32(bytes, at + leaderEpochAt, leaderEpoch);
}

/**
 * Sets the timestamp type and `maxTimestamp`, and recomputes the checksum. Does nothing if they
 * already match. With LogAppendTime, readers use `maxTimestamp` for every record.
 */
export function stampTimestamps(
  bytes: Uint8Array,
  at: number,
  type: "CreateTime" | "LogAppendTime",
  maxTimestamp: Timestamp,
): void {
  const isAppendTime = type === "LogAppendTime";
  if (isLogAppendTime(bytes, at) === isAppendTime && maxTimestampOf(bytes, at) === maxTimestamp) {
    return;
  }
  // Clear unassigned bits, as Kafka does.
  const known = attributesOf(bytes, at) & knownBits;
  writeInt16(bytes, at + attributesAt, isAppendTime ? known | logAppendTimeBit : known);
  writeTimestamp(bytes, at + maxTimestampAt, maxTimestamp);
  stampCrc(bytes, at);
}

/** Recomputes the checksum. */
export function stampCrc(bytes: Uint8Array, at = 0): void {
  writeInt32(bytes, at + crcAt, computeCrc(bytes, at));
}
