// What a partition does now and then: retention, rolling by time, forgetting idle producers; and what
// it is told to: other settings, records to delete.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt } from "../../runtime/routine.ts";
import { brokerRef } from "../broker/messages.ts";
import {
  advanceRecoveryPoint,
  askForNames,
  askForSyncs,
  failPartition,
  noteFullSegments,
  settle,
  startFlushTimer,
  startRecoveryPointTimer,
  waitsForSync,
} from "./commit.ts";
import { isPassing } from "./device-faults.ts";
import { askForWatchesTurn, settleDeletions } from "./leader/progress.ts";
import { refusals } from "./refusals.ts";
import { takeRole } from "./role.ts";
import type { ArgsOf, PartitionState, ReplyOf } from "./state.ts";

const CHECKPOINT_TIMEOUT_MS = 30_000;
/** The wall clock says when, another one wakes us: should they disagree, not in a tight loop. */
const UNLINK_DELAY_MS_MIN = 1_000;
/** A retention check may read index files, so a round of thousands of partitions is spread over this time. */
const ROUND_MS_MAX = 5_000;

// ------------------------------------------------------------ timers

export function startTimers(p: PartitionState): void {
  startRetentionTimer(p);
  startProducerTimer(p);
  if (p.log.recoveryPoint < p.log.logEndOffset) startRecoveryPointTimer(p);
}

export function stopTimers(p: PartitionState): void {
  const names = [
    "retention",
    "producers",
    "flush",
    "unlink",
    "recoveryPoint",
    "isr",
    "transactions",
  ];
  for (const name of names) p.out.stopTimer(name);
}

/** The node checks all partitions in one round. A new partition waits for the next round, as in Kafka. */
function startRetentionTimer(p: PartitionState): void {
  const { firstMs, intervalMs } = p.settings.retentionChecks;
  const nowMs = p.environment.monotonicMs();
  const rounds = Math.max(0, Math.floor((nowMs - firstMs) / intervalMs) + 1);
  const fraction = p.environment.uint32() / 2 ** 32;
  const spreadMs = Math.min(ROUND_MS_MAX, intervalMs / 10) * fraction;
  const delayMs = firstMs + rounds * intervalMs + spreadMs - nowMs;
  p.out.startTimer("retention", delayMs, "retentionDue", {});
}

function startProducerTimer(p: PartitionState): void {
  const { producerIdExpirationCheckIntervalMs: delayMs } = p.settings;
  p.out.startTimer("producers", delayMs, "producerExpiryDue", {});
}

export function producerExpiryDue(p: PartitionState): void {
  if (p.phase !== "open") return;
  p.log.producers.removeExpired(p.environment.wallMs());
  startProducerTimer(p);
}

export function retentionDue(p: PartitionState): void {
  maintain(p, "retention", () => applyRetention(p));
  startRetentionTimer(p);
}

function* applyRetention(p: PartitionState): Routine<void> {
  const nowMs = p.environment.wallMs();
  const active = p.log.activePath();
  yield* p.log.rollIfDue(nowMs);
  // Nothing that is written will ask for it, and what is not on disk is not compacted.
  if (p.log.activePath() !== active) askForSyncs(p);
  // A pass of compaction whose segments are taken away has been for nothing.
  p.retentionWaits = p.isCompacting;
  if (p.retentionWaits) return;
  // One at a time: the next goes when the name of this one is gone from the disk, and batches do not wait for it.
  const removed = yield* p.log.applyRetention(nowMs, p.highWatermark.offset, 1);
  if (removed === 0) return tellOfRetention(p);
  p.segmentsRemoved += removed;
  segmentsGone(p);
}

/** What is in a new segment counts now, and what has been removed is gone for good. */
export function namesSynced(p: PartitionState, { outcome }: ArgsOf<"namesSynced">): void {
  p.isSyncingNames = false;
  // Whoever closes the log has its names synced in the queue; a removed one has none.
  if (p.phase !== "open" || p.fault !== undefined) return;
  // The next batch asks again.
  if (!outcome.ok && isPassing(outcome)) return;
  if (!outcome.ok) return failPartition(p, outcome, "sync of the partition directory");
  settle(p);
  noteFullSegments(p);
  if (p.log.owesNames) askForNames(p);
  else if (p.segmentsRemoved > 0) maintain(p, "retention", () => applyRetention(p));
}

function tellOfRetention(p: PartitionState): void {
  const { directory, segmentsRemoved: segments } = p;
  if (segments === 0) return;
  p.segmentsRemoved = 0;
  const { logStartOffset } = p.log;
  p.out.log("info", "old segments deleted", { directory, segments, logStartOffset });
}

/** What came due while the log was being compacted. */
export function applyOwedRetention(p: PartitionState): void {
  if (p.retentionWaits) maintain(p, "retention", () => applyRetention(p));
}

/** Their files were only set aside. */
export function segmentsGone(p: PartitionState): void {
  p.unsynced.removedBelow(p.log.logStartOffset);
  p.watches.logStartMoved();
  if (p.logWatches.size > 0) askForWatchesTurn(p);
  const dueMs = p.log.nextUnlinkMs();
  if (dueMs === null) return;
  const delayMs = Math.max(UNLINK_DELAY_MS_MIN, dueMs - p.environment.wallMs());
  p.out.startTimer("unlink", delayMs, "unlinkDue", {});
}

/** Nobody knows these files any more: not in the write queue. */
export function unlinkDue(p: PartitionState): void {
  if (p.phase !== "open" || p.fault !== undefined) return;
  p.out.run(unlinkAside(p));
}

function* unlinkAside(p: PartitionState): Routine<void> {
  const unlinked = yield* attempt(p.log.unlinkDue(p.environment.wallMs()));
  // The log may have been closed meanwhile, or removed with all that was in it.
  if (p.phase !== "open" || p.fault !== undefined) return;
  if (unlinked.ok) segmentsGone(p);
  else maintenanceFailed(p, unlinked, "unlink");
}

export function recoveryPointDue(p: PartitionState): void {
  p.recoveryPointTimerRunning = false;
  maintain(p, "recovery point", () => advanceRecoveryPoint(p));
}

/** What a start after a crash reads, and may write again, is about the active segment, however fast it grows. */
export function segmentsSynced(p: PartitionState): void {
  maintain(p, "recovery point", function* () {
    p.fullSegmentsNoted = false;
    yield* p.log.recordSynced(p.durableEnd);
    // Writes go on meanwhile; where it fails, the files are written again at their time.
    p.out.run(tellCheckpoints(p));
  });
}

function* tellCheckpoints(p: PartitionState): Routine<void> {
  yield* askForCheckpoints(p);
}

function* askForCheckpoints(p: PartitionState): Routine<Outcome<null>> {
  const { logDirectory } = p.settings;
  const broker = brokerRef(p.out.workerIndex);
  const asked = yield* ask(broker, "writeCheckpoints", { logDirectory }, CHECKPOINT_TIMEOUT_MS);
  return asked.ok ? asked.value : asked;
}

/** In the write queue, if the log may still be changed by then. */
function maintain(p: PartitionState, what: string, work: () => Routine<void>): void {
  p.queue.enter(function* () {
    if (p.phase !== "open" || p.fault !== undefined) return;
    const done = yield* attempt(work());
    askForNames(p);
    if (!done.ok) maintenanceFailed(p, done, what);
  });
}

/** A full disk passes; whatever else a device says is the end of writing to it. */
function maintenanceFailed(p: PartitionState, fault: Fault, during: string): void {
  if (!isPassing(fault)) return failPartition(p, fault, during);
  const { directory } = p;
  p.out.log("warn", "log maintenance failed, and is tried again later", {
    directory,
    during,
    detail: fault.detail,
  });
}

// ------------------------------------------------------------ settings

export function configure(p: PartitionState, { config, role }: ArgsOf<"configure">): void {
  p.config = config;
  takeRole(p, role);
  p.queue.enter(function* () {
    if (p.phase !== "open") return;
    p.log.reconfigure(config);
    // What has been written may count under the new policy, or wait for a sync that nobody has
    // asked for under the old one.
    p.out.stopTimer("flush");
    p.flushTimerRunning = false;
    settle(p);
    if (waitsForSync(p)) askForSyncs(p);
    else if (p.durableEnd < p.log.logEndOffset) startFlushTimer(p);
  });
}

// ------------------------------------------------------------ DeleteRecords

export function deleteRecords(
  p: PartitionState,
  { offset }: ArgsOf<"deleteRecords">,
  replyTo: ReplyOf<"deleteRecords">,
): void {
  const { cleanupPolicy } = p.config;
  if (cleanupPolicy.includes("compact") && !cleanupPolicy.includes("delete")) {
    return p.out.reply(replyTo, refusals.deleteRecords(ErrorCode.POLICY_VIOLATION));
  }
  p.queue.enter(function* () {
    const errorCode = yield* moveLogStart(p, offset);
    const { leading } = p;
    if (errorCode !== ErrorCode.NONE || leading === undefined) {
      return p.out.reply(replyTo, refusals.deleteRecords(errorCode || p.serveError));
    }
    p.deletions.add({ offset: offset === -1 ? p.log.logStartOffset : offset, replyTo });
    settleDeletions(p, leading);
  });
}

/** In the write queue. -1: everything that is visible goes. */
function* moveLogStart(p: PartitionState, offset: number): Routine<ErrorCode> {
  if (p.writeError !== ErrorCode.NONE) return p.writeError;
  const target = offset === -1 ? p.highWatermark.offset : offset;
  if (target < 0 || target > p.highWatermark.offset) return ErrorCode.OFFSET_OUT_OF_RANGE;
  if (target > p.log.logStartOffset) {
    const moved = yield* attempt(p.log.advanceLogStart(target, p.environment.wallMs()));
    if (!moved.ok) {
      maintenanceFailed(p, moved, "delete records");
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    p.logStartUnkept = true;
    segmentsGone(p);
  }
  return p.logStartUnkept ? yield* keepLogStart(p) : ErrorCode.NONE;
}

/**
 * Inside a segment only the checkpoint file knows where the log starts. Whoever is told that records
 * are gone must not meet them again after a crash, so the file is written first; and if it cannot be,
 * nobody is told so. The error is one that clients try again after, and then the file is tried again.
 */
function* keepLogStart(p: PartitionState): Routine<ErrorCode> {
  const kept = yield* askForCheckpoints(p);
  p.logStartUnkept = !kept.ok;
  if (kept.ok) return ErrorCode.NONE;
  const { directory } = p;
  p.out.log("warn", "DeleteRecords failed: cannot write the log start offset checkpoint", {
    directory,
    detail: kept.detail,
  });
  return ErrorCode.KAFKA_STORAGE_ERROR;
}

/**
 * After the log has been cut the checkpoint files must not tell of more than it has, or the next start would
 * take for safely stored what is appended now. False: they could not be written.
 */
export function* keepCut(p: PartitionState): Routine<boolean> {
  const epochs = yield* attempt(p.log.writeEpochs());
  const kept = epochs.ok ? yield* askForCheckpoints(p) : epochs;
  p.cutUnkept = !kept.ok;
  if (kept.ok) return true;
  const { directory } = p;
  p.out.log("warn", "a truncated log waits: its checkpoint files cannot be written", {
    directory,
    detail: kept.detail,
  });
  return false;
}

// ------------------------------------------------------------ descriptions

export function describeProducers(p: PartitionState, replyTo: ReplyOf<"describeProducers">): void {
  const producers = p.log.producers.describe(p.environment.wallMs());
  p.out.reply(replyTo, { errorCode: ErrorCode.NONE, producers });
}

export function describeLog(p: PartitionState, replyTo: ReplyOf<"describeLog">): void {
  const { sizeBytes } = p.log;
  const { logDirectory } = p.settings;
  p.out.reply(replyTo, { errorCode: ErrorCode.NONE, logDirectory, sizeBytes, offsetLag: 0 });
}
