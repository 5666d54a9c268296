// Asks the cluster for the current state of named topics. A change must not rest on a cached state.

import type {
  DescribedPartition,
  DescribedTopic,
  KafkaAdmin,
  TopicPartition,
} from "../../../../clients/node/src/index.ts";
import { ClientError } from "../../../../clients/node/src/index.ts";
import { noticesOf } from "../../catalog/notices.ts";
import { loadOffsets, loadSizes } from "../../catalog/topic-facts.ts";
import { ApiError } from "../../errors.ts";

export async function describeTopic(admin: KafkaAdmin, name: string): Promise<DescribedTopic> {
  return (await describeExisting(admin, [name]))[0]!;
}

/** Rejects if a topic is missing or denied. */
export async function describeExisting(
  admin: KafkaAdmin,
  names: readonly string[],
): Promise<readonly DescribedTopic[]> {
  const topics = await admin.describeTopics([...new Set(names)]);
  for (const { name, error } of topics) {
    if (error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
      throw new ApiError(404, `topic "${name}" doesn't exist`, 40403);
    }
    if (error !== null) throw error;
  }
  return topics;
}

/** Without `names`, returns the partitions of all topics that the caller may see. */
export async function currentPartitions(
  admin: KafkaAdmin,
  names?: readonly string[],
): Promise<(TopicPartition & DescribedPartition)[]> {
  const topics = await (names === undefined
    ? admin.describeTopics()
    : describeExisting(admin, names));
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.map((each) => ({ topic, ...each })),
  );
}

/** Rejects a request that has two instructions for one partition, since either could be meant. */
export function checkDistinct(partitions: readonly TopicPartition[]): void {
  const seen = new Set<string>();
  for (const { topic, partition } of partitions) {
    const name = `${topic}-${partition}`;
    if (seen.has(name)) throw new ApiError(400, `the request names partition ${name} twice`);
    seen.add(name);
  }
}

/** Returns the partitions with these numbers. Default: all. */
export function partitionsOf(
  { name: topic, partitions }: DescribedTopic,
  numbers: readonly number[] = partitions.map(({ partition }) => partition),
): TopicPartition[] {
  const missing = numbers.find((partition) => partition >= partitions.length);
  if (missing !== undefined) {
    const message = `topic "${topic}" has no partition ${missing}; it has ${partitions.length}`;
    throw new ApiError(404, message, 40402);
  }
  return [...new Set(numbers)].map((partition) => ({ topic, partition }));
}

/** Returns the topic's offsets and sizes, with notices about those that are missing. */
export async function figuresOf(admin: KafkaAdmin, topic: DescribedTopic) {
  const sizesOrError = (error: unknown) => {
    if (error instanceof ClientError) return { values: undefined, error };
    throw error;
  };
  const [offsets, sizes] = await Promise.all([
    loadOffsets(admin, [topic]),
    loadSizes(admin, [topic]).catch(sizesOrError),
  ]);
  return {
    offsets: offsets.values.get(topic.name),
    sizes: sizes.values?.get(topic.name),
    notices: [...noticesOf("offsets", offsets), ...noticesOf("sizes", sizes)],
  };
}
