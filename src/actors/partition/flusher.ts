// Syncs the log to disk and moves its recovery point. The topic's flush policy decides when a
// written batch is *stored*, which means that this replica may acknowledge it:
//
//   os          once it's written; only rolled segments are synced, as in Kafka
//   auto        like `os` while two or more replicas are in sync, like `group` for a lone leader
//   intervalMs  once it's written; the log is synced at that interval
//   group       once a sync that started after the write has finished; one sync covers many batches
//   each        like `group`, but the next batch isn't written until this one is synced
//
// Readers see a batch once every in-sync replica has stored it. Under `group` and `each`, they
// never see a record that a power failure could lose.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt } from "../../runtime/routine.ts";
import { brokerRef } from "../broker/messages.ts";
import { durabilityRef } from "../durability/messages.ts";
import type { ArgsOf, Replica } from "./replica.ts";
import { isDiskFull } from "./replica.ts";

const CHECKPOINT_TIMEOUT_MS = 30_000;

export class Flusher {
  private readonly replica: Replica;
  private readonly onStored: (end: number) => void;
  private unsynced = new UnsyncedFiles(0);
  private isSyncingNames = false;
  private isFlushTimerRunning = false;
  private isRecoveryPointTimerRunning = false;
  private isSegmentsSyncedPending = false;

  /** Calls `onStored` with the offset below which everything is stored. The offset may repeat. */
  constructor(replica: Replica, onStored: (end: number) => void) {
    this.replica = replica;
    this.onStored = onStored;
  }

  /** Everything below this offset is on disk, including the directory entries of its files. */
  get durableEnd(): number {
    return Math.min(this.unsynced.durableEnd, this.replica.log.namedEnd);
  }

  /** True if a batch is only stored once it's synced. */
  get waitsForSync(): boolean {
    const { config, leadership } = this.replica;
    // A batch in the memory of two nodes survives the loss of either.
    if (config.flushPolicy === "auto") return leadership?.isAlone === true;
    return config.flushPolicy === "group" || config.flushPolicy === "each";
  }

  /** Acknowledges and exposes everything that is stored by now. */
  settle(): void {
    if (this.replica.fault !== undefined) return;
    this.onStored(this.waitsForSync ? this.durableEnd : this.replica.log.logEndOffset);
  }

  // ------------------------------------------------------------ changes to the log

  /** Treats the whole log as synced. Call it after opening or truncating the log. */
  reset(): void {
    this.unsynced = new UnsyncedFiles(this.replica.log.logEndOffset);
  }

  wrote(path: string, end: number): void {
    this.unsynced.wrote(path, end);
  }

  /** Applies the flush policy after one or more calls to `wrote`. Runs in the write queue. */
  afterAppend(): void {
    const { config, leadership, log } = this.replica;
    this.startRecoveryPointTimer();
    this.requestNameSync();
    // The leader syncs in the write queue instead, to hold back the next batch.
    if (config.flushPolicy === "each" && leadership !== undefined) return;
    if (this.waitsForSync) return this.requestSyncs();
    this.settle();
    const unflushed = log.logEndOffset - this.durableEnd;
    this.requestSyncs(unflushed >= config.flushMessages ? "all" : "rolled");
    this.startFlushTimer();
  }

  segmentsDeleted(): void {
    this.unsynced.removedBelow(this.replica.log.logStartOffset);
  }

  /**
   * Under a new policy, written batches may be stored already, or may need a sync that wasn't
   * requested.
   */
  policyChanged(): void {
    this.replica.out.stopTimer("flush");
    this.isFlushTimerRunning = false;
    this.settle();
    if (this.waitsForSync) this.requestSyncs();
    else if (this.durableEnd < this.replica.log.logEndOffset) this.startFlushTimer();
  }

  /**
   * Runs `work` in the write queue if the replica is still healthy, then syncs the directory if
   * needed.
   */
  enqueueMaintenance(during: string, work: () => Routine<void>): void {
    this.replica.queue.enter(() => this.runMaintenance(during, work));
  }

  private *runMaintenance(during: string, work: () => Routine<void>): Routine<void> {
    if (!this.replica.isHealthy) return;
    const done = yield* attempt(work());
    this.requestNameSync();
    if (!done.ok) this.replica.maintenanceFailed(done, during);
  }

  // ------------------------------------------------------------ syncing segments

  requestSyncs(which: "all" | "rolled" = "all"): void {
    const { out } = this.replica;
    const durability = durabilityRef(out.workerIndex);
    for (const { path, end } of this.unsynced.takeSyncsToRequest(which)) {
      // No timeout: only the sync's own result says whether the data is on disk.
      const options = {
        timeoutMs: Infinity,
        context: { path, end },
        into: "syncAnswered",
      } as const;
      out.ask(durability, "sync", { path }, options);
    }
  }

  /**
   * Syncs everything written so far, including files whose sync is in flight. Runs in the write
   * queue.
   */
  *syncAll(): Routine<void> {
    const { replica } = this;
    if (replica.log.hasUnsyncedNames) {
      const synced = yield* attempt(replica.log.syncNames());
      if (synced.ok) this.settle();
      else replica.fail(synced, "sync of the partition directory");
    }
    if (replica.fault !== undefined) return;
    const durability = durabilityRef(replica.out.workerIndex);
    for (const { path, end } of this.unsynced.missingSyncs()) {
      const outcome = yield* ask(durability, "sync", { path }, Infinity);
      this.syncAnswered({ outcome, context: { path, end } });
      if (replica.fault !== undefined) return;
    }
  }

  syncAnswered({ outcome, context: { path, end } }: ArgsOf<"syncAnswered">): void {
    const synced = outcome.ok ? outcome.value : outcome;
    if (!synced.ok) return this.syncFailed(path, synced);
    this.unsynced.synced(path, end);
    this.settle();
    this.checkRolledSegments();
  }

  private syncFailed(path: string, fault: Fault): void {
    if (this.replica.phase === "removed") return;
    // Retention can delete a rolled segment before its sync runs. Nothing is lost in that case.
    this.segmentsDeleted();
    if (fault.fault === "ENOENT" && !this.unsynced.holds(path)) return this.settle();
    this.replica.fail(fault, `sync of ${path}`);
  }

  /** The timer for `interval:MS` and `flush.ms`. Idle partitions don't have one. */
  private startFlushTimer(): void {
    const { flushPolicy } = this.replica.config;
    if (typeof flushPolicy === "string" || this.isFlushTimerRunning) return;
    this.isFlushTimerRunning = true;
    this.replica.out.startTimer("flush", flushPolicy.intervalMs, "flushDue", {});
  }

  flushDue(): void {
    this.isFlushTimerRunning = false;
    if (this.replica.isHealthy) this.requestSyncs();
  }

  // ------------------------------------------------------------ syncing file names

  /**
   * Syncs the directory outside the write queue, because that takes tens of milliseconds on a busy
   * disk.
   */
  private requestNameSync(): void {
    const { log, out } = this.replica;
    if (this.isSyncingNames || !log.hasUnsyncedNames) return;
    this.isSyncingNames = true;
    out.run(log.syncNames(), { context: {}, into: "namesSynced" });
  }

  /** Returns true if every file creation and deletion so far is on disk. */
  namesSynced({ outcome }: ArgsOf<"namesSynced">): boolean {
    const { replica } = this;
    this.isSyncingNames = false;
    // Closing syncs the directory itself, and a removed log has no directory.
    if (!replica.isHealthy) return false;
    if (!outcome.ok) {
      // On a full disk, the next append retries.
      if (!isDiskFull(outcome)) replica.fail(outcome, "sync of the partition directory");
      return false;
    }
    this.settle();
    this.checkRolledSegments();
    if (!replica.log.hasUnsyncedNames) return true;
    this.requestNameSync();
    return false;
  }

  // ------------------------------------------------------------ the recovery point

  /**
   * Recovery scans the log from the recovery point, so the point has to follow the writes. Idle
   * partitions have no timer, and jitter keeps the others from syncing all at once.
   */
  startRecoveryPointTimer(): void {
    if (this.isRecoveryPointTimerRunning) return;
    this.isRecoveryPointTimerRunning = true;
    const { environment, out, settings } = this.replica;
    const delayMs = settings.checkpointIntervalMs * (0.5 + environment.uint32() / 2 ** 33);
    out.startTimer("recoveryPoint", delayMs, "recoveryPointDue", {});
  }

  recoveryPointDue(): void {
    this.isRecoveryPointTimerRunning = false;
    this.enqueueMaintenance("recovery point", () => this.advanceRecoveryPoint());
  }

  /**
   * Leaves all segment syncs to the durability actor. The OS reports a failed sync only once, so a
   * sync from anywhere else could swallow the error.
   */
  private *advanceRecoveryPoint(): Routine<void> {
    if (this.waitsForSync) yield* this.syncAll();
    const { fault, log } = this.replica;
    if (fault !== undefined) return;
    yield* log.recordSynced(this.durableEnd);
    // With nothing left to sync, this only writes the files that speed up the next start.
    if (this.durableEnd === log.logEndOffset) yield* log.checkpoint();
  }

  private checkRolledSegments(): void {
    const { phase, log, out } = this.replica;
    if (phase !== "open" || this.isSegmentsSyncedPending) return;
    const { activeBaseOffset, recoveryPoint } = log;
    if (recoveryPoint >= activeBaseOffset || this.durableEnd < activeBaseOffset) return;
    this.isSegmentsSyncedPending = true;
    out.tell(out.self, "segmentsSynced", {});
  }

  /**
   * Doesn't wait for the timer, so that recovery scans about one segment however fast the log
   * grows.
   */
  segmentsSynced(): void {
    this.enqueueMaintenance("recovery point", () => this.checkpointRolledSegments());
  }

  private *checkpointRolledSegments(): Routine<void> {
    this.isSegmentsSyncedPending = false;
    yield* this.replica.log.recordSynced(this.durableEnd);
    this.replica.out.run(this.tryWriteCheckpoints());
  }

  /** Ignores errors, because the broker rewrites the files periodically. */
  private *tryWriteCheckpoints(): Routine<void> {
    yield* this.writeCheckpoints();
  }

  /** Has the broker write the checkpoint files of the data directory now. */
  *writeCheckpoints(): Routine<Outcome<null>> {
    const { logDirectory } = this.replica.settings;
    const broker = brokerRef(this.replica.out.workerIndex);
    const reply = yield* ask(broker, "writeCheckpoints", { logDirectory }, CHECKPOINT_TIMEOUT_MS);
    return reply.ok ? reply.value : reply;
  }
}

type UnsyncedFile = {
  readonly path: string;
  /** The offset after the last record written to the file. */
  writtenEnd: number;
  /** The end of the latest sync that was requested. */
  requestedEnd: number;
  syncedEnd: number;
};

type FileSync = { readonly path: string; readonly end: number };

/**
 * Tracks how far each segment file is written and how far it's synced. A log writes to one file at
 * a time, so each file ends where the next one starts.
 */
export class UnsyncedFiles {
  /** Oldest first. Empty if everything is on disk. */
  private readonly files: UnsyncedFile[] = [];
  /** The durable end while `files` is empty. */
  private cleanEnd: number;

  constructor(durableEnd: number) {
    this.cleanEnd = durableEnd;
  }

  get durableEnd(): number {
    return this.files[0]?.syncedEnd ?? this.cleanEnd;
  }

  wrote(path: string, end: number): void {
    const last = this.files.at(-1);
    if (last?.path === path) {
      last.writtenEnd = end;
      return;
    }
    const syncedEnd = last?.writtenEnd ?? this.cleanEnd;
    this.files.push({ path, writtenEnd: end, requestedEnd: syncedEnd, syncedEnd });
  }

  /**
   * Returns the syncs that haven't been requested yet, oldest first, and marks them as requested.
   */
  takeSyncsToRequest(which: "all" | "rolled" = "all"): FileSync[] {
    const syncs: FileSync[] = [];
    for (const file of this.files) {
      if (which === "rolled" && file === this.files.at(-1)) break;
      if (file.requestedEnd === file.writtenEnd) continue;
      file.requestedEnd = file.writtenEnd;
      syncs.push({ path: file.path, end: file.writtenEnd });
    }
    return syncs;
  }

  /** Returns every sync that hasn't finished, requested or not. */
  missingSyncs(): FileSync[] {
    return this.files
      .filter((file) => file.syncedEnd < file.writtenEnd)
      .map(({ path, writtenEnd: end }) => ({ path, end }));
  }

  /**
   * Records a successful sync. `end` is how far the file was written when the sync was requested.
   */
  synced(path: string, end: number): void {
    const file = this.files.find((each) => each.path === path);
    // A later sync, retention or a truncation has already dropped the file.
    if (file === undefined) return;
    file.syncedEnd = Math.max(file.syncedEnd, Math.min(end, file.writtenEnd));
    this.dropClean();
  }

  /** Records that everything below `end` was synced by other means. */
  syncedUpTo(end: number): void {
    for (const file of this.files) {
      file.syncedEnd = Math.max(file.syncedEnd, Math.min(end, file.writtenEnd));
      file.requestedEnd = Math.max(file.requestedEnd, file.syncedEnd);
    }
    this.dropClean();
  }

  /** Forgets the deleted files that end at or below `offset`. */
  removedBelow(offset: number): void {
    while (this.files.length > 1 && this.files[0]!.writtenEnd <= offset) {
      this.cleanEnd = Math.max(this.cleanEnd, this.files.shift()!.writtenEnd);
    }
  }

  /** Returns true if the file may have bytes that aren't on disk. */
  holds(path: string): boolean {
    return this.files.some((file) => file.path === path);
  }

  private dropClean(): void {
    for (let first = this.files[0]; first !== undefined; first = this.files[0]) {
      if (first.syncedEnd < first.writtenEnd) return;
      this.cleanEnd = Math.max(this.cleanEnd, first.writtenEnd);
      this.files.shift();
    }
  }
}
