// `gofka groups explain`.

import { wallMs } from "../../../../protocol/src/base/timers.ts";
import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { findHistory } from "../../../../clients/node/src/admin/history.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { momentOf, momentText } from "../../frame/times.ts";
import { episodesOf, lagSentences, presentOf } from "../../../reports/group-explanation.ts";
import { reportText } from "./explain-text.ts";

const EPISODES = 5;
const DAY_MS = 86_400_000;

export const command = verb({
  description: "explain why a group rebalanced, what delayed it, and how to fix it",
  takes: "GROUP",
  names: "groups",
  options: {
    "--from": { description: "ignore earlier events (default: one day ago)", value: "TIME" },
  },
  gives: {
    group: "group ID",
    state: "group state, such as Stable, Empty or PreparingRebalance",
    now: "summary of the current state",
    slowest: { description: "partition with the highest lag", isRare: true },
    lately: {
      description: `up to ${EPISODES} recent episodes, newest first; null if the brokers keep no history`,
      of: {
        from: "start time",
        to: "end time",
        rebalances: "number of rebalances",
        what: "what happened, and which members caused delays",
        advice: "suggested fixes",
      },
    },
  },
  isOne: true,
  details: `Rebalances within three minutes of each other form one episode. To see each of them, run
gofka history --group GROUP. Apache Kafka keeps no history, so only the current state is shown for it.`,
  async run({ args, format, show, say, requests, terminal }) {
    const nowMs = wallMs();
    const [groupId = ""] = args.words;
    const from = args.text("--from");
    const fromMs = from === undefined ? nowMs - DAY_MS : momentOf("--from", from, nowMs);
    const admin = await requests();
    const [[group], history] = await Promise.all([
      describeProgress(admin, [groupId]),
      findHistory(admin, { group: groupId, fromMs, curves: "hour" }),
    ]);
    const isGone = group?.error?.code === "GROUP_ID_NOT_FOUND";
    const isRemembered = isGone && (history?.events.length ?? 0) > 0;
    if (group === undefined || (group.error !== null && !isRemembered)) {
      throw new CommandError(
        isGone
          ? `group "${groupId}" not found; run 'gofka groups list' to see all groups`
          : (group?.error?.message ?? "no response"),
      );
    }
    const slowest = group.partitions.toSorted((a, b) => (b.lag ?? 0) - (a.lag ?? 0))[0];
    const isBehind = slowest !== undefined && (slowest.lag ?? 0) > 0;
    const isRead = group.members.length > 0;
    const timeText = (ms: number): string => momentText(ms, nowMs, format === "text");
    const episodes = history === null ? null : episodesOf(history.events).slice(0, EPISODES);
    const row = {
      group: groupId,
      state: isGone ? "Dead" : group.state,
      now: isGone
        ? "It no longer exists."
        : [presentOf(group), ...(isRead ? lagSentences(history?.curves) : [])].join(" "),
      slowest: isBehind ? `${slowest.topic}-${slowest.partition}` : null,
      lately:
        episodes?.map(({ fromMs: began, toMs, rebalances, what, advice }) => ({
          ...{ from: timeText(began), to: timeText(toMs), rebalances, what, advice },
        })) ?? null,
    };
    if (format === "text") terminal.write(reportText(row, terminal.columns));
    else show([row]);
    if (history === null) say("rebalance history is only available from Gofka brokers");
    else if (episodes?.length === 0) say(`no rebalances since ${timeText(fromMs)}`);
  },
});
