// Puts the health of partitions into words, for one topic or for all.

import type { TopicSummary } from "../../api/operations.ts";
import type { Tone } from "../../kit/index.ts";
import { formatCount, formatNumber, Tag } from "../../kit/index.ts";

type Counts = Pick<TopicSummary, "offline_count" | "under_replicated_count">;

const have = (count: number): string =>
  `${formatCount(count, "partition")} ${count === 1 ? "has" : "have"}`;

export function healthOf(counts: Counts): { readonly tone: Tone; readonly problem?: string } {
  const { offline_count: offline, under_replicated_count: behind } = counts;
  if (offline > 0) {
    return { tone: "bad", problem: `${have(offline)} no leader, and can't be read or written.` };
  }
  if (behind === 0) return { tone: "ok" };
  return {
    tone: "warn",
    problem: `Every partition has a leader, but ${have(behind)} a replica out of sync.`,
  };
}

export function HealthTags({ of }: { readonly of: Counts }) {
  const { offline_count: offline, under_replicated_count: behind } = of;
  return (
    <>
      {offline > 0 && <Tag tone="bad">{formatNumber(offline)} offline</Tag>}{" "}
      {behind > 0 && <Tag tone="warn">{formatNumber(behind)} under-replicated</Tag>}
    </>
  );
}
