// ---------------------------------------------------------------- text output

import { visible } from "../frame/visible.ts";
import { counted } from "../frame/counted.ts";

const WIDTH_MAX = 110;

export type Story = {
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

export function storyText(story: Story, columns: number): string {
  const { group, state, now, slowest, lately } = story;
  const width = Math.min(columns, WIDTH_MAX);
  const behind = slowest === null ? "" : ` Most of what is left to read is in ${slowest}.`;
  const parts = [wrapped(`${group} is ${state}. ${now}${behind}`, "", width)];
  for (const { from, to, rebalances, what, advice } of lately ?? []) {
    const time = from === to ? from : `${from} to ${to}`;
    parts.push(
      `${time}, ${counted(rebalances, "rebalance")}\n${wrapped(what.join(" "), "  ", width)}` +
        advice.map((each) => wrapped(`- ${each}`, "  ", width, "    ")).join(""),
    );
  }
  return parts.join("\n");
}

/** Wraps text. The first line is indented by `first` and the others by `next`. */
function wrapped(text: string, first: string, width: number, next = first): string {
  const lines: string[] = [];
  let line = first;
  for (const word of visible(text).split(" ")) {
    const isNew = line === first || line === next;
    if (!isNew && line.length + 1 + word.length > width) {
      lines.push(line);
      line = next + word;
    } else line += isNew ? word : ` ${word}`;
  }
  return [...lines, line, ""].join("\n");
}
