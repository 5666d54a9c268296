// Reconstructs the state of partitions at a past time from the changes before and after it.

import type { HistoryEvent, PartitionsChanged } from "../../protocol/src/kafka/history-event.ts";
import { isInRanges } from "../../protocol/src/kafka/history-event.ts";

export type PartitionSnapshot = {
  readonly partition: number;
  readonly leader: number | null;
  readonly inSync: readonly number[];
  /** The change that elected this leader. Undefined if it predates the history. */
  readonly by: HistoryEvent | undefined;
};

type Changed = PartitionsChanged & HistoryEvent;

/**
 * Returns the state of each partition of a topic at `atMs`. Partitions without recorded changes
 * take their current state from `now`. A partition that didn't exist yet has a null leader.
 */
export function partitionsAt(
  events: readonly HistoryEvent[],
  atMs: number,
  now: readonly Omit<PartitionSnapshot, "by">[],
): PartitionSnapshot[] {
  const changes = events.filter((event): event is Changed => event.what === "partitions");
  const numbers = new Set(now.map(({ partition }) => partition));
  for (const { partitions } of changes) for (const each of numbersIn(partitions)) numbers.add(each);
  return [...numbers]
    .sort((a, b) => a - b)
    .map((partition) => {
      const own = changes.filter(({ partitions }) => isInRanges(partitions, partition));
      const last = own.findLast((change) => change.atMs <= atMs);
      if (last !== undefined) {
        const by = own.findLast(({ atMs: ms, leader }) => ms <= atMs && leader[0] !== leader[1]);
        return { partition, leader: last.leader[1], inSync: last.inSync[1], by };
      }
      const next = own.find((change) => change.atMs > atMs);
      if (next !== undefined) {
        return { partition, leader: next.leader[0], inSync: next.inSync[0], by: undefined };
      }
      const { leader = null, inSync = [] } = now.find((each) => each.partition === partition) ?? {};
      return { partition, leader, inSync, by: undefined };
    });
}

/** Expands `0-3,7` to 0, 1, 2, 3, 7. */
export function numbersIn(ranges: string): number[] {
  return ranges.split(",").flatMap((part) => {
    const [first = "", last = first] = part.split("-");
    const length = Number(last) - Number(first) + 1;
    return Array.from({ length }, (_, at) => Number(first) + at);
  });
}
