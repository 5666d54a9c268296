// The file formats for producer state: Kafka's snapshot, and Gofka's companion file.
//
// `<offset>.snapshot` (Kafka's `ProducerStateManager`) has a version int16, a CRC-32C uint32 of all
// that follows, an entry count int32, and 46 bytes per producer:
//
//   0 producerId int64     10 lastSequence int32    22 offsetDelta int32    34 coordinatorEpoch int32
//   8 producerEpoch int16  14 lastOffset int64      26 timestamp int64      38 transaction's first
//                                                                              offset int64, or -1

import { crc32cOf } from "../../../protocol/src/base/crc32c.ts";
import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import {
  readInt16,
  readInt32,
  readInt64,
  readTimestamp,
  writeInt16,
  writeInt32,
  writeInt64,
  writeTimestamp,
} from "../../../protocol/src/kafka/record-batch.ts";

const VERSION = 1;
const CRC_AT = 2;
const COUNT_AT = 6;
const ENTRIES_AT = 10;
const ENTRY_BYTES = 46;

/** A snapshot with more producers than this is treated as corrupt. */
const ENTRIES_MAX = 4_000_000;

export const SNAPSHOT_BYTES_MAX = ENTRIES_AT + ENTRIES_MAX * ENTRY_BYTES;

export type ProducerSnapshotEntry = {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1 if the producer has only a transaction marker. */
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** The last batch's last offset minus its first offset. */
  readonly offsetDelta: number;
  readonly timestamp: Timestamp;
  readonly coordinatorEpoch: number;
  readonly currentTransactionFirstOffset: number;
};

export function encodeProducerSnapshot(entries: readonly ProducerSnapshotEntry[]): Uint8Array {
  const bytes = new Uint8Array(ENTRIES_AT + entries.length * ENTRY_BYTES);
  writeInt16(bytes, 0, VERSION);
  writeInt32(bytes, COUNT_AT, entries.length);
  let at = ENTRIES_AT;
  for (const entry of entries) {
    writeInt64(bytes, at, entry.producerId);
    writeInt16(bytes, at + 8, entry.producerEpoch);
    writeInt32(bytes, at + 10, entry.lastSequence);
    writeInt64(bytes, at + 14, entry.lastOffset);
    writeInt32(bytes, at + 22, entry.offsetDelta);
    writeTimestamp(bytes, at + 26, entry.timestamp);
    writeInt32(bytes, at + 34, entry.coordinatorEpoch);
    writeInt64(bytes, at + 38, entry.currentTransactionFirstOffset);
    at += ENTRY_BYTES;
  }
  writeInt32(bytes, CRC_AT, crc32cOf(bytes, COUNT_AT));
  return bytes;
}

/** Returns the snapshot's CRC, which distinguishes it from others at the same offset. */
export function snapshotCrcOf(snapshot: Uint8Array): number {
  return readInt32(snapshot, CRC_AT) >>> 0;
}

export function decodeProducerSnapshot(bytes: Uint8Array): Outcome<ProducerSnapshotEntry[]> {
  if (bytes.length < ENTRIES_AT)
    return failure("corrupt", `a producer snapshot cannot have only ${bytes.length} bytes`);
  const version = readInt16(bytes, 0);
  if (version !== VERSION)
    return failure("corrupt", `the producer snapshot has the unknown version ${version}`);
  if (readInt32(bytes, CRC_AT) >>> 0 !== crc32cOf(bytes, COUNT_AT)) {
    return failure("corrupt", "the checksum of the producer snapshot is wrong");
  }
  const count = readInt32(bytes, COUNT_AT);
  if (count < 0 || ENTRIES_AT + count * ENTRY_BYTES !== bytes.length) {
    return failure(
      "corrupt",
      `the producer snapshot has ${bytes.length} bytes, which do not fit its ${count} entries`,
    );
  }
  const entries: ProducerSnapshotEntry[] = [];
  for (let at = ENTRIES_AT; at < bytes.length; at += ENTRY_BYTES) {
    const entry = decodeEntry(bytes, at);
    if (!isSensible(entry))
      return failure(
        "corrupt",
        `entry ${entries.length} of the producer snapshot has impossible values`,
      );
    entries.push(entry);
  }
  return success(entries);
}

function decodeEntry(bytes: Uint8Array, at: number): ProducerSnapshotEntry {
  return {
    producerId: readInt64(bytes, at),
    producerEpoch: readInt16(bytes, at + 8),
    lastSequence: readInt32(bytes, at + 10),
    lastOffset: readInt64(bytes, at + 14),
    offsetDelta: readInt32(bytes, at + 22),
    timestamp: readTimestamp(bytes, at + 26),
    coordinatorEpoch: readInt32(bytes, at + 34),
    currentTransactionFirstOffset: readInt64(bytes, at + 38),
  };
}

function isSensible(entry: ProducerSnapshotEntry): boolean {
  const { producerId, lastOffset, offsetDelta } = entry;
  return (
    producerId >= 0 &&
    Number.isSafeInteger(producerId) &&
    Number.isSafeInteger(lastOffset) &&
    Number.isSafeInteger(entry.currentTransactionFirstOffset) &&
    offsetDelta >= 0 &&
    (lastOffset < 0 || offsetDelta <= lastOffset)
  );
}

// ------------------------------------------------------------ earlier batches
//
// `<offset>.producers` is Gofka's companion to the snapshot. A snapshot holds only each producer's
// last batch, but a client may resend five (docs/adr/0017), so this file holds the earlier ones.
// Kafka and older Gofka versions leave it alone, so it names its snapshot's CRC and is ignored next
// to any other snapshot.
//
//   0 version int16    2 CRC-32C uint32 of all that follows    6 the snapshot's CRC-32C uint32
//  10 producer count int32, then for each producer:
//     0 producerId int64    8 batch count int32, then for each batch, oldest first:
//        0 firstOffset int64    8 offsetDelta int32    12 firstSequence int32    16 timestamp int64

const EARLIER_VERSION = 1;
const SNAPSHOT_CRC_AT = 6;
const PRODUCER_COUNT_AT = 10;
const PRODUCERS_AT = 14;
const PRODUCER_BYTES = 12;
const BATCH_BYTES = 24;

export type EarlierBatch = {
  readonly firstOffset: number;
  /** Last offset minus first offset. */
  readonly offsetDelta: number;
  readonly firstSequence: number;
  readonly timestamp: Timestamp;
};

/** By producer id, oldest first. */
type EarlierBatches = ReadonlyMap<number, readonly EarlierBatch[]>;

export function encodeEarlierBatches(earlier: EarlierBatches, snapshotCrc: number): Uint8Array {
  let size = PRODUCERS_AT;
  for (const batches of earlier.values()) size += PRODUCER_BYTES + batches.length * BATCH_BYTES;
  const bytes = new Uint8Array(size);
  writeInt16(bytes, 0, EARLIER_VERSION);
  writeInt32(bytes, SNAPSHOT_CRC_AT, snapshotCrc);
  writeInt32(bytes, PRODUCER_COUNT_AT, earlier.size);
  let at = PRODUCERS_AT;
  for (const [producerId, batches] of earlier) {
    writeInt64(bytes, at, producerId);
    writeInt32(bytes, at + 8, batches.length);
    at += PRODUCER_BYTES;
    for (const { firstOffset, offsetDelta, firstSequence, timestamp } of batches) {
      writeInt64(bytes, at, firstOffset);
      writeInt32(bytes, at + 8, offsetDelta);
      writeInt32(bytes, at + 12, firstSequence);
      writeTimestamp(bytes, at + 16, timestamp);
      at += BATCH_BYTES;
    }
  }
  writeInt32(bytes, CRC_AT, crc32cOf(bytes, SNAPSHOT_CRC_AT));
  return bytes;
}

/**
 * Returns undefined if the file is corrupt, has another version, or belongs to another snapshot.
 */
export function decodeEarlierBatches(
  bytes: Uint8Array,
  snapshotCrc: number,
): EarlierBatches | undefined {
  if (bytes.length < PRODUCERS_AT || readInt16(bytes, 0) !== EARLIER_VERSION) return undefined;
  if (readInt32(bytes, CRC_AT) >>> 0 !== crc32cOf(bytes, SNAPSHOT_CRC_AT)) return undefined;
  if (readInt32(bytes, SNAPSHOT_CRC_AT) >>> 0 !== snapshotCrc) return undefined;
  const earlier = new Map<number, EarlierBatch[]>();
  let at = PRODUCERS_AT;
  for (let left = readInt32(bytes, PRODUCER_COUNT_AT); left > 0; left--) {
    if (bytes.length - at < PRODUCER_BYTES) return undefined;
    const producerId = readInt64(bytes, at);
    const count = readInt32(bytes, at + 8);
    at += PRODUCER_BYTES;
    if (count < 0 || count * BATCH_BYTES > bytes.length - at) return undefined;
    const batches: EarlierBatch[] = [];
    for (let index = 0; index < count; index++, at += BATCH_BYTES) {
      batches.push({
        firstOffset: readInt64(bytes, at),
        offsetDelta: readInt32(bytes, at + 8),
        firstSequence: readInt32(bytes, at + 12),
        timestamp: readTimestamp(bytes, at + 16),
      });
    }
    earlier.set(producerId, batches);
  }
  return earlier;
}
