// Explains a group's rebalances and lag. Rebalances in quick succession, as in a deploy, form one
// episode. Each episode says what happened, which member caused delays, and what to do.

import type { GroupProgress } from "../../clients/node/src/index.ts";
import type { Curves } from "../../protocol/src/kafka/curves.ts";
import { spans } from "../../protocol/src/kafka/curves.ts";
import type {
  HistoryEvent,
  MemberChange,
  RebalanceBegan,
  RebalanceOver,
} from "../../protocol/src/kafka/history-event.ts";
import { causeOf, heldUpBy, clientText } from "./event-sentences.ts";
import { counted, namesInLine, spanText } from "./text.ts";

/** Rebalances that are further apart belong to separate episodes. */
const PAUSE_MS = 3 * 60_000;
const SLOW_SHOWN = 3;
/** In a smaller group, being among the last three to rejoin means nothing. */
const MANY_MEMBERS = 8;
const MANY_REBALANCES = 5;
const TOO_LARGE_ADVICE =
  "The record lists every member's topics; the group coordinator logs its size. To shrink " +
  "it, subscribe to fewer topics or use group.protocol=consumer.";

type RebalanceStart = RebalanceBegan & HistoryEvent;
type RebalanceEnd = RebalanceOver & HistoryEvent;

export type Episode = {
  readonly fromMs: number;
  readonly toMs: number;
  readonly rebalances: number;
  /** Sentences that describe the episode. */
  readonly what: readonly string[];
  readonly advice: readonly string[];
};

/** Returns the episodes, newest first. */
export function episodesOf(events: readonly HistoryEvent[]): Episode[] {
  const runs: HistoryEvent[][] = [];
  for (const event of events) {
    if (event.what !== "rebalance" && event.what !== "shared") continue;
    const run = runs.at(-1);
    const isClose = run !== undefined && event.atMs - run.at(-1)!.atMs <= PAUSE_MS;
    // The end of a rebalance belongs with its start, however long it took.
    if (isClose || (run !== undefined && event.what === "shared")) run.push(event);
    else runs.push([event]);
  }
  return runs.map(episodeOf).reverse();
}

function episodeOf(run: readonly HistoryEvent[]): Episode {
  const began = run.filter((event): event is RebalanceStart => event.what === "rebalance");
  const over = run.filter((event): event is RebalanceEnd => event.what === "shared");
  const changes = over.flatMap((event) => event.changes);
  const count = (...did: readonly MemberChange["did"][]): number =>
    changes.filter((change) => did.includes(change.did)).length;
  const facts: Facts = {
    ...{ began, over, changes },
    joined: count("joined", "came back"),
    left: count("left", "timed out", "late"),
    leftInOrder: count("left"),
    silent: silentOf(began, changes),
    waits: longWaits(over),
    laggard: laggardOf(over),
  };
  const span = {
    fromMs: run[0]!.atMs,
    toMs: run.at(-1)!.atMs,
    rebalances: Math.max(began.length, over.length),
  };
  // This error makes members leave and rejoin, so any other diagnosis would mislead.
  const unstored = began.find(({ cause, reason }) => cause === "assignment not stored" && reason);
  if (unstored !== undefined) {
    const what = `The assignment couldn't be written to __consumer_offsets: ${unstored.reason}`;
    return { ...span, what: [what], advice: [TOO_LARGE_ADVICE] };
  }
  return {
    ...span,
    what: [
      ...silentSentences(facts),
      mainSentence(facts),
      ...waitSentences(facts),
      ...lateSentences(facts),
    ],
    advice: adviceFor(facts),
  };
}

type MemberWait = { readonly who: string; readonly ms: number; readonly times: number };
type Laggard = { readonly who: string; readonly times: number; readonly of: number };
type Facts = {
  readonly began: readonly RebalanceStart[];
  readonly over: readonly RebalanceEnd[];
  readonly changes: readonly MemberChange[];
  readonly joined: number;
  readonly left: number;
  /** Members that left cleanly, as they do in a deploy. */
  readonly leftInOrder: number;
  /** Members whose session expired. */
  readonly silent: readonly string[];
  readonly waits: readonly MemberWait[];
  readonly laggard: Laggard | undefined;
};

function isDeploy({ joined, left, leftInOrder }: Facts): boolean {
  return Math.min(joined, leftInOrder) >= 2 && leftInOrder > left / 2;
}

function silentOf(began: readonly RebalanceStart[], changes: readonly MemberChange[]): string[] {
  const expired = began.filter(({ cause }) => cause === "session expired");
  const timedOut = changes.filter(({ did }) => did === "timed out");
  return [...new Set([...expired, ...timedOut].map(clientText))];
}

function silentSentences({ silent }: Facts): string[] {
  if (silent.length === 0) return [];
  const names = namesInLine(silent, SLOW_SHOWN);
  const processes = silent.length === 1 ? "its process" : "their processes";
  return [`${names} stopped sending heartbeats: ${processes} may have died.`];
}

function mainSentence(facts: Facts): string {
  const { began, over, joined, left } = facts;
  const [first] = began;
  const members = over.at(-1)?.members ?? 0;
  const end =
    members === 0 ? "It has no members left." : `It now has ${counted(members, "member")}.`;
  const times = began.length === 1 ? "once" : `${began.length} times`;
  if (isDeploy(facts)) {
    return `${counted(left, "member")} left and ${joined} joined, one after another, which looks like a rolling deploy or restart. The group rebalanced ${times}. ${end}`;
  }
  if (first === undefined) return `The group rebalanced. ${end}`;
  if (began.length === 1 && joined + left <= 1)
    return `The group rebalanced because ${causeOf(first)}. ${end}`;
  const moves = [
    joined > 0 ? `${counted(joined, "member")} joined` : "",
    left > 0 ? `${counted(left, "member")} left` : "",
  ].filter((part) => part !== "");
  const why = moves.length === 0 ? `first because ${causeOf(first)}` : moves.join(" and ");
  return `The group rebalanced ${times}: ${why}. ${end}`;
}

/** Returns the members that the group waited for, longest wait first. */
function longWaits(over: readonly RebalanceEnd[]): MemberWait[] {
  const waits = new Map<string, { ms: number; times: number }>();
  for (const late of over.flatMap(heldUpBy)) {
    const who = clientText(late);
    const known = waits.get(who) ?? { ms: 0, times: 0 };
    waits.set(who, { ms: known.ms + late.afterMs, times: known.times + 1 });
  }
  return [...waits].map(([who, wait]) => ({ who, ...wait })).sort((a, b) => b.ms - a.ms);
}

/**
 * Finds a member that is repeatedly among the last to rejoin, even if no single wait stands out.
 */
function laggardOf(over: readonly RebalanceEnd[]): Laggard | undefined {
  const shared = over.filter(({ members, last }) => members >= MANY_MEMBERS && last.length > 1);
  if (shared.length < MANY_REBALANCES) return undefined;
  const times = new Map<string, number>();
  for (const { last } of shared) {
    for (const who of new Set(last.map(clientText))) times.set(who, (times.get(who) ?? 0) + 1);
  }
  const [worst] = [...times].sort(([, a], [, b]) => b - a);
  if (worst === undefined || worst[1] < shared.length / 2) return undefined;
  return { who: worst[0], times: worst[1], of: shared.length };
}

function waitSentences({ over, waits, laggard }: Facts): string[] {
  const tookMs = over.reduce((sum, event) => sum + event.tookMs, 0);
  const longest = Math.max(0, ...over.map((event) => event.tookMs));
  const total =
    over.length > 1
      ? `Rebalancing took ${spanText(tookMs)} in total; the longest rebalance took ${spanText(longest)}.`
      : `It took ${spanText(tookMs)}.`;
  const slowest = waits.slice(0, SLOW_SHOWN).map(({ who, ms, times }) => {
    const often = times === 1 ? "" : ` in ${times} rebalances`;
    return `${who} (${spanText(ms)}${often})`;
  });
  const more = waits.length - slowest.length;
  const rest = more > 0 ? ` and ${counted(more, "other")}` : "";
  const often =
    laggard === undefined
      ? []
      : [`${laggard.who} was among the last to rejoin ${laggard.times} of ${laggard.of} times.`];
  if (slowest.length === 0) return [total, ...often];
  return [total, `The group had to wait for ${slowest.join(", ")}${rest}.`, ...often];
}

function lateSentences({ changes }: Facts): string[] {
  const late = [...new Set(changes.filter(({ did }) => did === "late").map(clientText))];
  if (late.length === 0) return [];
  return [`Removed for not rejoining in time: ${namesInLine(late, SLOW_SHOWN)}.`];
}

function adviceFor(facts: Facts): string[] {
  const { changes, waits, began, laggard } = facts;
  const advice: string[] = [];
  if (facts.silent.length > 0) {
    advice.push(
      "Check whether the process crashed, was killed or ran out of memory. If it is still " +
        "running, look for long pauses and network errors. Close consumers on shutdown; otherwise " +
        "the group waits for session.timeout.ms.",
    );
  }
  if (isDeploy(facts)) {
    advice.push(
      "Give each consumer its own group.instance.id. If it returns within session.timeout.ms, " +
        "it keeps its partitions without a rebalance. Or set group.protocol=consumer, so the " +
        "other members keep consuming during a rebalance.",
    );
  }
  const slowest = laggard?.who ?? waits[0]?.who;
  if (slowest !== undefined) {
    advice.push(
      `Make ${slowest} poll more often by lowering max.poll.records. It can only rejoin after processing the records of its last poll.`,
    );
  }
  if (changes.some(({ did }) => did === "late")) {
    advice.push(
      "The removed members took longer than max.poll.interval.ms between polls. Raise that " +
        "setting, or poll fewer records.",
    );
  }
  if (began.some(({ cause }) => cause === "subscription changed")) {
    advice.push(
      "Members subscribe to different topics. After a deploy, they should all have the same subscription.",
    );
  }
  return advice;
}

// ---------------------------------------------------------------- lag over the last hour

/** A group that is at most this many seconds behind is keeping up. */
const FEW_SECONDS = 5;

/** Returns the average number of records that the group reads per second. */
export function readRateOf({ span, values: { read = [] } }: Curves): number {
  const reads = read.flatMap((value) => value ?? []);
  return (
    reads.reduce((sum, value) => sum + value, 0) /
    (reads.length || 1) /
    (spans[span].stepMs / 1_000)
  );
}

export function isKeepingUp(lag: number, curves: Curves): boolean {
  return lag <= readRateOf(curves) * FEW_SECONDS;
}

export function lagSentences(curves: Curves | undefined): readonly string[] {
  const { lag = [] } = curves?.values ?? {};
  const known = lag.flatMap((value, at) => (value === null ? [] : [{ value, at }]));
  const [first, last] = [known[0], known.at(-1)];
  if (curves === undefined || first === undefined || last === undefined || first === last)
    return [];
  const { stepMs } = spans[curves.span];
  const since = spanText((lag.length - first.at) * stepMs);
  const perSecond = readRateOf(curves);
  const few = perSecond * FEW_SECONDS;
  const most = known.reduce((max, each) => (each.value > max.value ? each : max));
  if (most.value <= few) return [`It has kept up for the last ${since}.`];
  const ago = spanText((lag.length - most.at) * stepMs);
  if (last.value <= few) {
    return [`It is keeping up now. ${ago} ago it was ${counted(most.value, "record")} behind.`];
  }
  if (last.value > first.value * 1.1 && last.value >= most.value * 0.9) {
    return [
      `It is falling behind: ${counted(last.value, "record")} now, up from ${first.value} ${since} ago, while reading ${Math.round(perSecond)} per second. Add consumers (up to one per partition) or make them faster.`,
    ];
  }
  const way = last.value < most.value * 0.9 ? "and catching up" : "and holding steady";
  return [`It is ${counted(last.value, "record")} behind ${way}; ${ago} ago it was ${most.value}.`];
}

// ---------------------------------------------------------------- the current state

export function presentOf({ state, members, partitions, lag }: GroupProgress): string {
  const idle = members.filter(({ assignment }) => assignment.length === 0);
  const unread = partitions.filter(({ member }) => member === null);
  switch (state) {
    case "Empty":
      return "It has no members.";
    case "PreparingRebalance":
      return (
        "It is waiting for all members to rejoin. A dead member delays this until its " +
        "session.timeout.ms expires. A busy member rejoins on its next poll, within " +
        "max.poll.interval.ms."
      );
    case "CompletingRebalance":
    case "Assigning":
    case "Reconciling":
      return "Partitions are being reassigned, and some members haven't revoked theirs yet.";
    default: {
      const sentences = [
        `It has ${counted(members.length, "member")}` +
          `${lag === null ? "" : ` and is ${counted(lag, "record")} behind`}.`,
        idle.length === 0 ? "" : `Members without a partition: ${idle.length}.`,
        unread.length === 0 ? "" : `Unassigned partitions: ${unread.length}.`,
      ];
      return sentences.filter((sentence) => sentence !== "").join(" ");
    }
  }
}
