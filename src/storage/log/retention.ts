// Removes a log's oldest segments by size, age and log start offset, following Kafka's
// `UnifiedLog.deleteOldSegments`: only whole segments, never past the high watermark, and the
// active segment only after a roll.
//
// Files are renamed first and unlinked after `file.delete.delay.ms`, so that running reads can
// finish.

import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import { need } from "../../../protocol/src/base/outcome.ts";
import { unlinkIfThere } from "../disk-steps.ts";
import { DELETED_SUFFIX } from "../file-names.ts";
import { roll } from "./append.ts";
import { indexesOf } from "../indexes/segment-indexes.ts";
import type { LogState } from "./state.ts";
import { deleteSnapshots } from "../producers/snapshots.ts";
import type { Segment } from "./segment.ts";

/**
 * Removes up to `atMost` expired segments and returns the count. Each removal after the first waits
 * for a directory sync.
 */
export function* applyRetention(
  state: LogState,
  nowMs: number,
  highWatermark: number,
  atMost: number,
): Routine<number> {
  let removed = yield* removeOldest(state, Math.min(atMost, countBelowStart(state)), nowMs);
  if (!state.settings.cleanupPolicy.includes("delete")) return removed;
  const tooOld = yield* countTooOld(state, nowMs, highWatermark);
  removed += yield* removeOldest(state, Math.min(atMost - removed, tooOld), nowMs);
  const overSize = countOverSize(state, highWatermark);
  return removed + (yield* removeOldest(state, Math.min(atMost - removed, overSize), nowMs));
}

/** Removes the segments that end at or below the log start offset. */
export function* removeBelowStart(state: LogState, nowMs: number): Routine<number> {
  return yield* removeOldest(state, countBelowStart(state), nowMs);
}

function countBelowStart(state: LogState): number {
  let count = 0;
  while (count + 1 < state.segments.length && state.endOf(count) <= state.logStartOffset)
    count += 1;
  return count;
}

/** Counts the leading segments whose latest record is older than `retention.ms`. */
function* countTooOld(state: LogState, nowMs: number, highWatermark: number): Routine<number> {
  const { retentionMs } = state.settings;
  if (retentionMs < 0) return 0;
  let count = 0;
  while (isRemovable(state, count, highWatermark)) {
    const segment = state.segments[count]!;
    const latest = yield* latestTimeOf(state, segment);
    if (latest >= nowMs - retentionMs) break;
    count += 1;
  }
  return count;
}

/** Counts the leading segments that can be removed without dropping below `retention.bytes`. */
function countOverSize(state: LogState, highWatermark: number): number {
  const { retentionBytes } = state.settings;
  if (retentionBytes < 0) return 0;
  let surplus = state.sizeBytes - retentionBytes;
  let count = 0;
  while (isRemovable(state, count, highWatermark)) {
    surplus -= state.segments[count]!.sizeBytes;
    if (surplus < 0) break;
    count += 1;
  }
  return count;
}

/** An empty active segment stays, since removing it would only create another. */
function isRemovable(state: LogState, index: number, highWatermark: number): boolean {
  const segment = state.segments[index];
  if (segment === undefined || state.endOf(index) > highWatermark) return false;
  return segment !== state.active || segment.sizeBytes > 0;
}

/** Returns the largest record timestamp, or the last write time if there are no timestamps. */
function* latestTimeOf(state: LogState, segment: Segment): Routine<Timestamp> {
  if (segment.maxTimestamp === undefined) yield* indexesOf(state, segment);
  const { maxTimestamp = -1 } = segment;
  return maxTimestamp >= 0 ? maxTimestamp : segment.lastAppendedMs;
}

/**
 * Removes segments oldest first, syncing each rename before the next. A crash can leave a log that
 * starts earlier, but never one with a hole.
 */
function* removeOldest(state: LogState, count: number, nowMs: number): Routine<number> {
  if (count === 0) return 0;
  if (count === state.segments.length) yield* roll(state, state.logEndOffset, nowMs);
  const { unsyncedNames } = state;
  for (let done = 0; done < count; done++) {
    const leavesOne = state.segments.length === 2;
    const hasUnsyncedRoll = unsyncedNames.createdOffset !== undefined;
    if (unsyncedNames.hasRemoval || (leavesOne && hasUnsyncedRoll)) yield* unsyncedNames.sync();
    yield* markForDeletion(state, state.removeOldestSegment(), nowMs);
  }
  state.epochs.truncateFromStart(state.logStartOffset);
  // Snapshots below the log start offset are obsolete, but always keep the newest.
  const newest = state.snapshots.at(-1) ?? 0;
  const { logStartOffset } = state;
  yield* deleteSnapshots(state, (offset) => offset < logStartOffset && offset !== newest);
  return count;
}

/** Renames the segment's files, to be unlinked later. */
export function* markForDeletion(state: LogState, segment: Segment, nowMs: number): Routine<void> {
  const dueMs = nowMs + state.settings.fileDeleteDelayMs;
  const removal = state.unsyncedNames.lastRemoval;
  for (const from of segment.allPaths()) {
    const to = from + DELETED_SUFFIX;
    const renamed = yield* tryDisk("rename", { from, to });
    if (renamed.ok) state.addPendingDelete({ path: to, dueMs, removal });
    else if (renamed.fault !== "ENOENT") need(renamed);
  }
}

/** Unlinks the files whose delay has passed, and returns the count. */
export function* unlinkDue(state: LogState, nowMs: number): Routine<number> {
  const due = state.pendingDeletes.filter(({ dueMs }) => dueMs <= nowMs);
  if (due.length === 0) return 0;
  const { unsyncedNames } = state;
  if (due.some(({ removal }) => !unsyncedNames.isSynced(removal))) yield* unsyncedNames.sync();
  state.removeDueDeletes(nowMs);
  for (const { path } of due) yield* unlinkIfThere(path);
  return due.length;
}
