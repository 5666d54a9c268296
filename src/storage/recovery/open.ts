// Creates or opens a log. After a clean shutdown, opening only checks the end of the last segment.
// After an unclean one, it checks everything from the recovery point on (recovery.ts).

import { failure, need } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk } from "../../runtime/routine.ts";
import {
  baseOffsetOf,
  lastOffsetOf,
  leaderEpochOf,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";
import { walkBatches } from "../log/batch-scan.ts";
import { writeDerivedFile } from "../disk-steps.ts";
import {
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  parentOf,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from "../file-names.ts";
import {
  decodeLeaderEpochs,
  LEADER_EPOCH_BYTES_MAX,
  LEADER_EPOCH_FILE,
} from "../log/leader-epochs.ts";
import type { LogFiles, SegmentFile } from "./directory-scan.ts";
import { scanDirectory } from "./directory-scan.ts";
import { readIndexes } from "../indexes/segment-indexes.ts";
import {
  deleteSnapshots,
  loadProducers,
  loadSnapshot,
  replayProducers,
} from "../producers/snapshots.ts";
import type { ScanStart } from "./recovery.ts";
import { Recovery } from "./recovery.ts";
import { LogState } from "../log/state.ts";
import { loadAborted } from "../producers/aborted-transactions.ts";
import type { LogOptions, OpenOptions, RecoveryReport } from "../log/types.ts";
import {
  decodePartitionMetadata,
  encodePartitionMetadata,
  PARTITION_METADATA_BYTES_MAX,
  PARTITION_METADATA_FILE,
} from "../data-directory/partition-directory.ts";
import { OFFSET_INDEX_ENTRY_BYTES } from "../indexes/offset-index.ts";
import { Segment, SMALL_SEGMENT_BYTES } from "../log/segment.ts";
import { SUSPECT_TAIL_FILE, rewriteTail } from "./suspect-tail.ts";
import { TIME_INDEX_ENTRY_BYTES } from "../indexes/time-index.ts";
import { TRANSACTION_INDEX_ENTRY_BYTES } from "../indexes/transaction-index.ts";

export type OpenedLog = { readonly state: LogState; readonly report: RecoveryReport };

/** Creates an empty log in a new directory, and syncs its file names. */
export function* createLog(options: LogOptions): Routine<LogState> {
  const state = new LogState(options);
  yield* disk("makeDirectory", { path: state.directory });
  yield* addFirstSegment(state, 0, options.nowMs);
  if (state.topicId !== null) yield* writeTopicId(state, state.topicId);
  yield* disk("syncDirectory", { path: state.directory });
  return state;
}

export function* openLog(options: OpenOptions): Routine<OpenedLog> {
  const state = new LogState(options);
  const files = yield* scanDirectory(state.directory, options.entries);
  yield* checkTopicId(state, files);
  for (const file of files.segments) state.addSegment(segmentOf(state, file, files, options.nowMs));
  for (const offset of files.snapshots) state.addSnapshot(offset);
  for (const offset of files.earlierBatches) state.addEarlierBatches(offset);
  if (state.segments.length === 0) {
    yield* addFirstSegment(state, options.logStartOffset, options.nowMs);
    yield* disk("syncDirectory", { path: state.directory });
  }
  const rebuiltFiles: string[] = [];
  const epochsFound = yield* loadEpochs(state, files, rebuiltFiles);
  const isSuspect = files.sizes.has(SUSPECT_TAIL_FILE);
  const trusting = isSuspect ? { ...options, cleanStart: false } : options;
  const recovery = new Recovery(state, trusting, rebuiltFiles);
  const start = yield* recover(state, trusting, recovery, epochsFound);
  const lacksMark = options.mayLackMark === true && options.recoveryPoint < state.logEndOffset;
  if (isSuspect || lacksMark) yield* rewriteTail(state, start);
  markLastNameUnsynced(state, options);
  return { state, report: settle(state, trusting, recovery) };
}

/** The process that created the last segment may have been killed before syncing its name. */
function markLastNameUnsynced({ segments, unsyncedNames }: LogState, options: OpenOptions): void {
  const { baseOffset, sizeBytes } = segments.at(-1)!;
  const isKnown = options.cleanStart ? sizeBytes > 0 : options.recoveryPoint > baseOffset;
  if (!isKnown) unsyncedNames.noteCreated(baseOffset);
}

function segmentOf(state: LogState, file: SegmentFile, files: LogFiles, nowMs: number): Segment {
  const { baseOffset, sizeBytes } = file;
  const segment = new Segment(state.directory, baseOffset, sizeBytes, nowMs);
  const offsetIndexBytes = files.sizes.get(offsetFileName(baseOffset, OFFSET_INDEX_SUFFIX)) ?? 0;
  const timeIndexBytes = files.sizes.get(offsetFileName(baseOffset, TIME_INDEX_SUFFIX)) ?? 0;
  segment.noteIndexesOnDisk(
    offsetIndexBytes / OFFSET_INDEX_ENTRY_BYTES + timeIndexBytes / TIME_INDEX_ENTRY_BYTES,
  );
  const transactionIndexBytes = files.sizes.get(
    offsetFileName(baseOffset, TRANSACTION_INDEX_SUFFIX),
  );
  if (transactionIndexBytes !== undefined) {
    segment.markAbortedKnown();
    segment.noteAbortedOnDisk(transactionIndexBytes / TRANSACTION_INDEX_ENTRY_BYTES);
    state.noteTransactionsFrom(baseOffset);
  }
  return segment;
}

function* recover(
  state: LogState,
  options: OpenOptions,
  recovery: Recovery,
  epochsFound: boolean,
): Routine<ScanStart> {
  const { cleanStart, nowMs } = options;
  state.advanceLogStart(Math.max(options.logStartOffset, state.segments[0]!.baseOffset));
  const start = yield* whereToStart(state, options, recovery, epochsFound);
  // The scan rebuilds the later epochs from the batches that actually survived.
  state.epochs.truncateFromEnd(start.offset);
  // After a clean shutdown, the newest snapshot matches the log's end. Otherwise it may include
  // lost batches, so only a snapshot within the synced part is safe.
  const snapshotMax = cleanStart ? Number.MAX_SAFE_INTEGER : start.offset;
  recovery.rebuiltFiles.push(...(yield* loadSnapshot(state, snapshotMax, nowMs)));
  if (state.producers.endOffset < start.offset) yield* replayProducers(state, start.offset, nowMs);
  yield* loadAborted(state.segments[start.index]!, state.producers.endOffset);
  yield* recovery.run(start);

  state.setRecoveredEnd(recovery.nextOffset, options.firstDirtyOffset ?? 0);
  if (yield* deleteSnapshots(state, (offset) => offset > state.logEndOffset)) {
    yield* disk("syncDirectory", { path: state.directory });
  }

  if (state.producers.endOffset > state.logEndOffset) {
    yield* loadProducers(state, state.logEndOffset, nowMs);
  }
  state.producers.skipTo(state.logEndOffset);
  if (recovery.epochsContradicted) yield* rebuildEpochs(state, recovery);
  state.epochs.truncateFromEnd(state.logEndOffset);
  state.epochs.truncateFromStart(state.logStartOffset);
  return start;
}

function settle(state: LogState, options: OpenOptions, recovery: Recovery): RecoveryReport {
  const { cleanStart, recoveryPoint } = options;
  const clamped = recoveryPoint > state.logEndOffset;
  const trusted = cleanStart && recovery.damaged.length === 0;
  state.finishRecovery(trusted ? state.logEndOffset : recoveryPoint, recovery.damaged);
  return {
    scannedBytes: recovery.scannedBytes,
    tornBytes: recovery.tornBytes,
    tornSegments: recovery.tornSegments,
    damaged: recovery.damaged,
    rebuiltFiles: recovery.rebuiltFiles,
    recoveryPointClamped: clamped,
  };
}

/** Syncs the parent first, so that a segment's existence implies that its directory is durable. */
function* addFirstSegment(state: LogState, baseOffset: number, nowMs: number): Routine<void> {
  yield* disk("syncDirectory", { path: parentOf(state.directory) });
  const segment = Segment.empty(state.directory, baseOffset, nowMs);
  yield* disk("create", { path: segment.path(LOG_SUFFIX) });
  state.restartWith(segment);
  state.producers.clear(baseOffset);
}

/** Refuses a directory that belongs to another topic with the same name. */
function* checkTopicId(state: LogState, files: LogFiles): Routine<void> {
  const { topicId } = state;
  if (topicId === null) return;
  const size = files.sizes.get(PARTITION_METADATA_FILE) ?? 0;
  if (size > 0 && size <= PARTITION_METADATA_BYTES_MAX) {
    const path = state.path(PARTITION_METADATA_FILE);
    const bytes = yield* disk("read", { path, position: 0, length: size });
    const decoded = decodePartitionMetadata(bytes);
    if (decoded.ok && decoded.value.topicId === topicId) return;
    if (decoded.ok) {
      const { topicId: found } = decoded.value;
      need(
        failure(
          "refused",
          `${state.directory} belongs to another topic of this name: its topic id is ${found}, not ${topicId}`,
        ),
      );
    }
  }
  // Best effort, so that the log opens on a full disk too.
  yield* attempt(writeTopicId(state, topicId));
}

/**
 * Syncs the file. If a power failure lost the ID but kept the records, a new topic with the same
 * name would adopt them.
 */
function* writeTopicId(state: LogState, topicId: string): Routine<void> {
  const path = state.path(PARTITION_METADATA_FILE);
  yield* writeDerivedFile(path, encodePartitionMetadata({ topicId }));
  yield* disk("datasync", { path });
}

/** Returns false if the checkpoint is missing or invalid, so the epochs must be rebuilt. */
function* loadEpochs(state: LogState, files: LogFiles, rebuiltFiles: string[]): Routine<boolean> {
  const size = files.sizes.get(LEADER_EPOCH_FILE);
  const path = state.path(LEADER_EPOCH_FILE);
  if (size !== undefined && size <= LEADER_EPOCH_BYTES_MAX) {
    const bytes = yield* disk("read", { path, position: 0, length: size });
    const decoded = decodeLeaderEpochs(bytes);
    if (decoded.ok) {
      state.loadEpochs(decoded.value);
      return true;
    }
  }
  if (state.sizeBytes === 0) return true;
  if (size !== undefined) rebuiltFiles.push(path);
  return false;
}

function* rebuildEpochs(state: LogState, recovery: Recovery): Routine<void> {
  recovery.rebuiltFiles.push(state.path(LEADER_EPOCH_FILE));
  state.epochs.clear();
  for (const segment of state.segments) {
    yield* walkBatches(segment, 0, state.boundsOf(segment), (bytes, at) => {
      const epoch = leaderEpochOf(bytes, at);
      if (epoch > state.epochs.latestEpoch) state.epochs.assign(epoch, baseOffsetOf(bytes, at));
    });
  }
}

/** Returns the first batch that recovery has to check. */
function* whereToStart(
  state: LogState,
  options: OpenOptions,
  recovery: Recovery,
  epochsFound: boolean,
): Routine<ScanStart> {
  const { segments } = state;
  if (!epochsFound) return startOf(segments[0]!, 0);
  const { cleanStart, recoveryPoint } = options;
  const index = cleanStart ? segments.length - 1 : Math.max(0, state.segmentAt(recoveryPoint));
  const segment = segments[index]!;
  const offsetMax = cleanStart ? Number.MAX_SAFE_INTEGER : recoveryPoint;
  const isWorthwhile = segment.sizeBytes > SMALL_SEGMENT_BYTES && offsetMax > segment.baseOffset;
  const byIndex = isWorthwhile ? yield* startByIndex(segment, index, offsetMax) : null;
  if (byIndex !== null) return byIndex;
  if (isWorthwhile && cleanStart) recovery.rebuiltFiles.push(segment.path(OFFSET_INDEX_SUFFIX));
  return startOf(segment, index);
}

function startOf(segment: Segment, index: number): ScanStart {
  return { index, position: 0, offset: segment.baseOffset };
}

/**
 * Returns the last indexed batch below `offsetMax` and loads the segment's indexes up to it.
 * Returns null if the index files are unusable.
 */
function* startByIndex(
  segment: Segment,
  index: number,
  offsetMax: number,
): Routine<ScanStart | null> {
  const indexes = yield* readIndexes(segment);
  if (indexes === null) return null;
  const { offsets, times } = indexes;
  // Start below `offsetMax` to rule out a snapshot taken there, which may lack earlier batches.
  const slot = offsets.floor(offsetMax - 1);
  if (slot < 0 || times.size === 0) return null;
  const lastOffset = offsets.offsetAt(slot);
  const position = offsets.positionAt(slot);
  const path = segment.path(LOG_SUFFIX);
  const header = yield* disk("read", { path, position, length: recordsAt });
  if (header.length < recordsAt || lastOffsetOf(header) !== lastOffset) return null;
  offsets.truncateTo(lastOffset + 1);
  times.truncateTo(lastOffset + 1);
  segment.takeIndexes(indexes);
  return { index, position, offset: baseOffsetOf(header) };
}
