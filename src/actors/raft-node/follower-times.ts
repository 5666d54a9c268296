// Reports on the quorum's health, for DescribeQuorum, metrics, health checks and the log. Nothing
// here affects Raft's decisions.

import type { RaftEvent, RaftState } from "./core/state.ts";

type Times = {
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
  /** The leader's log end at that time. */
  readonly leaderEnd: number;
};

export const neverHeard = { lastFetchMs: -1, lastCaughtUpMs: -1 };

export class FollowerTimes {
  readonly #times = new Map<number, Times>();

  /** Called when the leader changes. */
  clear(): void {
    this.#times.clear();
  }

  of(nodeId: number): { readonly lastFetchMs: number; readonly lastCaughtUpMs: number } {
    return this.#times.get(nodeId) ?? neverHeard;
  }

  note(
    { from, message }: Extract<RaftEvent, { event: "received" }>,
    raft: RaftState,
    nowMs: number,
  ) {
    if (raft.role.name !== "leader" || message.term !== raft.term) return;
    const isReply = message.kind === "appendReply" || message.kind === "snapshotReply";
    if (!isReply) return;
    const before = this.#times.get(from);
    const end = message.kind === "appendReply" && message.accepted ? message.end : -1;
    const leaderEnd = raft.log.end;
    // A follower that has reached the leader's log end as of its previous reply was caught up at
    // that time.
    const lastCaughtUpMs =
      end >= leaderEnd
        ? nowMs
        : before !== undefined && end >= before.leaderEnd
          ? Math.max(before.lastCaughtUpMs, before.lastFetchMs)
          : (before?.lastCaughtUpMs ?? -1);
    this.#times.set(from, { lastFetchMs: nowMs, lastCaughtUpMs, leaderEnd });
  }
}
