// The assignor interface and shared helpers. In the classic protocol, the group leader assigns
// partitions to all members. See KIP-429 for cooperative assignors.

import type { TopicPartition } from "../topic-partition.ts";
import { flattened } from "../topic-partition.ts";
import type { PartitionRacks } from "./racks.ts";

/** A member, as described by its subscription. */
export type GroupMember = {
  readonly memberId: string;
  /** Set for static members (KIP-345). */
  readonly instanceId: string | null;
  readonly topics: readonly string[];
  /**
   * Partitions that the member still owns. `generationId` is when it got them, or -1 if unknown.
   */
  readonly owned: readonly TopicPartition[];
  readonly generationId: number;
  readonly userData: Uint8Array | null;
  readonly rackId: string | null;
};

/** A member's previous assignment. */
export type LastAssignment = {
  readonly partitions: readonly TopicPartition[];
  readonly generationId: number;
};

/** Partitions by member id. Every member has an entry. */
export type Assignments = ReadonlyMap<string, readonly TopicPartition[]>;

export interface ClientAssignor {
  /** Protocol name, which is the same in every client library. */
  readonly name: string;
  /** True if members keep their partitions during a rebalance, and give up only those that move. */
  readonly isCooperative: boolean;
  /** Returns the user data to put in this member's subscription. */
  userDataFor?(last: LastAssignment | undefined): Uint8Array | null;
  /** Must be deterministic. `partitionCounts` omits topics that don't exist. */
  assign(
    members: readonly GroupMember[],
    partitionCounts: ReadonlyMap<string, number>,
    racks?: PartitionRacks,
  ): Assignments;
  /** Returns the user data to put in a member's assignment. Called after `assign`. */
  userDataTo?(memberId: string): Uint8Array | null;
  /** Receives the user data in this member's assignment. */
  onAssignment?(userData: Uint8Array | null): void;
}

/**
 * Sorts static members first, by instance id, so that they keep their place when their member id
 * changes.
 */
export function compareMembers(a: GroupMember, b: GroupMember): number {
  if (a.instanceId !== null && b.instanceId !== null) {
    return compareText(a.instanceId, b.instanceId);
  }
  if (a.instanceId !== null) return -1;
  if (b.instanceId !== null) return 1;
  return compareText(a.memberId, b.memberId);
}

/** Compares by UTF-16 code units, like Java. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Returns the subscribed topics that exist, sorted. */
export function topicsToAssign(
  members: readonly GroupMember[],
  partitionCounts: ReadonlyMap<string, number>,
): string[] {
  const topics = new Set(members.flatMap((member) => member.topics));
  return [...topics].filter((topic) => (partitionCounts.get(topic) ?? 0) > 0).sort(compareText);
}

export function partitionsOf(
  topics: readonly string[],
  partitionCounts: ReadonlyMap<string, number>,
): TopicPartition[] {
  return flattened(
    topics.map((topic) => ({ topic, partitions: [...Array(partitionCounts.get(topic)).keys()] })),
  );
}
