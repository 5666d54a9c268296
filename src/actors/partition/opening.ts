// Opening a partition: makes its log or recovers it, and then lets in whoever came meanwhile, in the
// order in which they came.
//
// A directory of the partition's name that belongs to another topic id is a deleted topic's. The worker
// on which that one lived gets it out of the way (actors/broker); until it has, we wait.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure, FaultRaised } from "../../../protocol/src/base/outcome.ts";
import type { FlushPolicy } from "../../config/topic-config.ts";
import type { Environment } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask, attempt, sleep, tryDisk } from "../../runtime/routine.ts";
import { IndexCache } from "../../storage/indexes/index-cache.ts";
import { SharedReads } from "../../storage/log/read-cache.ts";
import type { LogOptions, RecoveryReport } from "../../storage/log.ts";
import { Log } from "../../storage/log.ts";
import { readTopicId } from "../../storage/data-directory/partition-directory.ts";
import { markSuspectTail } from "../../storage/recovery/suspect-tail.ts";
import { brokerRef } from "../broker/messages.ts";
import { isDeviceFault, isPassing, reportNoRoom, suspectDevice } from "./device-faults.ts";
import { startTimers } from "./maintenance.ts";
import { placePartition } from "./messages.ts";
import type { Refusable } from "./refusals.ts";
import { refusals } from "./refusals.ts";
import { beginRole } from "./role.ts";
import type { PartitionState, ReplyOf } from "./state.ts";

/** For a namesake's directory to go: half a minute, for its worker may just be starting, too. */
const RETIRE_ATTEMPTS_MAX = 300;
const RETIRE_RETRY_MS = 100;
const RETIRE_TIMEOUT_MS = 30_000;

/** On a full disk; each partition has its own moment. */
const REOPEN_MS = 1_000;

/** Per worker, which is what a world stands for: what its logs keep in memory shares one bound. */
const INDEX_CACHE_BYTES = 32 * 1024 * 1024;
type Caches = Required<Pick<LogOptions, "indexCache" | "abortedCache" | "sharedReads">>;
const caches = new WeakMap<Environment, Caches>();

function cachesOf(environment: Environment): Caches {
  let known = caches.get(environment);
  if (known === undefined) {
    known = {
      indexCache: new IndexCache(INDEX_CACHE_BYTES),
      abortedCache: new IndexCache(),
      sharedReads: new SharedReads(),
    };
    caches.set(environment, known);
  }
  return known;
}

/** Keeps a call for when the log is open, or answers it at once with why it is not served. */
export function holdOrRefuse<K extends Refusable>(
  p: PartitionState,
  kind: K,
  replyTo: ReplyOf<K>,
  again: () => void,
): void {
  if (p.isUndecided && !p.heldIsFull) p.held.push(again);
  else p.out.reply(replyTo as never, refusals[kind](p.serveError));
}

/** The first job of the write queue. */
export function* open(p: PartitionState): Routine<void> {
  const { offline, logDirectory } = p.settings;
  const opened = offline === null ? yield* attempt(openLog(p)) : failure("EIO", offline);
  if (opened.ok) {
    p.phase = "open";
    startTimers(p);
    if (p.isLate) p.out.tell(brokerRef(p.out.workerIndex), "openedLate", { key: p.out.self.key });
  } else if (isPassing(opened)) {
    waitForRoom(p, opened);
  } else {
    p.phase = "failed";
    p.fault = opened;
    const { fault, detail } = opened;
    p.out.log("error", "cannot open the log of a partition", {
      directory: p.directory,
      fault,
      detail,
    });
    // It may have been a sync that failed.
    if (fault === "EIO" && offline === null) yield* markSuspectTail(p.directory);
    if (isDeviceFault(opened) && offline === null) suspectDevice(p.out, logDirectory);
    p.out.tell(brokerRef(p.out.workerIndex), "replicaFailed", { key: p.out.self.key });
  }
  yield* beginRole(p);
}

/** Whoever comes meanwhile hears that the disk does not serve him, and tries again. The broker tells of it. */
function waitForRoom(p: PartitionState, fault: Fault): void {
  p.phase = "failed";
  p.fault = fault;
  p.isLate = true;
  reportNoRoom(p);
  p.openLater(REOPEN_MS * (0.5 + p.environment.uint32() / 2 ** 32));
}

export function openDue(p: PartitionState): void {
  if (p.phase !== "failed") return;
  p.phase = "opening";
  p.fault = undefined;
  p.queue.enter(() => open(p));
}

function* openLog(p: PartitionState): Routine<void> {
  for (let attempts = 1; ; attempts++) {
    const opened = yield* attempt(createOrRecover(p));
    if (opened.ok) return;
    const foreignId = yield* foreignTopicId(p);
    if (foreignId === undefined || attempts === RETIRE_ATTEMPTS_MAX) raise(opened);
    yield* retireNamesake(p, foreignId);
  }
}

function* createOrRecover(p: PartitionState): Routine<void> {
  const { topicId, cleanStart, recoveryPoint, logStartOffset, firstDirtyOffset } = p.settings;
  const options: LogOptions = {
    directory: p.directory,
    topicId,
    settings: p.config,
    nowMs: p.environment.wallMs(),
    ...cachesOf(p.environment),
  };
  let log: Log;
  // An attempt that failed may have made the directory, and not have had its name synced.
  if (p.isLate) yield* tryDisk("syncDirectory", { path: p.settings.logDirectory });
  const listed = yield* tryDisk("list", { path: p.directory });
  if (!listed.ok && listed.fault === "ENOENT") {
    log = yield* Log.create(options);
  } else {
    const opened = yield* Log.open({
      ...options,
      cleanStart,
      recoveryPoint,
      logStartOffset,
      firstDirtyOffset,
      // Where what was acknowledged is on disk, what was found has to be as well before it is built on.
      hasCopies: p.settings.hasCopies && !isSyncedFirst(p.config.flushPolicy),
      mayLackMark: !cleanStart && !countsUnsynced(p.config.flushPolicy),
      ...(listed.ok && { entries: listed.value }),
    });
    log = opened.log;
    tellOfRecovery(p, opened.report);
  }
  // What was found but is not known to be on disk would be lost by a power cut after it was read. The recovery
  // point has time: moving it takes three syncs more, and a thousand logs are opened at once.
  if (log.recoveryPoint < log.logEndOffset) yield* log.syncSegments();
  p.logOpened(log);
}

/** Whether nothing counts that is not on disk: then all that lies behind a bad place may count. */
function isSyncedFirst(policy: FlushPolicy): boolean {
  return policy === "group" || policy === "each";
}

/** Whether it never waits for the disk, whoever is in sync. */
function countsUnsynced(policy: FlushPolicy): boolean {
  return policy === "os" || typeof policy === "object";
}

function tellOfRecovery(p: PartitionState, report: RecoveryReport): void {
  const { scannedBytes, tornBytes, tornSegments, damaged, rebuiltFiles } = report;
  const { directory } = p;
  if (scannedBytes > 0 || tornBytes > 0 || rebuiltFiles.length > 0) {
    const rebuilt = rebuiltFiles.length;
    const fields = { directory, scannedBytes, tornBytes, tornSegments, rebuilt };
    p.out.log(tornBytes > 0 ? "warn" : "info", "log recovered", fields);
  }
  for (const range of damaged)
    p.out.log("error", "log is damaged: some records cannot be read", { directory, ...range });
}

// ------------------------------------------------------------ a namesake's directory

/** The topic id our directory belongs to when that is not ours. */
export function* foreignTopicId(p: PartitionState): Routine<string | undefined> {
  const topicId = yield* readTopicId(p.directory);
  return topicId === p.settings.topicId ? undefined : topicId;
}

function* retireNamesake(p: PartitionState, topicId: string): Routine<void> {
  const { topicName, index, logDirectory, imageOffset: asOf } = p.settings;
  const owner = brokerRef(placePartition(`${topicId}-${index}`, p.out.workerCount));
  const args = { logDirectory, directory: `${topicName}-${index}`, topicId, index, asOf };
  const asked = yield* ask(owner, "retireDirectory", args, RETIRE_TIMEOUT_MS);
  const retired = asked.ok ? asked.value : asked;
  if (retired.ok) return;
  // Its worker has seen more: our own topic is the deleted one, and this worker will hear of it.
  if (retired.fault === "EEXIST") raise(retired);
  yield* sleep(RETIRE_RETRY_MS);
}

function raise(fault: Fault): never {
  throw new FaultRaised(fault);
}
