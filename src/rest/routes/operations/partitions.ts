// Looks up the partitions that an operation applies to.

import type {
  DescribedPartition,
  KafkaAdmin,
  TopicPartition,
} from "../../../../clients/node/src/index.ts";

/**
 * Asks the cluster, because a change must not rest on a cached state. Without `names`, returns the
 * partitions of all topics that the caller may see.
 */
export async function currentPartitions(
  admin: KafkaAdmin,
  names?: readonly string[],
): Promise<(TopicPartition & DescribedPartition)[]> {
  const topics = await admin.describeTopics(names === undefined ? null : [...new Set(names)]);
  return topics.flatMap(({ name: topic, partitions, error }) => {
    if (error !== null && names !== undefined) throw error;
    return partitions.map((each) => ({ topic, ...each }));
  });
}
