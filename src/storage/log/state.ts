// The in-memory state of one open log. Operations such as append, truncate and recovery do their
// disk I/O in their own files, and report the result through the methods here. Nothing else can
// change the state, and none of these methods yields, so readers never see half of a change.

import { assert } from "../../../protocol/src/base/assert.ts";
import type { Fault } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk, SharedSignal } from "../../runtime/routine.ts";
import type { ScanBounds } from "./batch-scan.ts";
import {
  EARLIER_BATCHES_SUFFIX,
  LOG_SUFFIX,
  offsetFileName,
  SNAPSHOT_SUFFIX,
} from "../file-names.ts";
import { IndexCache } from "../indexes/index-cache.ts";
import type { EpochEntry } from "./leader-epochs.ts";
import { LeaderEpochCache } from "./leader-epochs.ts";
import type { DamagedRange, LogOptions, LogSettings } from "./types.ts";
import { ProducerStates } from "../producers/producer-states.ts";
import type { Segment, SegmentIndexes } from "./segment.ts";
import { ReadCrowd, ReadHints, SharedReads } from "./read-cache.ts";
import type { TransactionIndex } from "../indexes/transaction-index.ts";

/** Size of the private index caches of a log that isn't given shared ones. */
const OWN_INDEX_CACHE_BYTES = 2 * 1024 * 1024;

/** A `.deleted` file that can be unlinked at `dueMs`, once removal number `removal` is durable. */
type PendingDelete = { readonly path: string; readonly dueMs: number; readonly removal: number };

export class LogState {
  readonly directory: string;
  readonly topicId: string | null;
  readonly producers: ProducerStates;
  readonly unsyncedNames: UnsyncedNames;
  readonly indexCache: IndexCache;
  readonly abortedCache: IndexCache<TransactionIndex>;
  readonly sharedReads: SharedReads;
  readonly hints = new ReadHints();
  readonly readCrowd = new ReadCrowd();

  #settings: LogSettings;
  #segments: Segment[] = [];
  #pendingDeletes: PendingDelete[] = [];
  #layout = 0;
  #truncations = 0;
  #removals = 0;

  #logStartOffset = 0;
  #logEndOffset = 0;
  #recoveryPoint = 0;
  #firstDirtyOffset = 0;

  #epochs = new LeaderEpochCache();
  #epochsOnDisk: readonly EpochEntry[] | undefined;
  #snapshots: number[] = [];
  readonly #earlierBatches = new Set<number>();
  #transactionsFrom = Infinity;
  #transactionScan: SharedSignal | undefined;

  #failedSync: Fault | undefined;
  #hasGaps = false;
  #damaged: DamagedRange[] = [];
  #unsureFrom = Infinity;

  constructor(options: LogOptions) {
    this.directory = options.directory;
    this.topicId = options.topicId;
    this.#settings = options.settings;
    this.producers = new ProducerStates(options.settings.producerIdExpirationMs);
    this.unsyncedNames = new UnsyncedNames(options.directory);
    this.indexCache = options.indexCache ?? new IndexCache(OWN_INDEX_CACHE_BYTES);
    this.abortedCache = options.abortedCache ?? new IndexCache(OWN_INDEX_CACHE_BYTES);
    this.sharedReads = options.sharedReads ?? new SharedReads();
  }

  get settings(): LogSettings {
    return this.#settings;
  }

  reconfigure(settings: LogSettings): void {
    this.#settings = settings;
    this.producers.setExpiration(settings.producerIdExpirationMs);
  }

  path(name: string): string {
    return `${this.directory}/${name}`;
  }

  // ------------------------------------------------------------ segments

  /** Sorted by base offset. A roll appends to the array, and any other change replaces it. */
  get segments(): readonly Segment[] {
    return this.#segments;
  }

  /** Incremented when compaction moves batches, which invalidates known file positions. */
  get layout(): number {
    return this.#layout;
  }

  /** Incremented when the tail is truncated. */
  get truncations(): number {
    return this.#truncations;
  }

  /** Incremented when retention removes a segment. */
  get removals(): number {
    return this.#removals;
  }

  get pendingDeletes(): readonly PendingDelete[] {
    return this.#pendingDeletes;
  }

  get active(): Segment {
    const active = this.#segments.at(-1);
    assert(active !== undefined, `the log in ${this.directory} has no segment`);
    return active;
  }

  get sizeBytes(): number {
    let bytes = 0;
    for (const segment of this.#segments) bytes += segment.sizeBytes;
    return bytes;
  }

  /** Returns the index of the last segment whose base offset is at most `offset`, or -1. */
  segmentAt(offset: number): number {
    let low = 0;
    let high = this.#segments.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#segments[middle]!.baseOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Returns the exclusive end offset of the segment at `index`. */
  endOf(index: number): number {
    return this.#segments[index + 1]?.baseOffset ?? this.#logEndOffset;
  }

  boundsOf(segment: Segment): ScanBounds {
    const next = this.#segments[this.#segments.indexOf(segment) + 1];
    const isKnown = next !== undefined && next.baseOffset > segment.baseOffset;
    return {
      endOffset: isKnown ? next.baseOffset : Infinity,
      nextPath: isKnown ? next.path(LOG_SUFFIX) : null,
      mayHaveGaps: this.#hasGaps || this.#settings.cleanupPolicy.includes("compact"),
      isKnownEnd: (offset) => offset === this.#logEndOffset || this.#snapshots.includes(offset),
      epochs: this.#epochs,
      settledEnd: Infinity,
    };
  }

  /** Makes `segment` the active segment. */
  addSegment(segment: Segment): void {
    this.#segments.push(segment);
  }

  /** Resets the log to one empty segment. */
  restartWith(segment: Segment): void {
    this.#segments = [segment];
    this.#logStartOffset = segment.baseOffset;
    this.#logEndOffset = segment.baseOffset;
    this.#recoveryPoint = segment.baseOffset;
    this.#epochs.clear();
    this.#transactionsFrom = Infinity;
  }

  /** Drops all but the first `count` segments. */
  truncateSegments(count: number): void {
    this.#segments = this.#segments.slice(0, count);
  }

  /** Drops the oldest segment and returns it. The caller marks its files for deletion. */
  removeOldestSegment(): Segment {
    const segment = this.#segments[0]!;
    this.#segments = this.#segments.slice(1);
    this.#removals += 1;
    this.advanceLogStart(this.#segments[0]!.baseOffset);
    this.evict(segment);
    this.#damaged = this.#damaged.filter((range) => range.path !== segment.path(LOG_SUFFIX));
    this.unsyncedNames.noteRemoved();
    return segment;
  }

  /** Replaces consecutive segments with their compacted version. */
  replaceSegments(old: readonly Segment[], cleaned: Segment): void {
    const at = this.#segments.indexOf(old[0]!);
    this.#segments = this.#segments.toSpliced(at, old.length, cleaned);
    for (const segment of old) {
      segment.markReplaced();
      this.evict(segment);
    }
    this.hints.clear();
    this.noteLayoutChanged();
  }

  noteLayoutChanged(): void {
    this.#layout += 1;
  }

  /** Moves a closed segment's indexes into the shared cache. */
  cacheIndexes(segment: Segment, indexes: SegmentIndexes): void {
    segment.releaseIndexes();
    this.indexCache.put(segment.path(LOG_SUFFIX), indexes);
  }

  /** Drops everything that's cached for a segment. */
  evict(segment: Segment): void {
    this.indexCache.drop(segment.path(LOG_SUFFIX));
    this.abortedCache.drop(segment.path(LOG_SUFFIX));
    this.sharedReads.drop(segment);
  }

  addPendingDelete(file: PendingDelete): void {
    this.#pendingDeletes.push(file);
  }

  removeDueDeletes(nowMs: number): void {
    this.#pendingDeletes = this.#pendingDeletes.filter(({ dueMs }) => dueMs > nowMs);
  }

  // ------------------------------------------------------------ offsets

  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  get logEndOffset(): number {
    return this.#logEndOffset;
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  /** Everything below this offset has been compacted. */
  get firstDirtyOffset(): number {
    return this.#firstDirtyOffset;
  }

  advanceLogStart(offset: number): void {
    this.#logStartOffset = Math.max(this.#logStartOffset, offset);
  }

  advanceLogEnd(offset: number): void {
    this.#logEndOffset = offset;
  }

  /** Stops at the log end offset, because the log may have been truncated during the sync. */
  advanceRecoveryPoint(offset: number): void {
    this.#recoveryPoint = Math.max(this.#recoveryPoint, Math.min(offset, this.#logEndOffset));
  }

  advanceFirstDirty(offset: number): void {
    this.#firstDirtyOffset = Math.max(this.#firstDirtyOffset, offset);
  }

  /** Records that the files now end at `offset`. The caller reloads the producer states. */
  truncateOffsets(offset: number): void {
    this.#truncations += 1;
    this.#logEndOffset = offset;
    this.#firstDirtyOffset = Math.min(this.#firstDirtyOffset, offset);
    this.#logStartOffset = Math.min(this.#logStartOffset, offset);
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
    this.#damaged = this.#damaged.filter((range) => range.toOffset <= offset);
    if (offset <= this.#unsureFrom) this.#unsureFrom = Infinity;
    this.#epochs.truncateFromEnd(offset);
  }

  /** Sets the end that recovery found, and clamps the checkpointed offsets to it. */
  setRecoveredEnd(endOffset: number, firstDirtyOffset: number): void {
    this.#logEndOffset = endOffset;
    this.#logStartOffset = Math.min(this.#logStartOffset, endOffset);
    this.#firstDirtyOffset = Math.min(firstDirtyOffset, endOffset);
  }

  finishRecovery(recoveryPoint: number, damaged: readonly DamagedRange[]): void {
    this.#recoveryPoint = Math.min(recoveryPoint, this.#logEndOffset);
    this.#damaged = [...damaged];
  }

  // ------------------------------------------------------------ epochs, snapshots, transactions

  get epochs(): LeaderEpochCache {
    return this.#epochs;
  }

  /** The content of `leader-epoch-checkpoint`, or undefined if it's missing or invalid. */
  get epochsOnDisk(): readonly EpochEntry[] | undefined {
    return this.#epochsOnDisk;
  }

  /** Offsets of the producer snapshots on disk, in ascending order. */
  get snapshots(): readonly number[] {
    return this.#snapshots;
  }

  /** Base offset of the first segment known to contain transactions, or `Infinity`. */
  get transactionsFrom(): number {
    return this.#transactionsFrom;
  }

  /** Set while a scan for aborted transactions is running. Fires when it ends. */
  get transactionScan(): SharedSignal | undefined {
    return this.#transactionScan;
  }

  loadEpochs(entries: readonly EpochEntry[]): void {
    this.#epochs = new LeaderEpochCache(entries);
    this.#epochsOnDisk = entries;
  }

  noteEpochsWritten(entries: readonly EpochEntry[]): void {
    this.#epochsOnDisk = entries;
  }

  snapshotPath(offset: number): string {
    return this.path(offsetFileName(offset, SNAPSHOT_SUFFIX));
  }

  addSnapshot(offset: number): void {
    this.#snapshots.push(offset);
  }

  removeSnapshots(offsets: readonly number[]): void {
    this.#snapshots = this.#snapshots.filter((offset) => !offsets.includes(offset));
  }

  earlierBatchesPath(offset: number): string {
    return this.path(offsetFileName(offset, EARLIER_BATCHES_SUFFIX));
  }

  /** Whether the snapshot at `offset` has a `.producers` file. */
  hasEarlierBatches(offset: number): boolean {
    return this.#earlierBatches.has(offset);
  }

  addEarlierBatches(offset: number): void {
    this.#earlierBatches.add(offset);
  }

  /** Returns true if the snapshot had a `.producers` file. */
  removeEarlierBatches(offset: number): boolean {
    return this.#earlierBatches.delete(offset);
  }

  noteTransactionsFrom(baseOffset: number): void {
    if (baseOffset < this.#transactionsFrom) this.#transactionsFrom = baseOffset;
  }

  startTransactionScan(): void {
    this.#transactionScan = new SharedSignal();
  }

  endTransactionScan(): void {
    const ended = this.#transactionScan;
    this.#transactionScan = undefined;
    ended?.fire();
  }

  // ------------------------------------------------------------ faults and damage

  /** Once set, the content on disk is unknown until the next startup rewrites the tail. */
  get failedSync(): Fault | undefined {
    return this.#failedSync;
  }

  get damaged(): readonly DamagedRange[] {
    return this.#damaged;
  }

  /** Offset of a gap that either a power failure or compaction caused, or `Infinity`. */
  get unsureFrom(): number {
    return this.#unsureFrom;
  }

  noteFailedSync(fault: Fault): void {
    this.#failedSync = fault;
  }

  /** Records that the log has offset gaps, whatever its current cleanup policy. */
  noteGaps(): void {
    this.#hasGaps = true;
  }

  damageAt(offset: number): DamagedRange | undefined {
    return this.#damaged.find((range) => range.fromOffset <= offset && offset < range.toOffset);
  }

  /** Adds a damaged range, merging it with a known one at the same file position. */
  noteDamage(range: DamagedRange): void {
    const known = this.#damaged.find(
      (other) => other.path === range.path && other.fromPosition === range.fromPosition,
    );
    const fromOffset = Math.min(range.fromOffset, known?.fromOffset ?? Infinity);
    this.#damaged = this.#damaged.filter((other) => other !== known);
    this.#damaged.push({ ...range, fromOffset });
  }

  markUnsureFrom(offset: number): void {
    this.#unsureFrom = Math.min(this.#unsureFrom, offset);
  }

  clearUnsure(): void {
    this.#unsureFrom = Infinity;
  }
}

/**
 * Tracks the segment creations and removals that a power failure could still undo, because the
 * directory hasn't been synced since. That sync is slow on a busy disk, so appends don't wait for
 * it: the log's owner runs it outside the write queue.
 *
 * At most one creation and one removal may be unsynced, or a power failure could leave a hole.
 */
class UnsyncedNames {
  readonly #directory: string;
  /** An object, so that `sync` can tell a new segment from an old one with the same offset. */
  #created: { readonly baseOffset: number } | undefined;
  #removals = 0;
  #syncedRemovals = 0;

  constructor(directory: string) {
    this.#directory = directory;
  }

  get any(): boolean {
    return this.#created !== undefined || this.hasRemoval;
  }

  /** Base offset of the segment whose name isn't durable yet, if any. */
  get createdOffset(): number | undefined {
    return this.#created?.baseOffset;
  }

  get hasRemoval(): boolean {
    return this.#removals > this.#syncedRemovals;
  }

  /** The number of the latest removal, for `isSynced`. */
  get lastRemoval(): number {
    return this.#removals;
  }

  isSynced(removal: number): boolean {
    return removal <= this.#syncedRemovals;
  }

  noteCreated(baseOffset: number): void {
    this.#created = { baseOffset };
  }

  noteRemoved(): void {
    this.#removals += 1;
  }

  /** Syncs the directory. Can run outside the write queue. */
  *sync(): Routine<void> {
    const created = this.#created;
    const removals = this.#removals;
    yield* disk("syncDirectory", { path: this.#directory });
    this.#syncedRemovals = Math.max(this.#syncedRemovals, removals);
    if (this.#created === created) this.#created = undefined;
  }
}
