// Appends batches to a log, and rolls a new segment when the active one is full or too old.
//
// A batch becomes visible only after it's fully written. State changes after the disk replies, and
// a partial write is truncated.
//
// Hot: once per produced batch.

import { assert } from "../../../protocol/src/base/assert.ts";
import { fnv1a32 } from "../../../protocol/src/base/hash.ts";
import { need } from "../../../protocol/src/base/outcome.ts";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import type { BatchInfo } from "../batch-info.ts";
import { createEmpty, writeAll } from "../disk-steps.ts";
import { LOG_SUFFIX } from "../file-names.ts";
import { writeIndexes } from "../indexes/segment-indexes.ts";
import type { LogState } from "./state.ts";
import { takeSnapshot } from "../producers/snapshots.ts";
import { noteBatch } from "../producers/aborted-transactions.ts";
import type { LogSettings } from "./types.ts";
import { RELATIVE_OFFSET_MAX } from "../indexes/offset-index.ts";
import { Segment } from "./segment.ts";

/** Maximum number of buffers in one write. */
const CHUNKS_MAX = 64;

export type Batch = { readonly bytes: Uint8Array; readonly info: BatchInfo };
/** Called after each write with the segment's path and the new log end offset. */
export type OnWritten = (path: string, end: number) => void;

/**
 * Appends batches in order, with as few writes as the segments allow. After a fault, `logEndOffset`
 * shows how many were written.
 */
export function* appendBatches(
  state: LogState,
  batches: readonly Batch[],
  nowMs: number,
  onWritten?: OnWritten,
): Routine<void> {
  let done = 0;
  while (done < batches.length) {
    yield* rollIfFull(state, batches[done]!.info, nowMs);
    const end = endOfRun(state, batches, done);
    yield* writeRun(state, batches, done, end, nowMs);
    onWritten?.(state.active.path(LOG_SUFFIX), state.logEndOffset);
    done = end;
  }
}

/** Returns the end index of the batches from `first` that fit the active segment, at least one. */
function endOfRun(state: LogState, batches: readonly Batch[], first: number): number {
  const { active, settings } = state;
  let bytes = active.sizeBytes + batches[first]!.bytes.length;
  let end = first + 1;
  for (let chunks = 1; end < batches.length; end++) {
    const { bytes: next, info } = batches[end]!;
    bytes += next.length;
    if (bytes > settings.segmentBytes) break;
    if (active.isFullFor(info.lastOffset, 0, settings)) break;
    if (!areAdjacent(batches[end - 1]!.bytes, next) && ++chunks > CHUNKS_MAX) break;
  }
  return end;
}

/** A follower receives many small batches in one buffer, and writes them as one chunk. */
function areAdjacent(before: Uint8Array, next: Uint8Array): boolean {
  return before.buffer === next.buffer && before.byteOffset + before.length === next.byteOffset;
}

/** Merges batches that are adjacent in memory into single chunks. */
function piecesOf(batches: readonly Batch[], first: number, end: number): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let from = first, at = first + 1; at <= end; at++) {
    if (at < end && areAdjacent(batches[at - 1]!.bytes, batches[at]!.bytes)) continue;
    const { bytes } = batches[from]!;
    const last = batches[at - 1]!.bytes;
    const length = last.byteOffset + last.length - bytes.byteOffset;
    pieces.push(at - from === 1 ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, length));
    from = at;
  }
  return pieces;
}

function* writeRun(
  state: LogState,
  batches: readonly Batch[],
  first: number,
  end: number,
  nowMs: number,
): Routine<void> {
  const { active } = state;
  let nextOffset = state.logEndOffset;
  for (let at = first; at < end; at++) {
    const { bytes, info } = batches[at]!;
    assert(
      info.baseOffset >= nextOffset && info.sizeBytes === bytes.length,
      `batch ${info.baseOffset} of ${bytes.length} bytes does not follow ${nextOffset}`,
    );
    nextOffset = info.lastOffset + 1;
  }
  const position = active.sizeBytes;
  const pieces = piecesOf(batches, first, end);
  const written = yield* writeAll(active.path(LOG_SUFFIX), position, pieces);
  if (!written.ok) need(yield* truncateFailedWrite(active, position, written));
  for (let at = first; at < end; at++) applyBatch(state, batches[at]!, nowMs);
  active.noteWritten(position, nowMs);
}

/** Updates the log's state for a batch that has been written. */
function applyBatch(state: LogState, { bytes, info }: Batch, nowMs: number): void {
  const { active, settings } = state;
  const { sizeBytes, lastOffset, maxTimestamp } = info;
  active.indexBatch(
    active.sizeBytes,
    sizeBytes,
    lastOffset,
    maxTimestamp,
    settings.indexIntervalBytes,
  );
  active.grow(sizeBytes);
  state.advanceLogEnd(lastOffset + 1);
  if (info.leaderEpoch > state.epochs.latestEpoch) {
    state.epochs.assign(info.leaderEpoch, info.baseOffset);
  }
  noteBatch(state, active, info, bytes, 0, nowMs);
}

/** Truncates the remains of a failed write, and returns the fault to report. */
function* truncateFailedWrite(segment: Segment, sizeBytes: number, fault: Fault): Routine<Fault> {
  segment.setUnsyncedTruncation(true);
  const truncated = yield* tryDisk("truncate", { path: segment.path(LOG_SUFFIX), size: sizeBytes });
  if (truncated.ok) return fault;
  const detail = `${fault.detail}; then the segment could not be truncated to its previous size: ${truncated.fault} ${truncated.detail}`;
  // If truncating fails too, the disk is failing, whatever the first fault was.
  return { ...fault, fault: "EIO", detail };
}

function* rollIfFull(state: LogState, info: BatchInfo, nowMs: number): Routine<void> {
  const { active, settings } = state;
  if (active.sizeBytes > 0 && active.firstTimestamp === undefined)
    yield* active.loadFirstTimestamp();
  const isFull =
    active.isFullFor(info.lastOffset, info.sizeBytes, settings) ||
    (active.sizeBytes > 0 && isOld(state, Number(info.maxTimestamp), nowMs)) ||
    // Otherwise, listing this segment's aborted transactions would require scanning the whole log.
    (info.isTransactional && !active.isAbortedKnown && active.sizeBytes > 0);
  if (!isFull) return;
  // Roll at the log end offset even if the batch follows a gap. Recovery treats a gap between
  // segments as lost data.
  const leastOffset = info.lastOffset - RELATIVE_OFFSET_MAX;
  yield* roll(state, Math.max(state.logEndOffset, leastOffset), nowMs);
}

/** Rolls once `segment.ms` has passed, even without an append. */
export function* rollIfOld(state: LogState, nowMs: number): Routine<void> {
  const { active } = state;
  if (active.sizeBytes === 0) return;
  if (active.firstTimestamp === undefined) yield* active.loadFirstTimestamp();
  if (isOld(state, nowMs, nowMs)) yield* roll(state, state.logEndOffset, nowMs);
}

function isOld(state: LogState, timestamp: number, nowMs: number): boolean {
  const { active, settings } = state;
  return active.ageMs(timestamp, nowMs) > segmentMsOf(settings) - jitterMs(state, active);
}

/**
 * Kafka's `LogConfig.maxSegmentMs`. Compaction skips the active segment, so it must roll in time.
 */
function segmentMsOf({ cleanupPolicy, segmentMs, maxCompactionLagMs }: LogSettings): number {
  const compacts = cleanupPolicy.includes("compact");
  return compacts ? Math.min(segmentMs, maxCompactionLagMs ?? segmentMs) : segmentMs;
}

/** Staggers the rolls of logs that were created together. Constant for a given segment. */
function jitterMs(state: LogState, segment: Segment): number {
  const most = Math.min(state.settings.segmentJitterMs, segmentMsOf(state.settings));
  return most <= 0 ? 0 : fnv1a32(segment.path("")) % most;
}

/**
 * Starts a new segment at `baseOffset`. Also writes the old segment's indexes and a producer
 * snapshot for the next startup, unless the disk is full. The new file's name isn't synced yet.
 */
export function* roll(state: LogState, baseOffset: number, nowMs: number): Routine<void> {
  const { active } = state;
  assert(
    baseOffset >= state.logEndOffset,
    `a segment of ${baseOffset} would start below the log end offset`,
  );
  if (baseOffset === active.baseOffset) return;
  const { indexes } = active;
  assert(indexes !== undefined, "the active segment has no indexes");
  active.sealTimes();
  yield* attempt(writeIndexes(active, indexes));
  yield* attempt(takeSnapshot(state, true));
  // A power failure could undo the truncation. Recovery discards everything after a torn tail,
  // which would then include the new segment. Without a roll, the next regular sync covers it.
  if (active.hasUnsyncedTruncation) yield* disk("datasync", { path: active.path(LOG_SUFFIX) });
  active.setUnsyncedTruncation(false);
  if (state.unsyncedNames.createdOffset !== undefined) yield* state.unsyncedNames.sync();
  const next = Segment.empty(state.directory, baseOffset, nowMs);
  // The file may be left over from a roll that failed after creating it.
  yield* createEmpty(next.path(LOG_SUFFIX));
  state.unsyncedNames.noteCreated(baseOffset);
  state.addSegment(next);
  state.cacheIndexes(active, indexes);
}
