// Condenses history events into the changes that a person would name: one for all partitions that a
// stopping node affected, one for a series of rebalances, one for many topics created in a row.

import type { HistoryEvent } from "../../protocol/src/kafka/history-event.ts";
import { byCause, causeOf, reasonOf, sentenceOf, subjectOf, summaryOf } from "./event-sentences.ts";
import { counted, namesInLine, spanText } from "./text.ts";

export const changeKinds = ["topics", "partitions", "settings", "nodes", "groups"] as const;
/** In rising order. */
export const severities = ["info", "warn", "bad"] as const;

export type Change = {
  readonly kind: (typeof changeKinds)[number];
  readonly severity: (typeof severities)[number];
  readonly fromMs: number;
  readonly toMs: number;
  readonly subject: string;
  readonly sentence: string;
  readonly because: string | null;
  readonly by: string | null;
  /** All topics that it concerns. */
  readonly topics: readonly string[];
  readonly group: string | null;
  readonly node: number | null;
  readonly eventCount: number;
  /** The newest of its events. */
  readonly events: readonly HistoryEvent[];
};

type Events = readonly HistoryEvent[];

/** Events that are further apart belong to separate changes. */
const PAUSE_MS = 60_000;
const EVENTS_KEPT = 20;
const TOPICS_NAMED_MAX = 3;
/** Enough for a sentence, while a client can make its id or a setting's value 32 KiB long. */
const TEXT_LENGTH_MAX = 600;

/** Returns the changes, in the order in which they ended. */
export function changesOf(events: Events): Change[] {
  const creations = new Set(events.filter(isCreation).map(({ offset }) => offset));
  const runs: HistoryEvent[][] = [];
  const openRuns = new Map<string, HistoryEvent[]>();
  const others: HistoryEvent[] = [];
  for (const event of events) {
    const key = runKeyOf(event, creations);
    if (key === undefined) {
      others.push(event);
      continue;
    }
    if (event.what === "node" && event.is === "starting") openRuns.delete(key);
    const run = openRuns.get(key);
    const isClose = run !== undefined && event.atMs - run.at(-1)!.atMs <= PAUSE_MS;
    // The end of a rebalance belongs with its start, however long it took.
    if (isClose || (run !== undefined && event.what === "shared")) run.push(event);
    else {
      runs.push([event]);
      openRuns.set(key, runs.at(-1)!);
    }
    if (event.what === "node" && event.is === "serving") openRuns.delete(key);
  }
  return [...runs.flatMap(splitIfFew), ...byCause(others)]
    .map(changeOf)
    .sort((a, b) => a.toMs - b.toMs);
}

function isCreation(event: HistoryEvent): boolean {
  return event.what === "partitions" && event.leader[0] === null;
}

/** Events with the same key form a run. Returns undefined for events that `byCause` groups. */
function runKeyOf(event: HistoryEvent, creations: ReadonlySet<unknown>): string | undefined {
  if (event.what === "rebalance" || event.what === "shared") return `group ${event.group}`;
  if (event.what === "node" && (event.is === "starting" || event.is === "serving"))
    return `start ${event.node}`;
  if (event.what === "partitions" && event.leader[1] === null) return `deleted ${event.by}`;
  // A new topic's settings are part of its creation.
  const isOfNewTopic =
    event.what === "setting" && event.of === "topic" && creations.has(event.offset);
  return isCreation(event) || isOfNewTopic ? `created ${event.by}` : undefined;
}

/** Gives each topic a change of its own, unless the run has many topics. */
function splitIfFew(run: Events): Events[] {
  if (new Set(run.map(topicOf)).size > TOPICS_NAMED_MAX || topicOf(run[0]!) === undefined)
    return [run];
  return [...Map.groupBy(run, (event) => `${event.offset} ${topicOf(event)}`).values()];
}

function topicOf(event: HistoryEvent): string | undefined {
  if (event.what === "partitions") return event.topic;
  return event.what === "setting" && event.of === "topic" ? event.name : undefined;
}

function changeOf(events: Events): Change {
  const main = events.find(({ what }) => what === "partitions") ?? events[0]!;
  const topics = [...new Set(events.flatMap((event) => topicOf(event) ?? []))];
  const kind = kindOf(main);
  const { about, what } = describe(kind, events, topics);
  const isGroupSetting = main.what === "setting" && main.of === "group";
  return {
    kind,
    severity: severityOf(events),
    fromMs: events[0]!.atMs,
    toMs: events.at(-1)!.atMs,
    subject: shortened(about),
    sentence: shortened(what),
    because: kind === "topics" ? null : reasonOf(main),
    by: main.by === undefined ? null : shortened(main.by),
    topics,
    group: "group" in main ? main.group : isGroupSetting ? main.name : null,
    node: "node" in main ? main.node : null,
    eventCount: events.length,
    events: events.slice(-EVENTS_KEPT),
  };
}

export function shortened(text: string): string {
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text;
}

export function kindOf(event: HistoryEvent): Change["kind"] {
  switch (event.what) {
    case "partitions":
      return event.leader.includes(null) ? "topics" : "partitions";
    case "setting":
      return "settings";
    case "node":
    case "controller":
      return "nodes";
    default:
      return "groups";
  }
}

function severityOf(events: Events): Change["severity"] {
  const isOffline = (event: HistoryEvent): boolean =>
    event.what === "partitions" && event.leader[1] === -1;
  return events.some(isOffline) ? "bad" : events.some(isSetback) ? "warn" : "info";
}

function isSetback(event: HistoryEvent): boolean {
  switch (event.what) {
    case "partitions":
      return event.inSync[1].length < Math.min(event.inSync[0].length, event.replicas[1].length);
    case "node":
      return event.is === "away";
    case "shared":
      return event.changes.some(({ did }) => did === "timed out" || did === "late");
    default:
      return false;
  }
}

function describe(kind: Change["kind"], events: Events, topics: readonly string[]) {
  if (kind === "groups") return rebalancesSummary(events);
  if (kind === "topics") return topicsSummary(events, topics);
  const [first, ready] = events;
  if (kind !== "nodes" || ready === undefined) return summaryOf(events);
  const what = `started, and was serving clients after ${spanText(ready.atMs - first!.atMs)}`;
  return { about: subjectOf(ready), what };
}

function topicsSummary(events: Events, topics: readonly string[]): ReturnType<typeof summaryOf> {
  const partitions = events.filter(({ what }) => what === "partitions");
  if (topics.length === 1) return summaryOf(partitions);
  const verb = isCreation(partitions[0]!) ? "created" : "deleted";
  return {
    about: counted(topics.length, "topic"),
    what: `${verb}: ${namesInLine(topics, TOPICS_NAMED_MAX)}`,
  };
}

function rebalancesSummary(events: Events): ReturnType<typeof summaryOf> {
  const starts = events.filter((event) => event.what === "rebalance");
  const [first, last] = [starts[0], events.at(-1)!];
  const about = subjectOf(last);
  if (first === undefined || events.length === 1) return { about, what: sentenceOf(last) };
  const took = last.what === "shared" ? ` in ${spanText(last.tookMs)}` : "";
  const why = starts.length === 1 ? `${took} because` : ` ${starts.length} times, first because`;
  const members =
    last.what !== "shared"
      ? "not finished yet"
      : last.members === 0
        ? "no members left"
        : `now ${counted(last.members, "member")}`;
  return { about, what: `rebalanced${why} ${causeOf(first)}; ${members}` };
}
