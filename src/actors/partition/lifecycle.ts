// Takes a partition through its life: opening the log, changing roles, failing, closing and
// removal. These are the steps that involve every part of the actor.
//
// An old role ends at once, so that waiting clients move to the new leader. The new role starts in
// the write queue, after earlier writes: only then is it known where an epoch starts, or where a
// follower fetches from.

import type { Fault, Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, FaultRaised, success } from "../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt, sleep, tryDisk } from "../../runtime/routine.ts";
import { IndexCache } from "../../storage/indexes/index-cache.ts";
import type { LogOptions, RecoveryReport } from "../../storage/log.ts";
import { Log, removeTopicDirectory } from "../../storage/log.ts";
import { readTopicId } from "../../storage/data-directory/partition-directory.ts";
import { SharedReads } from "../../storage/log/read-cache.ts";
import { markSuspectTail } from "../../storage/recovery/suspect-tail.ts";
import { brokerRef } from "../broker/messages.ts";
import { durabilityRef } from "../durability/messages.ts";
import type { Compactor } from "./compaction.ts";
import type { Flusher } from "./flusher.ts";
import type { Follower } from "./follower.ts";
import type { Leader } from "./leader.ts";
import type { PartitionCheckpoint, Role } from "./messages.ts";
import { placePartition } from "./messages.ts";
import type { ArgsOf, Replica, ReplyOf } from "./replica.ts";
import { isDiskFull } from "./replica.ts";
import type { Retention } from "./retention.ts";
import type { Transactions } from "./transactions.ts";
import type { Watches } from "./watches.ts";

/** Requests that may wait for the log to open. Further ones get a retriable error. */
const HELD_MAX = 10_000;
/** Average delay before opening the log again on a full disk. */
const REOPEN_MS = 1_000;

const timers = [
  "retention",
  "producers",
  "flush",
  "unlink",
  "recoveryPoint",
  "isr",
  "transactions",
];

type Parts = {
  readonly replica: Replica;
  readonly flusher: Flusher;
  readonly watches: Watches;
  readonly leader: Leader;
  readonly follower: Follower;
  readonly transactions: Transactions;
  readonly retention: Retention;
  readonly compactor: Compactor;
};

export class Lifecycle {
  private readonly parts: Parts;
  /** Requests that wait for the log to open or for leadership to start, in arrival order. */
  private held: (() => void)[] = [];
  /** Leader epoch of the last role that was started. */
  private startedEpoch = -1;
  /** True if an attempt to open the log has failed on a full disk. */
  private isLate = false;
  private isClosedCleanly = false;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  // ------------------------------------------------------------ held requests

  /** True while the partition can't yet say whether it will serve clients. */
  get isStarting(): boolean {
    const { phase, role, leadership } = this.parts.replica;
    return phase === "opening" || (phase === "open" && role.leads && leadership === undefined);
  }

  get canHold(): boolean {
    return this.isStarting && this.held.length < HELD_MAX;
  }

  /** Calls `retry` once the partition has started. */
  hold(retry: () => void): void {
    this.held.push(retry);
  }

  private releaseHeld(): void {
    const { held } = this;
    this.held = [];
    for (const retry of held) retry();
  }

  // ------------------------------------------------------------ opening

  open(): void {
    this.parts.replica.queue.enter(() => this.openAndStart());
  }

  reopen(): void {
    if (this.parts.replica.phase !== "failed") return;
    this.parts.replica.markReopening();
    this.open();
  }

  private *openAndStart(): Routine<void> {
    const { replica } = this.parts;
    const { offline } = replica.settings;
    const opened =
      offline === null ? yield* attempt(openLog(replica, this.isLate)) : failure("EIO", offline);
    if (opened.ok) this.opened(opened.value);
    else yield* this.openFailed(opened);
    yield* this.startRole();
  }

  private opened(log: Log): void {
    const { replica, flusher, retention } = this.parts;
    const { out } = replica;
    replica.markOpen(log);
    flusher.reset();
    retention.startTimers();
    if (log.recoveryPoint < log.logEndOffset) flusher.startRecoveryPointTimer();
    if (this.isLate) out.tell(brokerRef(out.workerIndex), "openedLate", { key: out.self.key });
  }

  private *openFailed(error: Fault): Routine<void> {
    const { replica } = this.parts;
    const { out, directory, settings } = replica;
    replica.markOpenFailed(error);
    if (isDiskFull(error)) {
      // Until the log opens, requests get a retriable storage error. The broker logs the full disk.
      this.isLate = true;
      replica.reportDiskFull();
      return this.reopenLater(REOPEN_MS * (0.5 + replica.environment.uint32() / 2 ** 32));
    }
    const { fault, detail } = error;
    out.log("error", "cannot open the log of a partition", { directory, fault, detail });
    if (settings.offline === null) {
      // The failed operation may have been a sync.
      if (fault === "EIO") yield* markSuspectTail(directory);
      replica.reportDeviceFault(error);
    }
    replica.reportFailed();
  }

  private reopenLater(delayMs: number): void {
    this.parts.replica.out.startTimer("open", delayMs, "openDue", {});
  }

  // ------------------------------------------------------------ config and role

  configure({ config, role }: ArgsOf<"configure">): void {
    const { replica, flusher } = this.parts;
    replica.setConfig(config);
    this.changeRole(role);
    replica.queue.enter(function* () {
      if (replica.phase !== "open") return;
      replica.log.reconfigure(config);
      flusher.policyChanged();
    });
  }

  private changeRole(role: Role): void {
    const { replica, leader, follower } = this.parts;
    const { role: before, fault, leadership, queue } = replica;
    if (role.leaderEpoch < before.leaderEpoch) return;
    replica.setRole(role);
    // A controller or leader that didn't know of the failure yet has put this replica back in sync.
    const hasFailed = fault !== undefined && !isDiskFull(fault);
    if (hasFailed && (role.leads || role.isInSync)) replica.reportFailed();
    if (role.leaderEpoch === before.leaderEpoch) {
      if (role.leads && leadership !== undefined) leader.applyRole(leadership, role);
      // The leader takes a removed follower back once it reports again, so subscribe again.
      const wasRemoved = !role.leads && !role.isInSync && !before.leads && before.isInSync;
      if (wasRemoved) queue.enter(() => follower.start(role));
      return;
    }
    if (!role.leads) leader.stop();
    if (!role.leads || !before.leads) this.rejectWaiting(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    queue.enter(() => this.startRole());
  }

  private *startRole(): Routine<void> {
    const { replica, leader, follower, transactions } = this.parts;
    const { role } = replica;
    if (replica.phase === "open" && this.startedEpoch < role.leaderEpoch) {
      this.startedEpoch = role.leaderEpoch;
      if (role.leads) {
        follower.stop();
        leader.start(role);
        transactions.startTimer();
      } else yield* follower.start(role);
    }
    if (!this.isStarting) this.releaseHeld();
  }

  /** Rejects every request that waits for a sync, another replica, a coordinator or new records. */
  private rejectWaiting(errorCode: ErrorCode): void {
    const { leader, follower, transactions, watches } = this.parts;
    leader.abandonBatches(errorCode);
    transactions.rejectAll(errorCode);
    leader.rejectDeletions(errorCode);
    follower.rejectAll(errorCode);
    watches.endAll(errorCode);
  }

  // ------------------------------------------------------------ failing

  /** Carries out the consequences of `Replica.fail`. */
  failed(error: Fault, during: string): void {
    const { replica, flusher, follower } = this.parts;
    const { out, directory } = replica;
    const { fault, detail } = error;
    const message = "partition rejects writes until the node restarts: a disk operation failed";
    out.log("error", message, { directory, during, fault, detail, durableEnd: flusher.durableEnd });
    out.stopTimer("flush");
    // Otherwise the leader would keep adding this replica back to the in-sync set while the log is
    // idle.
    follower.stop();
    out.run(markSuspectTail(directory));
    replica.reportDeviceFault(error);
    replica.reportFailed();
    this.rejectWaiting(ErrorCode.KAFKA_STORAGE_ERROR);
  }

  // ------------------------------------------------------------ closing and removing

  /**
   * Returns the offsets for the checkpoint files. Without a log, those are the ones read at
   * startup.
   */
  checkpoint(): PartitionCheckpoint {
    const { replica } = this.parts;
    const { hasLog, settings } = replica;
    const { recoveryPoint, logStartOffset, firstDirtyOffset } = hasLog ? replica.log : settings;
    const highWatermark = hasLog ? replica.highWatermark.offset : settings.highWatermark;
    return { recoveryPoint, logStartOffset, highWatermark, firstDirtyOffset };
  }

  /** Rejects new requests at once, and closes the log after the writes that are already queued. */
  close(replyTo: ReplyOf<"close">): void {
    const { replica, follower, watches } = this.parts;
    replica.out.stopTimer("open");
    if (replica.phase === "opening") return this.hold(() => this.close(replyTo));
    const wasOpen = replica.phase === "open";
    follower.stop();
    if (wasOpen) {
      replica.markClosed();
      this.stopTimers();
      watches.endAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
    replica.queue.enter(() => this.closeAndReply(wasOpen, replyTo));
  }

  private *closeAndReply(wasOpen: boolean, replyTo: ReplyOf<"close">): Routine<void> {
    if (wasOpen) yield* this.closeLog();
    this.parts.replica.out.reply(replyTo, { clean: this.isClosedCleanly, ...this.checkpoint() });
  }

  private *closeLog(): Routine<void> {
    const { replica, flusher, compactor } = this.parts;
    const { log, out, directory } = replica;
    yield* compactor.waitUntilIdle();
    if (replica.fault === undefined) yield* flusher.syncAll();
    // The remaining requests wait for followers, which will fetch from the next leader instead.
    this.rejectWaiting(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    if (replica.fault !== undefined) return;
    const recorded = yield* attempt(log.recordSynced(flusher.durableEnd));
    const closed = recorded.ok ? yield* attempt(log.close()) : recorded;
    this.isClosedCleanly = closed.ok;
    if (closed.ok) return;
    const { fault, detail } = closed;
    out.log("error", "cannot close the log of a partition", { directory, fault, detail });
  }

  remove(replyTo: ReplyOf<"remove">): void {
    const { replica, follower } = this.parts;
    if (replica.phase === "opening") return this.hold(() => this.remove(replyTo));
    replica.markRemoved();
    follower.stop();
    this.stopTimers();
    this.rejectWaiting(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    replica.queue.enter(() => this.removeAndReply(replyTo));
  }

  private *removeAndReply(replyTo: ReplyOf<"remove">): Routine<void> {
    const { replica, compactor } = this.parts;
    yield* compactor.waitUntilIdle();
    replica.out.reply(replyTo, yield* removeLog(replica));
  }

  private stopTimers(): void {
    for (const name of timers) this.parts.replica.out.stopTimer(name);
  }
}

// ------------------------------------------------------------ the log's directory

/** Allows half a minute, because the worker that has to move the directory may also be starting. */
const RETIRE_ATTEMPTS_MAX = 300;
const RETIRE_RETRY_MS = 100;
const RETIRE_TIMEOUT_MS = 30_000;

/**
 * Creates or recovers the log. If its directory belongs to a deleted topic with the same name,
 * waits for that topic's worker to move it away.
 */
function* openLog(replica: Replica, isRetry: boolean): Routine<Log> {
  for (let attempts = 1; ; attempts++) {
    const opened = yield* attempt(createOrRecover(replica, isRetry));
    if (opened.ok) return opened.value;
    const foreignId = yield* foreignTopicId(replica);
    if (foreignId === undefined || attempts === RETIRE_ATTEMPTS_MAX) throw new FaultRaised(opened);
    yield* retireForeignDirectory(replica, foreignId);
  }
}

function* createOrRecover(replica: Replica, isRetry: boolean): Routine<Log> {
  const { settings, directory, environment } = replica;
  const { topicId, cleanStart, recoveryPoint, logStartOffset, firstDirtyOffset } = settings;
  const options: LogOptions = {
    directory,
    topicId,
    settings: replica.config,
    nowMs: environment.wallMs(),
    ...cachesOf(environment),
  };
  let log: Log;
  // A failed attempt may have created the directory without syncing its name.
  if (isRetry) yield* tryDisk("syncDirectory", { path: settings.logDirectory });
  const listed = yield* tryDisk("list", { path: directory });
  if (!listed.ok && listed.fault === "ENOENT") {
    log = yield* Log.create(options);
  } else {
    const { flushPolicy } = replica.config;
    const alwaysSyncs = flushPolicy === "group" || flushPolicy === "each";
    const opened = yield* Log.open({
      ...options,
      cleanStart,
      recoveryPoint,
      logStartOffset,
      firstDirtyOffset,
      // If acknowledgements promise a sync, recovery can't rely on other replicas' copies.
      hasCopies: settings.hasCopies && !alwaysSyncs,
      mayLackMark: !cleanStart && (alwaysSyncs || flushPolicy === "auto"),
      ...(listed.ok && { entries: listed.value }),
    });
    log = opened.log;
    logRecovery(replica, opened.report);
  }
  // Sync recovered batches before consumers can read them. The recovery point moves later: that
  // takes three more syncs, and a thousand logs may be opening at once.
  if (log.recoveryPoint < log.logEndOffset) yield* log.syncSegments();
  return log;
}

const INDEX_CACHE_BYTES = 32 * 1024 * 1024;
type Caches = Required<Pick<LogOptions, "indexCache" | "abortedCache" | "sharedReads">>;
/** All logs of a worker share one set of caches. Each worker has its own `Environment`. */
const cachesByWorker = new WeakMap<Environment, Caches>();

function cachesOf(environment: Environment): Caches {
  let caches = cachesByWorker.get(environment);
  if (caches === undefined) {
    caches = {
      indexCache: new IndexCache(INDEX_CACHE_BYTES),
      abortedCache: new IndexCache(),
      sharedReads: new SharedReads(),
    };
    cachesByWorker.set(environment, caches);
  }
  return caches;
}

function logRecovery({ out, directory }: Replica, report: RecoveryReport): void {
  const { scannedBytes, tornBytes, tornSegments, damaged, rebuiltFiles } = report;
  if (scannedBytes > 0 || tornBytes > 0 || rebuiltFiles.length > 0) {
    const rebuilt = rebuiltFiles.length;
    const fields = { directory, scannedBytes, tornBytes, tornSegments, rebuilt };
    out.log(tornBytes > 0 ? "warn" : "info", "log recovered", fields);
  }
  for (const range of damaged) {
    out.log("error", "log is damaged: some records cannot be read", { directory, ...range });
  }
}

/** Returns the directory's topic id if it belongs to another topic. */
function* foreignTopicId({ directory, settings }: Replica): Routine<string | undefined> {
  const topicId = yield* readTopicId(directory);
  return topicId === settings.topicId ? undefined : topicId;
}

function* retireForeignDirectory({ out, settings }: Replica, topicId: string): Routine<void> {
  const { topicName, index, logDirectory, imageOffset: asOf } = settings;
  const owner = brokerRef(placePartition(`${topicId}-${index}`, out.workerCount));
  const args = { logDirectory, directory: `${topicName}-${index}`, topicId, index, asOf };
  const reply = yield* ask(owner, "retireDirectory", args, RETIRE_TIMEOUT_MS);
  const retired = reply.ok ? reply.value : reply;
  if (retired.ok) return;
  // That worker has newer metadata, in which this partition's topic is the deleted one.
  if (retired.fault === "EEXIST") throw new FaultRaised(retired);
  yield* sleep(RETIRE_RETRY_MS);
}

function* removeLog(replica: Replica): Routine<Outcome<null>> {
  if (replica.settings.offline !== null) return success(null);
  if (!replica.hasLog) return yield* attempt(removeUnopened(replica));
  const path = replica.log.activePath();
  const removed = yield* attempt(replica.log.remove());
  yield* ask(durabilityRef(replica.out.workerIndex), "forget", { path }, Infinity);
  return removed.ok ? success(null) : removed;
}

/** Removes the directory of a log that couldn't be opened, unless it belongs to another topic. */
function* removeUnopened(replica: Replica): Routine<null> {
  if ((yield* foreignTopicId(replica)) !== undefined) return null;
  yield* removeTopicDirectory(replica.directory, replica.settings.topicId);
  return null;
}
