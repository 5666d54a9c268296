// Helpers for topic-partition pairs.

export type TopicPartition = { readonly topic: string; readonly partition: number };

/** Map key of a partition. Topic names may contain dashes; the last dash is the separator. */
export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Sorts by topic, then by partition number. */
export function comparePartitions(a: TopicPartition, b: TopicPartition): number {
  return a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : a.partition - b.partition;
}

export type PartitionsOfTopic = { readonly topic: string; readonly partitions: readonly number[] };

/** Groups partitions by topic, sorted, as requests require. */
export function byTopic(partitions: Iterable<TopicPartition>): PartitionsOfTopic[] {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of [...partitions].sort(comparePartitions)) {
    const numbers = topics.get(topic);
    if (numbers === undefined) topics.set(topic, [partition]);
    else numbers.push(partition);
  }
  return [...topics].map(([topic, numbers]) => ({ topic, partitions: numbers }));
}

export function flattened(topics: Iterable<PartitionsOfTopic>): TopicPartition[] {
  return [...topics].flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}
