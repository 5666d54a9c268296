// The round-robin assignor (Kafka's RoundRobinAssignor). Deals out the sorted partitions of all
// topics to the sorted members, skipping members that don't subscribe to the topic.

import type { TopicPartition } from "../topic-partition.ts";
import type { ClientAssignor } from "./assignor.ts";
import { compareMembers, partitionsOf, topicsToAssign } from "./assignor.ts";

export const roundRobinAssignor: ClientAssignor = {
  name: "roundrobin",
  isCooperative: false,

  assign(members, partitionCounts) {
    const ordered = members.toSorted(compareMembers);
    const assigned = new Map(ordered.map(({ memberId }) => [memberId, [] as TopicPartition[]]));
    const subscriptions = ordered.map(({ topics }) => new Set(topics));
    let next = 0;
    const topics = topicsToAssign(members, partitionCounts);
    for (const partition of partitionsOf(topics, partitionCounts)) {
      // This terminates, because every topic here has at least one subscriber.
      while (!subscriptions[next]!.has(partition.topic)) next = (next + 1) % ordered.length;
      assigned.get(ordered[next]!.memberId)!.push(partition);
      next = (next + 1) % ordered.length;
    }
    return assigned;
  },
};
