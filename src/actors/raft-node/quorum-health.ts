// Reports on the quorum's health, for DescribeQuorum, metrics, health checks and the log. Nothing
// here affects Raft's decisions.

import type { Voter } from "../../metadata/control-records.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Progress } from "./core/progress.ts";
import type { RaftEvent, RaftState } from "./core/state.ts";
import { votersOf } from "./core/state.ts";
import { isVoter } from "./core/voters.ts";
import type {
  QuorumDescription,
  QuorumMember,
  RaftNodeSelf,
  RaftNodeSettings,
  VoterReading,
} from "./messages.ts";

type Times = {
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
  /** The leader's log end at that time. */
  readonly leaderEnd: number;
};

const neverContacted = { lastFetchMs: -1, lastCaughtUpMs: -1 };

/** When each follower last responded, and was last caught up (`LeaderState.ReplicaState`). */
export class FollowerTimes {
  readonly #times = new Map<number, Times>();

  /** Called when the leader changes. */
  clear(): void {
    this.#times.clear();
  }

  of(nodeId: number): { readonly lastFetchMs: number; readonly lastCaughtUpMs: number } {
    return this.#times.get(nodeId) ?? neverContacted;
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

/** Election timeouts after which a follower that hasn't caught up is reported as behind. */
const TIMEOUTS_BEHIND = 2;

/** Each voter's state as the leader sees it. Empty on other nodes. */
export function voterStates(
  raft: RaftState,
  times: FollowerTimes,
  electionTimeoutMs: number,
  nowMs: number,
): readonly VoterReading[] {
  const { role } = raft;
  if (role.name !== "leader") return [];
  const { voters } = raft.voterHistory.before(raft.highWatermark);
  const isLate = (sinceMs: number): boolean =>
    nowMs - sinceMs > TIMEOUTS_BEHIND * electionTimeoutMs;
  return voters.map(({ nodeId }): VoterReading => {
    if (nodeId === raft.nodeId) return { nodeId, state: "caughtUp" };
    const { lastFetchMs, lastCaughtUpMs } = times.of(nodeId);
    const progress = role.progress.get(nodeId);
    if (progress === undefined || isLate(lastFetchMs)) return { nodeId, state: "silent" };
    if (!isVoter(voters, nodeId, progress.directoryId)) return { nodeId, state: "replaced" };
    return { nodeId, state: isLate(lastCaughtUpMs) ? "behind" : "caughtUp" };
  });
}

// Tracks since when the current leader has led. On the leader, also logs a line whenever the set of
// voters that are behind, silent or without a vote changes.

const CHECK_INTERVAL_MS = 1000;

export class QuorumHealth {
  readonly #out: Pick<Outbox<RaftNodeSelf>, "log">;
  readonly #electionTimeoutMs: number;
  #leaderId: number | null = null;
  #term = -1;
  #sinceMs = -1;
  #checkedMs = 0;
  #logged = "";

  constructor(out: Pick<Outbox<RaftNodeSelf>, "log">, electionTimeoutMs: number) {
    this.#out = out;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  /** When this node first saw the current leader, or -1 if there's no leader. */
  get leaderSinceMs(): number {
    return this.#leaderId === null ? -1 : this.#sinceMs;
  }

  check(raft: RaftState, times: FollowerTimes, nowMs: number): void {
    if (raft.leaderId !== this.#leaderId || raft.term !== this.#term) {
      this.#leaderId = raft.leaderId;
      this.#term = raft.term;
      this.#sinceMs = nowMs;
      this.#checkedMs = nowMs;
      this.#logged = "";
      return;
    }
    // If the clock is set back, the next check simply runs early.
    if (Math.abs(nowMs - this.#checkedMs) < CHECK_INTERVAL_MS) return;
    this.#checkedMs = nowMs;
    if (raft.role.name === "leader" && votersOf(raft).length > 1)
      this.#logChanges(raft, times, nowMs);
  }

  #logChanges(raft: RaftState, times: FollowerTimes, nowMs: number): void {
    const { progress } = raft.role as Extract<RaftState["role"], { name: "leader" }>;
    const lag: Record<number, number | null> = {};
    const states = voterStates(raft, times, this.#electionTimeoutMs, nowMs);
    for (const { nodeId, state } of states) {
      const peer = progress.get(nodeId);
      if (nodeId === raft.nodeId) continue;
      lag[nodeId] = state === "silent" || peer === undefined ? null : raft.log.end - peer.durable;
    }
    const nodesThat = (wanted: VoterReading["state"]): number[] =>
      states.filter(({ state }) => state === wanted).map(({ nodeId }) => nodeId);
    const [behind, silent] = [nodesThat("behind"), nodesThat("silent")];
    const withoutVote = nodesThat("replaced");
    const summary = `${behind.join()} ${silent.join()} ${withoutVote.join()}`;
    if (summary === this.#logged) return;
    this.#logged = summary;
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

export function describeQuorum(
  settings: RaftNodeSettings,
  raft: RaftState | undefined,
  { times, health }: { readonly times: FollowerTimes; readonly health: QuorumHealth },
  nowMs: number,
): QuorumDescription {
  const { nodeId, directoryId } = settings;
  const role = raft?.role;
  const progress = role?.name === "leader" ? role.progress : new Map<number, Progress>();
  // Report only committed voters, because an uncommitted change is undone if its leader is lost.
  const voters =
    raft === undefined ? settings.voters : raft.voterHistory.before(raft.highWatermark).voters;
  const diskOf = (id: number): string | null =>
    id === nodeId ? directoryId : (progress.get(id)?.directoryId ?? null);
  const member = (voter: Voter): QuorumMember => {
    const { nodeId: id } = voter;
    const known = { ...voter, directoryId: voter.directoryId ?? diskOf(id) };
    // Nothing is known about a lost disk. Its node is listed again as an observer, with the new
    // disk.
    const isThere = isVoter([voter], id, diskOf(id));
    if (!isThere) return { ...known, logEndOffset: -1, ...neverContacted };
    if (id !== nodeId) {
      const contact = role?.name === "leader" ? times.of(id) : neverContacted;
      return { ...known, logEndOffset: progress.get(id)?.durable ?? -1, ...contact };
    }
    const contact =
      role?.name === "leader" ? { lastFetchMs: nowMs, lastCaughtUpMs: nowMs } : neverContacted;
    return { ...known, logEndOffset: raft?.log.end ?? -1, ...contact };
  };
  const observers = [...progress.keys()].filter((id) => !isVoter(voters, id, diskOf(id)));
  return {
    leaderId: raft?.leaderId ?? -1,
    term: raft?.term ?? 0,
    leaderSinceMs: health.leaderSinceMs,
    highWatermark: raft?.highWatermark ?? -1,
    voters: voters.map((voter) => member(voter)),
    observers: observers.map((other) =>
      member({ nodeId: other, directoryId: null, endpoints: [] }),
    ),
  };
}
