// One segment of a log: a file of record batches and its in-memory state (Kafka's `LogSegment`).
// Only the last segment is active. It receives the appends, and its indexes are always in memory.

import { maxTimestampOf, recordsAt } from "../../../protocol/src/kafka/record-batch.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import { LOG_SUFFIX, offsetFileName, SEGMENT_SUFFIXES } from "../file-names.ts";
import {
  OFFSET_INDEX_ENTRY_BYTES,
  OffsetIndex,
  RELATIVE_OFFSET_MAX,
} from "../indexes/offset-index.ts";
import { TIME_INDEX_ENTRY_BYTES, TimeIndex } from "../indexes/time-index.ts";
import type { AbortedTransaction } from "../indexes/transaction-index.ts";
import { TransactionIndex } from "../indexes/transaction-index.ts";

/** At startup, a last segment up to this size is scanned in full, without its index files. */
export const SMALL_SEGMENT_BYTES = 256 * 1024;

export type SegmentIndexes = { readonly offsets: OffsetIndex; readonly times: TimeIndex };

type SegmentLimits = { readonly segmentBytes: number; readonly segmentIndexBytes: number };

export class Segment {
  readonly directory: string;
  readonly baseOffset: number;
  /** Wall-clock time. Used for `segment.ms` if the records have no timestamps. */
  readonly createdMs: number;

  #swapSuffix = "";
  /** Cached, because every append and read needs it. */
  #logPath: string | undefined;
  #isReplaced = false;

  #sizeBytes: number;
  #syncedBytes: number;
  #lastAppendedMs: number;
  #hasUnsyncedTruncation = false;
  /** This process has written or validated the bytes in `[trustedFrom, trustedTo)`. */
  #trustedFrom: number;
  #trustedTo: number;

  #indexes: SegmentIndexes | undefined;
  #entriesOnDisk = -1;
  #bytesSinceEntry = 0;
  #indexWriters = 0;
  #firstTimestamp: number | undefined;
  #maxTimestamp: Timestamp | undefined;
  /** Last offset of the batch with the max timestamp. */
  #maxTimestampOffset: number;

  #isAbortedKnown = false;
  #aborted: TransactionIndex | undefined;
  #abortedOnDisk = -1;

  constructor(directory: string, baseOffset: number, sizeBytes: number, nowMs: number) {
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.createdMs = nowMs;
    this.#sizeBytes = sizeBytes;
    this.#syncedBytes = sizeBytes;
    this.#lastAppendedMs = nowMs;
    this.#trustedFrom = sizeBytes;
    this.#trustedTo = sizeBytes;
    this.#maxTimestampOffset = baseOffset;
  }

  /** Returns a new segment that's ready for appends. The caller creates its file. */
  static empty(directory: string, baseOffset: number, nowMs: number): Segment {
    const segment = new Segment(directory, baseOffset, 0, nowMs);
    segment.startIndexes();
    segment.markAbortedKnown();
    return segment;
  }

  // ------------------------------------------------------------ file names

  /** Appended to the log file's name while compaction swaps this segment in. */
  get swapSuffix(): string {
    return this.#swapSuffix;
  }

  /** Whether compaction has replaced this segment. Its path may now name a different file. */
  get isReplaced(): boolean {
    return this.#isReplaced;
  }

  path(suffix: string): string {
    if (suffix !== LOG_SUFFIX) return this.#pathOf(suffix);
    return (this.#logPath ??= this.#pathOf(LOG_SUFFIX) + this.#swapSuffix);
  }

  /** Returns the paths of all files that the segment can have. Only the log file must exist. */
  allPaths(): string[] {
    return SEGMENT_SUFFIXES.map((suffix) => this.path(suffix));
  }

  setSwapSuffix(suffix: string): void {
    this.#swapSuffix = suffix;
    this.#logPath = undefined;
  }

  markReplaced(): void {
    this.#isReplaced = true;
  }

  #pathOf(suffix: string): string {
    return `${this.directory}/${offsetFileName(this.baseOffset, suffix)}`;
  }

  // ------------------------------------------------------------ bytes

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Bytes known to be on disk. */
  get syncedBytes(): number {
    return this.#syncedBytes;
  }

  get lastAppendedMs(): number {
    return this.#lastAppendedMs;
  }

  /** Whether a failed write was truncated, and nothing has been written or synced since. */
  get hasUnsyncedTruncation(): boolean {
    return this.#hasUnsyncedTruncation;
  }

  grow(bytes: number): void {
    this.#sizeBytes += bytes;
    this.#entriesOnDisk = -1;
  }

  /** Records that this process wrote everything from `position` on. */
  noteWritten(position: number, nowMs: number): void {
    this.#hasUnsyncedTruncation = false;
    this.trust(position, this.#sizeBytes);
    this.#lastAppendedMs = nowMs;
  }

  setUnsyncedTruncation(isUnsynced: boolean): void {
    this.#hasUnsyncedTruncation = isUnsynced;
  }

  setSyncedBytes(bytes: number): void {
    this.#syncedBytes = bytes;
  }

  /** Records that the file has been truncated to `sizeBytes`. */
  truncateTo(sizeBytes: number): void {
    this.#sizeBytes = sizeBytes;
    this.#syncedBytes = Math.min(this.#syncedBytes, sizeBytes);
    this.#trustedTo = Math.min(this.#trustedTo, sizeBytes);
    this.#trustedFrom = Math.min(this.#trustedFrom, this.#trustedTo);
  }

  /** Marks `[from, to)` as validated. Of two ranges that don't touch, only the longer is kept. */
  trust(from: number, to: number): void {
    if (from <= this.#trustedTo && to >= this.#trustedFrom) {
      this.#trustedFrom = Math.min(this.#trustedFrom, from);
      this.#trustedTo = Math.max(this.#trustedTo, to);
    } else if (to - from > this.#trustedTo - this.#trustedFrom) {
      this.#trustedFrom = from;
      this.#trustedTo = to;
    }
  }

  isTrusted(from: number, to: number): boolean {
    return from >= this.#trustedFrom && to <= this.#trustedTo;
  }

  /** Whether the batch would exceed the segment's size, offset range or index size. */
  isFullFor(lastOffset: number, sizeBytes: number, limits: SegmentLimits): boolean {
    if (lastOffset - this.baseOffset > RELATIVE_OFFSET_MAX) return true;
    if (this.#sizeBytes === 0) return false;
    if (this.#sizeBytes > limits.segmentBytes - sizeBytes) return true;
    if (this.#indexes === undefined) return false;
    const { offsets, times } = this.#indexes;
    return (
      offsets.size >= Math.floor(limits.segmentIndexBytes / OFFSET_INDEX_ENTRY_BYTES) ||
      // Leave one entry for the max timestamp, which is added when the segment closes.
      times.size >= Math.floor(limits.segmentIndexBytes / TIME_INDEX_ENTRY_BYTES) - 1
    );
  }

  // ------------------------------------------------------------ offset and time indexes

  /** Always set for the active segment, and for others only while they're being built. */
  get indexes(): SegmentIndexes | undefined {
    return this.#indexes;
  }

  /** Total entries in both index files, or -1 if the files may be stale. */
  get entriesOnDisk(): number {
    return this.#entriesOnDisk;
  }

  /** Max timestamp of the first batch, where `segment.ms` starts. Undefined until it's loaded. */
  get firstTimestamp(): number | undefined {
    return this.#firstTimestamp;
  }

  /** -1 if no record has a timestamp. Undefined until it's loaded. */
  get maxTimestamp(): Timestamp | undefined {
    return this.#maxTimestamp;
  }

  /** Whether a reader is writing rebuilt index files. Compaction must not swap meanwhile. */
  get isWritingIndexes(): boolean {
    return this.#indexWriters > 0;
  }

  /** Resets the indexes to empty. */
  startIndexes(): SegmentIndexes {
    this.#indexes = {
      offsets: new OffsetIndex(this.baseOffset),
      times: new TimeIndex(this.baseOffset),
    };
    this.#bytesSinceEntry = 0;
    this.#maxTimestamp = -1;
    this.#maxTimestampOffset = this.baseOffset;
    this.#firstTimestamp = undefined;
    return this.#indexes;
  }

  /** Installs indexes that cover a prefix of the segment. Add the rest with `indexBatch`. */
  takeIndexes(indexes: SegmentIndexes): void {
    this.#indexes = indexes;
    this.#bytesSinceEntry = 0;
    this.#maxTimestamp = indexes.times.lastTimestamp;
    this.#maxTimestampOffset = indexes.times.lastOffset;
  }

  releaseIndexes(): void {
    this.#indexes = undefined;
  }

  /** Indexes the next batch, which starts at `position`. */
  indexBatch(
    position: number,
    sizeBytes: number,
    lastOffset: number,
    maxTimestamp: Timestamp,
    intervalBytes: number,
  ): void {
    if (position === 0) this.#firstTimestamp = Number(maxTimestamp);
    if (this.#maxTimestamp === undefined || maxTimestamp > this.#maxTimestamp) {
      this.#maxTimestamp = maxTimestamp;
      this.#maxTimestampOffset = lastOffset;
    }
    if (this.#bytesSinceEntry > intervalBytes && this.#indexes !== undefined) {
      this.#indexes.offsets.append(lastOffset, position);
      this.#indexes.times.append(this.#maxTimestamp, this.#maxTimestampOffset);
      this.#bytesSinceEntry = 0;
    }
    this.#bytesSinceEntry += sizeBytes;
  }

  /** Adds the max timestamp to the time index. Call this before writing the index files. */
  sealTimes(): void {
    if (this.#maxTimestamp === undefined) return;
    this.#indexes?.times.append(this.#maxTimestamp, this.#maxTimestampOffset);
  }

  noteIndexesOnDisk(entries: number): void {
    this.#entriesOnDisk = entries;
  }

  markIndexFilesStale(): void {
    this.#entriesOnDisk = -1;
  }

  startIndexWrite(): void {
    this.#indexWriters += 1;
  }

  endIndexWrite(): void {
    this.#indexWriters -= 1;
  }

  setMaxTimestamp(timestamp: Timestamp | undefined): void {
    this.#maxTimestamp = timestamp;
  }

  /** Needed for a segment whose first batch this process didn't write or scan. */
  *loadFirstTimestamp(): Routine<number> {
    const path = this.path(LOG_SUFFIX);
    const header = yield* disk("read", { path, position: 0, length: recordsAt });
    this.#firstTimestamp = header.length < recordsAt ? -1 : Number(maxTimestampOf(header));
    return this.#firstTimestamp;
  }

  /** Returns the segment's age for `segment.ms`, as of a batch with this timestamp. */
  ageMs(timestamp: number, nowMs: number): number {
    const first = this.#firstTimestamp ?? -1;
    return first >= 0 ? timestamp - first : nowMs - this.createdMs;
  }

  // ------------------------------------------------------------ aborted transactions

  /** Whether `aborted` or the `.txnindex` file lists all of the segment's aborted transactions. */
  get isAbortedKnown(): boolean {
    return this.#isAbortedKnown;
  }

  /** Held while the segment is active or its file is stale. Undefined if empty or only on disk. */
  get aborted(): TransactionIndex | undefined {
    return this.#aborted;
  }

  /** Entries in the `.txnindex` file, or -1 if it's missing or stale. */
  get abortedOnDisk(): number {
    return this.#abortedOnDisk;
  }

  addAborted(entry: AbortedTransaction): void {
    (this.#aborted ??= new TransactionIndex()).append(entry);
  }

  /** Replaces the in-memory index. */
  setAborted(index: TransactionIndex | undefined): void {
    this.#aborted = index;
  }

  markAbortedKnown(isKnown = true): void {
    this.#isAbortedKnown = isKnown;
  }

  noteAbortedOnDisk(entries: number): void {
    this.#abortedOnDisk = entries;
  }

  markAbortedFileStale(): void {
    this.#abortedOnDisk = -1;
  }

  /** Installs a complete index that hasn't been written to disk. */
  resetAborted(index?: TransactionIndex): void {
    this.#aborted = index;
    this.#isAbortedKnown = true;
    this.#abortedOnDisk = -1;
  }
}
