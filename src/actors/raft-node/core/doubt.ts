// A voter that may have been restored from a backup. It would have forgotten terms, votes and entries that a majority counted
// on, and together with a voter that lags it could elect a leader that lacks committed entries (ADR 0026).
//
// Every majority that it was part of has a member among any `witnessesNeeded` other voters. So it
//
//   follows no leader until that many have told it their terms, and
//   votes only after that many have told it where their logs end, for a candidate that is not behind any of them.
//
// The doubt ends when the node has caught up with a leader, or when none of these logs is ahead of its own.

import type { LogPlace } from "./log.ts";
import type { Doubt, Effects, RaftEvent, RaftState } from "./state.ts";
import { otherVoters, send, votersOf } from "./state.ts";
import { countVotes, majorityOf } from "./voters.ts";

type Received = Extract<RaftEvent, { event: "received" }>;

/** False: the event is dealt with, and the role must not see it. */
export function stepInDoubt(
  state: RaftState,
  doubt: Doubt,
  event: RaftEvent,
  effects: Effects,
): boolean {
  if (event.event === "received") hear(doubt, event);
  if (event.event === "electionTimeout") doubt.timeoutsLeft -= 1;
  if (doubt.timeoutsLeft < 0 || hasCaughtUp(state) || isNotBehind(state, doubt, ownEnd(state))) {
    state.doubt = null;
    effects.push({ effect: "doubtEnded" });
    return true;
  }
  switch (event.event) {
    case "peerFound":
      probe(state, [event.peer], effects);
      return true;
    case "electionTimeout":
      state.leaderId = null;
      probe(state, [...new Set([...otherVoters(state), ...state.found])], effects);
      effects.push({ effect: "startElectionTimer", wait: "full" });
      return false;
    case "received":
      return mayHeed(state, doubt, event);
    default:
      return true;
  }
}

/** Whether a log that ends there has every entry that this node may have forgotten. */
export function isNotBehind(state: RaftState, { ends }: Doubt, end: LogPlace): boolean {
  const witnesses = otherVoters(state).flatMap((nodeId) => ends.get(nodeId) ?? []);
  const isAhead = ({ epoch, offset }: LogPlace): boolean =>
    epoch === end.epoch ? offset > end.offset : epoch > end.epoch;
  return witnesses.length >= witnessesNeeded(state) && !witnesses.some(isAhead);
}

function witnessesNeeded(state: RaftState): number {
  const voters = votersOf(state);
  return Math.min(countVotes(voters) - majorityOf(voters) + 1, countVotes(voters) - 1);
}

/** Voters without a leader keep asking for votes, and name the end of their log. */
function hear({ heard, ends }: Doubt, { from, message }: Received): void {
  heard.add(from);
  if (message.kind !== "preVoteRequest" && message.kind !== "voteRequest") return;
  ends.set(from, { epoch: message.lastEpoch, offset: message.logEnd });
}

function mayHeed(state: RaftState, { heard }: Doubt, { message }: Received): boolean {
  if (message.kind === "timeoutNow") return false;
  if (message.kind !== "append" && message.kind !== "snapshotChunk") return true;
  // Any node counts: the voters may have changed since the backup.
  return heard.size >= witnessesNeeded(state);
}

/** A pre-vote request changes nothing. Its answer brings the other's term, and it names the end of this log. */
function probe(state: RaftState, peers: readonly number[], effects: Effects): void {
  const { term, log } = state;
  const request = {
    kind: "preVoteRequest",
    term,
    lastEpoch: log.lastEpoch,
    logEnd: log.end,
  } as const;
  for (const peer of peers) send(state, peer, request, effects);
}

/** An entry of the leader's own term is committed after everything that earlier leaders committed. */
function hasCaughtUp({ role, highWatermark, log, term, leaderId }: RaftState): boolean {
  if (role.name !== "follower" || leaderId === null || role.commitEnd === 0) return false;
  return highWatermark >= role.commitEnd && log.epochBefore(highWatermark) === term;
}

function ownEnd({ log }: RaftState): LogPlace {
  return { epoch: log.lastEpoch, offset: log.end };
}
