// Computes consumer lag from committed offsets and the partitions' start and end offsets.

import { lagOf } from "../../../../protocol/src/base/lag.ts";
import type { DescribedGroup, DescribedMember } from "./describe-groups.ts";
import { describeGroups } from "./describe-groups.ts";
import type { CommittedOffset } from "./group-offsets.ts";
import { fetchGroupOffsets } from "./group-offsets.ts";
import { listOffsets } from "./offsets.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";

/** A group's position in one partition. */
export type PartitionProgress = TopicPartition & {
  /** Committed offset (the next one to read), or null if there isn't one. */
  readonly committed: number | null;
  /** Text stored with the committed offset. */
  readonly metadata: string;
  /** The partition's end offset, or null if the partition is missing or unavailable. */
  readonly end: number | null;
  /** Number of unread records, or null if either offset is unknown. */
  readonly lag: number | null;
  /** Member that the partition is assigned to, or null. */
  readonly member: DescribedMember | null;
};

/** A group's description with its offsets and lag. */
export type GroupProgress = DescribedGroup & {
  /** Partitions that are assigned or have a committed offset, sorted by topic and number. */
  readonly partitions: readonly PartitionProgress[];
  /** Total lag of the partitions whose lag is known, or null if no lag is known. */
  readonly lag: number | null;
};

/** Returns the groups in the order requested. Sends only a few requests per broker. */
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

/** Omits partitions whose lookup failed. */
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

type GroupPartition = Omit<PartitionProgress, "end" | "lag">;

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic} ${partition}`;
}

function partitionsOf(
  { members }: DescribedGroup,
  offsets: readonly CommittedOffset[],
): readonly GroupPartition[] {
  const known = new Map<string, GroupPartition>();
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
