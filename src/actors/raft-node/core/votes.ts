// Replies to vote requests, which are the same in every role.

import { isNotBehind } from "./restore-check.ts";
import { becomeFollower, redirectToLeader } from "./following.ts";
import type { MessageOf } from "./messages.ts";
import type { Effects, RaftEvent, RaftState } from "./state.ts";
import { isVoteSaved, saveVote, send, isFromVoter } from "./state.ts";

type Received = Extract<RaftEvent, { event: "received" }>;
type VoteRequest = MessageOf<"preVoteRequest" | "voteRequest">;

/**
 * A node that knows a leader grants no pre-vote, so a partitioned node can't depose that leader.
 */
export function answerPreVote(
  state: RaftState,
  event: Received,
  request: VoteRequest,
  effects: Effects,
): void {
  const granted =
    state.role.name !== "leader" && state.leaderId === null && mayWin(state, event, request);
  send(state, event.from, { kind: "preVoteReply", term: state.term, granted }, effects);
  const { leaderId } = state;
  if (leaderId === null || leaderId === state.nodeId || isFromVoter(state, event)) return;
  // The sender was removed, and this may be the only current voter that it knows.
  redirectToLeader(state, leaderId, event.from, effects);
}

export function answerVote(
  state: RaftState,
  event: Received,
  request: VoteRequest,
  effects: Effects,
): void {
  const { from } = event;
  const free = state.votedFor === from || (state.votedFor === null && state.leaderId === null);
  const granted = free && mayWin(state, event, request);
  // Also save a repeated vote whose first save failed. The reply waits for a successful save.
  if (granted && (state.votedFor === null || !isVoteSaved(state))) {
    saveVote(state, state.term, from, effects);
    // Restart the election timer to give the candidate time to win.
    becomeFollower(state, effects);
  }
  send(state, from, { kind: "voteReply", term: state.term, granted }, effects);
}

export function refuseVote(
  state: RaftState,
  from: number,
  kind: VoteRequest["kind"],
  effects: Effects,
): void {
  const reply = kind === "voteRequest" ? "voteReply" : "preVoteReply";
  send(state, from, { kind: reply, term: state.term, granted: false }, effects);
}

/**
 * The higher last epoch wins, and then the longer log (Raft 5.4.1). A voter may not know yet that
 * it or the candidate is a voter (dissertation 4.2.2). A node with an empty log does check, because
 * only its configuration distinguishes its cluster from another.
 */
function mayWin(state: RaftState, event: Received, { lastEpoch, logEnd }: VoteRequest): boolean {
  const { log, restoreCheck } = state;
  if (
    restoreCheck !== null &&
    !isNotBehind(state, restoreCheck, { epoch: lastEpoch, offset: logEnd })
  )
    return false;
  if (log.end === 0 && !isFromVoter(state, event)) return false;
  if (lastEpoch !== log.lastEpoch) return lastEpoch > log.lastEpoch;
  return logEnd >= log.end;
}
