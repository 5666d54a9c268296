// Detects records in formats 0 and 1, which Kafka wrote before 0.11 and upgraded clusters may still
// have. Gofka doesn't serve them, but keeps them, never treats them as torn, and continues the log
// after their offsets.
//
//   0 offset int64    8 length int32    12 CRC-32 int32    16 magic int8    17 attributes int8    18 ...

import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import {
  baseOffsetOf,
  batchSizeOf,
  magicAt,
  magicOf,
  readInt32,
} from "../../../protocol/src/kafka/record-batch.ts";
import { release } from "../../base/lease.ts";

export const OLD_FORMAT_REASON =
  "the records have a format from before Kafka 0.11: they are kept but not served. " +
  "Copy the topic with Kafka (MirrorMaker, or a consumer and a producer), and use the copy";

const CRC_AT = 12;
/** Size of a format 0 record without key or value. */
const RECORD_BYTES_MIN = 26;
const CHUNK_BYTES = 1024 * 1024;

/** Whether a valid old-format record is at `position`. Records over 1 MiB aren't recognized. */
export function* isOldFormatAt(path: string, position: number, to: number): Routine<boolean> {
  const length = Math.min(CHUNK_BYTES, to - position);
  const bytes = yield* disk("read", { path, position, length });
  return isOldRecord(bytes, 0) && crc32(bytes, magicAt, batchSizeOf(bytes)) === crcOf(bytes);
}

/** Returns the offset after the run of old-format records that starts at `from`. */
export function* endOfOldFormat(path: string, from: number, to: number): Routine<number> {
  let nextOffset = 0;
  for (let position = from; ;) {
    const length = Math.min(CHUNK_BYTES, to - position);
    const bytes = yield* disk("read", { path, position, length });
    let at = 0;
    for (; isOldRecord(bytes, at); at += batchSizeOf(bytes, at)) {
      // A compressed record carries the offset of the last record inside it.
      nextOffset = baseOffsetOf(bytes, at) + 1;
    }
    release(bytes);
    if (at === 0) return nextOffset;
    position += at;
  }
}

function isOldRecord(bytes: Uint8Array, at: number): boolean {
  if (bytes.length - at < RECORD_BYTES_MIN || magicOf(bytes, at) > 1) return false;
  const size = batchSizeOf(bytes, at);
  return size >= RECORD_BYTES_MIN && size <= bytes.length - at;
}

function crcOf(bytes: Uint8Array): number {
  return readInt32(bytes, CRC_AT) >>> 0;
}

/** gzip's CRC-32, computed bit by bit. It rarely runs, and only on one record. */
function crc32(bytes: Uint8Array, from: number, to: number): number {
  let crc = -1;
  for (let at = from; at < to; at++) {
    crc ^= bytes[at]!;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc >>> 0;
}
