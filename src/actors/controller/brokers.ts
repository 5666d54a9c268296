// Builds the records that register, fence and unfence brokers (KIP-631, 841, 966;
// `ReplicationControlManager.handleBrokerFenced` and related methods). The broker's partitions get
// new leaders in the same batch, if any are available.
//
// The record about the broker itself comes last. If a change spans several batches and the
// controller fails in between, the broker's state is unchanged and the next leader starts over.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { writesEpochs } from "../../metadata/features.ts";
import type {
  BrokerRegistration,
  MetadataImage,
  PartitionRegistration,
} from "../../metadata/image.ts";
import {
  COPIED_EPOCH,
  DOUBTFUL_EPOCH,
  UNKNOWN_EPOCH,
} from "../../storage/data-directory/shutdown-marks.ts";
import type { PartitionUpdate } from "./partition-change.ts";
import { NO_LEADER } from "./partition-change.ts";
import type { BrokerTransition } from "./partition-planner.ts";
import { hasDisk, PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

/**
 * Registers an incarnation unless it's registered already, as when it retries or becomes the leader.
 * Its directories still carry the previous epoch, so they would be mistaken for older copies.
 */
export function registerOnce(
  context: PlanContext,
  broker: BrokerRegistration,
  start: BrokerStart,
): readonly MetadataRecord[] {
  const current = context.image.brokers().get(broker.brokerId);
  if (current?.incarnationId === broker.incarnationId) return [];
  return registrationRecords(context, broker, start);
}

/**
 * Registers a broker. Its epoch is the offset of the registration record, so later registrations
 * have higher epochs.
 *
 * Replicas that may have lost the end of their log leave the ISR and the ELR until they catch up.
 * If only the process was killed and the OS kept running, they stay eligible (ADR 0021). On a
 * single node, lost offsets may be reused for other records, so a new leader epoch lets clients
 * detect that (KIP-320).
 */
export function registrationRecords(
  context: PlanContext,
  broker: BrokerRegistration,
  start: BrokerStart,
): readonly MetadataRecord[] {
  const { brokerId, fenced } = broker;
  const before = context.image.brokers().get(brokerId);
  const isComplete = completeReplicas(before, start);
  const isOlder = olderReplicas(before, start);
  const transition = { broker, mayLead: !fenced };
  const leaders = partitionChanges(context, transition, (partition) => {
    if (fenced) {
      const left = leaving(partition, brokerId, isComplete(partition, brokerId));
      const update = left && isOlder(partition, brokerId) ? { ...left, older: brokerId } : left;
      const moved = before && onNewMachine(partition, before, broker);
      return moved === undefined ? update : { ...update, moved };
    }
    if (partition.leader === NO_LEADER) return {};
    const isKept = start.cleanStart && isComplete(partition, brokerId);
    return partition.leader === brokerId && !isKept ? { bumpsEpoch: true } : undefined;
  });
  const brokerEpoch = context.image.lastOffset + leaders.length + 1;
  const value = { ...broker, brokerEpoch, isMigratingZkBroker: false };
  return [...leaders, { kind: "RegisterBrokerRecord", value }];
}

/**
 * Picks the directory in which a sole replica restarts empty after its node lost all disks. If only
 * some disks are missing, the replica stays offline, because its disk may just be unmounted.
 */
function onNewMachine(
  { replicas, directories, partitionId }: PartitionRegistration,
  before: BrokerRegistration,
  { brokerId, logDirs }: BrokerRegistration,
): PartitionUpdate["moved"] {
  const wasHere = replicas.length === 1 && before.logDirs.includes(directories[0]!);
  const isNew =
    logDirs.length >= before.logDirs.length && logDirs.every((id) => !before.logDirs.includes(id));
  return wasHere && isNew
    ? { brokerId, directoryId: logDirs[partitionId % logDirs.length]! }
    : undefined;
}

/** Fences a broker and moves leadership away from it. */
export function fencing(
  context: PlanContext,
  broker: BrokerRegistration,
  inControlledShutdown = false,
): readonly MetadataRecord[] {
  const fenced = broker.fenced ? 0 : 1;
  return [
    ...withoutBroker(context, broker),
    registrationChange(broker, fenced, inControlledShutdown),
  ];
}

export function withoutBroker(
  context: PlanContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  const transition = { broker, mayLead: false };
  return partitionChanges(context, transition, (partition) =>
    leaving(partition, broker.brokerId, true),
  );
}

/** Unfences a broker and holds elections for its leaderless partitions. */
export function unfencing(
  context: PlanContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  const transition = { broker, mayLead: true };
  const leaders = partitionChanges(context, transition, ({ leader, replicas }) =>
    leader === NO_LEADER && replicas.includes(broker.brokerId) ? {} : undefined,
  );
  return [...leaders, registrationChange(broker, -1, false)];
}

/**
 * Removes a failed data directory from the registration (KIP-858). If the last directory fails, the
 * node stops instead. A sole replica is left as it is, because no other can take over.
 */
export function directoryFailure(
  context: PlanContext,
  broker: BrokerRegistration,
  failedId: string,
): readonly MetadataRecord[] {
  const logDirs = broker.logDirs.filter((id) => id !== failedId);
  if (logDirs.length === 0 || logDirs.length === broker.logDirs.length) return [];
  const { brokerId, brokerEpoch } = broker;
  const transition = { broker: { ...broker, logDirs }, mayLead: !broker.fenced };
  const leaders = partitionChanges(context, transition, (partition) => {
    const { replicas, directories } = partition;
    const isThere = directories[replicas.indexOf(brokerId)] === failedId;
    return isThere && replicas.length > 1 ? leaving(partition, brokerId, true) : undefined;
  });
  const unchanged = { fenced: 0, inControlledShutdown: 0, cordonedLogDirs: null } as const;
  const value = { brokerId, brokerEpoch, ...unchanged, logDirs };
  return [...leaders, { kind: "BrokerRegistrationChangeRecord", value }];
}

function registrationChange(
  { brokerId, brokerEpoch }: BrokerRegistration,
  fenced: -1 | 0 | 1,
  inControlledShutdown: boolean,
): MetadataRecord {
  const value = {
    brokerId,
    brokerEpoch,
    fenced,
    inControlledShutdown: inControlledShutdown ? 1 : 0,
    logDirs: [],
    cordonedLogDirs: null,
  };
  return { kind: "BrokerRegistrationChangeRecord", value };
}

function leaving(
  { isr, eligibleLeaderReplicas, leader }: PartitionRegistration,
  brokerId: number,
  isClean: boolean,
): PartitionUpdate | undefined {
  const isConcerned =
    leader === brokerId ||
    isr.includes(brokerId) ||
    (!isClean && eligibleLeaderReplicas?.includes(brokerId) === true);
  if (!isConcerned) return undefined;
  return { isr: isr.filter((id) => id !== brokerId), ...(!isClean && { unclean: brokerId }) };
}

/**
 * Scans all partitions. Brokers rarely join or leave, and an index would cost memory on every
 * worker.
 */
function partitionChanges(
  context: PlanContext,
  transition: BrokerTransition,
  updateFor: (partition: PartitionRegistration) => PartitionUpdate | undefined,
): readonly MetadataRecord[] {
  const planner = new PartitionPlanner(context, transition);
  const records: MetadataRecord[] = [];
  for (const topic of context.image.topics()) {
    for (const partition of topic.partitions) {
      const update = updateFor(partition);
      const record = update && planner.change(topic, partition, update);
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

/**
 * Returns STALE_BROKER_EPOCH unless the epoch matches the current registration
 * (`checkBrokerEpoch`).
 */
export function brokerEpochError(
  image: MetadataImage,
  brokerId: number,
  brokerEpoch: number,
): ErrorCode {
  const isCurrent = image.brokers().get(brokerId)?.brokerEpoch === brokerEpoch;
  return isCurrent ? ErrorCode.NONE : ErrorCode.STALE_BROKER_EPOCH;
}

// A starting broker keeps a replica eligible only if it has every acknowledged record. Each data
// directory records the broker epoch that last used it, and whether all writes of that run
// survived. A directory with an older epoch than the cluster knows was restored from a copy, and
// lacks later records (KIP-966).

type FoundDirectory = {
  readonly directoryId: string;
  /** Broker epoch of the run that last used the directory. */
  readonly brokerEpoch: number;
  /** True if no write of that run was lost. */
  readonly hasAllWritten: boolean;
};

/** The state of a broker's data directories at startup. */
export type BrokerStart = {
  readonly cleanStart: boolean;
  readonly hasAllWritten: boolean;
  /** Undefined if the broker runs an older release. */
  readonly directories: readonly FoundDirectory[] | undefined;
};

/**
 * Returns a test for replicas that lost nothing. `before` is the broker's previous registration.
 */
function completeReplicas(
  before: BrokerRegistration | undefined,
  { cleanStart, hasAllWritten, directories }: BrokerStart,
): (partition: PartitionRegistration, brokerId: number) => boolean {
  // A disk that had failed may have come back without its last writes.
  const wasInUse = (partition: PartitionRegistration): boolean =>
    before !== undefined && hasDisk(partition, before);
  if (directories === undefined) {
    return (partition) => cleanStart || (hasAllWritten && wasInUse(partition));
  }
  const whole = new Set(
    directories.filter((each) => isComplete(before, each)).map(({ directoryId }) => directoryId),
  );
  return (partition, brokerId) => {
    const directory = partition.directories[partition.replicas.indexOf(brokerId)] ?? ZERO_UUID;
    // The replica's directory is unknown, so all of them must be complete.
    if (directory === ZERO_UUID) return whole.size === directories.length;
    return whole.has(directory) && wasInUse(partition);
  };
}

/**
 * Returns a test for replicas in a directory known to be an older copy, which may lack far more
 * than a power failure loses.
 */
function olderReplicas(
  before: BrokerRegistration | undefined,
  { directories = [] }: BrokerStart,
): (partition: PartitionRegistration, brokerId: number) => boolean {
  const older = directories
    .filter((found) => {
      if (before === undefined || found.brokerEpoch === DOUBTFUL_EPOCH) return false;
      // The previous run left no mark in directories that it couldn't use.
      const isMarked =
        found.brokerEpoch === COPIED_EPOCH || before.logDirs.includes(found.directoryId);
      return isMarked && !isOfRun(before, found);
    })
    .map(({ directoryId }) => directoryId);
  return (partition, brokerId) =>
    older.includes(partition.directories[partition.replicas.indexOf(brokerId)]!);
}

function isComplete(before: BrokerRegistration | undefined, found: FoundDirectory): boolean {
  return found.hasAllWritten && before !== undefined && isOfRun(before, found);
}

function isOfRun(run: BrokerRegistration, { brokerEpoch }: FoundDirectory): boolean {
  return brokerEpoch === UNKNOWN_EPOCH ? !writesEpochs(run) : brokerEpoch === run.brokerEpoch;
}
