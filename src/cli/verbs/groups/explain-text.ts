// The text output of `gofka groups explain`.

import { counted } from "../../../reports/text.ts";
import { visible, wrapped } from "../../frame/text.ts";

const WIDTH_MAX = 110;

type GroupReport = {
  readonly group: string;
  readonly state: string;
  readonly now: string;
  readonly slowest: string | null;
  readonly lately:
    | readonly {
        readonly from: string;
        readonly to: string;
        readonly rebalances: number;
        readonly what: readonly string[];
        readonly advice: readonly string[];
      }[]
    | null;
};

export function reportText(report: GroupReport, columns: number): string {
  const { group, state, now, slowest, lately } = report;
  const width = Math.min(columns, WIDTH_MAX);
  const behind = slowest === null ? "" : ` Lag is highest on ${slowest}.`;
  const parts = [wrapped(visible(`${group} is ${state}. ${now}${behind}`), "", width)];
  for (const { from, to, rebalances, what, advice } of lately ?? []) {
    const time = from === to ? from : `${from} to ${to}`;
    parts.push(
      `${time}, ${counted(rebalances, "rebalance")}\n${wrapped(visible(what.join(" ")), "  ", width)}` +
        advice.map((each) => wrapped(`- ${visible(each)}`, "  ", width, "    ")).join(""),
    );
  }
  return parts.join("\n");
}
