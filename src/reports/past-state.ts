// Reconstructs the state of partitions, settings, nodes and groups at a past time, from the changes
// before and after it. The events must be complete from that time until now.

import type {
  GroupAssigned,
  HistoryEvent,
  NodeChanged,
  PartitionsChanged,
} from "../../protocol/src/kafka/history-event.ts";

// ---------------------------------------------------------------- partitions

type PartitionState = {
  readonly partition: number;
  readonly leader: number | null;
  readonly inSync: readonly number[];
  readonly replicas?: readonly number[];
};

export type PartitionSnapshot = Required<PartitionState> & {
  /** The change that elected this leader. Undefined if it predates the history. */
  readonly by: HistoryEvent | undefined;
};

/**
 * Returns the state of each partition of a topic at `atMs`. Partitions without recorded changes
 * take their current state from `now`. A partition that didn't exist yet has a null leader.
 */
export function partitionsAt(
  events: readonly HistoryEvent[],
  atMs: number,
  now: readonly PartitionState[],
): PartitionSnapshot[] {
  const states = new Map<number, PartitionSnapshot>();
  for (const change of events) {
    if (change.what !== "partitions") continue;
    const isPast = change.atMs <= atMs;
    const isElection = isPast && change.leader[0] !== change.leader[1];
    for (const partition of numbersIn(change.partitions)) {
      const known = states.get(partition);
      if (!isPast && known !== undefined) continue;
      const by = isElection ? change : known?.by;
      states.set(partition, { partition, ...sideOf(change, isPast ? 1 : 0), by });
    }
  }
  for (const each of now) {
    if (!states.has(each.partition))
      states.set(each.partition, { replicas: [], ...each, by: undefined });
  }
  return [...states.values()].sort((a, b) => a.partition - b.partition);
}

/** Returns the state before (0) or after (1) a change. */
function sideOf({ leader, inSync, replicas }: PartitionsChanged, side: 0 | 1) {
  return { leader: leader[side], inSync: inSync[side], replicas: replicas[side] };
}

/** Expands `0-3,7` to 0, 1, 2, 3, 7. */
export function numbersIn(ranges: string): number[] {
  return ranges.split(",").flatMap((part) => {
    const [first = "", last = first] = part.split("-");
    const length = Number(last) - Number(first) + 1;
    return Array.from({ length }, (_, at) => Number(first) + at);
  });
}

// ---------------------------------------------------------------- settings

export type SettingSnapshot = {
  readonly name: string;
  readonly value: string | null;
  /** The last change until then, if it's recorded. */
  readonly by: HistoryEvent | undefined;
};

/**
 * Returns the settings that were set on a topic at `atMs`, given its events and current settings.
 * A deletion removes them without recording them. So if the topic was deleted later, and its
 * creation predates the history, the result is null.
 */
export function settingsAt(
  events: readonly HistoryEvent[],
  atMs: number,
  now: ReadonlyMap<string, string | null>,
): SettingSnapshot[] | null {
  const isDeletion = (event: HistoryEvent): boolean =>
    event.what === "partitions" && event.leader[1] === null;
  const isCreation = (event: HistoryEvent): boolean =>
    event.what === "partitions" && event.leader[0] === null && numbersIn(event.partitions)[0] === 0;
  const past = events.filter((event) => event.atMs <= atMs);
  const before = past.slice(past.findLastIndex(isDeletion) + 1);
  const after = events.slice(past.length);
  const isGone = after.some(isDeletion);
  if (isGone && !before.some(isCreation)) return null;
  const settings = new Map<string, Omit<SettingSnapshot, "name">>();
  if (!isGone) {
    for (const [name, value] of now) settings.set(name, { value, by: undefined });
    for (const event of after.toReversed()) {
      if (event.what === "setting")
        settings.set(event.key, { value: event.value[0], by: undefined });
    }
  }
  for (const event of before) {
    if (event.what === "setting") settings.set(event.key, { value: event.value[1], by: event });
  }
  return [...settings]
    .flatMap(([name, each]) => (each.value === null ? [] : { name, ...each }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

// ---------------------------------------------------------------- nodes

export type NodeSnapshot = {
  readonly node: number;
  readonly is: Exclude<NodeChanged["is"], "removed">;
  /** The change that led to this state. Undefined if it predates the history. */
  readonly by: HistoryEvent | undefined;
};

/**
 * Returns the nodes at `atMs`. A node whose first recorded change is a later start is left out: it
 * wasn't serving, and may not have existed.
 */
export function nodesAt(
  events: readonly HistoryEvent[],
  atMs: number,
  now: readonly { readonly nodeId: number; readonly isFenced: boolean }[],
): NodeSnapshot[] {
  const changes = Map.groupBy(
    events.filter((event) => event.what === "node"),
    ({ node }) => node,
  );
  const before = {
    starting: "removed",
    serving: "away",
    away: "serving",
    removed: "away",
  } as const;
  const changed = [...changes].flatMap(([node, own]) => {
    const by = own.findLast((event) => event.atMs <= atMs);
    const is = by?.is ?? before[own[0]!.is];
    return is === "removed" ? [] : { node, is, by };
  });
  const unchanged = now
    .filter(({ nodeId }) => !changes.has(nodeId))
    .map(({ nodeId, isFenced }): NodeSnapshot => ({
      node: nodeId,
      is: isFenced ? "away" : "serving",
      by: undefined,
    }));
  return [...changed, ...unchanged].sort((a, b) => a.node - b.node);
}

// ---------------------------------------------------------------- groups

export type GroupSnapshot = {
  /** The rebalance that was in progress, if any. */
  readonly rebalance: Extract<HistoryEvent, { what: "rebalance" }> | undefined;
  /** The last rebalance that had finished. */
  readonly finished: Extract<HistoryEvent, { what: "shared" }> | undefined;
  /** The result of that rebalance. Null if it isn't known; `gap` then says why. */
  readonly members: GroupAssigned["members"];
  readonly gap: string | null;
};

/** `assignment` is the last one that was recorded at or before `atMs`. */
export function groupAt(
  events: readonly HistoryEvent[],
  atMs: number,
  assignment: GroupAssigned | undefined,
  missingNodes: readonly number[],
): GroupSnapshot {
  const finished = events
    .filter((event) => event.what === "shared")
    .findLast((event) => event.atMs <= atMs);
  const later = events
    .slice(finished === undefined ? 0 : events.indexOf(finished))
    .filter((event) => event.what === "rebalance");
  const rebalance = later.findLast((event) => event.atMs <= atMs);
  const unknown = (gap: string): GroupSnapshot => ({ rebalance, finished, members: null, gap });
  if (finished === undefined) return unknown("No earlier rebalance is recorded.");
  // A rebalance names the generation that it ends, which shows whether any are missing in between.
  const [next] = later;
  if (next !== undefined && next.generation > finished.generation) {
    return unknown("The group also rebalanced on a node whose history is unavailable.");
  }
  if (next === undefined && missingNodes.length > 0) {
    return unknown(
      `Node ${missingNodes.join(", ")} isn't responding, and may have recorded a later assignment.`,
    );
  }
  if (finished.members === 0) return { rebalance, finished, members: [], gap: null };
  if (assignment?.atMs !== finished.atMs)
    return unknown("This assignment is older than the recorded ones.");
  if (assignment.members === null) return unknown("This assignment was too large to record.");
  return { rebalance, finished, members: assignment.members, gap: null };
}
