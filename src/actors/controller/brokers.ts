// Builds the records that register, fence and unfence brokers (KIP-631, 841, 966;
// `ReplicationControlManager.handleBrokerFenced` and related methods). The broker's partitions get
// new leaders in the same batch, if any are available.
//
// The record about the broker itself comes last. If a change spans several batches and the
// controller fails in between, the broker's state is unchanged and the next leader starts over.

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
 * Picks the directory in which a sole replica restarts empty after its node lost all disks. If only
 * some disks are missing, the replica stays offline, because its disk may just be unmounted.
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
  const turn = { broker, mayLead: false };
  return partitionChanges(context, turn, (partition) => leaving(partition, broker.brokerId, true));
}

/** Unfences a broker and holds elections for its leaderless partitions. */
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

/**
 * Scans all partitions. Brokers rarely join or leave, and an index would cost memory on every
 * worker.
 */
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
