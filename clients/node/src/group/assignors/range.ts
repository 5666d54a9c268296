// The range assignor (Kafka's RangeAssignor). Each subscriber gets a contiguous range of each
// topic's partitions, so topics with equal partition counts are co-partitioned and can be joined.
// If the partitions don't divide evenly, the first members get one extra. When racks matter,
// members first take partitions in their own rack, with the same numbers across co-partitioned
// topics.

import type { TopicPartition } from "../topic-partition.ts";
import { comparePartitions } from "../topic-partition.ts";
import type { ClientAssignor, GroupMember } from "./assignor.ts";
import { compareMembers, partitionsOf, topicsToAssign } from "./assignor.ts";
import type { PartitionRacks, RackMatch } from "./racks.ts";
import { doRacksMatter, rackMatch, unknownRacks } from "./racks.ts";

export const rangeAssignor: ClientAssignor = {
  name: "range",
  isCooperative: false,

  assign(members, partitionCounts, racks = unknownRacks) {
    const ordered = members.toSorted(compareMembers);
    const topics = topicsToAssign(members, partitionCounts).map((topic) => {
      const subscribers = ordered.filter(({ topics: subscribed }) => subscribed.includes(topic));
      return new TopicShares(subscribers, partitionsOf([topic], partitionCounts), racks);
    });
    if (topics.some(({ isRackAware }) => isRackAware)) shareByRack(topics);
    for (const topic of topics) topic.share(() => true);
    const assigned = new Map(ordered.map(({ memberId }) => [memberId, [] as TopicPartition[]]));
    for (const { given } of topics) {
      for (const [member, partitions] of given) assigned.get(member.memberId)!.push(...partitions);
    }
    for (const partitions of assigned.values()) partitions.sort(comparePartitions);
    return assigned;
  },
};

/** The assignment of one topic, in progress. */
class TopicShares {
  readonly subscribers: readonly GroupMember[];
  readonly match: RackMatch;
  readonly isRackAware: boolean;
  readonly given: ReadonlyMap<GroupMember, TopicPartition[]>;
  readonly count: number;
  private readonly least: number;
  /** Number of members that can still get one partition above the minimum. */
  private extras: number;
  private free: readonly TopicPartition[];

  constructor(
    subscribers: readonly GroupMember[],
    partitions: readonly TopicPartition[],
    racks: PartitionRacks,
  ) {
    this.subscribers = subscribers;
    this.match = rackMatch(racks);
    this.isRackAware = doRacksMatter(subscribers, partitions, racks);
    this.given = new Map(subscribers.map((member) => [member, []]));
    this.count = partitions.length;
    this.least = Math.floor(partitions.length / subscribers.length);
    this.extras = partitions.length % subscribers.length;
    this.free = partitions;
  }

  roomOf(member: GroupMember): number {
    return this.least + (this.extras > 0 ? 1 : 0) - this.given.get(member)!.length;
  }

  /** Fills each member's quota in turn with the unassigned partitions that match. */
  share(may: RackMatch): void {
    for (const member of this.subscribers) {
      const room = Math.max(0, this.roomOf(member));
      const taken = this.free.filter((partition) => may(member, partition)).slice(0, room);
      this.give(member, taken);
    }
  }

  give(member: GroupMember, partitions: readonly TopicPartition[]): void {
    if (partitions.length === 0) return;
    const given = this.given.get(member)!;
    given.push(...partitions);
    if (given.length > this.least) this.extras -= 1;
    this.free = this.free.filter((partition) => !partitions.includes(partition));
  }

  isFor(member: GroupMember, partition: number): boolean {
    const at = this.free.find((each) => each.partition === partition);
    return at !== undefined && this.roomOf(member) > 0 && this.match(member, at);
  }

  giveOne(member: GroupMember, partition: number): void {
    this.give(
      member,
      this.free.filter((each) => each.partition === partition),
    );
  }
}

function shareByRack(topics: readonly TopicShares[]): void {
  for (const alike of joinable(topics)) {
    const [first, ...others] = alike;
    if (others.length > 0) shareAlike(alike);
    else if (first!.isRackAware) first!.share(first!.match);
  }
}

/** Groups topics that have the same subscribers and partition count. */
function joinable(topics: readonly TopicShares[]): TopicShares[][] {
  const groups = new Map<string, TopicShares[]>();
  for (const topic of topics) {
    const ids = topic.subscribers.map(({ memberId }) => memberId);
    const key = JSON.stringify([topic.count, ids]);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [topic]);
    else group.push(topic);
  }
  return [...groups.values()];
}

/** Assigns each partition number to the first member whose rack matches in all of the topics. */
function shareAlike(topics: readonly TopicShares[]): void {
  const { count, subscribers } = topics[0]!;
  for (let partition = 0; partition < count; partition++) {
    const member = subscribers.find((each) =>
      topics.every((topic) => topic.isFor(each, partition)),
    );
    if (member !== undefined) for (const topic of topics) topic.giveOne(member, partition);
  }
}
