// Checks that an acknowledged offset commit is never lost or rolled back. A fetched offset must
// match a commit that no later acknowledged commit has replaced. A commit without a response may
// take effect at any later time.

import type { Commit, GroupHistory } from "../workload/groups/history.ts";
import type { Verdict } from "../core/verdict.ts";

/** `offset` is undefined if the group has no committed offset. */
export type FetchedOffset = { readonly key: string; readonly offset: number | undefined };

export function checkCommitted(
  verdict: Verdict,
  group: GroupHistory,
  { key, offset }: FetchedOffset,
  askedAtMs: number,
): void {
  const commits = group.commits.get(key) ?? [];
  const possible =
    offset === undefined
      ? !commits.some((commit) => wasInForce(commit, askedAtMs))
      : commits.some((commit) => {
          return commit.offset === offset && mayBeInForce(commit, commits, askedAtMs);
        });
  verdict.hold(possible, "an acknowledged commit is never lost or rolled back", () => {
    const last = commits.findLast((commit) => wasInForce(commit, askedAtMs));
    const when = `acknowledged at ${last?.settledAtMs.toFixed(3)}`;
    return `${group.groupId}, ${key}: ${offset ?? "nothing"} at ${askedAtMs.toFixed(3)}, after ${last?.offset}, ${when}`;
  });
}

function wasInForce({ outcome, settledAtMs }: Commit, askedAtMs: number): boolean {
  return outcome === "ok" && settledAtMs < askedAtMs;
}

function mayBeInForce(commit: Commit, all: readonly Commit[], askedAtMs: number): boolean {
  if (commit.outcome === "refused") return false;
  if (commit.outcome !== "ok") return true;
  return !all.some((other) => {
    return wasInForce(other, askedAtMs) && other.sentAtMs > commit.settledAtMs;
  });
}
