// Checks the tail of a log batch by batch, starting from the last point known to be on disk. An
// invalid batch is one of two things:
//
// - Torn: it's at or after the recovery point, and either nothing valid follows or it looks like a
//   write that never reached the disk. It was never acknowledged as durable, so the log is
//   truncated there. With replicas, anything invalid at or after the recovery point is torn.
// - Damaged: it's below the recovery point, or valid batches follow, or it's the last batch and
//   only a few bytes are wrong. The bytes are kept but never served, and the log continues after
//   them.
//
// A power failure can also lose the end of one segment and keep the next. The log is then truncated
// there, unless it may have gaps: Kafka's compaction leaves the same pattern, and the later
// segments may be the only copy. In that case the offset is only recorded, and a follower refetches
// from it.

import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk } from "../../runtime/routine.ts";
import {
  lastOffsetDeltaOf,
  latestTimestampOf,
  recordCountOf,
  recordsAt,
} from "../../../protocol/src/kafka/record-batch.ts";
import { batchInfoAt } from "../batch-info.ts";
import { findBatch, scanBatches } from "../log/batch-scan.ts";
import { unlinkIfThere } from "../disk-steps.ts";
import {
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  SEGMENT_SUFFIXES,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from "../file-names.ts";
import { LeaderEpochCache } from "../log/leader-epochs.ts";
import { writeIndexes } from "../indexes/segment-indexes.ts";
import type { LogState } from "../log/state.ts";
import { noteBatch } from "../producers/aborted-transactions.ts";
import type { DamagedRange } from "../log/types.ts";
import { looksCorrupted, looksUnwritten } from "./lost-write.ts";
import { endOfOldFormat, isOldFormatAt, OLD_FORMAT_REASON } from "./old-format.ts";
import { Segment } from "../log/segment.ts";

/** Bytes to examine when telling a lost write from corruption. */
const LOOK_BYTES_MAX = 1024 * 1024;

export type ScanStart = {
  /** Index into `state.segments`. */
  readonly index: number;
  readonly position: number;
  /** Offset of the first record at that position, and the lower bound for all later batches. */
  readonly offset: number;
};

export type RecoveryOptions = {
  /** According to the checkpoint, everything below this offset was synced. */
  readonly recoveryPoint: number;
  readonly cleanStart: boolean;
  readonly hasCopies?: boolean;
  readonly nowMs: number;
};

export class Recovery {
  scannedBytes = 0;
  tornBytes = 0;
  tornSegments = 0;
  readonly damaged: DamagedRange[] = [];
  readonly rebuiltFiles: string[];
  /**
   * Set if a batch has a lower epoch than the checkpoint says, so the checkpoint is from another
   * log.
   */
  epochsContradicted = false;
  /** The offset after the last batch scanned so far. */
  nextOffset = 0;

  private readonly state: LogState;
  private readonly options: RecoveryOptions;
  /** The checkpoint's epochs, including those of the batches being rescanned. */
  private readonly knownEpochs: LeaderEpochCache;
  private epoch = -1;
  /**
   * Whether the current segment has transactional batches that the producer snapshot already
   * covers.
   */
  private hasSkippedTransactions = false;

  /** `state.epochs` must still hold the checkpoint's entries. */
  constructor(state: LogState, options: RecoveryOptions, rebuiltFiles: string[]) {
    this.state = state;
    this.rebuiltFiles = rebuiltFiles;
    this.options = options;
    this.knownEpochs = new LeaderEpochCache(state.epochs.entries);
  }

  /** Scans to the end of the log and leaves the last segment ready for appends. */
  *run(start: ScanStart): Routine<void> {
    const { segments } = this.state;
    this.nextOffset = start.offset;
    for (let index = start.index; index < segments.length; index++) {
      const segment = segments[index]!;
      const isFirst = index === start.index;
      if (!isFirst && this.endedTooEarly(segment)) {
        if (!this.state.boundsOf(segment).mayHaveGaps) {
          yield* this.truncate(index - 1, segments[index - 1]!.sizeBytes);
          break;
        }
        this.state.markUnsureFrom(this.nextOffset);
      }
      this.nextOffset = Math.max(this.nextOffset, segment.baseOffset);
      const from = isFirst ? start.position : 0;
      this.hasSkippedTransactions = false;
      const isTruncated = yield* this.walk(index, from);
      if (from === 0 && !this.hasSkippedTransactions) segment.markAbortedKnown();
      if (isTruncated) break;
    }
    yield* this.closeScanned(start.index);
  }

  /** Whether there's a gap before this segment that isn't known to have been synced. */
  private endedTooEarly(segment: Segment): boolean {
    const { cleanStart, recoveryPoint } = this.options;
    return !cleanStart && segment.baseOffset > this.nextOffset && this.nextOffset >= recoveryPoint;
  }

  /** Scans one segment, skipping damaged ranges. Returns true if it truncated the log. */
  private *walk(index: number, from: number): Routine<boolean> {
    const segment = this.state.segments[index]!;
    if (from === 0) segment.startIndexes();
    if (from === 0 && this.state.producers.endOffset <= segment.baseOffset) segment.resetAborted();
    if (!this.options.cleanStart) {
      segment.setSyncedBytes(from);
      segment.markIndexFilesStale();
    }
    let position = from;
    while (position < segment.sizeBytes) {
      const bad = yield* this.scan(segment, position);
      if (bad >= segment.sizeBytes) return false;
      const next = yield* findBatch({
        path: segment.path(LOG_SUFFIX),
        from: bad + 1,
        to: segment.sizeBytes,
        leastOffset: this.nextOffset,
        leastEpoch: this.epoch,
      });
      const isOld = yield* isOldFormatAt(segment.path(LOG_SUFFIX), bad, segment.sizeBytes);
      if (!isOld && (yield* this.isTorn(index, bad, next !== null))) {
        yield* this.truncate(index, bad);
        return true;
      }
      yield* this.noteDamage(index, bad, next, isOld);
      if (next === null) return false;
      position = next.position;
    }
    return false;
  }

  /** Returns the position of the first invalid batch. */
  private *scan(segment: Segment, from: number): Routine<number> {
    const { state } = this;
    const { cleanStart, recoveryPoint } = this.options;
    const settledEnd = cleanStart ? Infinity : recoveryPoint;
    const known = state.boundsOf(segment);
    const isKnownEnd = (offset: number): boolean =>
      offset === recoveryPoint || known.isKnownEnd(offset);
    const scan = {
      path: segment.path(LOG_SUFFIX),
      from,
      to: segment.sizeBytes,
      leastOffset: this.nextOffset,
      leastEpoch: this.epoch,
      bounds: { ...known, epochs: this.knownEpochs, settledEnd, isKnownEnd },
      checkCrc: true,
    };
    const result = yield* scanBatches(scan, (bytes, at, position) => {
      const info = batchInfoAt(bytes, at);
      const { sizeBytes, lastOffset, leaderEpoch } = info;
      const maxTimestamp = latestTimestampOf(bytes, at);
      const { indexIntervalBytes } = state.settings;
      segment.indexBatch(position, sizeBytes, lastOffset, maxTimestamp, indexIntervalBytes);
      if (leaderEpoch > state.epochs.latestEpoch) state.epochs.assign(leaderEpoch, info.baseOffset);
      else if (leaderEpoch < state.epochs.latestEpoch) this.epochsContradicted = true;
      if (info.baseOffset >= state.producers.endOffset) {
        noteBatch(state, segment, info, bytes, at, this.options.nowMs);
      } else {
        state.producers.recall(info);
        this.hasSkippedTransactions ||= info.isTransactional;
      }
    });
    if (!this.options.cleanStart) this.scannedBytes += result.position - from;
    segment.trust(from, result.position);
    if (result.hasGaps) state.noteGaps();
    this.nextOffset = result.nextOffset;
    this.epoch = result.epoch;
    return result.position;
  }

  /** `batchFollows` says whether a valid batch follows in the same segment. */
  private *isTorn(index: number, position: number, batchFollows: boolean): Routine<boolean> {
    const { recoveryPoint, cleanStart, hasCopies } = this.options;
    // A clean shutdown syncs every byte, so it leaves no torn writes.
    if (cleanStart || this.nextOffset < recoveryPoint) return false;
    if (hasCopies === true) return true;
    const isLast = !batchFollows && !(yield* this.batchFollowsIn(index + 1));
    const segment = this.state.segments[index]!;
    const length = Math.min(LOOK_BYTES_MAX, segment.sizeBytes - position);
    const path = segment.path(LOG_SUFFIX);
    const bytes = yield* disk("read", { path, position, length });
    const isFileEnd = !batchFollows && position + length === segment.sizeBytes;
    const suspect = { bytes, position, baseOffset: this.nextOffset, isFileEnd };
    return isLast ? !looksCorrupted(suspect) : looksUnwritten(suspect);
  }

  private *batchFollowsIn(firstIndex: number): Routine<boolean> {
    for (const segment of this.state.segments.slice(firstIndex)) {
      const found = yield* findBatch({
        path: segment.path(LOG_SUFFIX),
        from: 0,
        to: segment.sizeBytes,
        leastOffset: this.nextOffset,
        leastEpoch: this.epoch,
      });
      if (found !== null) return true;
    }
    return false;
  }

  private *noteDamage(
    index: number,
    position: number,
    next: { position: number; baseOffset: number } | null,
    isOld: boolean,
  ): Routine<void> {
    const { state } = this;
    const segment = state.segments[index]!;
    const behind = next?.baseOffset ?? state.segments[index + 1]?.baseOffset;
    const toOffset =
      behind ??
      (isOld
        ? Math.max(
            this.nextOffset,
            yield* endOfOldFormat(segment.path(LOG_SUFFIX), position, segment.sizeBytes),
          )
        : yield* this.knownEnd(segment, position));
    const range: DamagedRange = {
      fromOffset: this.nextOffset,
      toOffset,
      path: segment.path(LOG_SUFFIX),
      fromPosition: position,
      toPosition: next?.position ?? segment.sizeBytes,
      reason: isOld ? OLD_FORMAT_REASON : "a record batch is damaged or incomplete",
    };
    this.damaged.push(range);
    this.nextOffset = toOffset;
    if (next === null && index === state.segments.length - 1) yield* this.rollAfterDamage(toOffset);
  }

  /** Returns an offset past all the damaged records, so that no offset is assigned twice. */
  private *knownEnd(segment: Segment, position: number): Routine<number> {
    const { recoveryPoint, cleanStart } = this.options;
    const lastSnapshot = cleanStart ? (this.state.snapshots.at(-1) ?? 0) : 0;
    const path = segment.path(LOG_SUFFIX);
    const header = yield* disk("read", { path, position, length: recordsAt });
    const isThere = header.length === recordsAt;
    // Either field may be corrupt. Take the larger, since skipping offsets is harmless.
    const records = isThere ? Math.max(1, recordCountOf(header), lastOffsetDeltaOf(header) + 1) : 1;
    return Math.max(recoveryPoint, lastSnapshot, this.nextOffset + records);
  }

  /** Starts a new segment, because the last one ends in damaged bytes that must be preserved. */
  private *rollAfterDamage(offset: number): Routine<void> {
    const { state } = this;
    const segment = new Segment(state.directory, offset, 0, this.options.nowMs);
    yield* disk("create", { path: segment.path(LOG_SUFFIX) });
    yield* disk("syncDirectory", { path: state.directory });
    state.addSegment(segment);
  }

  /** Truncates the log at `position` in this segment. Later segments are deleted newest first. */
  private *truncate(index: number, position: number): Routine<void> {
    const { state } = this;
    const segment = state.segments[index]!;
    const later = state.segments.slice(index + 1);
    for (const gone of later.toReversed()) {
      this.tornBytes += gone.sizeBytes;
      this.tornSegments += 1;
      for (const suffix of SEGMENT_SUFFIXES) yield* unlinkIfThere(gone.path(suffix));
    }
    // Stale index entries would point into the batches that replace the truncated ones.
    for (const suffix of [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]) {
      yield* unlinkIfThere(segment.path(suffix));
    }
    yield* disk("syncDirectory", { path: state.directory });
    segment.markIndexFilesStale();
    segment.markAbortedFileStale();
    if (position < segment.sizeBytes) {
      this.tornBytes += segment.sizeBytes - position;
      const path = segment.path(LOG_SUFFIX);
      yield* disk("truncate", { path, size: position });
      yield* disk("datasync", { path });
      segment.truncateTo(position);
    }
    state.truncateSegments(index + 1);
  }

  /** Writes and caches the indexes of the scanned segments, except the active one. */
  private *closeScanned(firstIndex: number): Routine<void> {
    const { state } = this;
    for (const segment of state.segments.slice(firstIndex, -1)) {
      const { indexes } = segment;
      if (indexes === undefined) continue;
      segment.sealTimes();
      // The index files may predate the last batches. Best effort, so that a full disk still opens.
      yield* attempt(writeIndexes(segment, indexes));
      state.cacheIndexes(segment, indexes);
    }
    if (state.active.indexes === undefined) state.active.startIndexes();
  }
}
