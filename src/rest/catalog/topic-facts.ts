// Loads the partitions, offsets and sizes of many topics with a few requests.

import type { ClientError, DescribedTopic, KafkaAdmin } from "../../../clients/node/src/index.ts";
import type { Loaded } from "./facts.ts";

export type TopicOffsets = {
  /** By partition number. Null if the leader didn't respond. */
  readonly starts: readonly (number | null)[];
  readonly ends: readonly (number | null)[];
  /** Sum of end minus start, which counts transaction markers and compacted records too. */
  readonly records: number | null;
};

export type TopicSizes = {
  /** Size of the largest replica, by partition number. Null if no broker reported one. */
  readonly partitionBytes: readonly (number | null)[];
  /** Size of all replicas. */
  readonly bytes: number;
};

/** The topics are sorted by name, which makes sorting a list of them cheap. */
export async function loadTopics(
  admin: KafkaAdmin,
  names: readonly string[] | null,
): Promise<Loaded<DescribedTopic>> {
  const topics = (await admin.describeTopics(names)).filter(({ error }) => error === null);
  topics.sort((a, b) => (a.name < b.name ? -1 : 1));
  return { values: new Map(topics.map((topic) => [topic.name, topic])), error: null };
}

export async function loadOffsets(
  admin: KafkaAdmin,
  topics: readonly DescribedTopic[],
): Promise<Loaded<TopicOffsets>> {
  // The client would retry a partition without a leader for seconds.
  const offsetsAt = (at: "earliest" | "latest") =>
    admin.listOffsets(
      topics.flatMap(({ name: topic, partitions }) =>
        partitions
          .filter(({ leader }) => leader >= 0)
          .map(({ partition }) => ({ topic, partition, at })),
      ),
    );
  const [foundStarts, foundEnds] = await Promise.all([offsetsAt("earliest"), offsetsAt("latest")]);
  const values = new Map<string, TopicOffsets>();
  let error: ClientError | null = null;
  let next = 0;
  for (const { name, partitions } of topics) {
    const [starts, ends] = [unknownOf(partitions), unknownOf(partitions)];
    let records: number | null = null;
    for (const { partition, leader } of partitions) {
      if (leader < 0) continue;
      const [start, end] = [foundStarts[next]!, foundEnds[next]!];
      next++;
      error ??= start.error ?? end.error;
      if (start.error !== null || end.error !== null) continue;
      starts[partition] = start.offset;
      ends[partition] = end.offset;
      records = (records ?? 0) + Math.max(0, end.offset - start.offset);
    }
    values.set(name, { starts, ends, records });
  }
  return { values, error };
}

/** Rejects if no broker reports sizes, for example because the caller lacks the permission. */
export async function loadSizes(
  admin: KafkaAdmin,
  topics: readonly DescribedTopic[],
): Promise<Loaded<TopicSizes>> {
  const directories = await admin.describeLogDirs({ topics: topics.map(({ name }) => name) });
  const errors = directories.flatMap(({ error }) => error ?? []);
  if (errors.length > 0 && errors.length === directories.length) throw errors[0]!;
  const values = new Map(
    topics.map(({ name, partitions }) => [
      name,
      { partitionBytes: unknownOf(partitions), bytes: 0 },
    ]),
  );
  for (const { topic, partition, bytes } of directories.flatMap(({ replicas }) => replicas)) {
    const sizes = values.get(topic)!;
    sizes.bytes += bytes;
    sizes.partitionBytes[partition] = Math.max(sizes.partitionBytes[partition] ?? 0, bytes);
  }
  return { values, error: errors[0] ?? null };
}

function unknownOf(partitions: readonly unknown[]): (number | null)[] {
  return partitions.map(() => null);
}
