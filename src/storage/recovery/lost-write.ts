// Distinguishes a write that never reached the disk from data that was corrupted on it. After a
// power failure, a file can be longer than the data written, and whole sectors read as zeros. Such
// a hole was never acknowledged as durable, so the log ends before it. Anything else is damage,
// which is kept so that it can be repaired (ALICE, OSDI'14; CTRL, FAST'18).

import { crc32cOf } from "../../../protocol/src/base/crc32c.ts";
import {
  attributesAt,
  baseOffsetOf,
  batchSizeOf,
  crcOf,
  isCrcRight,
  magicOf,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";

const SECTOR_BYTES = 512;

/** Up to this many zeros at the edge of a hole may belong to the data. */
const OWN_ZEROS_MAX = 4;

/** Fewer trailing zeros are normal, since records often end with some. */
const TAIL_ZEROS_MIN = 16;

export type Suspect = {
  /** The file's content from where the batch should start. */
  readonly bytes: Uint8Array;
  readonly position: number;
  /** The expected base offset. */
  readonly baseOffset: number;
  /** Whether `bytes` reaches the end of the file and contains no valid batch. */
  readonly isFileEnd: boolean;
};

/** Whether the batch, or whole sectors of it, appear never to have been written. */
export function looksUnwritten(suspect: Suspect): boolean {
  const { bytes, position, isFileEnd } = suspect;
  if (hasLostHead(suspect)) return true;
  if (bytes.length < recordsAt) return isFileEnd;
  if (isFileEnd && batchSizeOf(bytes) > bytes.length) return !isWholeButForLength(bytes);
  if (batchSizeOf(bytes) < recordsAt) return false;
  return hasSectorHole(bytes, position, Math.min(batchSizeOf(bytes), bytes.length));
}

/** Whether the header is zeroed, entirely or in one of the two sectors that it spans. */
function hasLostHead({ bytes, position, baseOffset }: Suspect): boolean {
  const zeros = zerosFrom(bytes, 0);
  if (zeros >= Math.min(recordsAt, bytes.length)) return true;
  const toSector = (SECTOR_BYTES - (position % SECTOR_BYTES)) % SECTOR_BYTES;
  if (zeros >= toSector && wouldShow(baseOffset, toSector)) return true;
  // A header ends with the record count, which is never zero.
  const rest = recordsAt - toSector;
  return rest > 0 && zerosFrom(bytes, toSector) >= rest;
}

/**
 * Whether the log's last batch was fully written and corrupted later, so it may have been
 * acknowledged. Returns false when in doubt, because torn tails are far more common than bit rot.
 */
export function looksCorrupted(suspect: Suspect): boolean {
  const { bytes, position, baseOffset } = suspect;
  if (bytes.length < recordsAt || hasLostHead(suspect)) return false;
  const size = batchSizeOf(bytes);
  if (size > bytes.length || size < recordsAt) return isWholeButForLength(bytes);
  // The error is then in the offset, epoch or magic, the only other fields outside the CRC.
  if (isCrcRight(bytes)) return true;
  if (baseOffsetOf(bytes) !== baseOffset || magicOf(bytes) !== 2) return false;
  return !looksUnwritten(suspect) && !hasZeroTail(bytes, position, size);
}

/** Whether the batch is all zeros from its last sector boundary on. */
function hasZeroTail(bytes: Uint8Array, position: number, size: number): boolean {
  const lastSector = Math.floor((position + size - 1) / SECTOR_BYTES) * SECTOR_BYTES - position;
  return lastSector > 0 && zerosFrom(bytes, lastSector) >= size - lastSector;
}

/**
 * Detects a corrupt length field. The CRC doesn't cover it, so it still matches the bytes present.
 */
function isWholeButForLength(bytes: Uint8Array): boolean {
  return crc32cOf(bytes, attributesAt) === crcOf(bytes);
}

/** Whether a valid batch would have a nonzero byte among its first `count` bytes. */
function wouldShow(baseOffset: number, count: number): boolean {
  // The length field, bytes 8 to 11, is never zero.
  if (count >= 12) return true;
  const offsetBytes = Math.min(count, 8);
  return Math.floor(baseOffset / 2 ** (8 * (8 - offsetBytes))) > 0;
}

function zerosFrom(bytes: Uint8Array, start: number): number {
  let at = start;
  while (at < bytes.length && bytes[at] === 0) at += 1;
  return at - start;
}

/** Whether the batch `[0, end)` has a run of zeros aligned to sector boundaries. */
function hasSectorHole(bytes: Uint8Array, position: number, end: number): boolean {
  let at = 0;
  while (at < end) {
    if (bytes[at] !== 0) {
      at += 1;
      continue;
    }
    const runEnd = at + zerosFrom(bytes, at);
    if (isSectorHole(position + at, position + runEnd, position + end)) return true;
    at = runEnd;
  }
  return false;
}

function isSectorHole(from: number, to: number, batchEnd: number): boolean {
  const start = Math.ceil(from / SECTOR_BYTES) * SECTOR_BYTES;
  if (start - from > OWN_ZEROS_MAX || start >= batchEnd) return false;
  // The next batch is missing too, since its length field is zero.
  if (to >= batchEnd + 12) return true;
  if (to >= batchEnd) return batchEnd - start >= TAIL_ZEROS_MIN;
  const end = Math.floor(to / SECTOR_BYTES) * SECTOR_BYTES;
  return end > start && to - end <= OWN_ZEROS_MAX;
}
