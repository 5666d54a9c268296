// Who is eligible to lead beside those in sync has everything that was acknowledged by min.insync.replicas.
// When that changes it may have less, and is forgotten in the same batch (Kafka's ClearElrRecord). A partition
// that nobody leads acknowledges nothing: those that are eligible stay so.

import type { TopicState } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

/** `changes`: of configs. */
export function eligibleForgotten(
  context: PlanContext,
  changes: readonly MetadataRecord[],
): readonly MetadataRecord[] {
  const topics = new Set(changes.flatMap((change) => concerned(context, change)));
  const planner = new PartitionPlanner(context);
  return [...topics].flatMap((topic) =>
    topic.partitions.flatMap((partition): MetadataRecord[] => {
      if (!partition.eligibleLeaderReplicas?.length) return [];
      const record = planner.change(topic, partition, { forgetsEligible: true });
      return record === undefined ? [] : [record];
    }),
  );
}

function concerned({ image }: PlanContext, { kind, value }: MetadataRecord): readonly TopicState[] {
  if (kind !== "ConfigRecord" || value.name !== "min.insync.replicas") return [];
  if (value.resourceType === ResourceType.BROKER) return image.topics();
  return [image.topicByName(value.resourceName)].filter((topic) => topic !== undefined);
}
