// AlterPartition (`ReplicationControlManager.alterPartition`; KIP-497, 841, 903): a broker updates
// the ISRs of partitions that it leads. A change applies only if the partition's epochs and the
// members' broker epochs still match what the leader saw.

import { writesEpochs } from "../../../metadata/features.ts";
import type { PartitionRegistration } from "../../../metadata/image.ts";
import { changedPartition } from "../../../metadata/image.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { brokerEpochError } from "../brokers.ts";
import { planned } from "../operation.ts";
import { hasDisk, isBlocked, isUsable, PartitionPlanner } from "../partition-planner.ts";
import type { Plan, PlanContext } from "../plan.ts";
import { duplicates } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

const alteration = {
  topicId: "string",
  index: "number",
  /** The epochs that the leader last saw. */
  leaderEpoch: "number",
  partitionEpoch: "number",
  newIsr: [{ brokerId: "number", brokerEpoch: "number" }],
} as const;
const message = {
  brokerId: "number",
  brokerEpoch: "number",
  partitions: [alteration],
} as const;
type Alteration = ValueOf<typeof alteration>;
type Alterations = ValueOf<typeof message>;

type Altered = {
  readonly topicId: string;
  readonly index: number;
  readonly errorCode: ErrorCode;
  /** The partition's new state. Not set if the change was rejected. */
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly isr: readonly number[];
};
type AlterPartitionReply = {
  readonly errorCode: ErrorCode;
  readonly partitions: readonly Altered[];
};

export const alterPartition = planned({
  message,
  askedBy: ({ brokerId }) => brokerId,
  plan: planAlterPartition,
  refuse: refuseAll,
  answeredWhen: "applied",
  ifLost: "report",
});

export function planAlterPartition(
  context: PlanContext,
  alterations: Alterations,
): Plan<AlterPartitionReply> {
  const { brokerId, brokerEpoch, partitions } = alterations;
  const errorCode = brokerEpochError(context.image, brokerId, brokerEpoch);
  if (errorCode !== ErrorCode.NONE) {
    return { records: [], results: refuseAll(alterations, { errorCode }) };
  }
  const planner = new PartitionPlanner(context);
  const twice = duplicates(partitions.map(({ topicId, index }) => `${topicId}-${index}`));
  const records: MetadataRecord[] = [];
  const altered = partitions.map((each): Altered => {
    const { topicId, index, newIsr } = each;
    const topic = context.image.topicById(topicId);
    const partition = topic?.partitions[index];
    if (topic === undefined) return refused(each, ErrorCode.UNKNOWN_TOPIC_ID);
    if (partition === undefined) return refused(each, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const problem = twice.has(`${topicId}-${index}`)
      ? ErrorCode.INVALID_REQUEST
      : problemOf(context, brokerId, partition, each);
    if (problem !== undefined) return refused(each, problem);
    const isr = newIsr.map((member) => member.brokerId);
    const record = planner.change(topic, partition, { isr, isRecovered: true });
    if (record === undefined) return accepted(each, partition);
    records.push(record);
    const next = changedPartition(partition, record.value);
    // The new ISR completed a reassignment that moves leadership to another broker.
    if (next.leader !== brokerId) return refused(each, ErrorCode.NEW_LEADER_ELECTED);
    return accepted(each, next);
  });
  return { records, results: { errorCode: ErrorCode.NONE, partitions: altered }, inParts: true };
}

/** Checks in the same order as Kafka's `validateAlterPartitionData`. */
function problemOf(
  context: PlanContext,
  brokerId: number,
  partition: PartitionRegistration,
  { leaderEpoch, partitionEpoch, newIsr }: Alteration,
): ErrorCode | undefined {
  // A broker with a higher epoch must have learned it from a newer controller.
  if (leaderEpoch > partition.leaderEpoch) return ErrorCode.NOT_CONTROLLER;
  if (partitionEpoch > partition.partitionEpoch) return ErrorCode.NOT_CONTROLLER;
  if (leaderEpoch < partition.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (brokerId !== partition.leader) return ErrorCode.INVALID_REQUEST;
  if (partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION;
  const isr = newIsr.map((member) => member.brokerId);
  const isSane =
    isr.includes(brokerId) &&
    duplicates(isr).size === 0 &&
    isr.every((member) => partition.replicas.includes(member));
  if (!isSane) return ErrorCode.INVALID_REQUEST;
  return newIsr.every((member) => isEligible(context, partition, member))
    ? undefined
    : ErrorCode.INELIGIBLE_REPLICA;
}

/**
 * The broker must be the incarnation that the leader saw, because a later one may have lost data. A
 * current ISR member needs no epoch, since a restart would have removed it from the ISR.
 */
function isEligible(
  context: PlanContext,
  partition: PartitionRegistration,
  { brokerId, brokerEpoch }: Alteration["newIsr"][number],
): boolean {
  const { isr } = partition;
  const broker = context.image.brokers().get(brokerId);
  if (broker === undefined || !isUsable(broker)) return false;
  if (isr.includes(brokerId)) return broker.brokerEpoch === brokerEpoch || brokerEpoch === -1;
  // A blocked replica has every record while none are written, and would hold up the next one.
  if (isBlocked(context, partition, broker)) return false;
  // Its directory has failed, or the broker has yet to report where the new copy lies. Earlier releases don't report that.
  const isUnplaced = !hasDisk(partition, broker) && writesEpochs(broker);
  return !isUnplaced && broker.brokerEpoch === brokerEpoch;
}

function accepted(
  { topicId, index }: Alteration,
  { leaderEpoch, partitionEpoch, isr }: PartitionRegistration,
): Altered {
  return { topicId, index, errorCode: ErrorCode.NONE, leaderEpoch, partitionEpoch, isr };
}

function refused({ topicId, index }: Alteration, errorCode: ErrorCode): Altered {
  return { topicId, index, errorCode, leaderEpoch: -1, partitionEpoch: -1, isr: [] };
}

function refuseAll(
  { partitions }: Alterations,
  { errorCode }: { readonly errorCode: ErrorCode },
): AlterPartitionReply {
  return { errorCode, partitions: partitions.map((each) => refused(each, errorCode)) };
}
