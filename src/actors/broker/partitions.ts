// The partition actors of this worker: finds a data directory for each, and opens, reconfigures and
// removes them.
//
// The controller assigns a data directory to each new replica (KIP-858). A replica that an
// administrator has moved is opened where it is. One whose directory is gone is copied again from
// its leader. A partition's only replica stays offline instead, because an empty log would pass for
// the real one (ADR 0013).

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import type { MetadataImage, PartitionRegistration, TopicState } from "../../metadata/image.ts";
import type { ActorRef } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect, askInGroups, attempt, sleep } from "../../runtime/routine.ts";
import { readTopicId } from "../../storage/data-directory/partition-directory.ts";
import type {
  PartitionGauge,
  PartitionProtocol,
  PartitionSettings,
  Role,
} from "../partition/messages.ts";
import { partitionRef, spawnablePartition } from "../partition/messages.ts";
import type { BrokerContext } from "./context.ts";
import type { DataDirectories, DataDirectory } from "./directories.ts";
import { brokerRef } from "./messages.ts";

/** Enough to keep a disk's queue busy, and few enough that their buffers fit in memory. */
export const PARTITIONS_AT_ONCE = 16;
export const CHECKPOINT_TIMEOUT_MS = 30_000;
/** Pause between attempts to reach the broker of worker 0, which may be restarting. */
const RETRY_MS = 100;

/** The metadata's view of one replica on this worker. */
export type Assignment = {
  readonly topic: Pick<TopicState, "topicId" | "name">;
  readonly index: number;
  readonly directoryId: string;
  readonly config: TopicSettings;
  readonly role: Role;
};

type PartitionEntry = {
  /** The actor's key: `<topic id>-<index>`. */
  readonly key: string;
  readonly topicId: string;
  readonly topicName: string;
  readonly index: number;
  /** The name of its directory: `<topic>-<index>`. */
  readonly directory: string;
  readonly ref: ActorRef<PartitionProtocol>;
  readonly gauge: PartitionGauge;
  /** Id of the data directory that the metadata assigns. */
  assignedTo: string;
  /** The data directory that really holds it. Undefined if there's no usable one. */
  dataDirectory: DataDirectory | undefined;
  config: TopicSettings;
  role: Role;
  isOpen: boolean;
  /** Set once removal has started. Its checkpoint must not be reported from then on. */
  isLeaving: boolean;
};

/** A partition on this worker. Only `Partitions` changes it. */
export type LocalPartition = Readonly<PartitionEntry>;

export function registrationOf(
  image: MetadataImage | undefined,
  { topicId, index }: LocalPartition,
): PartitionRegistration | undefined {
  return image?.topicById(topicId)?.partitions[index];
}

/** Returns the reason why the partition can't be opened, or null if it can. */
export function offlineReason({
  dataDirectory,
  assignedTo,
  directory,
}: LocalPartition): string | null {
  if (dataDirectory?.failure !== undefined)
    return `the data directory ${dataDirectory.path} is offline`;
  if (dataDirectory !== undefined) return null;
  return (
    `its data directory (directory.id ${assignedTo}) is unreadable, not mounted or not in log.dirs; ` +
    `if that disk is lost, create an empty folder "${directory}" in a data directory and restart the node`
  );
}

/** Returns true if the partition has a data directory, but no log in it yet. */
export function lacksLog({ dataDirectory, directory }: LocalPartition): boolean {
  return dataDirectory?.names.has(directory) === false;
}

export class Partitions {
  readonly #context: BrokerContext;
  readonly #directories: DataDirectories;
  readonly #byKey = new Map<string, PartitionEntry>();

  constructor(context: BrokerContext, directories: DataDirectories) {
    this.#context = context;
    this.#directories = directories;
  }

  get size(): number {
    return this.#byKey.size;
  }

  get(key: string): LocalPartition | undefined {
    return this.#byKey.get(key);
  }

  values(): Iterable<LocalPartition> {
    return this.#byKey.values();
  }

  inDirectory(directory: DataDirectory): LocalPartition[] {
    return [...this.#byKey.values()].filter(({ dataDirectory }) => dataDirectory === directory);
  }

  // ------------------------------------------------------------ finding data directories

  /** Returns an entry with a data directory for each new assignment. Pass the entries to `open`. */
  *place(assignments: readonly Assignment[]): Routine<readonly LocalPartition[]> {
    const { all } = this.#directories;
    const partitions = assignments.map(newEntry);
    const loads = new Map(all.map((directory) => [directory, directory.names.size]));
    let copied = 0;
    for (const partition of partitions) {
      const assigned = all.find(({ directoryId }) => directoryId === partition.assignedTo);
      partition.dataDirectory = (yield* this.#findExisting(partition, assigned)) ?? assigned;
      if (partition.dataDirectory !== undefined) continue;
      const isAssigned = partition.assignedTo !== ZERO_UUID;
      if (isAssigned && !this.#canCopyAgain(partition)) continue;
      partition.dataDirectory = takeEmptiest(loads);
      copied += Number(isAssigned);
    }
    if (copied > 0) {
      const message =
        "a data directory is missing or was replaced: copying its replicas from their leaders";
      this.#context.out.log("warn", message, { replicas: copied });
    }
    return partitions;
  }

  /**
   * Returns the data directory that already holds the partition. There are two if a disk comes back
   * after its replicas were copied again. The assigned one is then current, and the other copy is
   * retired.
   */
  *#findExisting(
    { directory, topicId }: LocalPartition,
    assigned: DataDirectory | undefined,
  ): Routine<DataDirectory | undefined> {
    let found = assigned?.names.has(directory) === true ? assigned : undefined;
    for (const other of this.#directories.all) {
      if (other === assigned || !other.names.has(directory)) continue;
      // The folder may belong to a deleted topic with the same name.
      const otherId = yield* readTopicId(`${other.path}/${directory}`);
      if (found === undefined) {
        if (otherId === topicId || (otherId === undefined && assigned === undefined)) found = other;
      } else if (otherId === topicId) {
        const why = `${found.path} has the current copy`;
        yield* attempt(this.#directories.retire(other.path, directory, why));
      }
    }
    return found;
  }

  /** False while any data directory is unreadable, because the replica is probably in it. */
  #canCopyAgain(partition: LocalPartition): boolean {
    const areAllOnline = this.#directories.all.every(({ failure }) => failure === undefined);
    return this.#hasCopies(partition) && !partition.role.leads && areAllOnline;
  }

  #hasCopies(partition: LocalPartition): boolean {
    return (registrationOf(this.#context.image, partition)?.replicas.length ?? 1) > 1;
  }

  // ------------------------------------------------------------ opening

  *open(partitions: readonly PartitionEntry[]): Routine<void> {
    const { out } = this.#context;
    yield* this.#forgetOldCheckpoints(partitions.filter(lacksLog));
    let withoutRoom = 0;
    for (let from = 0; from < partitions.length; from += PARTITIONS_AT_ONCE) {
      if (this.#context.isDraining) return;
      const group = partitions.slice(from, from + PARTITIONS_AT_ONCE);
      for (const partition of group) {
        this.#byKey.set(partition.key, partition);
        out.spawn(spawnablePartition, partition.key, this.#settingsFor(partition));
        if (offlineReason(partition) === null)
          partition.dataDirectory?.addName(partition.directory);
      }
      const calls = group.map(({ ref }) => askEffect(ref, "opened", {}, Infinity));
      const replies = yield* askAll<Outcome<unknown>>(calls);
      replies.forEach((reply, i) => {
        const opened = reply.ok ? reply.value : reply;
        const partition = group[i]!;
        partition.isOpen ||= opened.ok;
        if (opened.ok) return;
        const { fault, detail } = opened;
        // A full disk can fail thousands of partitions, so only log the first.
        if (fault === "ENOSPC" && ++withoutRoom > 1) return;
        out.log("error", "cannot open a partition", {
          directory: partition.directory,
          fault,
          detail,
        });
      });
    }
    if (withoutRoom === 0) return;
    const message = "no space left on the disk: partitions stay offline until there is room";
    out.log("warn", message, { partitions: withoutRoom });
  }

  /**
   * Records that a partition has opened after waiting for disk space. Returns false if it's gone.
   */
  markOpen(key: string): boolean {
    const partition = this.#byKey.get(key);
    if (partition !== undefined) partition.isOpen = true;
    return partition !== undefined;
  }

  #settingsFor(partition: LocalPartition): PartitionSettings {
    const { settings, config, image, startedMs } = this.#context;
    const { dataDirectory, directory } = partition;
    const exists = dataDirectory?.names.has(directory) === true;
    const offsets = exists ? dataDirectory.checkpoints.offsetsOf(directory) : {};
    return {
      nodeId: settings.nodeId,
      topicId: partition.topicId,
      topicName: partition.topicName,
      index: partition.index,
      logDirectory: dataDirectory?.path ?? "",
      offline: offlineReason(partition),
      role: partition.role,
      hasCopies: this.#hasCopies(partition),
      imageOffset: image?.lastOffset ?? 0,
      config: partition.config,
      cleanStart: dataDirectory?.cleanStart ?? false,
      recoveryPoint: offsets.recoveryPoint ?? 0,
      logStartOffset: offsets.logStartOffset ?? 0,
      highWatermark: offsets.highWatermark ?? 0,
      firstDirtyOffset: offsets.firstDirtyOffset ?? 0,
      replicaLagTimeMaxMs: config.replication.lagTimeMaxMs,
      retentionChecks: {
        firstMs: startedMs + config.firstRetentionCheckMs,
        intervalMs: config.logRetentionCheckIntervalMs,
      },
      producerIdExpirationCheckIntervalMs: config.producerIdExpirationCheckIntervalMs,
      transactionMaxTimeoutMs: config.transactionMaxTimeoutMs,
      checkpointIntervalMs: config.logFlushOffsetCheckpointIntervalMs,
      gauge: partition.gauge,
    };
  }

  /**
   * Retries until no checkpoint file has an entry that a deleted topic left under one of these
   * names.
   */
  *#forgetOldCheckpoints(partitions: readonly LocalPartition[]): Routine<void> {
    const remaining = byDataDirectory(partitions);
    while (remaining.size > 0 && !this.#context.isDraining) {
      for (const [directory, outcome] of yield* forgetCheckpoints(remaining)) {
        if (outcome.ok) {
          remaining.delete(directory);
          continue;
        }
        const fields = {
          logDirectory: directory.path,
          fault: outcome.fault,
          detail: outcome.detail,
        };
        const message = "new partitions are delayed: cannot write the offset checkpoint files";
        this.#context.out.log("warn", message, fields);
      }
      if (remaining.size > 0) yield* sleep(RETRY_MS);
    }
  }

  // ------------------------------------------------------------ changing and removing

  /** Passes a new config or role on to an existing partition. */
  reconfigure(key: string, { config, role, directoryId }: Assignment): void {
    const partition = this.#byKey.get(key);
    if (partition === undefined) return;
    partition.assignedTo = directoryId;
    if (isEqual(partition.config, config) && isEqual(partition.role, role)) return;
    partition.config = config;
    partition.role = role;
    this.#context.out.tell(partition.ref, "configure", { config, role });
  }

  /**
   * Removes the checkpoint entries first, so that a free name normally has none. The removal
   * continues if that fails, because a full disk must not prevent deleting topics.
   */
  *remove(partitions: readonly PartitionEntry[]): Routine<void> {
    if (partitions.length === 0) return;
    const { out } = this.#context;
    for (const partition of partitions) partition.isLeaving = true;
    yield* forgetCheckpoints(byDataDirectory(partitions));
    const calls = partitions.map(({ ref }) => askEffect(ref, "remove", {}, Infinity));
    const replies = yield* askInGroups<Outcome<null>>(calls, PARTITIONS_AT_ONCE);
    replies.forEach((reply, i) => {
      const { key, ref, directory, dataDirectory } = partitions[i]!;
      const removed = reply.ok ? reply.value : reply;
      // On a full disk, the directory may never have been created.
      if (removed.ok || removed.fault === "ENOENT") dataDirectory?.deleteName(directory);
      else {
        const fields = { directory, fault: removed.fault, detail: removed.detail };
        out.log("error", "cannot remove the directory of a deleted partition", fields);
      }
      out.stopActor(ref);
      this.#byKey.delete(key);
    });
  }
}

function newEntry({ topic, index, directoryId, config, role }: Assignment): PartitionEntry {
  const ref = partitionRef(topic.topicId, index);
  return {
    key: ref.key,
    topicId: topic.topicId,
    topicName: topic.name,
    index,
    directory: `${topic.name}-${index}`,
    ref,
    gauge: { partition: undefined },
    assignedTo: directoryId,
    dataDirectory: undefined,
    config,
    role,
    isOpen: false,
    isLeaving: false,
  };
}

/** Returns the online directory with the fewest partitions, and adds one to its count. */
function takeEmptiest(loads: Map<DataDirectory, number>): DataDirectory | undefined {
  const [least] = [...loads]
    .filter(([{ failure }]) => failure === undefined)
    .sort(([, one], [, other]) => one - other);
  if (least !== undefined) loads.set(least[0], least[1] + 1);
  return least?.[0];
}

function isEqual(a: object, b: object): boolean {
  return a === b || JSON.stringify(a) === JSON.stringify(b);
}

type ByDataDirectory = Map<DataDirectory, readonly LocalPartition[]>;

function byDataDirectory(partitions: readonly LocalPartition[]): ByDataDirectory {
  const placed = partitions.filter(({ dataDirectory }) => dataDirectory !== undefined);
  return Map.groupBy(placed, ({ dataDirectory }) => dataDirectory!);
}

function* forgetCheckpoints(groups: ByDataDirectory): Routine<[DataDirectory, Outcome<null>][]> {
  const calls = [...groups].map(([{ path: logDirectory }, group]) => {
    const args = { logDirectory, directories: group.map(({ directory }) => directory) };
    return askEffect(brokerRef(0), "forgetCheckpoints", args, CHECKPOINT_TIMEOUT_MS);
  });
  const replies = yield* askInGroups<Outcome<null>>(calls, PARTITIONS_AT_ONCE);
  return [...groups.keys()].map((directory, i) => {
    const reply = replies[i]!;
    return [directory, reply.ok ? reply.value : reply];
  });
}
