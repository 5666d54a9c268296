// Elections. A prospective leader first asks whether a majority would vote for it (pre-vote). Only
// then does it become a candidate, start a new term, vote for itself and request the other votes. A
// partitioned node therefore neither raises the term nor deposes a healthy leader.

import { askForLog } from "./following.ts";
import { becomeLeader } from "./leader.ts";
import type { Candidate, Effects, Prospective, RaftEvent, RaftState } from "./state.ts";
import {
  isVoterItself,
  isVoteSaved,
  otherVoters,
  saveVote,
  send,
  isFromVoter,
  votersOf,
} from "./state.ts";
import { isVacant, majorityOf } from "./voters.ts";

export function becomeProspective(state: RaftState, effects: Effects): void {
  state.leaderId = null;
  state.role = { name: "prospective", granted: new Set([state.nodeId]) };
  if (isGrantedByMajority(state, state.role)) return becomeCandidate(state, effects);
  askForVotes(state, "preVoteRequest", effects);
}

export function becomeCandidate(state: RaftState, effects: Effects): void {
  state.role = { name: "candidate", granted: new Set(), refused: new Set() };
  state.hasCampaigned = true;
  saveVote(state, state.term + 1, state.nodeId, effects);
  askForVotes(state, "voteRequest", effects);
}

function askForVotes(
  state: RaftState,
  kind: "preVoteRequest" | "voteRequest",
  effects: Effects,
): void {
  const { term, log } = state;
  for (const voter of otherVoters(state)) {
    send(state, voter, { kind, term, lastEpoch: log.lastEpoch, logEnd: log.end }, effects);
  }
  effects.push({ effect: "startElectionTimer", wait: "full" });
}

export function stepProspective(
  state: RaftState,
  role: Prospective,
  event: RaftEvent,
  effects: Effects,
): void {
  if (event.event === "electionTimeout") return becomeProspective(state, effects);
  if (event.event === "peerFound") {
    // The new peer hasn't received the request yet.
    effects.push({ effect: "startElectionTimer", wait: "short" });
    return;
  }
  if (event.event !== "received") return;
  if (event.message.kind === "leaderIs") {
    return askForLog(state, [event.message.leaderId], effects);
  }
  if (event.message.kind !== "preVoteReply") return;
  if (!event.message.granted || !isFromVoter(state, event)) return;
  role.granted.add(event.from);
  if (isGrantedByMajority(state, role)) becomeCandidate(state, effects);
}

export function stepCandidate(
  state: RaftState,
  role: Candidate,
  event: RaftEvent,
  effects: Effects,
): void {
  switch (event.event) {
    case "electionTimeout":
      return becomeProspective(state, effects);
    case "voteSaved":
      // A vote counts only once it's on disk, including the node's own.
      if (isVoteSaved(state)) count(state, role, state.nodeId, effects);
      return;
    case "received":
      if (event.message.kind !== "voteReply" || !isFromVoter(state, event)) return;
      if (event.message.granted) return count(state, role, event.from, effects);
      role.refused.add(event.from);
      // After a split vote, retry soon instead of waiting for votes that won't come.
      if (!mayStillWin(state, role)) effects.push({ effect: "startElectionTimer", wait: "short" });
      return;
    default:
      return;
  }
}

function count(state: RaftState, role: Candidate, voter: number, effects: Effects): void {
  role.granted.add(voter);
  // Until its own vote is on disk, a restart could let this node vote for another in the same term.
  if (!role.granted.has(state.nodeId)) return;
  if (isGrantedByMajority(state, role)) becomeLeader(state, role, effects);
}

/** Whether a majority is still possible, counting connected nodes that haven't replied yet. */
function mayStillWin(state: RaftState, { refused }: Candidate): boolean {
  const voters = votersOf(state);
  const open = voters.filter((voter) => {
    const { nodeId } = voter;
    if (nodeId === state.nodeId) return isVoterItself(state);
    if (isVacant(voter) || nodeId === state.resignedId) return false;
    return state.found.has(nodeId) && !refused.has(nodeId);
  });
  return open.length >= majorityOf(voters);
}

/** The candidate itself may no longer be a voter. */
function isGrantedByMajority(state: RaftState, { granted }: Prospective | Candidate): boolean {
  const voters = votersOf(state);
  const isOwn = isVoterItself(state);
  const count = voters.filter(
    ({ nodeId }) => granted.has(nodeId) && (isOwn || nodeId !== state.nodeId),
  ).length;
  return count >= majorityOf(voters);
}
