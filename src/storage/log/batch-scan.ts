// Scans a segment file in bounded chunks. Checks that each batch is intact and follows the previous
// one, and searches past corrupt bytes for the next valid batch.

import { LOG_SUFFIX } from "../file-names.ts";
import type { LeaderEpochCache } from "./leader-epochs.ts";
import type { Segment } from "./segment.ts";
import { crc32cOf } from "../../../protocol/src/base/crc32c.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk, tryDisk } from "../../runtime/routine.ts";
import {
  attributesAt,
  baseOffsetOf,
  batchSizeOf,
  crcOf,
  isCrcRight,
  lastOffsetDeltaOf,
  lastOffsetOf,
  leaderEpochOf,
  magicOf,
  recordCountOf,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";
import { release } from "../../base/lease.ts";

/** Bytes that a scan holds in memory at a time. */
export const SCAN_CHUNK_BYTES = 1024 * 1024;

export type ScanOptions = {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  /** Lowest valid base offset. */
  readonly leastOffset: number;
  /** Lowest valid leader epoch. Epochs also must not decrease from one batch to the next. */
  readonly leastEpoch: number;
  readonly bounds: ScanBounds;
  /** If false, only headers are checked. */
  readonly checkCrc: boolean;
};

/** Outside facts about a segment, for checking the fields that a batch's CRC doesn't cover. */
export type ScanBounds = {
  /** Exclusive upper bound on the segment's offsets. */
  readonly endOffset: number;
  /** Path of the next segment's file. */
  readonly nextPath: string | null;
  /** Compaction leaves offset gaps, and they remain after compaction is turned off. */
  readonly mayHaveGaps: boolean;
  /** Whether another source confirms that the log once ended at this offset. */
  readonly isKnownEnd: (offset: number) => boolean;
  /** Leader epochs from another source. Below `settledEnd`, they describe these same batches. */
  readonly epochs: LeaderEpochCache;
  readonly settledEnd: number;
};

export type ScanResult = {
  /** Position of the first invalid batch, or `to` if all are valid. */
  readonly position: number;
  /** Lowest valid base offset for the batch at `position`. */
  readonly nextOffset: number;
  readonly epoch: number;
  /** Whether the scan accepted a gap between two batches. */
  readonly hasGaps: boolean;
};

/**
 * Visits the batch whose header is at `at`. A large batch's records may not be in `bytes`. Don't
 * keep `bytes`, which is reused. Return `"stop"` to end the scan at this batch.
 */
export type BatchVisitor = (bytes: Uint8Array, at: number, position: number) => "stop" | void;

export function* scanBatches(options: ScanOptions, visit: BatchVisitor): Routine<ScanResult> {
  const { path, to, checkCrc } = options;
  let { from: position, leastOffset: nextOffset, leastEpoch: epoch } = options;
  let hasGaps = false;
  while (position < to) {
    const length = Math.min(SCAN_CHUNK_BYTES, to - position);
    const bytes = yield* disk("read", { path, position, length });
    let at = 0;
    while (at < bytes.length) {
      const end = { position: position + at, nextOffset, epoch, hasGaps };
      const size = sizeInOrder(bytes, at, to - position - at, nextOffset, epoch);
      if (size === WRONG) return end;
      // The batch continues past this chunk, so start the next chunk with it.
      if (at > 0 && (size === MORE_NEEDED || at + size > bytes.length)) break;
      const isSound =
        at + size <= bytes.length
          ? !checkCrc || isCrcRight(bytes, at)
          : size > 0 && (!checkCrc || (yield* isLargeCrcRight(path, position, bytes)));
      if (!isSound) return end;
      const isJump = baseOffsetOf(bytes, at) !== nextOffset || leaderEpochOf(bytes, at) !== epoch;
      if (isJump && !(yield* isJumpSound(options, end, bytes, at, position))) return end;
      hasGaps ||= baseOffsetOf(bytes, at) !== nextOffset && position + at > options.from;
      if (visit(bytes, at, position + at) === "stop") return end;
      nextOffset = lastOffsetOf(bytes, at) + 1;
      epoch = leaderEpochOf(bytes, at);
      at += size;
    }
    position += at;
    // The file is shorter than expected.
    if (at === 0) break;
    release(bytes);
  }
  return { position, nextOffset, epoch, hasGaps };
}

/**
 * Checks a jump in base offset or leader epoch, which the CRC doesn't cover, against the next batch
 * and the segment's bounds. For the epoch, two of three sources must agree: this batch, its
 * neighbor, and the epoch cache.
 */
function* isJumpSound(
  options: ScanOptions,
  before: ScanResult,
  bytes: Uint8Array,
  at: number,
  position: number,
): Routine<boolean> {
  const { bounds } = options;
  const baseOffset = baseOffsetOf(bytes, at);
  const nextOffset = lastOffsetOf(bytes, at) + 1;
  const epoch = leaderEpochOf(bytes, at);
  if (nextOffset > bounds.endOffset) return false;
  const knownEpoch = bounds.epochs.epochFor(baseOffset);
  const header = yield* nextHeader(options, bytes, at, position);
  if (header === null) {
    // If the scan started mid-segment, the offset that the first batch should have is unknown.
    const isFirst = position + at === options.from && options.from > 0;
    const mayHaveGaps = bounds.mayHaveGaps || before.hasGaps || bounds.isKnownEnd(nextOffset);
    const isFlipped = !isFirst && isOneBitOff(baseOffset, before.nextOffset);
    if (isFlipped && !mayHaveGaps && bounds.endOffset === Infinity) return false;
    if (knownEpoch < 0 || knownEpoch === epoch || baseOffset >= bounds.settledEnd) return true;
    return before.epoch < 0 || bounds.epochs.epochFor(before.nextOffset - 1) !== before.epoch;
  }
  // The next batch may be corrupt itself, and then it proves nothing.
  if (header.length < recordsAt || !isPlausibleHeader(header, 0)) return true;
  const nextEpoch = leaderEpochOf(header);
  // If this batch has the expected offset, an overlap is the next batch's fault.
  const isInPlace = baseOffset === before.nextOffset;
  if ((!isInPlace && baseOffsetOf(header) < nextOffset) || nextEpoch < epoch) return false;
  if (knownEpoch < 0 || knownEpoch === epoch || nextEpoch === epoch) return true;
  return bounds.epochs.epochFor(baseOffsetOf(header)) !== nextEpoch;
}

/** A corrupt offset in an otherwise intact sector is typically a single flipped bit. */
function isOneBitOff(offset: number, expected: number): boolean {
  const different = BigInt(offset) ^ BigInt(expected);
  return different !== 0n && (different & (different - 1n)) === 0n;
}

/**
 * Returns the next batch's header, from this segment or the next, or null at the end of the log.
 */
function* nextHeader(
  { path, to, bounds }: ScanOptions,
  bytes: Uint8Array,
  at: number,
  position: number,
): Routine<Uint8Array | null> {
  const behind = at + batchSizeOf(bytes, at);
  if (behind + recordsAt <= bytes.length) return bytes.subarray(behind, behind + recordsAt);
  if (position + behind + recordsAt <= to) {
    return yield* disk("read", { path, position: position + behind, length: recordsAt });
  }
  if (bounds.nextPath === null) return null;
  const read = yield* tryDisk("read", { path: bounds.nextPath, position: 0, length: recordsAt });
  return read.ok && read.value.length === recordsAt ? read.value : null;
}

/** Visits every batch header in a segment, skipping corrupt ranges. Doesn't check CRCs. */
export function* walkBatches(
  segment: Segment,
  from: number,
  bounds: ScanBounds,
  visit: BatchVisitor,
): Routine<void> {
  const path = segment.path(LOG_SUFFIX);
  const to = segment.sizeBytes;
  let start = from;
  let leastOffset = segment.baseOffset;
  let isStopped = false;
  const watch: BatchVisitor = (bytes, at, position) => {
    isStopped = visit(bytes, at, position) === "stop";
    return isStopped ? "stop" : undefined;
  };
  while (start < to) {
    const scan = { path, from: start, to, leastOffset, leastEpoch: -1, bounds };
    const { position, nextOffset } = yield* scanBatches({ ...scan, checkCrc: false }, watch);
    if (isStopped || position >= to) return;
    const found = yield* findBatch({ ...scan, from: position + 1, leastOffset: nextOffset });
    if (found === null) return;
    start = found.position;
    leastOffset = found.baseOffset;
  }
}

const WRONG = -1;
const MORE_NEEDED = 0;

/** Returns the size of the batch at `at`, `MORE_NEEDED` if its header is incomplete, or `WRONG`. */
function sizeInOrder(
  bytes: Uint8Array,
  at: number,
  bytesLeft: number,
  leastOffset: number,
  leastEpoch: number,
): number {
  if (bytesLeft < recordsAt) return WRONG;
  if (bytes.length - at < recordsAt) return MORE_NEEDED;
  if (!isPlausibleHeader(bytes, at)) return WRONG;
  const size = batchSizeOf(bytes, at);
  if (size > bytesLeft || baseOffsetOf(bytes, at) < leastOffset) return WRONG;
  return leaderEpochOf(bytes, at) < leastEpoch ? WRONG : size;
}

function isPlausibleHeader(bytes: Uint8Array, at: number): boolean {
  const lastDelta = lastOffsetDeltaOf(bytes, at);
  const count = recordCountOf(bytes, at);
  return (
    magicOf(bytes, at) === 2 &&
    batchSizeOf(bytes, at) >= recordsAt &&
    Number.isSafeInteger(baseOffsetOf(bytes, at)) &&
    baseOffsetOf(bytes, at) >= 0 &&
    lastDelta >= 0 &&
    count >= 0 &&
    count <= lastDelta + 1
  );
}

/** `bytes` is the start of the batch, at least its header. The rest is read in chunks. */
function* isLargeCrcRight(path: string, position: number, bytes: Uint8Array): Routine<boolean> {
  const size = batchSizeOf(bytes);
  let crc = crc32cOf(bytes, attributesAt, Math.min(size, bytes.length));
  let at = bytes.length;
  while (at < size) {
    const length = Math.min(SCAN_CHUNK_BYTES, size - at);
    const piece = yield* disk("read", { path, position: position + at, length });
    if (piece.length < length) return false;
    crc = crc32cOf(piece, 0, length, crc);
    at += length;
  }
  return crc === crcOf(bytes);
}

/**
 * Returns the first batch in `[from, to)` with a valid CRC and at least the given offset and epoch,
 * or null.
 */
export function* findBatch(
  options: Omit<ScanOptions, "checkCrc" | "bounds">,
): Routine<{ position: number; baseOffset: number } | null> {
  const { path, to, leastOffset, leastEpoch } = options;
  let position = options.from;
  while (to - position >= recordsAt) {
    const length = Math.min(SCAN_CHUNK_BYTES, to - position);
    const bytes = yield* disk("read", { path, position, length });
    if (bytes.length < recordsAt) return null;
    const headersEnd = bytes.length - recordsAt;
    for (let at = 0; at <= headersEnd; at++) {
      if (bytes[at + 16] !== 2) continue;
      const size = sizeInOrder(bytes, at, to - position - at, leastOffset, leastEpoch);
      // A segment's offsets span less than 2^31, so a larger one can't belong to a batch.
      if (size === WRONG || baseOffsetOf(bytes, at) > leastOffset + 0x7fff_ffff) continue;
      const isWhole =
        at + size <= bytes.length
          ? isCrcRight(bytes, at)
          : yield* isLargeCrcRight(path, position + at, bytes.subarray(at));
      if (isWhole) return { position: position + at, baseOffset: baseOffsetOf(bytes, at) };
    }
    position += headersEnd + 1;
  }
  return null;
}
