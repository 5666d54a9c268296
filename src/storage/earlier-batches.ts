// `<offset>.producers` is Gofka's companion to the snapshot. A snapshot holds only each producer's
// last batch, but a client may resend five (docs/adr/0017), so this file holds the earlier ones.
// Kafka and older Gofka versions leave it alone, so it names its snapshot's CRC and is ignored next
// to any other snapshot.
//
//   0 version int16    2 CRC-32C uint32 of all that follows    6 the snapshot's CRC-32C uint32
//  10 producer count int32, then for each producer:
//     0 producerId int64    8 batch count int32, then for each batch, oldest first:
//        0 firstOffset int64    8 offsetDelta int32    12 firstSequence int32    16 timestamp int64

import { crc32cOf } from "../../protocol/src/base/crc32c.ts";
import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import {
  readInt16,
  readInt32,
  readInt64,
  readTimestamp,
  writeInt16,
  writeInt32,
  writeInt64,
  writeTimestamp,
} from "../../protocol/src/kafka/record-batch.ts";

const VERSION = 1;
const CRC_AT = 2;
const SNAPSHOT_CRC_AT = 6;
const COUNT_AT = 10;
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
export type EarlierBatches = ReadonlyMap<number, readonly EarlierBatch[]>;

export function encodeEarlierBatches(earlier: EarlierBatches, snapshotCrc: number): Uint8Array {
  let size = PRODUCERS_AT;
  for (const batches of earlier.values()) size += PRODUCER_BYTES + batches.length * BATCH_BYTES;
  const bytes = new Uint8Array(size);
  writeInt16(bytes, 0, VERSION);
  writeInt32(bytes, SNAPSHOT_CRC_AT, snapshotCrc);
  writeInt32(bytes, COUNT_AT, earlier.size);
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
  if (bytes.length < PRODUCERS_AT || readInt16(bytes, 0) !== VERSION) return undefined;
  if (readInt32(bytes, CRC_AT) >>> 0 !== crc32cOf(bytes, SNAPSHOT_CRC_AT)) return undefined;
  if (readInt32(bytes, SNAPSHOT_CRC_AT) >>> 0 !== snapshotCrc) return undefined;
  const earlier = new Map<number, EarlierBatch[]>();
  let at = PRODUCERS_AT;
  for (let left = readInt32(bytes, COUNT_AT); left > 0; left--) {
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
