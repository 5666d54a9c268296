// ---------------------------------------------------------------- grouping by cause
//
// A stopping node changes every partition that it hosts. Those changes are shown as one line.

import type { HistoryEvent, PartitionsChanged } from "../../../protocol/src/kafka/history-event.ts";
import { rangesOf } from "../../../protocol/src/kafka/history-event.ts";
import { counted } from "../frame/counted.ts";
import { inSyncParts, nodesText, sentenceOf, subjectOf } from "./sentences.ts";
import { numbersIn } from "./standing.ts";

/** Changes that are further apart get separate lines. */
const PAUSE_MS = 60_000;
const TOPICS_NAMED_MAX = 3;

/** Groups events, in the order of each group's first one. The changes of each partition keep their order. */
export function byCause(events: readonly HistoryEvent[]): (readonly HistoryEvent[])[] {
  const groups: HistoryEvent[][] = [];
  const lastOfCause = new Map<string, number>();
  const lastOfPartition = new Map<string, number>();
  for (const event of events) {
    if (event.what !== "partitions") {
      groups.push([event]);
      continue;
    }
    const cause = causeKeyOf(event);
    const partitions = numbersIn(event.partitions).map((each) => `${event.topic}:${each}`);
    const last = lastOfCause.get(cause);
    const belongs =
      last !== undefined &&
      event.atMs - groups[last]!.at(-1)!.atMs <= PAUSE_MS &&
      partitions.every((each) => (lastOfPartition.get(each) ?? -1) < last);
    const at = belongs ? last : groups.length;
    (groups[at] ??= []).push(event);
    lastOfCause.set(cause, at);
    for (const each of partitions) lastOfPartition.set(each, at);
  }
  return groups;
}

/**
 * In-sync set changes that a leader requests have no cause, so they are grouped by the nodes
 * involved.
 */
function causeKeyOf(event: PartitionsChanged & HistoryEvent): string {
  const { because, by, topic, leader } = event;
  if (leader.includes(null)) return JSON.stringify([because, by, topic, leader.indexOf(null)]);
  return JSON.stringify([because ?? inSyncParts(event), by]);
}

/** Returns the subject and sentence for one group from `byCause`. */
export function summaryOf(group: readonly HistoryEvent[]): { about: string; what: string } {
  const changes = group.filter((event) => event.what === "partitions");
  if (changes.length <= 1) return { about: subjectOf(group[0]!), what: sentenceOf(group[0]!) };
  return { about: partitionsText(changes), what: changesText(changes) };
}

function changesText(changes: readonly PartitionsChanged[]): string {
  const [before, after] = changes[0]!.leader;
  if (after === null) return "deleted";
  const placesOf = (some: readonly PartitionsChanged[]): string =>
    nodesText([...new Set(some.flatMap(({ replicas }) => replicas[1]))].sort((a, b) => a - b));
  const led = changes.filter(({ leader }) => leader[0] !== leader[1]);
  const leaders = [...Map.groupBy(led, ({ leader }) => leader[1]!)]
    .sort(([a], [b]) => a - b)
    .map(([leader, some]) =>
      leader < 0
        ? `nobody leads ${partitionsText(some)}`
        : `node ${leader} leads ${countOf(some)} of them${before === null ? "" : " now"}`,
    );
  if (before === null) return [`created on ${placesOf(changes)}`, ...leaders].join("; ");
  const moved = changes.filter(({ replicas }) => replicas[0].join() !== replicas[1].join());
  const moves = moved.length === 0 ? [] : [`${countOf(moved)} moved among ${placesOf(moved)}`];
  return [...leaders, ...new Set(changes.flatMap(inSyncParts)), ...moves].join("; ");
}

function partitionsText(changes: readonly PartitionsChanged[]): string {
  const topics = Map.groupBy(changes, ({ topic }) => topic);
  if (topics.size > TOPICS_NAMED_MAX) {
    return `${counted(countOf(changes), "partition")} of ${topics.size} topics`;
  }
  const named = [...topics].map(([topic, some]) => {
    const numbers = some.flatMap(({ partitions }) => numbersIn(partitions));
    return `${topic}:${rangesOf(numbers.sort((a, b) => a - b))}`;
  });
  return named.sort().join(", ");
}

function countOf(changes: readonly PartitionsChanged[]): number {
  return changes.reduce((sum, { partitions }) => sum + numbersIn(partitions).length, 0);
}
