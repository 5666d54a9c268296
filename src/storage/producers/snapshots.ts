// Manages a log's producer snapshot files: loads the best one, replays the batches after it, writes
// new ones and deletes old ones.

import type { Routine } from "../../runtime/routine.ts";
import { walkBatches } from "../log/batch-scan.ts";
import { batchInfoAt } from "../batch-info.ts";
import { readSmallFile, unlinkIfThere, writeDerivedFile } from "../disk-steps.ts";
import type { LogState } from "../log/state.ts";
import { markerOf } from "./aborted-transactions.ts";
import { SNAPSHOT_BYTES_MAX } from "./snapshot-format.ts";
import { SMALL_SEGMENT_BYTES } from "../log/segment.ts";

/** Room for four earlier batches of every producer in a snapshot. */
const EARLIER_BYTES_MAX = 3 * SNAPSHOT_BYTES_MAX;

/** Startup uses the newest. The others are fallbacks in case it's corrupt. */
const SNAPSHOTS_KEPT = 3;
/** Snapshots kept for crash recovery. Two, because the checkpoint file may lag by a segment. */
const SETTLED_KEPT = 2;

/**
 * Rebuilds the producer states as of offset `end`, from the newest usable snapshot and the batches
 * after it. Returns the paths of unusable snapshots.
 */
export function* loadProducers(state: LogState, end: number, nowMs: number): Routine<string[]> {
  const unusable = yield* loadSnapshot(state, end, nowMs);
  yield* replayProducers(state, end, nowMs);
  return unusable;
}

/**
 * Loads the newest usable snapshot at or below `atMost`, or else resets to the log start offset.
 */
export function* loadSnapshot(state: LogState, atMost: number, nowMs: number): Routine<string[]> {
  const unusable: string[] = [];
  for (const offset of state.snapshots.filter((each) => each <= atMost).reverse()) {
    const path = state.snapshotPath(offset);
    const bytes = yield* readSmallFile(path, SNAPSHOT_BYTES_MAX);
    if (bytes !== null && state.producers.load(bytes, offset, nowMs).ok) {
      yield* loadEarlierBatches(state, offset, bytes);
      return unusable;
    }
    unusable.push(path);
    yield* deleteSnapshots(state, (each) => each === offset);
  }
  state.producers.clear(Math.max(state.logStartOffset, state.segments[0]?.baseOffset ?? 0));
  return unusable;
}

function* loadEarlierBatches(state: LogState, offset: number, snapshot: Uint8Array): Routine<void> {
  if (!state.hasEarlierBatches(offset)) return;
  const bytes = yield* readSmallFile(state.earlierBatchesPath(offset), EARLIER_BYTES_MAX);
  if (bytes !== null) state.producers.loadEarlier(bytes, snapshot);
}

/** Replays batch headers up to `end` into the producer states. */
export function* replayProducers(state: LogState, end: number, nowMs: number): Routine<void> {
  const { producers } = state;
  const from = producers.endOffset;
  for (let at = Math.max(state.segmentAt(from), 0); at < state.segments.length; at++) {
    const segment = state.segments[at]!;
    if (segment.baseOffset >= end || producers.endOffset >= end) break;
    yield* walkBatches(segment, 0, state.boundsOf(segment), (bytes, batchAt) => {
      const info = batchInfoAt(bytes, batchAt);
      if (info.lastOffset >= end) return "stop";
      if (info.baseOffset >= from) producers.update(info, nowMs, markerOf(info, bytes, batchAt));
      else producers.recall(info);
    });
  }
  producers.skipTo(end);
}

/**
 * Writes a snapshot of the current states, unless there already is one. It isn't synced, since its
 * CRC reveals a partial write. Set `isSegmentEnd` when rolling.
 */
export function* takeSnapshot(state: LogState, isSegmentEnd = false): Routine<void> {
  const offset = state.producers.endOffset;
  const isEmpty = offset === state.segments[0]?.baseOffset;
  // A snapshot taken before the roll may have omitted earlier batches that are needed now.
  const isComplete = !isSegmentEnd || state.hasEarlierBatches(offset);
  if (isEmpty || (state.snapshots.at(-1) === offset && isComplete)) return;
  yield* deleteSnapshots(state, (each) => each >= offset);
  const snapshot = state.producers.snapshot();
  // Write the companion file first, so that it exists whenever its snapshot does.
  if (isSegmentEnd || !areReadAnyway(state)) yield* writeEarlierBatches(state, offset, snapshot);
  yield* writeDerivedFile(state.snapshotPath(offset), snapshot);
  state.addSnapshot(offset);
  const kept = [...settledSnapshots(state), ...state.snapshots.slice(-SNAPSHOTS_KEPT)];
  yield* deleteSnapshots(state, (each) => !kept.includes(each));
}

/**
 * Crash recovery rescans the segment with the recovery point, often from its start, and can't use
 * later snapshots. Without an earlier one, it would have to read the whole log.
 */
function settledSnapshots({ snapshots, segments, recoveryPoint }: LogState): number[] {
  const start = segments.findLast(({ baseOffset }) => baseOffset <= recoveryPoint)?.baseOffset ?? 0;
  return snapshots.filter((offset) => offset <= start).slice(-SETTLED_KEPT);
}

/**
 * Whether a startup from this snapshot would reread all remembered batches anyway, because they're
 * all in a small active segment. Skipping the companion file then saves one file per log when
 * thousands of small logs stop and start.
 */
function areReadAnyway({ active, producers }: LogState): boolean {
  return (
    active.sizeBytes <= SMALL_SEGMENT_BYTES && producers.firstRemembered() >= active.baseOffset
  );
}

function* writeEarlierBatches(
  state: LogState,
  offset: number,
  snapshot: Uint8Array,
): Routine<void> {
  const bytes = state.producers.earlierBatches(snapshot);
  if (bytes === undefined) return;
  state.addEarlierBatches(offset);
  yield* writeDerivedFile(state.earlierBatchesPath(offset), bytes);
}

/** Deletes the matching snapshots. Returns true if there were any. */
export function* deleteSnapshots(
  state: LogState,
  shouldDelete: (offset: number) => boolean,
): Routine<boolean> {
  const deleted = state.snapshots.filter(shouldDelete);
  if (deleted.length === 0) return false;
  state.removeSnapshots(deleted);
  for (const offset of deleted) {
    yield* unlinkIfThere(state.snapshotPath(offset));
    if (!state.removeEarlierBatches(offset)) continue;
    yield* unlinkIfThere(state.earlierBatchesPath(offset));
  }
  return true;
}
