// From written to acknowledged: what happens to a batch once it is in its file, by flush policy.
//
//   os          counts when written; only files that are full are synced, as Kafka does
//   auto        os while two or more replicas are in sync; a leader that is alone does as group
//   intervalMs  counts when written; synced that often
//   group       counts when a sync that began after the write has ended; one sync serves many
//   each        as group, but the next batch is written only after this one is synced
//
// What counts on all that are in sync becomes visible to readers and is acknowledged. Under `group` and `each`
// nobody ever sees a record that a power cut could take away.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt } from "../../runtime/routine.ts";
import { markSuspectTail } from "../../storage/recovery/suspect-tail.ts";
import { brokerRef } from "../broker/messages.ts";
import { durabilityRef } from "../durability/messages.ts";
import { isDeviceFault, suspectDevice } from "./device-faults.ts";
import { answerReplicator } from "./follower/progress.ts";
import { stopFollowing } from "./follower/stop-following.ts";
import { advanceHighWatermark } from "./leader/progress.ts";
import type { ArgsOf, PartitionState } from "./state.ts";

/** Something is at the end of the log's file, by whomever it was brought. In the write queue. */
export function logWritten(p: PartitionState): void {
  startRecoveryPointTimer(p);
  askForNames(p);
  const { flushPolicy } = p.config;
  // The next batch waits for this one to be synced (produce.ts).
  if (flushPolicy === "each" && p.leading !== undefined) return;
  if (waitsForSync(p)) return askForSyncs(p);
  settle(p);
  const unflushed = p.log.logEndOffset - p.durableEnd;
  askForSyncs(p, unflushed >= p.config.flushMessages ? "all" : "rolled");
  startFlushTimer(p);
}

/** Whether what is written counts only when it is on disk. */
export function waitsForSync({ config: { flushPolicy }, leading }: PartitionState): boolean {
  // What is in the memory of two nodes survives either of them.
  if (flushPolicy === "auto") return leading?.isAlone === true;
  return flushPolicy === "group" || flushPolicy === "each";
}

/** Shows and acknowledges whatever counts by now. */
export function settle(p: PartitionState): void {
  if (p.fault !== undefined) return;
  const end = waitsForSync(p) ? p.durableEnd : p.log.logEndOffset;
  if (p.leading === undefined) answerReplicator(p, end);
  else advanceHighWatermark(p, p.leading, end);
}

// ------------------------------------------------------------ syncs

export function askForSyncs(p: PartitionState, which: "all" | "rolled" = "all"): void {
  const durability = durabilityRef(p.out.workerIndex);
  for (const { path, end } of p.unsynced.syncsToAsk(which)) {
    // No deadline: a sync has no answer but its own, however long the device takes.
    const options = { timeoutMs: Infinity, context: { path, end }, into: "syncAnswered" } as const;
    p.out.ask(durability, "sync", { path }, options);
  }
}

export function syncAnswered(
  p: PartitionState,
  { outcome, context: { path, end } }: ArgsOf<"syncAnswered">,
): void {
  const synced = outcome.ok ? outcome.value : outcome;
  if (!synced.ok) return syncFailed(p, path, synced);
  p.unsynced.synced(path, end);
  settle(p);
  noteFullSegments(p);
}

export function noteFullSegments(p: PartitionState): void {
  if (p.phase !== "open" || p.fullSegmentsNoted) return;
  const { activeBaseOffset, recoveryPoint } = p.log;
  if (recoveryPoint >= activeBaseOffset || p.durableEnd < activeBaseOffset) return;
  p.fullSegmentsNoted = true;
  p.out.tell(p.out.self, "segmentsSynced", {});
}

function syncFailed(p: PartitionState, path: string, fault: Fault): void {
  if (p.phase === "removed") return;
  // Retention may take a rolled file away before its turn comes; then there is nothing to lose.
  p.unsynced.removedBelow(p.log.logStartOffset);
  if (fault.fault === "ENOENT" && !p.unsynced.holds(path)) return settle(p);
  failPartition(p, fault, `sync of ${path}`);
}

/**
 * Everything that is written, synced before anything else is written: also what has been asked for
 * already, because its answer is still to come. In the write queue.
 */
export function* syncInWriteQueue(p: PartitionState): Routine<void> {
  yield* syncNamesInWriteQueue(p);
  if (p.fault !== undefined) return;
  const durability = durabilityRef(p.out.workerIndex);
  for (const { path, end } of p.unsynced.missingSyncs()) {
    const outcome = yield* ask(durability, "sync", { path }, Infinity);
    syncAnswered(p, { outcome, context: { path, end } });
    if (p.fault !== undefined) return;
  }
}

// ------------------------------------------------------------ the names of files

/**
 * One sync at a time of what the log owes its directory (storage/log-names.ts), when one is due. Beside the
 * write queue: on a busy disk it takes tens of milliseconds.
 */
export function askForNames(p: PartitionState): void {
  if (p.isSyncingNames || !p.log.owesNames) return;
  p.isSyncingNames = true;
  p.out.run(p.log.syncNames(), { context: {}, into: "namesSynced" });
}

function* syncNamesInWriteQueue(p: PartitionState): Routine<void> {
  if (!p.log.owesNames) return;
  const synced = yield* attempt(p.log.syncNames());
  if (synced.ok) settle(p);
  else failPartition(p, synced, "sync of the partition directory");
}

// ------------------------------------------------------------ interval:MS and flush.ms

/** Only partitions with something to flush have a timer. */
export function startFlushTimer(p: PartitionState): void {
  const { flushPolicy } = p.config;
  if (typeof flushPolicy === "string" || p.flushTimerRunning) return;
  p.flushTimerRunning = true;
  p.out.startTimer("flush", flushPolicy.intervalMs, "flushDue", {});
}

export function flushDue(p: PartitionState): void {
  p.flushTimerRunning = false;
  if (p.phase === "open" && p.fault === undefined) askForSyncs(p);
}

// ------------------------------------------------------------ the recovery point

/**
 * From here on the next start reads and checks, so it has to follow the log; only partitions that are
 * written to have a timer, and each its own moment.
 */
export function startRecoveryPointTimer(p: PartitionState): void {
  if (p.recoveryPointTimerRunning) return;
  p.recoveryPointTimerRunning = true;
  const fraction = 0.5 + p.environment.uint32() / 2 ** 33;
  const delayMs = p.settings.checkpointIntervalMs * fraction;
  p.out.startTimer("recoveryPoint", delayMs, "recoveryPointDue", {});
}

/**
 * All syncs go through the durability actor: a failed one is told once, and whoever asked the device
 * beside it might be the one who is not told. In the write queue.
 */
export function* advanceRecoveryPoint(p: PartitionState): Routine<void> {
  if (waitsForSync(p)) yield* syncInWriteQueue(p);
  if (p.fault !== undefined) return;
  yield* p.log.recordSynced(p.durableEnd);
  // With nothing left to sync it only writes what makes the next start quick.
  if (p.durableEnd === p.log.logEndOffset) yield* p.log.checkpoint();
}

// ------------------------------------------------------------ when the device fails

/**
 * Nothing is written, synced or acknowledged from now on: after a failed sync nobody can say what of
 * the last writes is on disk, and asking again would bring a wrong yes. What was synced before is
 * still served.
 */
export function failPartition(p: PartitionState, fault: Fault, during: string): void {
  if (p.fault !== undefined) return;
  p.fault = fault;
  p.out.log("error", "partition rejects writes until the node restarts: a disk operation failed", {
    directory: p.directory,
    during,
    fault: fault.fault,
    detail: fault.detail,
    durableEnd: p.durableEnd,
  });
  p.out.stopTimer("flush");
  // Its leader would take it back into the in-sync set for as long as nothing is written.
  stopFollowing(p);
  p.out.run(markSuspectTail(p.directory));
  if (isDeviceFault(fault)) suspectDevice(p.out, p.settings.logDirectory);
  p.out.tell(brokerRef(p.out.workerIndex), "replicaFailed", { key: p.out.self.key });
  p.refuseWaiting(ErrorCode.KAFKA_STORAGE_ERROR);
}
