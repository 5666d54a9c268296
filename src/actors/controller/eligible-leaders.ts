// An eligible replica has every record acknowledged under the current min.insync.replicas. That may
// stop being true when the setting changes, so the ELR is cleared in the same batch (Kafka's
// ClearElrRecord). A leaderless partition acknowledges nothing, so it keeps its ELR.

import type { TopicState } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

/** Returns the ELR changes that the config records in `changes` require. */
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
