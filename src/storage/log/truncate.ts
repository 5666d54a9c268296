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
import { deleteSnapshots, loadProducers } from "../producers/snapshots.ts";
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
  const end = yield* findTruncationPoint(state, segment, offset);
  const indexes = yield* indexesOf(state, segment);
  const aborted = yield* abortedIn(state, segment);
  yield* deleteDerivedFiles(state, segment, offset);
  yield* unlinkSegments(state, index + 1);
  const path = segment.path(LOG_SUFFIX);
  yield* disk("truncate", { path, size: end.position });
  // Sync before appending again, so that a crash can't mix old and new bytes.
  yield* disk("datasync", { path });

  indexes.offsets.truncateTo(end.nextOffset);
  indexes.times.truncateTo(end.nextOffset);
  state.evict(segment);
  segment.takeIndexes(indexes);
  segment.truncateTo(end.position);
  segment.setSyncedBytes(end.position);
  aborted?.truncateTo(end.nextOffset);
  segment.setAborted(aborted ?? undefined);
  segment.markAbortedKnown(aborted !== null || end.position === 0);
  if (end.position === 0) segment.startIndexes();
  else yield* indexRemainingBatches(state, segment);
  yield* finishTruncation(state, end.nextOffset, nowMs);
}

/** Removes all records. The next record gets `offset`. */
export function* truncateFully(state: LogState, offset: number, nowMs: number): Routine<void> {
  const first = state.segments[0]!;
  yield* deleteDerivedFiles(state, first, 0);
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
    yield* state.unsyncedNames.sync();
  }
  state.evict(first);
  state.restartWith(Segment.empty(state.directory, offset, nowMs));
  yield* finishTruncation(state, offset, nowMs);
}

/** Deletes the records below `offset`, and removes the segments that contain nothing else. */
export function* advanceLogStart(state: LogState, offset: number, nowMs: number): Routine<void> {
  if (offset <= state.logStartOffset) return;
  if (offset > state.logEndOffset)
    need(failure("refused", `offset ${offset} is above the log end offset`));
  state.advanceLogStart(offset);
  state.epochs.truncateFromStart(offset);
  yield* removeBelowStart(state, nowMs);
}

/** Returns the position of the first batch that reaches `offset`, and the previous batch's end. */
function* findTruncationPoint(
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
function* deleteDerivedFiles(state: LogState, segment: Segment, offset: number): Routine<void> {
  for (const suffix of [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]) {
    yield* unlinkIfThere(segment.path(suffix));
  }
  segment.markIndexFilesStale();
  segment.markAbortedFileStale();
  yield* deleteSnapshots(state, (each) => each > offset);
  yield* state.unsyncedNames.sync();
  state.hints.clear();
}

/** Deletes segments newest first, syncing after each, so that the log never has a hole. */
function* unlinkSegments(state: LogState, firstIndex: number): Routine<void> {
  while (state.segments.length > firstIndex) {
    const segment = state.active;
    for (const path of segment.allPaths()) yield* unlinkIfThere(path);
    yield* state.unsyncedNames.sync();
    state.evict(segment);
    state.truncateSegments(state.segments.length - 1);
  }
}

/** Restores the max timestamp by scanning the few batches after the last index entry. */
function* indexRemainingBatches(state: LogState, segment: Segment): Routine<void> {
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

function* finishTruncation(state: LogState, offset: number, nowMs: number): Routine<void> {
  state.truncateOffsets(offset);
  yield* loadProducers(state, offset, nowMs);
  yield* writeEpochs(state);
}
