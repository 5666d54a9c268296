// A node's health as tags, sentences and a disk gauge, for the list and for the node's own page.

import "./nodes.css";
import type { ResponseOf } from "../../kit/index.ts";
import { formatCount, Progress, Tag, visibleText } from "../../kit/index.ts";

export type Node = ResponseOf<"getNodeSummary">;
export type Directory = NonNullable<Node["directories"]>[number];
type Problem = Readonly<Record<"tag" | "text" | "advice", string>> & {
  readonly tone: "warn" | "bad";
};

const FULL_PERCENT = 90;

/** Returns -1 if the node doesn't report its volume. */
function usedPercent(directory: Directory | undefined): number {
  if (!directory?.volume_bytes || directory.free_bytes === null) return -1;
  return Math.round(100 * (1 - directory.free_bytes / directory.volume_bytes));
}

export function fullestOf({ directories }: Node): Directory | undefined {
  return directories?.toSorted((a, b) => usedPercent(b) - usedPercent(a))[0];
}

/** The most serious problem is first. */
export function problemsOf(node: Node): Problem[] {
  const name = `Node ${node.node_id}`;
  if (node.is_fenced) {
    const text = `${name} is down or fenced, with ${formatCount(node.replicas_count, "replica")}.`;
    return [
      {
        tone: "bad",
        tag: "Fenced",
        text,
        advice: "Start it, or reassign its partitions to other nodes.",
      },
    ];
  }
  const problems: Problem[] = [];
  const failed = node.directories?.find(({ error }) => error !== null);
  if (failed !== undefined) {
    const [tag, what] =
      failed.path === ""
        ? ["No response", "doesn't respond"]
        : ["Disk failed", `can't use ${failed.path}`];
    problems.push({
      tone: "bad",
      tag,
      text: visibleText(`${name} ${what}.`),
      advice: "Check the node's log.",
    });
  }
  const used = usedPercent(fullestOf(node));
  if (used >= FULL_PERCENT) {
    const advice = "Lower the retention of large topics, or move partitions to other nodes.";
    problems.push({
      tone: "warn",
      tag: "Disk nearly full",
      text: `${name} has a disk that is ${used}% full.`,
      advice,
    });
  }
  if (node.out_of_sync_count > 0) {
    const text = `${name} has ${formatCount(node.out_of_sync_count, "replica")} out of sync.`;
    problems.push({
      tone: "warn",
      tag: "Behind",
      text,
      advice: "That's normal for a while after a restart or during a reassignment.",
    });
  }
  return problems;
}

export function NodeTags({ node }: { readonly node: Node }) {
  const [problem] = problemsOf(node);
  return (
    <span>
      <Tag tone={problem?.tone ?? "ok"}>{problem?.tag ?? "Up"}</Tag>{" "}
      {node.is_controller && <Tag>Controller</Tag>}
    </span>
  );
}

export function DiskUse({ directory }: { readonly directory: Directory | undefined }) {
  const used = usedPercent(directory);
  return used < 0 ? <>–</> : <Gauge label="Disk use" percent={used} />;
}

export function Gauge({ label, percent }: { readonly label: string; readonly percent: number }) {
  return (
    <span class="node-gauge">
      <Progress label={label} value={percent} max={100} />
      <span class="num">{percent}%</span>
    </span>
  );
}
