// A partition's log on top of the Disk port: segments, indexes, leader epochs and producer states,
// in Kafka's file formats. This class is the interface for actors. The state is in log/state.ts,
// and the operations are in the folders next to this file.
//
// Only one routine may modify the log at a time, which the actor's write queue ensures. Reads can
// run concurrently. If a modifying routine fails with anything but ENOSPC, the state on disk is
// unknown and the log must not be written again.

import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../base/lease.ts";
import type { Routine } from "../runtime/routine.ts";
import type { BatchInfo } from "./batch-info.ts";
import { LOG_SUFFIX } from "./file-names.ts";
import type { Cleanable, CompactionSettings } from "./compaction/cleanable.ts";
import { cleanableOf } from "./compaction/cleanable.ts";
import type { CompactionOptions } from "./compaction/compaction.ts";
import { Compaction } from "./compaction/compaction.ts";
import type { LeaderEpochCache } from "./log/leader-epochs.ts";
import type { Batch, OnWritten } from "./log/append.ts";
import { appendBatches, rollIfOld } from "./log/append.ts";
import { createLog, openLog } from "./recovery/open.ts";
import { readBatches } from "./log/read.ts";
import type { LogState } from "./log/state.ts";

import { applyRetention, unlinkDue } from "./log/retention.ts";
import {
  checkpointLog,
  recordSynced,
  removeLog,
  syncLog,
  syncSegments,
  writeEpochs,
} from "./log/sync.ts";
import { abortedAmong } from "./producers/aborted-transactions.ts";
import { findMaxTimestamp, findTimestamp } from "./log/timestamps.ts";
import { advanceLogStart, truncateFully, truncateTo } from "./log/truncate.ts";
import type {
  DamagedRange,
  LogOptions,
  LogSettings,
  OffsetAtTime,
  OpenOptions,
  RecoveryReport,
} from "./log/types.ts";
import type { ProducerStates } from "./producers/producer-states.ts";
import type { AbortedTransaction } from "./indexes/transaction-index.ts";

export type { BatchInfo } from "./batch-info.ts";
export type { Cleanable, CompactionSettings } from "./compaction/cleanable.ts";
export type { Compaction, CompactionOptions, CompactionReport } from "./compaction/compaction.ts";
export type { CompactionLimits } from "./compaction/chunk-reader.ts";
export { batchInfoAt } from "./batch-info.ts";
export type { Batch } from "./log/append.ts";
export { removeLogDirectory, removeTopicDirectory } from "./log/sync.ts";
export type * from "./log/types.ts";

export class Log {
  private readonly state: LogState;

  private constructor(state: LogState) {
    this.state = state;
  }

  /** Creates an empty log. Its directory and files are durable when the routine returns. */
  static *create(options: LogOptions): Routine<Log> {
    return new Log(yield* createLog(options));
  }

  /**
   * Opens a log written by Gofka or Kafka. After an unclean shutdown, checks the tail and describes
   * the result in `report`. Bytes above `recoveryPoint` may not be durable yet.
   */
  static *open(options: OpenOptions): Routine<{ log: Log; report: RecoveryReport }> {
    const { state, report } = yield* openLog(options);
    return { log: new Log(state), report };
  }

  get directory(): string {
    return this.state.directory;
  }
  get logStartOffset(): number {
    return this.state.logStartOffset;
  }
  /** The offset that the next record will get. */
  get logEndOffset(): number {
    return this.state.logEndOffset;
  }
  /** Everything below this offset is durable, including derived files. */
  get recoveryPoint(): number {
    return this.state.recoveryPoint;
  }
  /** Everything below this offset has been compacted. */
  get firstDirtyOffset(): number {
    return this.state.firstDirtyOffset;
  }
  get activeBaseOffset(): number {
    return this.state.active.baseOffset;
  }
  get sizeBytes(): number {
    return this.state.sizeBytes;
  }
  get segmentCount(): number {
    return this.state.segments.length;
  }
  get settings(): LogSettings {
    return this.state.settings;
  }
  get epochs(): LeaderEpochCache {
    return this.state.epochs;
  }
  get producers(): ProducerStates {
    return this.state.producers;
  }
  /** The unreadable ranges found so far. */
  get damaged(): readonly DamagedRange[] {
    return this.state.damaged;
  }

  /** Offset from which this log may lack batches that other replicas have, or `Infinity`. */
  get unsureFrom(): number {
    return this.state.unsureFrom;
  }

  /** Accepts the log as complete. Call this when the replica becomes leader. */
  clearUnsure(): void {
    this.state.clearUnsure();
  }

  /** Path of the active segment, for the durability actor to sync. */
  activePath(): string {
    return this.state.active.path(LOG_SUFFIX);
  }

  /**
   * Appends a validated and stamped batch, rolling first if needed. ENOSPC leaves the log
   * unchanged.
   */
  append(bytes: Uint8Array, info: BatchInfo, nowMs: number): Routine<void> {
    return appendBatches(this.state, [{ bytes, info }], nowMs);
  }

  /**
   * Appends batches in order, with one write per segment. Batches written before a fault remain.
   */
  appendAll(batches: readonly Batch[], nowMs: number, onWritten?: OnWritten): Routine<void> {
    return appendBatches(this.state, batches, nowMs, onWritten);
  }

  /**
   * Returns whole batches below `end`, starting with the one that contains `offset`, up to
   * `maxBytes` or the end of a segment. With `wholeFirstBatch`, the first batch may exceed
   * `maxBytes`. The result is empty if there's nothing to read yet. Don't modify it:
   * other readers may share the buffer.
   *
   * Fails with `refused` if the offset is out of range, or `corrupt` if the batch is damaged.
   */
  read(offset: number, maxBytes: number, end: number, wholeFirstBatch: boolean): Routine<Lease> {
    return readBatches(this.state, { offset, maxBytes, end, wholeFirstBatch });
  }

  /** Returns the aborted transactions with records in `batches`, which were read from `offset`. */
  abortedAmong(offset: number, batches: Uint8Array): Routine<readonly AbortedTransaction[]> {
    return abortedAmong(this.state, offset, batches);
  }

  /** Returns the offset below which no transaction is undecided (KIP-98). */
  lastStableOffset(highWatermark: number): number {
    const { transactions } = this.state.producers;
    transactions.settle(highWatermark);
    return Math.max(this.logStartOffset, Math.min(transactions.firstOffset, highWatermark));
  }

  /** Returns the first record below `end` at or after `timestamp`, or null (KIP-79). */
  offsetForTimestamp(timestamp: Timestamp, end: number): Routine<OffsetAtTime | null> {
    return findTimestamp(this.state, timestamp, end);
  }

  /**
   * Returns the first record with the largest timestamp, or null if it isn't below `end` (KIP-734).
   */
  maxTimestamp(end: number): Routine<OffsetAtTime | null> {
    return findMaxTimestamp(this.state, end);
  }

  /** Deletes the records below `offset`. Fails with `refused` past the log end offset. */
  advanceLogStart(offset: number, nowMs: number): Routine<void> {
    return advanceLogStart(this.state, offset, nowMs);
  }

  /**
   * Durably removes every batch that contains `offset` or follows it. Before appending again, the
   * caller must lower the data directory's checkpoint to the new `recoveryPoint`.
   */
  truncateTo(offset: number, nowMs: number): Routine<void> {
    return truncateTo(this.state, offset, nowMs);
  }

  truncateFullyAndStartAt(offset: number, nowMs: number): Routine<void> {
    return truncateFully(this.state, offset, nowMs);
  }

  /** Removes up to `atMost` old segments by size, age and log start offset. Returns the count. */
  applyRetention(nowMs: number, highWatermark: number, atMost = Infinity): Routine<number> {
    return applyRetention(this.state, nowMs, highWatermark, atMost);
  }

  /**
   * Whether a power failure could still undo a roll or a segment removal. If so, call `syncNames`.
   */
  get hasUnsyncedNames(): boolean {
    return this.state.unsyncedNames.any;
  }

  /**
   * Offset from which a power failure could lose the segment file itself, even if its data is
   * synced.
   */
  get namedEnd(): number {
    return this.state.unsyncedNames.createdOffset ?? Infinity;
  }

  /** Syncs the directory. Can run outside the write queue. */
  syncNames(): Routine<void> {
    return this.state.unsyncedNames.sync();
  }

  /**
   * Returns the range that can be compacted now. Everything below `end` must be visible and
   * durable.
   */
  cleanable(settings: CompactionSettings, end: number, nowMs: number): Routine<Cleanable> {
    return cleanableOf(this.state, settings, end, nowMs);
  }

  /** Prepares a compaction. Only one may run at a time. */
  compaction(options: CompactionOptions): Compaction {
    return new Compaction(this.state, options);
  }

  /** Returns when the next deleted file can be unlinked, or null if no file is waiting. */
  nextUnlinkMs(): number | null {
    const { pendingDeletes } = this.state;
    return pendingDeletes.length === 0
      ? null
      : Math.min(...pendingDeletes.map(({ dueMs }) => dueMs));
  }

  /**
   * Unlinks the deleted files that are due, and returns the count. Can run outside the write queue.
   */
  unlinkDue(nowMs: number): Routine<number> {
    return unlinkDue(this.state, nowMs);
  }

  /** Rolls a new segment if the active one is older than `segment.ms`. */
  rollIfDue(nowMs: number): Routine<void> {
    return rollIfOld(this.state, nowMs);
  }

  /** Takes effect at the next append, roll or retention check. */
  reconfigure(settings: LogSettings): void {
    this.state.reconfigure(settings);
  }

  /** Writes the leader epochs if they've changed. Needed for an epoch that has no records. */
  writeEpochs(): Routine<void> {
    return writeEpochs(this.state);
  }

  /** Records that the caller has synced everything below `end`. */
  recordSynced(end: number): Routine<void> {
    return recordSynced(this.state, end);
  }

  /** Syncs all appended bytes without advancing the recovery point. */
  syncSegments(): Routine<void> {
    return syncSegments(this.state);
  }

  /** Syncs all appended bytes and advances the recovery point. */
  sync(): Routine<void> {
    return syncLog(this.state);
  }

  /**
   * Like `sync`, and also writes the indexes and a producer snapshot to speed up the next startup.
   */
  checkpoint(): Routine<void> {
    return checkpointLog(this.state);
  }

  /** Prepares for a clean start. The log must not be used afterward. */
  close(): Routine<void> {
    return checkpointLog(this.state);
  }

  /** Deletes the log's directory. */
  remove(): Routine<void> {
    return removeLog(this.state);
  }
}
