// Lists a group's members with their partitions, for the node's history. The work and the result
// are bounded, so a huge group costs no more than a large one.

import type { AssignedMember } from "../../../protocol/src/kafka/history-event.ts";
import { rangesOf } from "../../../protocol/src/kafka/history-event.ts";
import { CONSUMER_PROTOCOL_TYPE } from "./classic/classic-group.ts";
import { readAssignment, withTopicNames } from "./embedded-protocol.ts";
import { catalogOf } from "./messages.ts";
import type { GroupState } from "./state.ts";

/** Limit on the result as JSON. It fits about 400 members with one topic each. */
const CHARACTERS_MAX = 64 * 1024;
/** Limit on the partitions to look at, since ranges can hold many in a few characters. */
const PARTITIONS_MAX = 20_000;
const BYTES_PER_PARTITION = 4;

type Entry = Omit<AssignedMember, "topics"> & {
  /** An upper bound that's known before the assignment is decoded. */
  readonly partitionsMax: number;
  readonly read: () => ReturnType<typeof readAssignment>;
};

/** Returns null if the assignment is too large to record. */
export function recordedAssignment(group: GroupState): AssignedMember[] | null {
  const members: AssignedMember[] = [];
  let characters = 0;
  let partitionCount = 0;
  for (const { partitionsMax, read, ...identity } of entriesOf(group)) {
    partitionCount += partitionsMax;
    if (partitionCount > PARTITIONS_MAX) return null;
    const topics = (read() ?? []).flatMap(({ topic, partitions }) => {
      // A classic group's leader can assign any numbers, in any order.
      const numbers = [...new Set(partitions)].filter((each) => each >= 0).sort((a, b) => a - b);
      return numbers.length === 0 ? [] : { topic, partitions: rangesOf(numbers) };
    });
    const member = { ...identity, topics };
    characters += JSON.stringify(member).length;
    if (characters > CHARACTERS_MAX) return null;
    members.push(member);
  }
  return members;
}

function* entriesOf({ consumer, classic, topics }: GroupState): Generator<Entry> {
  for (const each of consumer?.members.values() ?? []) {
    const owned = [...each.assigned];
    yield {
      ...{ member: each.memberId, client: each.clientId, host: each.clientHost },
      instance: each.instanceId,
      partitionsMax: owned.reduce((sum, [, { size }]) => sum + size, 0),
      read: () =>
        withTopicNames(
          owned.map(([id, epochs]) => [id, epochs.keys()]),
          catalogOf(topics),
        ),
    };
  }
  // Other protocols, such as Kafka Connect's, don't assign partitions.
  const hasPartitions = classic.protocolType === CONSUMER_PROTOCOL_TYPE;
  for (const each of classic.members.values()) {
    yield {
      ...{ member: each.memberId, client: each.clientId, host: each.clientHost },
      instance: each.groupInstanceId,
      partitionsMax: hasPartitions ? each.assignment.length / BYTES_PER_PARTITION : 0,
      read: () => (hasPartitions ? readAssignment(each.assignment) : []),
    };
  }
}
