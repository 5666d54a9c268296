// Rack-aware assignment: members prefer partitions with a replica in their own rack (KIP-881).
// Assignors honor this only as far as balance allows.

import type { TopicPartition } from "../topic-partition.ts";
import { keyOf } from "../topic-partition.ts";
import type { GroupMember } from "./assignor.ts";

/**
 * Racks of each partition's replicas, by partition key. An empty or missing entry means unknown.
 */
export type PartitionRacks = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * Tests whether a partition has a replica in the member's rack. A member without a rack matches
 * all.
 */
export type RackMatch = (member: GroupMember, partition: TopicPartition) => boolean;

export const unknownRacks: PartitionRacks = new Map();
const noRacks: ReadonlySet<string> = new Set();

function racksOf(racks: PartitionRacks, partition: TopicPartition): ReadonlySet<string> {
  return racks.get(keyOf(partition)) ?? noRacks;
}

export function rackMatch(racks: PartitionRacks): RackMatch {
  return ({ rackId }, partition) => rackId === null || racksOf(racks, partition).has(rackId);
}

/** True if racks could affect the assignment (Kafka's `useRackAwareAssignment`). */
export function doRacksMatter(
  members: readonly GroupMember[],
  partitions: readonly TopicPartition[],
  racks: PartitionRacks,
): boolean {
  const all = new Set(partitions.flatMap((partition) => [...racksOf(racks, partition)]));
  return (
    members.some(({ rackId }) => rackId !== null && all.has(rackId)) &&
    partitions.some((partition) => racksOf(racks, partition).size < all.size)
  );
}
