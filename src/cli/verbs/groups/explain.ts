// `gofka groups explain`.

import { wallMs } from "../../../../protocol/src/base/timers.ts";
import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import type { GroupProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { findHistory } from "../../../../clients/node/src/admin/history.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { counted } from "../../frame/text.ts";
import { momentOf, momentText } from "../../frame/times.ts";
import { episodesOf, lagSentences, reportText } from "../../history/group-report.ts";

const EPISODES = 5;
const DAY_MS = 86_400_000;

export const command = verb({
  description: "says in sentences why a group has rebalanced, who held it up, and what to do",
  takes: "GROUP",
  names: "groups",
  options: {
    "--from": { description: "not what is older (default: a day ago)", value: "TIME" },
  },
  gives: {
    group: "its id",
    state: "Stable, Empty, PreparingRebalance and so on",
    now: "what can be said of its state, in sentences",
    slowest: { description: "the partition with the most records left to read", isRare: true },
    lately: {
      description: `what happened, the newest first, at most ${EPISODES}; null: the brokers do not tell, as Kafka's do not`,
      of: {
        from: "when it began",
        to: "when it was over",
        rebalances: "how often the group shared its partitions anew",
        what: "what happened, and who held it up, in sentences",
        advice: "what to do about it",
      },
    },
  },
  isOne: true,
  details: `Rebalances that follow each other within three minutes are told as one. gofka history --group GROUP has each of them.
Kafka's brokers keep no history: of their groups only the present is told.`,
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
          ? `there is no group "${groupId}"; gofka groups list shows which there are`
          : (group?.error?.message ?? "no answer"),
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
        ? "It is not there any more."
        : [presentOf(group), ...(isRead ? lagSentences(history?.curves) : [])].join(" "),
      slowest: isBehind ? `${slowest.topic}-${slowest.partition}` : null,
      lately:
        episodes?.map(({ fromMs: began, toMs, rebalances, what, advice }) => ({
          ...{ from: timeText(began), to: timeText(toMs), rebalances, what, advice },
        })) ?? null,
    };
    if (format === "text") terminal.write(reportText(row, terminal.columns));
    else show([row]);
    if (history === null) say("the brokers do not tell why groups have rebalanced; Gofka's do");
    else if (episodes?.length === 0) say(`it has not rebalanced since ${timeText(fromMs)}`);
  },
});

function presentOf({ state, members, partitions, lag }: GroupProgress): string {
  const idle = members.filter(({ assignment }) => assignment.length === 0);
  const unread = partitions.filter(({ member }) => member === null);
  switch (state) {
    case "Empty":
      return "It has no members: nobody reads.";
    case "PreparingRebalance":
      return (
        "It waits until all members have joined again. If the process of one has died, that takes until its " +
        "session.timeout.ms is over. One that is busy with its records comes when it polls next, at the latest after its " +
        "max.poll.interval.ms."
      );
    case "CompletingRebalance":
    case "Assigning":
    case "Reconciling":
      return "Partitions are being shared out; members that must give some up have not all done so.";
    default: {
      const sentences = [
        `${counted(members.length, "member")} ${members.length === 1 ? "reads" : "read"}` +
          `${lag === null ? "" : `, ${counted(lag, "record")} behind`}.`,
        idle.length === 0 ? "" : `${counted(idle.length, "member")} of them without a partition.`,
        unread.length === 0 ? "" : `${counted(unread.length, "partition")} without a reader.`,
      ];
      return sentences.filter((sentence) => sentence !== "").join(" ");
    }
  }
}
