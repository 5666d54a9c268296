// Tracks since when the current leader has led. On the leader, also logs a line whenever the set of
// voters that are behind, silent or without a vote changes.

import type { Outbox } from "../../runtime/actor.ts";
import type { RaftState } from "./core/state.ts";
import { votersOf } from "./core/state.ts";
import type { RaftNodeSelf } from "./events.ts";
import type { FollowerTimes } from "./follower-times.ts";
import type { VoterReading } from "./messages.ts";
import { voterStates } from "./voter-states.ts";

const LOOK_EVERY_MS = 1000;

export class QuorumHealth {
  readonly #out: Pick<Outbox<RaftNodeSelf>, "log">;
  readonly #electionTimeoutMs: number;
  #leaderId: number | null = null;
  #term = -1;
  #sinceMs = -1;
  #lookedMs = 0;
  #told = "";

  constructor(out: Pick<Outbox<RaftNodeSelf>, "log">, electionTimeoutMs: number) {
    this.#out = out;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  /** When this node first saw the current leader, or -1 if there's no leader. */
  get leaderSinceMs(): number {
    return this.#leaderId === null ? -1 : this.#sinceMs;
  }

  look(raft: RaftState, times: FollowerTimes, nowMs: number): void {
    if (raft.leaderId !== this.#leaderId || raft.term !== this.#term) {
      this.#leaderId = raft.leaderId;
      this.#term = raft.term;
      this.#sinceMs = nowMs;
      this.#lookedMs = nowMs;
      this.#told = "";
      return;
    }
    // If the clock is set back, the next check simply runs early.
    if (Math.abs(nowMs - this.#lookedMs) < LOOK_EVERY_MS) return;
    this.#lookedMs = nowMs;
    if (raft.role.name === "leader" && votersOf(raft).length > 1) this.#tell(raft, times, nowMs);
  }

  #tell(raft: RaftState, times: FollowerTimes, nowMs: number): void {
    const { progress } = raft.role as Extract<RaftState["role"], { name: "leader" }>;
    const lag: Record<number, number | null> = {};
    const states = voterStates(raft, times, this.#electionTimeoutMs, nowMs);
    for (const { nodeId, state } of states) {
      const heard = progress.get(nodeId);
      if (nodeId === raft.nodeId) continue;
      lag[nodeId] = state === "silent" || heard === undefined ? null : raft.log.end - heard.durable;
    }
    const nodesThat = (wanted: VoterReading["state"]): number[] =>
      states.filter(({ state }) => state === wanted).map(({ nodeId }) => nodeId);
    const [behind, silent] = [nodesThat("behind"), nodesThat("silent")];
    const withoutVote = nodesThat("replaced");
    const told = `${behind.join()} ${silent.join()} ${withoutVote.join()}`;
    if (told === this.#told) return;
    this.#told = told;
    const isWell = behind.length + silent.length + withoutVote.length === 0;
    this.#out.log(
      isWell ? "info" : "warn",
      isWell
        ? "all voters of the metadata quorum are caught up"
        : "voters of the metadata quorum are behind, silent or without a vote",
      {
        leaderId: raft.leaderId,
        term: raft.term,
        since: new Date(this.#sinceMs).toISOString(),
        committed: raft.highWatermark,
        lag,
        behind,
        silent,
        ...(withoutVote.length > 0 ? { withoutVote } : {}),
      },
    );
  }
}
