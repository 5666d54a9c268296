// CreatePartitions (`ReplicationControlManager.createPartitions`).

import type { TopicState } from "../../../metadata/image.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { planned } from "../operation.ts";
import type { Replicas } from "../placement.ts";
import { newPartition, placementProblem, placePartitions } from "../placement.ts";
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
import type { ValueOf } from "../shape.ts";

const morePartitions = {
  name: "string",
  /** The new total number of partitions. */
  count: "number",
  /** The brokers of each new partition, or null to let the controller choose. */
  assignments: [["number"], "?"],
} as const;
type MorePartitions = ValueOf<typeof morePartitions>;
type TopicResult = Refusal & { readonly name: string };

export const createPartitions = planned({
  message: { topics: [morePartitions], validateOnly: "boolean" },
  askedBy: "anyNode",
  plan: (context, { topics }) => listed(planCreatePartitions(context, topics)),
  refuse: ({ topics }, why) => ({ results: topics.map(({ name }) => ({ name, ...why })) }),
  answeredWhen: "applied",
  ifLost: "retryUnlessTopicsChanged",
});

export function planCreatePartitions(
  context: PlanContext,
  topics: readonly MorePartitions[],
): Plan<readonly TopicResult[]> {
  const twice = duplicates(topics.map(({ name }) => name));
  const distinct = new Map(topics.map((topic) => [topic.name, topic]));
  const records: MetadataRecord[] = [];
  const results = [...distinct.values()].map((topic): TopicResult => {
    const { name } = topic;
    const room = recordsPerRequestMax - records.length;
    const planned = twice.has(name)
      ? refusal(ErrorCode.INVALID_REQUEST, "Duplicate topic name.")
      : planTopic(context, topic, room);
    if (isRefusal(planned)) return { name, ...planned };
    records.push(...planned);
    return { name, ...accepted };
  });
  return { records, results };
}

function planTopic(
  context: PlanContext,
  more: MorePartitions,
  room: number,
): readonly MetadataRecord[] | Refusal {
  const topic = context.image.topicByName(more.name);
  if (topic === undefined) {
    return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, null);
  }
  const now = topic.partitions.length;
  if (more.count === now) {
    return refusal(ErrorCode.INVALID_PARTITIONS, `Topic already has ${now} partition(s).`);
  }
  if (more.count < now) {
    return refusal(
      ErrorCode.INVALID_PARTITIONS,
      `The topic ${more.name} currently has ${now} partition(s); ${more.count} would not be an increase.`,
    );
  }
  if (more.count - now > room) return tooManyPartitions;
  const placed = place(context, topic, more);
  if (isRefusal(placed)) return placed;
  const throttled = context.mutations?.take(placed.length);
  if (throttled !== undefined) return throttled;
  return placed.map((replicas, at) => newPartition(context, topic.topicId, now + at, replicas));
}

/** New partitions get as many replicas as the topic's first partition. */
function place(
  context: PlanContext,
  topic: TopicState,
  { count, assignments }: MorePartitions,
): readonly Replicas[] | Refusal {
  const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
  const added = count - topic.partitions.length;
  if (assignments === null) return placePartitions(context, added, replicationFactor);
  if (assignments.length !== added) {
    return refusal(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Attempted to add ${added} additional partition(s), but only ${assignments.length} ` +
        "assignment(s) were specified.",
    );
  }
  for (const [at, replicas] of assignments.entries()) {
    const partitionId = topic.partitions.length + at;
    const problem = placementProblem(context, replicas, partitionId, replicationFactor);
    if (problem !== undefined) return problem;
  }
  return assignments;
}
