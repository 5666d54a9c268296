// What becomes of brokers, as records: registered, fenced, unfenced, gone (KIP-631, 841, 966,
// `ReplicationControlManager.handleBrokerFenced` and its kin). Partitions that a broker led have another
// leader in the same batch, where there is one.
//
// The record about the broker itself comes last. Of what needs more than one batch the end may be lost with the
// controller: then the broker is still as it was, and whoever leads next begins again.

import type {
  BrokerRegistration,
  MetadataImage,
  PartitionRegistration,
} from "../../metadata/image.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { Wish } from "./partition-change.ts";
import { NO_LEADER } from "./partition-change.ts";
import type { Turn } from "./partition-planner.ts";
import { PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";
import type { Start } from "./whole-replicas.ts";
import { olderReplicas, wholeReplicas } from "./whole-replicas.ts";

/**
 * A broker's epoch is the offset of this very record, so that a later registration has a later one. Replicas that may
 * lack the end of their log leave the in-sync and the eligible sets until they have caught up; those of a broker that
 * was killed, on a system that still runs, stay eligible (ADR 0021). Where it is the only broker there ever was, other
 * records may get the offsets that are gone: a new leader epoch tells clients so (KIP-320).
 */
export function registrationRecords(
  context: PlanContext,
  broker: BrokerRegistration,
  start: Start,
): readonly MetadataRecord[] {
  const { brokerId, fenced } = broker;
  const before = context.image.brokers().get(brokerId);
  const isWhole = wholeReplicas(before, start);
  const isOlder = olderReplicas(before, start);
  const turn = { broker, mayLead: !fenced };
  const leaders = partitionChanges(context, turn, (partition) => {
    if (fenced) {
      const left = leaving(partition, brokerId, isWhole(partition, brokerId));
      const wish = left && isOlder(partition, brokerId) ? { ...left, older: brokerId } : left;
      const moved = before && onNewMachine(partition, before, broker);
      return moved === undefined ? wish : { ...wish, moved };
    }
    if (partition.leader === NO_LEADER) return {};
    const isKept = start.cleanStart && isWhole(partition, brokerId);
    return partition.leader === brokerId && !isKept ? { beginsEpoch: true } : undefined;
  });
  const brokerEpoch = context.image.lastOffset + leaders.length + 1;
  const value = { ...broker, brokerEpoch, isMigratingZkBroker: false };
  return [...leaders, { kind: "RegisterBrokerRecord", value }];
}

/**
 * The directory in which an only replica starts empty, if its node has lost all disks. With one disk of several missing it
 * stays offline: that disk may just not be mounted.
 */
function onNewMachine(
  { replicas, directories, partitionId }: PartitionRegistration,
  before: BrokerRegistration,
  { brokerId, logDirs }: BrokerRegistration,
): Wish["moved"] {
  const wasHere = replicas.length === 1 && before.logDirs.includes(directories[0]!);
  const isNew =
    logDirs.length >= before.logDirs.length && logDirs.every((id) => !before.logDirs.includes(id));
  return wasHere && isNew
    ? { brokerId, directoryId: logDirs[partitionId % logDirs.length]! }
    : undefined;
}

/** Nobody is to come to it any more. */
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
  const turn = { broker, mayLead: false };
  return partitionChanges(context, turn, (partition) => leaving(partition, broker.brokerId, true));
}

/** Partitions without a leader may have been waiting for it. */
export function unfencing(
  context: PlanContext,
  broker: BrokerRegistration,
): readonly MetadataRecord[] {
  const turn = { broker, mayLead: true };
  const leaders = partitionChanges(context, turn, ({ leader, replicas }) =>
    leader === NO_LEADER && replicas.includes(broker.brokerId) ? {} : undefined,
  );
  return [...leaders, registrationChange(broker, -1, false)];
}

/**
 * What is left of its data directories (KIP-858). The last one to fail ends the node. The only replica of a
 * partition keeps its place: nobody could take it.
 */
export function directoryFailure(
  context: PlanContext,
  broker: BrokerRegistration,
  failedId: string,
): readonly MetadataRecord[] {
  const logDirs = broker.logDirs.filter((id) => id !== failedId);
  if (logDirs.length === 0 || logDirs.length === broker.logDirs.length) return [];
  const { brokerId, brokerEpoch } = broker;
  const turn = { broker: { ...broker, logDirs }, mayLead: !broker.fenced };
  const leaders = partitionChanges(context, turn, (partition) => {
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
): Wish | undefined {
  const isConcerned =
    leader === brokerId ||
    isr.includes(brokerId) ||
    (!isClean && eligibleLeaderReplicas?.includes(brokerId) === true);
  if (!isConcerned) return undefined;
  return { isr: isr.filter((id) => id !== brokerId), ...(!isClean && { unclean: brokerId }) };
}

/** One pass over all partitions: a broker comes or goes rarely, and an index would cost every worker memory. */
function partitionChanges(
  context: PlanContext,
  turn: Turn,
  wishFor: (partition: PartitionRegistration) => Wish | undefined,
): readonly MetadataRecord[] {
  const planner = new PartitionPlanner(context, turn);
  const records: MetadataRecord[] = [];
  for (const topic of context.image.topics()) {
    for (const partition of topic.partitions) {
      const wish = wishFor(partition);
      const record = wish && planner.change(topic, partition, wish);
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

/** What speaks for this broker is not the broker that is registered (`checkBrokerEpoch`). */
export function brokerEpochError(
  image: MetadataImage,
  brokerId: number,
  brokerEpoch: number,
): ErrorCode {
  const isCurrent = image.brokers().get(brokerId)?.brokerEpoch === brokerEpoch;
  return isCurrent ? ErrorCode.NONE : ErrorCode.STALE_BROKER_EPOCH;
}
