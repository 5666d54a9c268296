// Opens, removes and questions the partition actors of this worker, so many at a time.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect, askInGroups, sleep } from "../../runtime/routine.ts";
import type { PartitionCheckpoint, PartitionSettings } from "../partition/messages.ts";
import { spawnablePartition } from "../partition/messages.ts";
import type { DirectoryCheckpoint } from "./messages.ts";
import { disownMissingLogs } from "./failed-replicas.ts";
import { findHomes, offlineReason } from "./homes.ts";
import { brokerRef } from "./messages.ts";
import { registrationOf } from "./registrations.ts";
import type { BrokerState, LogDirectory, OwnPartition } from "./state.ts";

/** Enough to keep a disk's queue busy, few enough that their buffers fit in memory. */
export const PARTITIONS_AT_ONCE = 16;
/** Between attempts to reach the broker of worker 0, which may just be coming back. */
const RETRY_MS = 100;
const KEEPER_TIMEOUT_MS = 30_000;

export function* openPartitions(b: BrokerState, missing: readonly OwnPartition[]): Routine<void> {
  yield* findHomes(b, missing);
  yield* disownMissingLogs(b, missing);
  yield* forgetOldNamesakes(b, missing);
  let withoutRoom = 0;
  for (let from = 0; from < missing.length; from += PARTITIONS_AT_ONCE) {
    if (b.draining) return;
    const group = missing.slice(from, from + PARTITIONS_AT_ONCE);
    for (const own of group) {
      b.partitions.set(own.key, own);
      b.out.spawn(spawnablePartition, own.key, settingsFor(b, own));
      if (offlineReason(own) === null) own.home?.names.add(own.directory);
    }
    const questions = group.map(({ ref }) => askEffect(ref, "opened", {}, Infinity));
    const outcomes = yield* askAll<Outcome<unknown>>(questions);
    outcomes.forEach((asked, i) => {
      const opened = asked.ok ? asked.value : asked;
      const own = group[i]!;
      own.isOpen ||= opened.ok;
      if (opened.ok) return;
      const { fault, detail } = opened;
      const { directory } = own;
      // On a full disk there may be thousands, for one reason.
      if (fault === "ENOSPC" && ++withoutRoom > 1) return;
      b.out.log("error", "cannot open a partition", { directory, fault, detail });
    });
  }
  if (withoutRoom === 0) return;
  const event = "no space left on the disk: partitions stay offline until there is some";
  b.out.log("warn", event, { partitions: withoutRoom });
}

function settingsFor(b: BrokerState, own: OwnPartition): PartitionSettings {
  const { home } = own;
  const isNew = home?.names.has(own.directory) !== true;
  const partition = registrationOf(b, own);
  const hints = isNew ? {} : home.book.hintsFor(own.directory);
  const { recoveryPoint = 0, logStartOffset = 0, highWatermark = 0, firstDirtyOffset = 0 } = hints;
  return {
    nodeId: b.settings.nodeId,
    topicId: own.topicId,
    topicName: own.directory.slice(0, own.directory.lastIndexOf("-")),
    index: own.index,
    logDirectory: home?.path ?? "",
    offline: offlineReason(own),
    role: own.role,
    hasCopies: (partition?.replicas.length ?? 1) > 1,
    imageOffset: b.image?.lastOffset ?? 0,
    config: own.config,
    cleanStart: home?.cleanStart ?? false,
    recoveryPoint,
    logStartOffset,
    highWatermark,
    firstDirtyOffset,
    replicaLagTimeMaxMs: b.config.replication.lagTimeMaxMs,
    retentionChecks: {
      firstMs: b.startedMs + b.config.firstRetentionCheckMs,
      intervalMs: b.config.logRetentionCheckIntervalMs,
    },
    producerIdExpirationCheckIntervalMs: b.config.producerIdExpirationCheckIntervalMs,
    transactionMaxTimeoutMs: b.config.transactionMaxTimeoutMs,
    checkpointIntervalMs: b.config.logFlushOffsetCheckpointIntervalMs,
    gauge: own.gauge,
  };
}

/** Before any directory is made: see `forgetCheckpoints`. */
function* forgetOldNamesakes(b: BrokerState, missing: readonly OwnPartition[]): Routine<void> {
  const isNew = ({ home, directory }: OwnPartition): boolean =>
    home?.names.has(directory) === false;
  const left = byHome(missing.filter(isNew));
  while (left.size > 0 && !b.draining) {
    const forgotten = yield* askKeeperToForget(left);
    for (const [home, outcome] of forgotten) {
      if (outcome.ok) left.delete(home);
      else {
        const { fault, detail } = outcome;
        const fields = { logDirectory: home.path, fault, detail };
        b.out.log(
          "warn",
          "new partitions wait: the offset checkpoint files cannot be written",
          fields,
        );
      }
    }
    if (left.size > 0) yield* sleep(RETRY_MS);
  }
}

type ByHome = Map<LogDirectory, readonly OwnPartition[]>;

/** Those that have one. */
function byHome(partitions: readonly OwnPartition[]): ByHome {
  const groups = new Map<LogDirectory, OwnPartition[]>();
  for (const own of partitions) {
    if (own.home === undefined) continue;
    const group = groups.get(own.home);
    if (group === undefined) groups.set(own.home, [own]);
    else group.push(own);
  }
  return groups;
}

function* askKeeperToForget(partitions: ByHome): Routine<[LogDirectory, Outcome<null>][]> {
  const questions = [...partitions].map(([{ path: logDirectory }, group]) => {
    const args = { logDirectory, directories: group.map(({ directory }) => directory) };
    return askEffect(brokerRef(0), "forgetCheckpoints", args, KEEPER_TIMEOUT_MS);
  });
  const outcomes = yield* askInGroups<Outcome<null>>(questions, PARTITIONS_AT_ONCE);
  return [...partitions.keys()].map((home, i) => {
    const asked = outcomes[i]!;
    return [home, asked.ok ? asked.value : asked];
  });
}

/**
 * The checkpoints forget a directory before it goes, so that whoever finds its name free can rely on
 * that. They need not have succeeded: a full disk must not keep anyone from deleting.
 */
export function* removePartitions(b: BrokerState, gone: readonly OwnPartition[]): Routine<void> {
  if (gone.length === 0) return;
  for (const own of gone) own.leaving = true;
  yield* askKeeperToForget(byHome(gone));
  const questions = gone.map(({ ref }) => askEffect(ref, "remove", {}, Infinity));
  const outcomes = yield* askInGroups<Outcome<null>>(questions, PARTITIONS_AT_ONCE);
  outcomes.forEach((asked, i) => {
    const own = gone[i]!;
    const removed = asked.ok ? asked.value : asked;
    // Where there was no room for it there is none to remove.
    if (removed.ok || removed.fault === "ENOENT") own.home?.names.delete(own.directory);
    else {
      const { fault, detail } = removed;
      const { directory } = own;
      b.out.log("error", "cannot remove the directory of a deleted partition", {
        directory,
        fault,
        detail,
      });
    }
    b.out.stopActor(own.ref);
    b.partitions.delete(own.key);
  });
}

/** What the partitions of this worker know for the checkpoint files. */
export function* gatherCheckpoints(b: BrokerState): Routine<Checkpoints> {
  const asked = [...b.partitions.values()];
  const questions = asked.map(({ ref }) => askEffect(ref, "checkpoint", {}, KEEPER_TIMEOUT_MS));
  const outcomes = yield* askInGroups<PartitionCheckpoint>(questions, PARTITIONS_AT_ONCE);
  const checkpoints = noCheckpoints(b);
  outcomes.forEach((outcome, i) => {
    const { home, directory, leaving } = asked[i]!;
    if (!outcome.ok || leaving || home === undefined) return;
    checkpoints.get(home)?.push({ directory, ...outcome.value });
  });
  return checkpoints;
}

export type Checkpoints = ReadonlyMap<LogDirectory, DirectoryCheckpoint[]>;

/** Of each directory that is in order, also where the worker has nothing in it: that is news, too. */
export function noCheckpoints(b: BrokerState): Checkpoints {
  const inOrder = b.directories.filter(({ failure }) => failure === undefined);
  return new Map(inOrder.map((directory) => [directory, []]));
}

/** Per data directory, by its path. */
export function* reportCheckpoints(
  b: BrokerState,
  all: Checkpoints,
): Routine<ReadonlyMap<string, Outcome<null>>> {
  const { workerIndex } = b.out;
  const questions = [...all].map(([{ path: logDirectory }, checkpoints]) => {
    const args = { workerIndex, logDirectory, checkpoints };
    return askEffect(brokerRef(0), "reportCheckpoints", args, KEEPER_TIMEOUT_MS);
  });
  const outcomes = yield* askInGroups<Outcome<null>>(questions, PARTITIONS_AT_ONCE);
  const paths = [...all.keys()].map(({ path }) => path);
  return new Map(outcomes.map((asked, i) => [paths[i]!, asked.ok ? asked.value : asked] as const));
}
