// Looks up records by timestamp (KIP-79, KIP-734). Finds the segment by its largest timestamp, the
// batch through the time index, and the record by scanning the batch. With LogAppendTime, all
// records in a batch share one timestamp.

import type { Routine } from "../../runtime/routine.ts";
import { need } from "../../../protocol/src/base/outcome.ts";
import { attempt, disk } from "../../runtime/routine.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import {
  batchSizeOf,
  firstRecordSince,
  lastOffsetOf,
  leaderEpochOf,
  latestTimestampOf,
  maxTimestampOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { walkBatches } from "./batch-scan.ts";
import { LOG_SUFFIX } from "../file-names.ts";
import { indexesOf } from "../indexes/segment-indexes.ts";
import type { LogState } from "./state.ts";
import type { OffsetAtTime } from "./types.ts";
import type { Segment } from "./segment.ts";

/** Old segments rarely change, so this many restarts indicate a bug. */
const ATTEMPTS_MAX = 8;

/** Returns the first record at or after `timestamp`, if it's below `end`. */
export function findTimestamp(
  state: LogState,
  timestamp: Timestamp,
  end: number,
): Routine<OffsetAtTime | null> {
  return retryIfChanged(state, () => firstNotBefore(state, timestamp, end));
}

/** Returns the first record with the largest timestamp, if it's below `end`. */
export function findMaxTimestamp(state: LogState, end: number): Routine<OffsetAtTime | null> {
  return retryIfChanged(state, () => firstOfLatest(state, end));
}

/** Retries a lookup if compaction or retention changed the segments under it. */
function* retryIfChanged<T>(state: LogState, look: () => Routine<T>): Routine<T> {
  for (let attempts = 1; ; attempts++) {
    const { layout, removals } = state;
    const found = yield* attempt(look());
    const isGone = !found.ok && found.fault === "ENOENT" && removals !== state.removals;
    const isUnchanged = layout === state.layout && !isGone;
    if (isUnchanged || attempts === ATTEMPTS_MAX) return need(found);
  }
}

function* firstNotBefore(
  state: LogState,
  timestamp: Timestamp,
  end: number,
): Routine<OffsetAtTime | null> {
  // Iterate over a copy, since the list can change meanwhile.
  for (const segment of [...state.segments]) {
    if (segment.baseOffset >= end) break;
    if ((yield* maxTimestampIn(state, segment)) < timestamp) continue;
    const found = yield* findInSegment(state, segment, timestamp);
    if (found !== null) return found.offset < end ? found : null;
  }
  return null;
}

function* firstOfLatest(state: LogState, end: number): Routine<OffsetAtTime | null> {
  let latest: Segment[] = [];
  let timestamp: Timestamp = -1;
  for (const segment of [...state.segments]) {
    if (segment.baseOffset >= end) break;
    const hasDeletedRecords = segment.baseOffset < state.logStartOffset;
    const inSegment = hasDeletedRecords
      ? yield* maxTimestampFromStart(state, segment)
      : yield* maxTimestampIn(state, segment);
    if (inSegment > timestamp) latest = [];
    if (inSegment < timestamp || inSegment === -1) continue;
    timestamp = inSegment;
    latest.push(segment);
  }
  // Try each in turn, since a header's max timestamp may not match any of its records.
  for (const segment of latest) {
    const found = yield* findInSegment(state, segment, timestamp);
    if (found !== null) return found.offset < end ? found : null;
  }
  return null;
}

function* maxTimestampIn(state: LogState, segment: Segment): Routine<Timestamp> {
  if (segment.maxTimestamp === undefined) yield* indexesOf(state, segment);
  return segment.maxTimestamp ?? -1;
}

/** Ignores records below the log start offset, which the index still includes. */
function* maxTimestampFromStart(state: LogState, segment: Segment): Routine<Timestamp> {
  const { logStartOffset } = state;
  const { offsets } = yield* indexesOf(state, segment);
  const from = offsets.positionBefore(logStartOffset);
  let largest: Timestamp = -1;
  yield* walkBatches(segment, from, state.boundsOf(segment), (bytes, at) => {
    if (lastOffsetOf(bytes, at) < logStartOffset) return;
    const latest = latestTimestampOf(bytes, at);
    if (latest > largest) largest = latest;
  });
  return largest;
}

function* findInSegment(
  state: LogState,
  segment: Segment,
  timestamp: Timestamp,
): Routine<OffsetAtTime | null> {
  const { logStartOffset } = state;
  const { offsets, times } = yield* indexesOf(state, segment);
  const path = segment.path(LOG_SUFFIX);
  let position = offsets.positionBefore(Math.max(times.offsetBefore(timestamp), logStartOffset));
  for (;;) {
    let batch = { position: -1, size: 0 };
    const visit = (bytes: Uint8Array, at: number, batchPosition: number): "stop" | void => {
      const isEarlier = lastOffsetOf(bytes, at) < logStartOffset;
      if (isEarlier || maxTimestampOf(bytes, at) < timestamp) return;
      batch = { position: batchPosition, size: batchSizeOf(bytes, at) };
      return "stop";
    };
    yield* walkBatches(segment, position, state.boundsOf(segment), visit);
    if (batch.position < 0) return null;
    const bytes = yield* disk("read", { path, position: batch.position, length: batch.size });
    const found = firstRecordSince(bytes, timestamp, logStartOffset);
    if (found !== undefined) return { ...found, leaderEpoch: leaderEpochOf(bytes) };
    position = batch.position + batch.size;
  }
}
