// Makes a log durable: syncs its segments, writes its derived files and advances the recovery
// point. Also deletes a log's directory in a crash-safe way.

import { need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import { replaceFile, unlinkIfThere } from "../disk-steps.ts";
import { DELETED_DIRECTORY_SUFFIX, LOG_SUFFIX, parentOf } from "../file-names.ts";
import { encodeLeaderEpochs, LEADER_EPOCH_FILE, LeaderEpochCache } from "./leader-epochs.ts";
import { writeIndexes } from "../indexes/segment-indexes.ts";
import type { LogState } from "./state.ts";
import { takeSnapshot } from "../producers/snapshots.ts";
import { writeAborted } from "../producers/aborted-transactions.ts";
import { markSuspectTail } from "../recovery/suspect-tail.ts";

const NAME_BYTES_MAX = 255;

/** Syncs every byte appended so far. */
export function* syncSegments(state: LogState): Routine<void> {
  // The kernel reports a failed sync only once, so a retry would falsely succeed.
  if (state.failedSync !== undefined) need(state.failedSync);
  for (const segment of state.segments) {
    const size = segment.sizeBytes;
    if (segment.syncedBytes >= size) continue;
    const synced = yield* tryDisk("datasync", { path: segment.path(LOG_SUFFIX) });
    if (!synced.ok) {
      if (synced.fault !== "ENOSPC") state.noteFailedSync(synced);
      yield* markSuspectTail(state.directory);
    }
    need(synced);
    segment.setSyncedBytes(size);
  }
  if (state.unsyncedNames.any) yield* state.unsyncedNames.sync();
}

/** Syncs the segments and advances the recovery point. */
export function* syncLog(state: LogState): Routine<void> {
  const end = state.logEndOffset;
  yield* syncSegments(state);
  // Recovery doesn't rebuild epochs below the recovery point.
  yield* writeEpochs(state);
  yield* writeAborted(state);

  state.advanceRecoveryPoint(end);
}

/**
 * Records that the caller has synced everything below `end`. Writes the derived files, then
 * advances the recovery point.
 */
export function* recordSynced(state: LogState, end: number): Routine<void> {
  state.segments.forEach((segment, at) => {
    if (state.endOf(at) <= end) segment.setSyncedBytes(segment.sizeBytes);
  });
  yield* writeEpochs(state);
  yield* writeAborted(state);
  state.advanceRecoveryPoint(end);
}

/**
 * Writes the epoch checkpoint if it changed. A new log start alone doesn't count: opening applies
 * it.
 */
export function* writeEpochs(state: LogState): Routine<void> {
  const { entries } = state.epochs;
  const known = new LeaderEpochCache(state.epochsOnDisk);
  known.truncateFromStart(state.logStartOffset);
  const onDisk = known.entries;
  const isSame =
    onDisk.length === entries.length &&
    onDisk.every(
      ({ epoch, startOffset }, at) =>
        entries[at]!.epoch === epoch && entries[at]!.startOffset === startOffset,
    );
  if (isSame) return;
  const written = [...entries];
  yield* replaceFile(state.path(LEADER_EPOCH_FILE), encodeLeaderEpochs(written));
  state.noteEpochsWritten(written);
}

/** Syncs, then writes the indexes and a snapshot for a fast startup if there's disk space. */
export function* checkpointLog(state: LogState): Routine<void> {
  yield* syncLog(state);
  const { active } = state;
  if (active.indexes !== undefined) {
    active.sealTimes();
    yield* attempt(writeIndexes(active, active.indexes));
  }
  yield* attempt(takeSnapshot(state));
}

/** Deletes the log. The directory is renamed first, so a crash can't leave a partial log behind. */
export function* removeLog(state: LogState): Routine<void> {
  for (const segment of state.segments) state.evict(segment);
  yield* removeTopicDirectory(state.directory, state.topicId);
}

/** Like `removeLog`, for a log that isn't open. The caller must have checked the topic ID. */
export function* removeTopicDirectory(directory: string, topicId: string | null): Routine<void> {
  const parent = parentOf(directory);
  const name = directory.slice(directory.lastIndexOf("/") + 1);
  const ending = `.${topicId ?? "gone"}${DELETED_DIRECTORY_SUFFIX}`;
  const doomed = `${parent}/${name.slice(0, NAME_BYTES_MAX - ending.length)}${ending}`;
  const renamed = yield* tryDisk("rename", { from: directory, to: doomed });
  if (renamed.ok) yield* disk("syncDirectory", { path: parent });
  yield* removeLogDirectory(renamed.ok ? doomed : directory);
  yield* disk("syncDirectory", { path: parent });
}

/** Deletes a directory recursively. Also used to finish interrupted `-delete` directories. */
export function* removeLogDirectory(directory: string): Routine<void> {
  for (const { name, isDirectory } of yield* disk("list", { path: directory })) {
    const path = `${directory}/${name}`;
    if (isDirectory) yield* removeLogDirectory(path);
    else yield* unlinkIfThere(path);
  }
  yield* disk("removeDirectory", { path: directory });
}
