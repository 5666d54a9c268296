// AlterPartitionReassignments (`ReplicationControlManager.alterPartitionReassignments`, KIP-455,
// KIP-860): starts or cancels moving partitions to other replicas.

import type { PartitionRegistration, TopicState } from "../../../metadata/image.ts";
import { changedPartition } from "../../../metadata/image.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { wantNoMoreReplicas } from "../missing-replicas.ts";
import { planned } from "../operation.ts";
import type { PartitionChange } from "../partition-change.ts";
import { NO_LEADER } from "../partition-change.ts";
import { PartitionPlanner } from "../partition-planner.ts";
import { assignmentProblem } from "../placement.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import {
  accepted,
  duplicates,
  isRefusal,
  listed,
  recordsPerRequestMax,
  refusal,
  tooManyPartitions,
} from "../plan.ts";
import { isReassigned, reverted, towards } from "../../../metadata/reassignment.ts";
import type { ValueOf } from "../shape.ts";

/** Null `replicas` cancels the reassignment. */
const target = { index: "number", replicas: ["number", "?"] } as const;
const message = {
  topics: [{ name: "string", partitions: [target] }],
  mayChangeFactor: "boolean",
} as const;
type Reassignments = ValueOf<typeof message>;
type Target = ValueOf<typeof target>;

type TopicResult = {
  readonly name: string;
  readonly partitions: readonly (Refusal & { readonly index: number })[];
};

export const reassignPartitions = planned({
  message,
  askedBy: "anyNode",
  plan: (context, asked) => listed(planReassignPartitions(context, asked)),
  refuse: ({ topics }, why) => ({
    results: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ index }) => ({ index, ...why })),
    })),
  }),
  answeredWhen: "applied",
  ifLost: "retry",
});

export function planReassignPartitions(
  context: PlanContext,
  { topics, mayChangeFactor }: Reassignments,
): Plan<readonly TopicResult[]> {
  const records: PartitionChange[] = [];
  const planner = new PartitionPlanner(context);
  const asked = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ index }) => `${name}-${index}`),
  );
  const twice = duplicates(asked);
  const results = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((each) => {
      const { index } = each;
      const found = find(context, name, index);
      const planned = twice.has(`${name}-${index}`)
        ? refusal(ErrorCode.INVALID_REQUEST, "Each partition must appear at most once.")
        : isRefusal(found)
          ? found
          : reassign(context, planner, found, each, mayChangeFactor);
      if (planned === undefined) return { index, ...accepted };
      if (isRefusal(planned)) return { index, ...planned };
      if (records.length >= recordsPerRequestMax) return { index, ...tooManyPartitions };
      records.push(planned);
      return { index, ...accepted };
    }),
  }));
  // An administrator's choice of replicas replaces the default factor.
  const topicIds = new Set(records.map(({ value }) => value.topicId));
  const wishes = [...topicIds].flatMap((topicId) => wantNoMoreReplicas(context.image, topicId));
  return { records: [...records, ...wishes], results };
}

type LocatedPartition = { readonly topic: TopicState; readonly partition: PartitionRegistration };

function find({ image }: PlanContext, name: string, index: number): LocatedPartition | Refusal {
  const unknown = (what: string): Refusal =>
    refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find ${what}.`);
  const topic = image.topicByName(name);
  if (topic === undefined) return unknown(`a topic named ${name}`);
  const partition = topic.partitions[index];
  return partition === undefined ? unknown(`partition ${name}:${index}`) : { topic, partition };
}

function reassign(
  context: PlanContext,
  planner: PartitionPlanner,
  { topic, partition }: LocatedPartition,
  { replicas }: Target,
  mayChangeFactor: boolean,
): PartitionChange | Refusal | undefined {
  if (replicas === null) return cancel(planner, { topic, partition });
  const problem = assignmentProblem(context, replicas, undefined);
  if (problem !== undefined) return problem;
  const before = reverted(partition).replicas.length;
  if (!mayChangeFactor && before !== replicas.length) {
    return refusal(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      `The replication factor is changed from ${before} to ${replicas.length}`,
    );
  }
  return planner.change(topic, partition, { assignment: towards(partition, replicas) });
}

function cancel(
  planner: PartitionPlanner,
  { topic, partition }: LocatedPartition,
): PartitionChange | Refusal | undefined {
  if (!isReassigned(partition)) {
    return refusal(
      ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
      "No partition reassignment is in progress.",
    );
  }
  const change = planner.change(topic, partition, { assignment: reverted(partition) });
  const next = change === undefined ? partition : changedPartition(partition, change.value);
  if (next.leader !== NO_LEADER) return change;
  // Without a leader, the replicas being removed may be offline and hold the only copy.
  if (partition.leader === NO_LEADER && bestCandidateRank(next) >= bestCandidateRank(partition))
    return change;
  return refusal(
    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
    `Unable to revert partition assignment for ${topic.name}:${partition.partitionId} because it ` +
      "would require an unclean leader election.",
  );
}

/**
 * Ranks the best replica that could come back: 2 has all acknowledged records, 1 was the last
 * leader, 0 means there's no candidate.
 */
function bestCandidateRank({
  isr,
  eligibleLeaderReplicas,
  lastKnownElr,
}: PartitionRegistration): number {
  if (isr.length + (eligibleLeaderReplicas?.length ?? 0) > 0) return 2;
  return lastKnownElr?.length ? 1 : 0;
}
