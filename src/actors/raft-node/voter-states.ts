import type { RaftState } from "./core/state.ts";
import { isVoter } from "./core/voters.ts";
import type { FollowerTimes } from "./follower-times.ts";
import type { VoterReading } from "./messages.ts";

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
