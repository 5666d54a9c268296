// How far groups are: what they have committed beside where the partitions start and end.

import { lagOf } from "../../../../protocol/src/base/lag.ts";
import type { DescribedGroup, DescribedMember } from "./describe-groups.ts";
import { describeGroups } from "./describe-groups.ts";
import type { CommittedOffset } from "./group-offsets.ts";
import { fetchGroupOffsets } from "./group-offsets.ts";
import { listOffsets } from "./offsets.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";

export type PartitionProgress = TopicPartition & {
  /** The next offset to be read; null: none is committed. */
  readonly committed: number | null;
  readonly metadata: string;
  /** Null: the partition is not there, or does not answer. */
  readonly end: number | null;
  /** In records; null where either is not known. */
  readonly lag: number | null;
  /** Who reads it; null: nobody. */
  readonly member: DescribedMember | null;
};

export type GroupProgress = DescribedGroup & {
  /** By topic and number; those that are committed or assigned. */
  readonly partitions: readonly PartitionProgress[];
  /** The sum of what is known; null: nothing is. */
  readonly lag: number | null;
};

/** In the order asked, with a few questions for each broker. */
export async function describeProgress(
  requests: AdminRequests,
  groupIds: readonly string[],
): Promise<GroupProgress[]> {
  const [groups, stored] = await Promise.all([
    describeGroups(requests, groupIds),
    fetchGroupOffsets(requests, groupIds),
  ]);
  const known = groups.map((group, at) => partitionsOf(group, stored[at]?.offsets ?? []));
  const asked = new Map<string, TopicPartition>();
  for (const each of known.flat()) asked.set(keyOf(each), each);
  const ends = await offsetsAt(requests, asked.values(), "latest");
  const late = known.flat().filter((each) => (ends.get(keyOf(each)) ?? 0) > (each.committed ?? 0));
  const starts = await offsetsAt(
    requests,
    new Map(late.map((each) => [keyOf(each), each])).values(),
    "earliest",
  );
  return groups.map((group, at) => {
    const partitions = known[at]!.map((each) => {
      const end = ends.get(keyOf(each)) ?? null;
      const { committed } = each;
      const start = starts.get(keyOf(each)) ?? 0;
      const lag = end === null || committed === null ? null : lagOf(committed, start, end);
      return { ...each, end, lag };
    });
    const lags = partitions.flatMap(({ lag }) => lag ?? []);
    const lag = lags.length === 0 ? null : lags.reduce((sum, each) => sum + each, 0);
    const error = group.error ?? stored[at]?.error ?? null;
    return { ...group, error, partitions, lag };
  });
}

/** Those that are known. */
async function offsetsAt(
  requests: AdminRequests,
  partitions: Iterable<TopicPartition>,
  at: "earliest" | "latest",
): Promise<ReadonlyMap<string, number>> {
  const wanted = [...partitions].map(({ topic, partition }) => ({ topic, partition, at }));
  const found = await listOffsets(requests, wanted);
  return new Map(
    found.flatMap((each) => (each.error === null ? [[keyOf(each), each.offset]] : [])),
  );
}

type Known = Omit<PartitionProgress, "end" | "lag">;

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic} ${partition}`;
}

function partitionsOf(
  { members }: DescribedGroup,
  offsets: readonly CommittedOffset[],
): readonly Known[] {
  const known = new Map<string, Known>();
  for (const { topic, partition, offset, metadata } of offsets) {
    const one = { topic, partition, committed: offset, metadata, member: null };
    known.set(keyOf(one), one);
  }
  for (const member of members) {
    for (const { topic, partitions } of member.assignment) {
      for (const partition of partitions) {
        const one = { topic, partition, committed: null, metadata: "" };
        known.set(keyOf(one), { ...(known.get(keyOf(one)) ?? one), member });
      }
    }
  }
  return [...known.values()].sort((a, b) =>
    a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1,
  );
}
