// Describes history events in plain sentences.

import type {
  HistoryEvent,
  PartitionsChanged,
  RebalanceBegan,
  RebalanceOver,
  SettingChanged,
} from "../../protocol/src/kafka/history-event.ts";
import { rangesOf } from "../../protocol/src/kafka/history-event.ts";
import { isInternalTopic } from "../metadata/topic-names.ts";
import { numbersIn } from "./past-state.ts";
import { counted, namesInLine, spanText } from "./text.ts";

/** Returns the partitions, group or node that an event concerns. */
export function subjectOf(event: HistoryEvent): string {
  switch (event.what) {
    case "partitions":
      return `${event.topic}:${event.partitions}`;
    case "setting":
      if (event.of !== "broker") return event.name;
      return event.name === "" ? "all nodes" : `node ${event.name}`;
    case "node":
    case "controller":
      return `node ${event.node}`;
    default:
      return event.group;
  }
}

export function isInternal(event: HistoryEvent): boolean {
  if (event.what === "partitions") return isInternalTopic(event.topic);
  return event.what === "setting" && event.of === "topic" && isInternalTopic(event.name);
}

export function sentenceOf(event: HistoryEvent): string {
  switch (event.what) {
    case "partitions":
      return partitionsSentence(event);
    case "setting":
      return settingSentence(event);
    case "node":
      return {
        starting: "started, not serving clients yet",
        serving: "serving clients",
        away: "unavailable: clients are sent to other nodes",
        removed: "removed from the cluster",
      }[event.is];
    case "controller":
      return "became the controller";
    case "rebalance":
      return `started rebalancing: ${causeOf(event)}`;
    case "shared":
      return overSentence(event);
  }
}

/** Returns the event's cause, or null if its sentence needs none. */
export function reasonOf(event: HistoryEvent): string | null {
  const isPlain = event.what === "setting" || (event.what === "node" && event.is !== "away");
  return isPlain ? null : (event.because ?? null);
}

const nodesText = (ids: readonly number[]): string =>
  ids.length === 0 ? "no node" : `${ids.length === 1 ? "node" : "nodes"} ${ids.join(", ")}`;

function partitionsSentence(change: PartitionsChanged): string {
  const { leader, replicas } = change;
  const [led, leads] = leader;
  if (led === null) return `created on ${nodesText(replicas[1])}; ${ledBy(leads)}`;
  if (leads === null) return "deleted";
  const parts: string[] = [];
  if (led !== leads) {
    const before = led === -1 ? "none" : `node ${led}`;
    parts.push(
      leads === -1
        ? `no leader (was node ${led}): unavailable until an in-sync replica returns`
        : `node ${leads} became leader (was ${before})`,
    );
  }
  parts.push(...inSyncParts(change));
  if (replicas[0].join() !== replicas[1].join()) {
    parts.push(`replicas moved to ${nodesText(replicas[1])} (was ${nodesText(replicas[0])})`);
  }
  return parts.join("; ");
}

function inSyncParts({ inSync: [before, after] }: PartitionsChanged): string[] {
  const gone = before.filter((id) => !after.includes(id));
  const back = after.filter((id) => !before.includes(id));
  const are = (ids: readonly number[]): string =>
    `${nodesText(ids)} ${ids.length === 1 ? "is" : "are"}`;
  return [
    ...(gone.length > 0 ? [`${are(gone)} no longer in sync`] : []),
    ...(back.length > 0 ? [`${are(back)} in sync`] : []),
  ];
}

function ledBy(leader: number | null): string {
  return leader === null || leader < 0 ? "no leader" : `leader is node ${leader}`;
}

function settingSentence({ key, value: [before, after] }: SettingChanged): string {
  if (after === null) return `${key} unset (was ${shown(before)})`;
  return `${key} set to ${shown(after)}${before === null ? "" : ` (was ${shown(before)})`}`;
}

const shown = (value: string | null): string => (value === "" ? "empty" : (value ?? "not set"));

export const clientText = ({
  client,
  host,
}: {
  readonly client: string;
  readonly host: string;
}): string => {
  const address = host.replace(/^\//, "");
  return `${client === "" ? "an unnamed client" : client}${address === "" ? "" : ` on ${address}`}`;
};

/** Returns the cause of a rebalance as a clause that can follow "because". */
export function causeOf({ cause, client, host, reason, topics }: RebalanceBegan): string {
  const who = clientText({ client, host });
  const by = cause === "assignment not stored" ? "" : "client's reason: ";
  const said = reason === null || reason === "" ? "" : ` (${by}${reason})`;
  const changed = topics.map(
    ({ name, partitionsBefore, partitions }) =>
      `${name} has ${counted(partitions, "partition")} instead of ${partitionsBefore}`,
  );
  const known: Readonly<Record<string, string>> = {
    "member joined": `${who} joined`,
    "member rejoined": `${who} rejoined`,
    "member left": `${who} left`,
    "session expired": `the session of ${who} timed out`,
    "join not repeated in time": `${who} did not rejoin in time`,
    "subscription changed": `${who} changed its subscription`,
    "leader rejoined": `the group leader, ${who}, requested it`,
    "static member returned": `${who} rejoined with its group.instance.id`,
    "no assignment asked for in time": `${who} did not fetch its assignment in time`,
    "assignment not stored": "the assignment could not be written to __consumer_offsets",
    "too many members": "it exceeded group.max.size",
    "partitions not given up in time": `${who} did not revoke its partitions in time`,
    "topics changed": namesInLine(changed, 3) || "its topics changed",
  };
  return `${known[cause] ?? cause}${said}`;
}

/** Shortest wait for one member that is worth reporting, if most others were much faster. */
const LONG_WAIT_MS = 1_500;

/**
 * Returns the members that were slow to rejoin. If a member timed out, it caused the delay instead.
 * New members are excluded, because they have no records to process.
 */
export function heldUpBy({ halfMs, last, changes }: RebalanceOver) {
  if (changes.some(({ did }) => did === "timed out")) return [];
  const isNew = (id: string): boolean =>
    changes.some(({ member, did }) => member === id && did === "joined");
  return last.filter(
    ({ afterMs, member }) =>
      afterMs >= LONG_WAIT_MS && (halfMs === null || afterMs >= 2 * halfMs) && !isNew(member),
  );
}

function overSentence(event: RebalanceOver): string {
  const { tookMs, members, changes, changeCount } = event;
  const readers = members === 0 ? "no members left" : counted(members, "member");
  const many = counted(changeCount, "member");
  const doings = new Set(changes.map(({ did }) => did));
  const meanwhile = changeCount > 1 ? `; ${many} changed (${[...doings].join(" or ")})` : "";
  const [late] = heldUpBy(event);
  const waited =
    late === undefined ? "" : `; waited ${spanText(late.afterMs)} for ${clientText(late)}`;
  return `rebalanced in ${spanText(tookMs)}, ${readers}${meanwhile}${waited}`;
}

// ---------------------------------------------------------------- grouping by cause
//
// A stopping node changes every partition that it hosts. Those changes are shown as one line.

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
        ? `no leader for ${partitionsText(some)}`
        : `node ${leader} ${before === null ? "leads" : "now leads"} ${countOf(some)} of them`,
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
