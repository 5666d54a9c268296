// The producer states of a log and their snapshot files: which snapshot to begin with, replaying the
// batches after it, writing new ones and removing those of no more use.

import type { Routine } from "../runtime/routine.ts";
import { walkBatches } from "./batch-scan.ts";
import { batchInfoAt } from "./batch-info.ts";
import { readSmallFile, unlinkIfThere, writeDerivedFile } from "./disk-steps.ts";
import type { LogState } from "./log-state.ts";
import { markerOf } from "./log-transactions.ts";
import { SNAPSHOT_BYTES_MAX } from "./producer-snapshot.ts";
import { SMALL_SEGMENT_BYTES } from "./segment.ts";

/** Four batches of each producer that a snapshot may hold. */
const EARLIER_BYTES_MAX = 3 * SNAPSHOT_BYTES_MAX;

/** The newest is what a start begins with; the others are there in case it is damaged. */
const SNAPSHOTS_KEPT = 3;
/** Of those that a start after a crash can begin with: the checkpoint file may be of a segment earlier. */
const SETTLED_KEPT = 2;

/**
 * Makes the states those of offset `end`: the newest usable snapshot at or below it, and the batches
 * from there on. Says which snapshots were no use.
 */
export function* loadProducers(state: LogState, end: number, nowMs: number): Routine<string[]> {
  const unusable = yield* loadSnapshot(state, end, nowMs);
  yield* replayProducers(state, end, nowMs);
  return unusable;
}

/** The newest usable snapshot at or below `atMost`; empty states from the log's start without one. */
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
    yield* forgetSnapshots(state, (each) => each === offset);
  }
  state.producers.clear(Math.max(state.logStartOffset, state.segments[0]?.baseOffset ?? 0));
  return unusable;
}

function* loadEarlierBatches(state: LogState, offset: number, snapshot: Uint8Array): Routine<void> {
  if (!state.earlierBatches.has(offset)) return;
  const bytes = yield* readSmallFile(state.earlierBatchesPath(offset), EARLIER_BYTES_MAX);
  if (bytes !== null) state.producers.loadEarlier(bytes, snapshot);
}

/** Tells the states of the batches up to `end` that they do not know of. Headers only. */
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
 * Writes the states as they are, unless that has been done. Its checksum tells whether it is whole. `isSegmentEnd`: the
 * next batch goes to another segment.
 */
export function* takeSnapshot(state: LogState, isSegmentEnd = false): Routine<void> {
  const offset = state.producers.endOffset;
  const isEmpty = offset === state.segments[0]?.baseOffset;
  // One that was taken before the segment ended may do without earlier batches that are needed now.
  const isComplete = !isSegmentEnd || state.earlierBatches.has(offset);
  if (isEmpty || (state.snapshots.at(-1) === offset && isComplete)) return;
  yield* forgetSnapshots(state, (each) => each >= offset);
  const snapshot = state.producers.snapshot();
  // Before the snapshot that it belongs to: where that is there, this one is as well.
  if (isSegmentEnd || !areReadAnyway(state)) yield* writeEarlierBatches(state, offset, snapshot);
  yield* writeDerivedFile(state.snapshotPath(offset), snapshot);
  state.snapshots.push(offset);
  const kept = [...settledSnapshots(state), ...state.snapshots.slice(-SNAPSHOTS_KEPT)];
  yield* forgetSnapshots(state, (each) => !kept.includes(each));
}

/**
 * A start after a crash reads the segment with the recovery point again, often from its first batch on. Later snapshots
 * are no use then, and with no other one it would read the whole log.
 */
function settledSnapshots({ snapshots, segments, recoveryPoint }: LogState): number[] {
  const start = segments.findLast(({ baseOffset }) => baseOffset <= recoveryPoint)?.baseOffset ?? 0;
  return snapshots.filter((offset) => offset <= start).slice(-SETTLED_KEPT);
}

/**
 * Whether every start that begins with a snapshot of this moment reads all batches that are remembered: small
 * segments are read whole, and after a crash so is the one that the snapshot lies in. It then recalls them, and a
 * thousand small logs are stopped and started without a file more each.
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
  state.earlierBatches.add(offset);
  yield* writeDerivedFile(state.earlierBatchesPath(offset), bytes);
}

/** Removes snapshot files. True when there were any. */
export function* forgetSnapshots(
  state: LogState,
  isForgotten: (offset: number) => boolean,
): Routine<boolean> {
  const forgotten = state.snapshots.filter(isForgotten);
  if (forgotten.length === 0) return false;
  state.snapshots = state.snapshots.filter((offset) => !isForgotten(offset));
  for (const offset of forgotten) {
    yield* unlinkIfThere(state.snapshotPath(offset));
    if (!state.earlierBatches.delete(offset)) continue;
    yield* unlinkIfThere(state.earlierBatchesPath(offset));
  }
  return true;
}
