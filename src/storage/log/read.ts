// Reads whole batches from a log by offset. A reader that continues where it stopped needs one disk
// read, or two for an oversized batch. Other readers go through the index.
//
// Reads run concurrently with the log's writer, so retention or compaction may remove a segment
// between two disk operations. The read then restarts against the current log.
//
// Hot: once per fetched partition.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure, FaultRaised, need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk } from "../../runtime/routine.ts";
import {
  baseOffsetOf,
  batchSizeAt,
  batchSizeOf,
  impossibleBatch,
  isCrcRight,
  lastOffsetOf,
  leaderEpochOf,
  recordCountOf,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";
import { joined } from "../../../protocol/src/base/bytes.ts";
import type { Lease } from "../../base/lease.ts";
import { firstLease, narrow, noBytes, release, share } from "../../base/lease.ts";
import { LOG_SUFFIX } from "../file-names.ts";
import { checkSegment, nextOffsetBefore, skipDamage } from "./damage.ts";
import { indexesOf } from "../indexes/segment-indexes.ts";
import type { DamagedRange } from "./types.ts";
import type { LogState } from "./state.ts";
import type { Segment } from "./segment.ts";

/** Reading less than this saves nothing. */
const READ_BYTES_MIN = 4096;

/** Closed segments up to this size are scanned from the start instead of loading their indexes. */
const NO_INDEX_BYTES = 64 * 1024;

/** Segments rarely change, so this many restarts indicate a bug. */
const ATTEMPTS_MAX = 8;

export type ReadRequest = {
  readonly offset: number;
  readonly maxBytes: number;
  /** Exclusive upper bound. A batch that reaches it isn't returned. */
  readonly end: number;
  /** Return the first batch even if it's larger than `maxBytes`. */
  readonly wholeFirstBatch: boolean;
};

/**
 * Returns whole batches, from the one at or after `offset`. The buffer may be shared
 * (`SharedReads`).
 */
export function* readBatches(state: LogState, request: ReadRequest): Routine<Lease> {
  for (let attempts = 1; ; attempts++) {
    checkRange(state, request.offset);
    const { segments, layout } = state;
    const outcome = yield* attempt(readFrom(state, request));
    if (outcome.ok) return yield* withRecords(state, request, outcome.value);
    const isOther = segments !== state.segments || layout !== state.layout;
    const hasChanged = isOther && outcome.fault === "ENOENT";
    if (!hasChanged || attempts === ATTEMPTS_MAX) return need(outcome);
  }
}

/**
 * If compaction has left only empty batches, continues into the next segment. A Java consumer's
 * poll would treat a response without records as the end of the data.
 */
function* withRecords(state: LogState, request: ReadRequest, first: Lease): Routine<Lease> {
  if (first.byteLength === 0 || recordCountOf(first) > 0) return first;
  const parts: Lease[] = [];
  let { offset, maxBytes } = request;
  for (let read = first; ;) {
    parts.push(read);
    maxBytes -= read.byteLength;
    const next = offsetAfterEmptyBatches(read);
    if (next === undefined || maxBytes <= 0) break;
    offset = next;
    const rest = yield* attempt(readFrom(state, { ...request, offset, maxBytes }));
    // The next fetch from this offset reports the fault.
    if (!rest.ok || rest.value.byteLength === 0) break;
    read = rest.value;
  }
  if (parts.length === 1) return first;
  const all = firstLease(joined(parts));
  for (const part of parts) release(part);
  return all;
}

/** Returns the offset after the batches if all are empty, otherwise undefined. */
function offsetAfterEmptyBatches(batches: Uint8Array): number | undefined {
  let offset = 0;
  for (let at = 0; at < batches.byteLength; at += batchSizeOf(batches, at)) {
    if (recordCountOf(batches, at) > 0) return undefined;
    offset = lastOffsetOf(batches, at) + 1;
  }
  return offset;
}

function checkRange(state: LogState, offset: number): void {
  if (offset >= state.logStartOffset && offset <= state.logEndOffset) return;
  const { logStartOffset, logEndOffset } = state;
  need(
    failure(
      "refused",
      `offset ${offset} is outside of the log, which has offsets ${logStartOffset} to ${logEndOffset}`,
    ),
  );
}

function* readFrom(state: LogState, request: ReadRequest): Routine<Lease> {
  const end = Math.min(request.end, state.logEndOffset);
  if (request.offset >= end) return noBytes;
  const damage = state.damageAt(request.offset);
  if (damage !== undefined) throwDamage(damage);
  const { segments } = state;
  // If the offset is past a segment's last batch, continue with the next segment.
  for (let at = Math.max(state.segmentAt(request.offset), 0); at < segments.length; at++) {
    const segment = segments[at]!;
    if (segment.baseOffset >= end) break;
    const read = yield* readSegment(state, segment, { ...request, end });
    // The read found damage or a replaced segment, so start over.
    if (read === "again") return yield* readFrom(state, request);
    if (read !== null) return read;
    if (!segment.isTrusted(0, segment.sizeBytes)) {
      // The segment ends before the offset. Either compaction left a gap, or the last batch's base
      // offset is corrupt, which the CRC doesn't cover.
      yield* checkSegment(state, segment);
      return yield* readFrom(state, request);
    }
    const path = segment.path(LOG_SUFFIX);
    const behind = state.damaged.find(
      (range) => range.path === path && range.toOffset > request.offset,
    );
    if (behind !== undefined) throwDamage(behind);
  }
  return noBytes;
}

function throwDamage({ path, fromPosition, reason }: DamagedRange): never {
  throw new FaultRaised(failure("corrupt", `${path} from byte ${fromPosition}: ${reason}`));
}

/** Returns null if every batch in the segment ends below the offset. */
function* readSegment(
  state: LogState,
  segment: Segment,
  request: ReadRequest,
): Routine<Lease | "again" | null> {
  const { offset, maxBytes, wholeFirstBatch } = request;
  const range = yield* rangeToRead(state, segment, request);
  let { position } = range;
  const { limit, isExact } = range;
  let wanted = Math.max(
    maxBytes + (isExact ? 0 : state.settings.indexIntervalBytes),
    READ_BYTES_MIN,
  );
  while (position < limit) {
    const length = Math.min(wanted, limit - position);
    const bytes = yield* readRange(state, segment, position, length, isExact);
    if (segment.isReplaced) return "again";
    // The segment was truncated during the read.
    if (bytes.length < length && segment.sizeBytes < position + length) return noBytes;
    const at = skipBelow(bytes, offset, limit - position);
    if (at >= 0 && isWholeAt(bytes, at)) {
      return yield* takeBatches(state, segment, request, position, bytes, at);
    }
    if (bytes.length < length) return need(shortened(segment, position + bytes.length));
    const missing = at < 0 ? ~at : at;
    const size = sizeFrom(bytes, missing, limit - position);
    if (size === 0) {
      const least = nextOffsetBefore(bytes, missing, segment.baseOffset);
      return yield* skipDamage(state, segment, offset, position + missing, least);
    }
    release(bytes);
    if (at >= 0 && size > maxBytes && !wholeFirstBatch) return noBytes;
    position += missing;
    wanted = Math.max(wanted, size);
  }
  return null;
}

/** The device dropped a write, or something outside Gofka truncated the file. */
function shortened(segment: Segment, endsAt: number): Fault {
  const path = segment.path(LOG_SUFFIX);
  return failure("corrupt", `${path} ends at byte ${endsAt}, but had ${segment.sizeBytes}`);
}

/** Reads from the file, or reuses bytes that another reader just read. */
function* readRange(
  { sharedReads, readCrowd }: LogState,
  segment: Segment,
  position: number,
  length: number,
  isExact: boolean,
): Routine<Lease> {
  const path = segment.path(LOG_SUFFIX);
  // Only reads that start at a known batch boundary are worth sharing.
  const found = isExact ? sharedReads.find(segment, position, length) : undefined;
  if (found !== undefined) {
    readCrowd.shared();
    return found;
  }
  const isWanted = isExact && readCrowd.reads(position, length);
  const { changes } = sharedReads;
  const bytes = yield* disk("read", { path, position, length });
  // Don't cache bytes that were truncated or replaced during the read.
  if (isWanted && sharedReads.changes === changes)
    sharedReads.keep(segment, position, share(bytes));
  return bytes;
}

type ByteRange = { readonly position: number; readonly limit: number; readonly isExact: boolean };

/** Returns the byte range of the segment to read. */
function* rangeToRead(
  state: LogState,
  segment: Segment,
  { offset, end }: ReadRequest,
): Routine<ByteRange> {
  let limit = segment.sizeBytes;
  let position =
    offset <= segment.baseOffset ? 0 : state.hints.positionOf(offset, segment.baseOffset);
  const isExact = position >= 0;
  const inMemory = segment.indexes;
  const isSmall = inMemory === undefined && segment.sizeBytes <= NO_INDEX_BYTES;
  if (!isExact && isSmall) position = 0;
  if (!isExact && !isSmall) {
    const { offsets } = inMemory ?? (yield* indexesOf(state, segment));
    position = offsets.positionBefore(offset);
  }
  if (inMemory !== undefined) limit = inMemory.offsets.positionFrom(end, limit);
  for (const range of state.damaged) {
    if (range.path !== segment.path(LOG_SUFFIX)) continue;
    if (range.toOffset <= offset) position = Math.max(position, range.toPosition);
    else limit = Math.min(limit, range.fromPosition);
  }
  return { position, limit, isExact };
}

/**
 * Returns the position of the batch at or after `offset`. If the bytes end or are invalid before
 * that, returns the bitwise complement of where to look next, which may be far past their end.
 */
function skipBelow(bytes: Uint8Array, offset: number, bytesLeft: number): number {
  let at = 0;
  while (bytes.length - at >= recordsAt) {
    if (batchSizeAt(bytes, at) === impossibleBatch) return ~at;
    if (lastOffsetOf(bytes, at) >= offset) return at;
    const next = at + batchSizeOf(bytes, at);
    if (next > bytesLeft) return ~at;
    at = next;
  }
  return ~at;
}

function isWholeAt(bytes: Uint8Array, at: number): boolean {
  return batchSizeAt(bytes, at) > 0;
}

/**
 * Returns the bytes needed for the batch at `at`, at least a header, or 0 if it can't be a batch.
 */
function sizeFrom(bytes: Uint8Array, at: number, bytesLeft: number): number {
  if (bytesLeft - at < recordsAt) return bytesLeft === at ? recordsAt : 0;
  if (bytes.length - at < recordsAt) return recordsAt;
  if (batchSizeAt(bytes, at) === impossibleBatch) return 0;
  const size = batchSizeOf(bytes, at);
  return size > bytesLeft - at ? 0 : size;
}

/** Returns as many batches as the request allows, and validates those not yet trusted. */
function* takeBatches(
  state: LogState,
  segment: Segment,
  request: ReadRequest,
  position: number,
  bytes: Lease,
  first: number,
): Routine<Lease | "again"> {
  const { maxBytes, end, wholeFirstBatch } = request;
  let at = first;
  let nextOffset = request.offset;
  for (;;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0) break;
    const mayBeLarge = at === first && wholeFirstBatch;
    if (at + size - first > maxBytes && !mayBeLarge) break;
    const from = position + at;
    if (!segment.isTrusted(from, from + size)) {
      const isRight = isCrcRight(bytes, at);
      if (!isRight || isSuspicious(state, bytes, at, nextOffset)) {
        if (at > first) break;
        if (isRight) return yield* checkSegment(state, segment);
        const least = nextOffsetBefore(bytes, at, segment.baseOffset);
        return yield* skipDamage(state, segment, request.offset, from, least);
      }
      segment.trust(from, from + size);
    }
    // Check this after validation, since an unchecked header's last offset may be wrong.
    if (lastOffsetOf(bytes, at) >= end) break;
    nextOffset = lastOffsetOf(bytes, at) + 1;
    at += size;
    if (at === bytes.length) break;
  }
  if (at === first) {
    release(bytes);
    return noBytes;
  }
  state.hints.remember(nextOffset, segment.baseOffset, position + at);
  return narrow(bytes, first, at);
}

/**
 * Whether the fields outside the CRC look suspicious. A gap may come from compaction or from a
 * corrupt header, here or in the previous batch. An epoch mismatch may also be the checkpoint's
 * fault.
 */
function isSuspicious(
  state: LogState,
  bytes: Uint8Array,
  at: number,
  expectedOffset: number,
): boolean {
  const baseOffset = baseOffsetOf(bytes, at);
  if (baseOffset > expectedOffset) return true;
  const epoch = state.epochs.epochFor(baseOffset);
  return epoch >= 0 && leaderEpochOf(bytes, at) !== epoch;
}
