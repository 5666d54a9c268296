// `gofka history`.

import { wallMs } from "../../../protocol/src/base/timers.ts";
import { findHistory } from "../../../clients/node/src/admin/history.ts";
import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { CurveName, Curves } from "../../../protocol/src/kafka/curves.ts";
import { spans } from "../../../protocol/src/kafka/curves.ts";
import type { HistoryEvent } from "../../../protocol/src/kafka/history-event.ts";
import type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import { CommandError, usageError } from "../frame/errors.ts";
import type { Args } from "../frame/given.ts";
import { verb } from "../frame/verb.ts";
import {
  byCause,
  isInternal,
  reasonOf,
  sentenceOf,
  subjectOf,
  summaryOf,
} from "../../reports/event-sentences.ts";
import { momentOf, momentText, periodOf } from "../frame/times.ts";
import { spanText } from "../../reports/text.ts";
import type { PartitionSnapshot } from "../../reports/past-state.ts";
import { partitionsAt } from "../../reports/past-state.ts";

const LIMIT = 100;
const HOUR_MS = 3_600_000;

export const command = verb({
  description:
    "show changes to leaders, in-sync replicas, settings, nodes and groups, with their causes",
  options: {
    "--topic": { description: "only this topic", value: "TOPIC", names: "topics" },
    "--group": { description: "only this group", value: "GROUP", names: "groups" },
    "--node": { description: "only this node", value: "ID" },
    "--at": { description: "show the state at this time instead of changes", value: "TIME" },
    "--from": { description: "only changes at or after this time", value: "TIME" },
    "--to": { description: "only changes at or before this time", value: "TIME" },
    "--limit": { description: `show only the newest N lines (default ${LIMIT})`, value: "N" },
    "--internal": { description: "include internal topics, such as __consumer_offsets" },
  },
  gives: {
    at: "time of the change; null if it predates the history",
    about: "topic and partitions, group, or node",
    what: "the change, or with --at the state",
    because: { description: "cause; null if none applies", isRare: true },
    by: { description: "user, client ID and address that requested it", isRare: true },
    event: { description: "the raw event (see docs/HISTORY.md)", isWide: true },
  },
  details: `Text output merges partition changes that have the same cause, and hides internal topics. Other
formats list every change. TIME is a local time like 10:00, an age like 90m, or a date like
2026-01-31T08:00:00Z. Each Gofka node keeps 64 MiB of history; Apache Kafka keeps none.`,
  examples: [
    "history --topic orders --at 10:00",
    "history --group billing --from 2h",
    "history --node 2 --from 09:30 --to 10:15",
  ],
  async run(call) {
    const { args, format, show, say } = call;
    const nowMs = wallMs();
    const timeText = (ms: number): string => momentText(ms, nowMs, format === "text");
    const about = aboutIn(args);
    const at = args.text("--at");
    const atMs = at === undefined ? undefined : momentOf("--at", at, nowMs);
    const period = periodOf(args.text("--from"), args.text("--to"), nowMs);
    const requests = await call.requests();
    if (atMs !== undefined) {
      const { events, sinceMs, curves } = await ask(requests, {
        ...about,
        curves: nowMs - atMs < HOUR_MS ? "hour" : "day",
      });
      if (sinceMs === null || sinceMs > atMs) {
        const since = sinceMs === null ? "now" : timeText(sinceMs);
        say(`the history starts at ${since}; the earlier state is inferred from the first changes`);
      }
      const { topic } = about;
      const last = events.findLast((event) => event.atMs <= atMs);
      const rows =
        topic === undefined
          ? last === undefined
            ? []
            : [rowOf(last, timeText)]
          : await stateRows(requests, topic, events, atMs, timeText);
      return show([...rows, ...measured(curves, atMs, about, timeText)]);
    }
    const limit = args.number("--limit", { min: 1 }) ?? LIMIT;
    const isSummary = format === "text";
    const query = { ...about, ...period, ...(!isSummary && { limit }) };
    const { events, isCut, silent } = await ask(requests, query);
    const showsInternal = !isSummary || args.has("--internal") || about.topic !== undefined;
    const wanted = showsInternal ? events : events.filter((event) => !isInternal(event));
    const lines = isSummary ? byCause(wanted) : wanted.map((event) => [event]);
    show(lines.slice(-limit).map((line) => ({ ...rowOf(line[0]!, timeText), ...summaryOf(line) })));
    if (events.length === 0) say("no matching changes in that period");
    if (wanted.length < events.length)
      say("internal topics are hidden; use --internal to show them");
    if (lines.length > limit || isCut) {
      const way = lines.length >= limit ? `--limit ${limit * 10}` : "an earlier --to";
      say(`older changes are not shown; use ${way} to see them`);
    }
    if (silent.length > 0)
      say(`node ${silent.join(", ")} did not respond, so some groups may be missing`);
  },
});

type About = Pick<HistoryQuery, "topic" | "group" | "node">;

/** Reads --topic, --group or --node. At most one is allowed, and --at requires one. */
function aboutIn(args: Args): About {
  const [topic, group, node] = [args.text("--topic"), args.text("--group"), args.number("--node")];
  const count = [topic, group, node].filter((each) => each !== undefined).length;
  if (count > 1) throw usageError("use only one of --topic, --group and --node");
  if (count === 0 && args.text("--at") !== undefined) {
    throw usageError("--at requires --topic, --group or --node");
  }
  if (topic !== undefined) return { topic };
  return group !== undefined ? { group } : node !== undefined ? { node } : {};
}

async function ask(requests: AdminRequests, query: HistoryQuery) {
  const found = await findHistory(requests, query);
  if (found !== null) return found;
  throw new CommandError("history is only available from Gofka brokers");
}

type TimeText = (ms: number) => string;

function rowOf(event: HistoryEvent, timeText: TimeText) {
  return {
    at: timeText(event.atMs),
    about: subjectOf(event),
    what: sentenceOf(event),
    because: reasonOf(event),
    by: event.by ?? null,
    event: event as never,
  };
}

/**
 * Returns each partition's leader and in-sync replicas at `atMs`, and the settings changed by then.
 */
async function stateRows(
  requests: AdminRequests,
  topic: string,
  events: readonly HistoryEvent[],
  atMs: number,
  timeText: TimeText,
) {
  const { topics } = await requests.metadata([topic]);
  const today = topics.find(({ name }) => name === topic)?.partitions ?? [];
  const now = today.map(({ partitionIndex: partition, leaderId: leader, isrNodes: inSync }) => ({
    ...{ partition, leader, inSync },
  }));
  const partitions = partitionsAt(events, atMs, now);
  if (partitions.length === 0) throw new CommandError(`topic "${topic}" not found`);
  const settings = new Map<string, HistoryEvent>();
  for (const event of events) {
    if (event.what === "setting" && event.atMs <= atMs) settings.set(event.key, event);
  }
  return [
    ...partitions.map((each) => snapshotRow(topic, each, timeText)),
    ...[...settings.values()].map((event) => rowOf(event, timeText)),
  ];
}

const units = {
  lag: "records behind",
  read: "records read in",
  bytes: "bytes in its leaders' logs",
  records: "records written in",
} as const;

/** Returns the metrics sampled at `atMs`. Nodes keep them for one day. */
function measured(
  curves: Curves | undefined,
  atMs: number,
  { topic, group }: About,
  timeText: TimeText,
) {
  if (curves === undefined) return [];
  const { stepMs } = spans[curves.span];
  const fromEnd = Math.ceil((curves.untilMs - atMs) / stepMs);
  return (Object.keys(curves.values) as CurveName[]).flatMap((name) => {
    const value = curves.values[name]!.at(-Math.max(fromEnd, 1));
    if (typeof value !== "number") return [];
    const isRate = name === "read" || name === "records";
    const what = `${value} ${units[name]}${isRate ? ` ${spanText(stepMs)}` : ""}`;
    const event = { [name]: value };
    const at = timeText(curves.untilMs - Math.max(fromEnd, 1) * stepMs);
    return [{ at, about: topic ?? group ?? "", what, because: null, by: null, event }];
  });
}

function snapshotRow(
  topic: string,
  { partition, leader, inSync, by }: PartitionSnapshot,
  timeText: TimeText,
) {
  const led =
    leader === null ? "did not exist" : leader < 0 ? "no leader" : `leader was node ${leader}`;
  return {
    at: by === undefined ? null : timeText(by.atMs),
    about: `${topic}:${partition}`,
    what: `${led}${inSync.length === 0 ? "" : `; in sync: ${inSync.join(", ")}`}`,
    because: by?.because ?? null,
    by: by?.by ?? null,
    event: { leader, inSync } as never,
  };
}
