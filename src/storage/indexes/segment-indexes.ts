// Loads and writes a segment's offset and time indexes. Tries memory, the cache and the index
// files, in that order, and finally rebuilds them from the segment.

import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk } from "../../runtime/routine.ts";
import {
  batchSizeOf,
  lastOffsetOf,
  latestTimestampOf,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";
import { walkBatches } from "../log/batch-scan.ts";
import { readSmallFile, writeDerivedFile } from "../disk-steps.ts";
import { LOG_SUFFIX, OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX } from "../file-names.ts";
import type { LogState } from "../log/state.ts";
import { decodeOffsetIndex } from "./offset-index.ts";
import type { SegmentIndexes } from "../log/segment.ts";
import { Segment } from "../log/segment.ts";
import { decodeTimeIndex } from "./time-index.ts";

/**
 * Well above the 10 MiB default of `segment.index.bytes`, since older settings may have been
 * higher.
 */
const INDEX_FILE_BYTES_MAX = 64 * 1024 * 1024;

export function* indexesOf(state: LogState, segment: Segment): Routine<SegmentIndexes> {
  const inMemory = segment.indexes ?? state.indexCache.get(segment.path(LOG_SUFFIX));
  if (inMemory !== undefined) return inMemory;
  const onDisk = yield* readIndexes(segment);
  const indexes =
    onDisk !== null && (yield* isRightFor(segment, onDisk))
      ? onDisk
      : yield* rebuildIndexes(state, segment);
  // Compaction replaced the segment meanwhile. The caller notices and retries.
  if (segment.isReplaced) return indexes;
  state.indexCache.put(segment.path(LOG_SUFFIX), indexes);
  segment.setMaxTimestamp(segment.maxTimestamp ?? indexes.times.lastTimestamp);
  return indexes;
}

/** Returns null if either file is missing or invalid. */
export function* readIndexes(segment: Segment): Routine<SegmentIndexes | null> {
  const offsetBytes = yield* readSmallFile(segment.path(OFFSET_INDEX_SUFFIX), INDEX_FILE_BYTES_MAX);
  const timeBytes = yield* readSmallFile(segment.path(TIME_INDEX_SUFFIX), INDEX_FILE_BYTES_MAX);
  if (offsetBytes === null || timeBytes === null) return null;
  const offsets = decodeOffsetIndex(segment.baseOffset, offsetBytes, segment.sizeBytes);
  const times = decodeTimeIndex(segment.baseOffset, timeBytes);
  return offsets === null || times === null ? null : { offsets, times };
}

/**
 * A well-formed index may still belong to another file, so check the batch that its last entry
 * points to. An empty time index for a non-empty segment is also rejected. That's only legitimate
 * if no record has a timestamp, and then the rebuild is an acceptable cost.
 */
function* isRightFor(segment: Segment, { offsets, times }: SegmentIndexes): Routine<boolean> {
  if (segment.sizeBytes > 0 && times.size === 0) return false;
  if (offsets.size === 0) return true;
  const last = offsets.size - 1;
  return yield* isEntryRight(segment, offsets.positionAt(last), offsets.offsetAt(last));
}

function* isEntryRight(segment: Segment, position: number, lastOffset: number): Routine<boolean> {
  const path = segment.path(LOG_SUFFIX);
  const header = yield* disk("read", { path, position, length: recordsAt });
  return header.length === recordsAt && lastOffsetOf(header) === lastOffset;
}

/** Rebuilds the indexes from the segment's batch headers, skipping damaged ranges. */
function* rebuildIndexes(state: LogState, segment: Segment): Routine<SegmentIndexes> {
  const { directory, baseOffset, sizeBytes: to } = segment;
  // Build on a copy, since other readers may ask for the segment's indexes meanwhile.
  const draft = new Segment(directory, baseOffset, to, segment.createdMs);
  const indexes = draft.startIndexes();
  yield* walkBatches(draft, 0, state.boundsOf(segment), (bytes, at, position) => {
    const { indexIntervalBytes } = state.settings;
    const lastOffset = lastOffsetOf(bytes, at);
    const maxTimestamp = latestTimestampOf(bytes, at);
    draft.indexBatch(
      position,
      batchSizeOf(bytes, at),
      lastOffset,
      maxTimestamp,
      indexIntervalBytes,
    );
  });
  draft.sealTimes();
  if (segment.isReplaced) return indexes;
  segment.setMaxTimestamp(draft.maxTimestamp);
  segment.markIndexFilesStale();
  segment.startIndexWrite();
  // A full disk must not block reads, so the indexes stay in memory if the write fails.
  yield* attempt(writeIndexes(segment, indexes));
  segment.endIndexWrite();
  return indexes;
}

/** Writes both index files if they've changed since the last write. */
export function* writeIndexes(segment: Segment, { offsets, times }: SegmentIndexes): Routine<void> {
  const entries = offsets.size + times.size;
  if (segment.entriesOnDisk === entries) return;
  segment.markIndexFilesStale();
  yield* writeDerivedFile(segment.path(OFFSET_INDEX_SUFFIX), offsets.encode());
  yield* writeDerivedFile(segment.path(TIME_INDEX_SUFFIX), times.encode());
  segment.noteIndexesOnDisk(entries);
}
