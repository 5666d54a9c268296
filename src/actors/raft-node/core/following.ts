// Follower steps that other roles also need: becoming a follower, committing, acknowledging, and
// finding the leader.

import type { Effects, Follower, RaftState } from "./state.ts";
import { isAlone, send, votersOf } from "./state.ts";
import { voterOf } from "./voters.ts";

/**
 * Becomes a follower in the current term. A sole voter has no leader to wait for, so its first
 * election starts immediately. Later ones wait, so that a failing disk isn't hammered.
 */
export function becomeFollower(state: RaftState, effects: Effects): void {
  const matched = Math.min(state.highWatermark, state.log.end);
  state.role = { name: "follower", matched, commitEnd: 0, round: 0 };
  const wait = isAlone(state) && !state.hasCampaigned ? "none" : "full";
  effects.push({ effect: "startElectionTimer", wait });
}

/** A follower commits only what is on its own disk, so a power failure never undoes a commit. */
export function commitKnown(state: RaftState, role: Follower, effects: Effects): void {
  const end = Math.min(role.commitEnd, role.matched, state.durableEnd);
  if (end <= state.highWatermark) return;
  state.highWatermark = end;
  effects.push({ effect: "commit", end });
}

export function replyAccepted(
  state: RaftState,
  { matched, round }: Follower,
  to: number,
  effects: Effects,
): void {
  const end = Math.min(matched, state.durableEnd);
  const { term } = state;
  send(state, to, { kind: "appendReply", term, round, accepted: true, end, epoch: 0 }, effects);
}

export function redirectToLeader(
  state: RaftState,
  leaderId: number,
  to: number,
  effects: Effects,
): void {
  const { term } = state;
  const endpoints = voterOf(votersOf(state), leaderId)?.endpoints ?? [];
  send(state, to, { kind: "leaderIs", term, leaderId, endpoints }, effects);
}

export function askForLog(state: RaftState, nodes: readonly number[], effects: Effects): void {
  const { term, joins, isController, endpoints } = state;
  for (const node of nodes) {
    send(state, node, { kind: "observe", term, joins, isController, endpoints }, effects);
  }
}
