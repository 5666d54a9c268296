// Truncates a log's tail, restarts a log at another offset, and advances the log start offset.
//
// A crash after any step leaves a valid log. Segments are deleted newest first, and derived files
// are deleted before the bytes that they describe.

import { assert } from "../../../protocol/src/base/assert.ts";
import { failure, need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import {
  batchSizeOf,
  lastOffsetOf,
  latestTimestampOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { walkBatches } from "./batch-scan.ts";
import { unlinkIfThere } from "../disk-steps.ts";
import {
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from "../file-names.ts";
import { indexesOf } from "../indexes/segment-indexes.ts";
import type { LogState } from "./state.ts";
import { syncNames } from "./state.ts";
import { forgetSnapshots, loadProducers } from "../producers/snapshots.ts";
import { removeBelowStart } from "./retention.ts";
import { abortedIn } from "../producers/aborted-transactions.ts";
import { writeEpochs } from "./sync.ts";
import { Segment } from "./segment.ts";

/**
 * Removes every batch that contains `offset` or follows it. The log then ends at `offset`, or
 * earlier if `offset` was inside a batch.
 */
export function* truncateTo(state: LogState, offset: number, nowMs: number): Routine<void> {
  if (offset >= state.logEndOffset) return;
  const index = state.segmentAt(offset);
  if (index < 0) return yield* truncateFully(state, offset, nowMs);
  const segment = state.segments[index]!;
  const cut = yield* placeOf(state, segment, offset);
  const indexes = yield* indexesOf(state, segment);
  const aborted = yield* abortedIn(state, segment);
  yield* forgetDerived(state, segment, offset);
  yield* unlinkSegments(state, index + 1);
  const path = segment.path(LOG_SUFFIX);
  yield* disk("truncate", { path, size: cut.position });
  // Sync before appending again, so that a crash can't mix old and new bytes.
  yield* disk("datasync", { path });

  indexes.offsets.truncateTo(cut.nextOffset);
  indexes.times.truncateTo(cut.nextOffset);
  state.forget(segment);
  segment.takeIndexes(indexes);
  segment.sizeBytes = cut.position;
  segment.syncedBytes = cut.position;
  segment.trustedTo = Math.min(segment.trustedTo, cut.position);
  segment.trustedFrom = Math.min(segment.trustedFrom, segment.trustedTo);
  aborted?.truncateTo(cut.nextOffset);
  segment.aborted = aborted ?? undefined;
  segment.isAbortedKnown = aborted !== null || cut.position === 0;
  if (cut.position === 0) segment.startIndexes();
  else yield* readTimesBehindIndex(state, segment);
  yield* endAt(state, cut.nextOffset, nowMs);
}

/** Removes all records. The next record gets `offset`. */
export function* truncateFully(state: LogState, offset: number, nowMs: number): Routine<void> {
  const first = state.segments[0]!;
  yield* forgetDerived(state, first, 0);
  yield* unlinkSegments(state, 1);
  const path = first.path(LOG_SUFFIX);
  if (first.baseOffset === offset) {
    yield* disk("truncate", { path, size: 0 });
    yield* disk("datasync", { path });
  } else {
    yield* disk("unlink", { path });
    yield* disk("create", {
      path: new Segment(state.directory, offset, 0, nowMs).path(LOG_SUFFIX),
    });
    yield* syncNames(state);
  }
  state.forget(first);
  const segment = new Segment(state.directory, offset, 0, nowMs);
  segment.startIndexes();
  segment.isAbortedKnown = true;
  state.segments = [segment];
  state.logStartOffset = offset;
  state.epochs.clear();
  state.transactionsFrom = Infinity;
  state.recoveryPoint = offset;
  yield* endAt(state, offset, nowMs);
}

/** Deletes the records below `offset`, and removes the segments that contain nothing else. */
export function* advanceLogStart(state: LogState, offset: number, nowMs: number): Routine<void> {
  if (offset <= state.logStartOffset) return;
  if (offset > state.logEndOffset)
    need(failure("refused", `offset ${offset} is above the log end offset`));
  state.logStartOffset = offset;
  state.epochs.truncateFromStart(offset);
  yield* removeBelowStart(state, nowMs);
}

/** Returns the position of the first batch that reaches `offset`, and the previous batch's end. */
function* placeOf(
  state: LogState,
  segment: Segment,
  offset: number,
): Routine<{ position: number; nextOffset: number }> {
  const { offsets } = yield* indexesOf(state, segment);
  // An index entry holds its batch's last offset, so a batch with an entry below `offset` stays.
  const slot = offsets.floor(offset - 1);
  let position = slot < 0 ? 0 : offsets.positionAt(slot);
  let nextOffset = segment.baseOffset;
  yield* walkBatches(segment, position, state.boundsOf(segment), (bytes, at, batchPosition) => {
    if (lastOffsetOf(bytes, at) >= offset) return "stop";
    position = batchPosition + batchSizeOf(bytes, at);
    nextOffset = lastOffsetOf(bytes, at) + 1;
  });
  return { position, nextOffset };
}

/** Deletes the index files and snapshots that describe the records about to be truncated. */
function* forgetDerived(state: LogState, segment: Segment, offset: number): Routine<void> {
  for (const suffix of [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]) {
    yield* unlinkIfThere(segment.path(suffix));
  }
  segment.entriesOnDisk = -1;
  segment.abortedOnDisk = -1;
  yield* forgetSnapshots(state, (each) => each > offset);
  yield* syncNames(state);
  state.hints.clear();
}

/** Deletes segments newest first, syncing after each, so that the log never has a hole. */
function* unlinkSegments(state: LogState, firstIndex: number): Routine<void> {
  while (state.segments.length > firstIndex) {
    const segment = state.active;
    for (const path of state.filesOf(segment)) yield* unlinkIfThere(path);
    yield* syncNames(state);
    state.forget(segment);
    state.segments = state.segments.slice(0, -1);
  }
}

/** Restores the max timestamp by scanning the few batches after the last index entry. */
function* readTimesBehindIndex(state: LogState, segment: Segment): Routine<void> {
  const { indexes } = segment;
  assert(indexes !== undefined, "a truncated segment must have its indexes in memory");
  const last = indexes.offsets.size - 1;
  const from = last < 0 ? 0 : indexes.offsets.positionAt(last);
  yield* walkBatches(segment, from, state.boundsOf(segment), (bytes, at, position) => {
    const lastOffset = lastOffsetOf(bytes, at);
    const maxTimestamp = latestTimestampOf(bytes, at);
    const { indexIntervalBytes } = state.settings;
    segment.indexBatch(
      position,
      batchSizeOf(bytes, at),
      lastOffset,
      maxTimestamp,
      indexIntervalBytes,
    );
  });
}

function* endAt(state: LogState, offset: number, nowMs: number): Routine<void> {
  state.cuts += 1;
  state.logEndOffset = offset;
  state.firstDirtyOffset = Math.min(state.firstDirtyOffset, offset);
  state.logStartOffset = Math.min(state.logStartOffset, offset);
  state.recoveryPoint = Math.min(state.recoveryPoint, offset);
  state.damaged = state.damaged.filter((range) => range.toOffset <= offset);
  if (offset <= state.unsureFrom) state.unsureFrom = Infinity;
  state.epochs.truncateFromEnd(offset);
  yield* loadProducers(state, offset, nowMs);
  yield* writeEpochs(state);
}
