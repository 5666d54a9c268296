// Works out which segments of a log can be compacted now, and whether compaction is due (Kafka's
// `LogCleanerManager` and `LogToClean`). The active segment is never compacted.

import type { Routine } from "../../runtime/routine.ts";
import { indexesOf } from "../indexes/segment-indexes.ts";
import type { LogState } from "../log/state.ts";
import type { Segment } from "../log/segment.ts";

/** A subset of `TopicSettings`. */
export type CompactionSettings = {
  readonly minCleanableDirtyRatio: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly deleteRetentionMs: number;
};

export type Cleanable = {
  readonly firstDirtyOffset: number;
  /** Base offset of the first segment that can't be compacted yet. */
  readonly endOffset: number;
  /** Dirty bytes divided by all bytes below `endOffset`. 0 if nothing is dirty. */
  readonly dirtyRatio: number;
  /** Whether the topic's settings call for compaction now. */
  readonly isDue: boolean;
};

/** Everything below `end` must be visible to consumers and on disk. */
export function* cleanableOf(
  state: LogState,
  settings: CompactionSettings,
  end: number,
  nowMs: number,
): Routine<Cleanable> {
  const firstDirtyOffset = Math.max(state.firstDirtyOffset, state.logStartOffset);
  const segments = state.segments.slice(0, -1);
  let cleanBytes = 0;
  let dirtyBytes = 0;
  let endOffset = state.segments[0]!.baseOffset;
  let oldestMs = Infinity;
  for (const [index, segment] of segments.entries()) {
    const segmentEnd = segments[index + 1]?.baseOffset ?? state.active.baseOffset;
    if (segmentEnd > end) break;
    if (segmentEnd <= firstDirtyOffset) cleanBytes += segment.sizeBytes;
    else {
      if (yield* isTooYoung(state, segment, settings, nowMs)) break;
      dirtyBytes += segment.sizeBytes;
      if (settings.maxCompactionLagMs < Number.MAX_SAFE_INTEGER) {
        oldestMs = Math.min(oldestMs, yield* firstTimestampOf(segment));
      }
    }
    endOffset = segmentEnd;
  }
  const dirtyRatio = dirtyBytes === 0 ? 0 : dirtyBytes / (cleanBytes + dirtyBytes);
  const isOverdue = nowMs - oldestMs > settings.maxCompactionLagMs;
  const isDue = dirtyBytes > 0 && (isOverdue || dirtyRatio > settings.minCleanableDirtyRatio);
  return { firstDirtyOffset, endOffset, dirtyRatio, isDue };
}

/** Applies `min.compaction.lag.ms` to the latest record timestamp, or else the last write time. */
function* isTooYoung(
  state: LogState,
  segment: Segment,
  { minCompactionLagMs }: CompactionSettings,
  nowMs: number,
): Routine<boolean> {
  if (minCompactionLagMs <= 0) return false;
  if (segment.maxTimestamp === undefined) yield* indexesOf(state, segment);
  const { maxTimestamp = -1 } = segment;
  const latestMs = maxTimestamp >= 0 ? maxTimestamp : segment.lastAppendedMs;
  return latestMs > nowMs - minCompactionLagMs;
}

/** Returns the first batch's timestamp, or `Infinity` if it has no timestamp. */
function* firstTimestampOf(segment: Segment): Routine<number> {
  const timestamp = segment.firstTimestamp ?? (yield* segment.loadFirstTimestamp());
  return timestamp > 0 ? timestamp : Infinity;
}
