// `gofka groups watch`.

import type { GroupProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { describeProgress } from "../../../../clients/node/src/admin/group-progress.ts";
import { pause, wallMs } from "../../../../protocol/src/base/timers.ts";
import { CommandError } from "../../frame/errors.ts";
import { verb } from "../../frame/verb.ts";
import { isoTime } from "../../frame/times.ts";

export const command = verb({
  description: "watch a group's lag and throughput",
  takes: "GROUP",
  names: "groups",
  options: {
    "--every": {
      description: "refresh interval, in seconds or with a unit like 500ms (default 2)",
      value: "SECONDS",
    },
    "--count": { description: "exit after N samples (default: run until Ctrl-C)", value: "N" },
  },
  gives: {
    at: "time of the sample",
    state: "group state, such as Stable, Empty or PreparingRebalance",
    members: "number of members",
    lag: "number of unread records; null if unknown",
    read: "records consumed per second; null in the first sample",
    written: "records produced per second; null in the first sample",
  },
  isOne: true,
  details: "In JSON, each sample is one line.",
  async run({ args, format, terminal, showNext, requests: connect }) {
    const everyMs = args.durationMs("--every") ?? 2_000;
    const count = args.number("--count", { min: 1 }) ?? Infinity;
    const [groupId = ""] = args.words;
    const requests = await connect();
    let before: { readonly atMs: number; readonly group: GroupProgress } | undefined;
    for (let times = 0; times < count; times++) {
      if (times > 0) await pause(everyMs);
      const [group] = await describeProgress(requests, [groupId]);
      if (group === undefined || (before === undefined && isNowhere(group))) {
        throw new CommandError(
          `group "${groupId}" not found; run 'gofka groups list' to see all groups`,
        );
      }
      const atMs = wallMs();
      const seconds = before === undefined ? 0 : (atMs - before.atMs) / 1000;
      const rate = (field: "committed" | "end"): number | null => {
        if (before === undefined || seconds <= 0) return null;
        const moved = sumOf(group, field) - sumOf(before.group, field);
        return Math.max(0, Math.round(moved / seconds));
      };
      const row = {
        at: isoTime(atMs),
        ...{ state: group.state, members: group.members.length, lag: group.lag },
        ...{ read: rate("committed"), written: rate("end") },
      };
      if (format === "text" || format === "wide") terminal.write(lineOf(row, times === 0));
      else showNext([row]);
      before = { atMs, group };
    }
  },
});

function isNowhere({ error, partitions }: GroupProgress): boolean {
  return error !== null && partitions.length === 0;
}

function sumOf({ partitions }: GroupProgress, field: "committed" | "end"): number {
  return partitions.reduce((sum, each) => sum + (each[field] ?? 0), 0);
}

const widths = { at: 10, state: 20, members: 9, lag: 12, read: 10, written: 10 } as const;

/** Uses fixed widths, so columns stay aligned from one line to the next. */
function lineOf(
  row: Readonly<Record<keyof typeof widths, string | number | null>>,
  isFirst: boolean,
): string {
  const heads = { ...widths, read: "READ/S", written: "WRITTEN/S" };
  const names = Object.keys(widths) as (keyof typeof widths)[];
  const line = (cells: readonly string[]): string =>
    `${cells
      .map((cell, at) => cell.padEnd(widths[names[at]!]))
      .join("")
      .trimEnd()}\n`;
  const head = names.map((name) => {
    const title = heads[name];
    return typeof title === "string" ? title : name.toUpperCase();
  });
  const cells = names.map((name) =>
    name === "at" ? String(row.at).slice(11, 19) : String(row[name] ?? "-"),
  );
  return (isFirst ? line(head) : "") + line(cells);
}
