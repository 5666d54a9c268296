// The restore check protects against a voter that may have been restored from a backup. Such a
// voter has forgotten terms, votes and entries that a majority relied on. Together with a lagging
// voter, it could elect a leader that lacks committed entries (ADR 0026).
//
// Any `witnessesNeeded` other voters include a member of every majority that it was part of. So the
// voter:
//
// - follows no leader until that many nodes have reported their terms, and
// - votes only after that many voters have reported their log ends, and only for a candidate that
//   isn't behind any of them.
//
// The check ends when the node has caught up with a leader, or when none of those logs is ahead of
// its own.

import type { LogPlace } from "./log.ts";
import type { RestoreCheck, Effects, RaftEvent, RaftState } from "./state.ts";
import { otherVoters, send, votersOf } from "./state.ts";
import { countVotes, majorityOf } from "./voters.ts";

type Received = Extract<RaftEvent, { event: "received" }>;

/** Returns false if the event was consumed and the role must not see it. */
export function stepRestoreCheck(
  state: RaftState,
  restoreCheck: RestoreCheck,
  event: RaftEvent,
  effects: Effects,
): boolean {
  if (event.event === "received") noteMessage(restoreCheck, event);
  if (event.event === "electionTimeout") restoreCheck.timeoutsLeft -= 1;
  if (
    restoreCheck.timeoutsLeft < 0 ||
    hasCaughtUp(state) ||
    isNotBehind(state, restoreCheck, ownEnd(state))
  ) {
    state.restoreCheck = null;
    effects.push({ effect: "restoreCheckEnded" });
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
      return mayAccept(state, restoreCheck, event);
    default:
      return true;
  }
}

/** Whether a log that ends at `end` has every entry that this node may have forgotten. */
export function isNotBehind(state: RaftState, { ends }: RestoreCheck, end: LogPlace): boolean {
  const witnesses = otherVoters(state).flatMap((nodeId) => ends.get(nodeId) ?? []);
  const isAhead = ({ epoch, offset }: LogPlace): boolean =>
    epoch === end.epoch ? offset > end.offset : epoch > end.epoch;
  return witnesses.length >= witnessesNeeded(state) && !witnesses.some(isAhead);
}

function witnessesNeeded(state: RaftState): number {
  const voters = votersOf(state);
  return Math.min(countVotes(voters) - majorityOf(voters) + 1, countVotes(voters) - 1);
}

/** Voters without a leader keep requesting votes, and each request includes their log end. */
function noteMessage({ responded, ends }: RestoreCheck, { from, message }: Received): void {
  responded.add(from);
  if (message.kind !== "preVoteRequest" && message.kind !== "voteRequest") return;
  ends.set(from, { epoch: message.lastEpoch, offset: message.logEnd });
}

function mayAccept(state: RaftState, { responded }: RestoreCheck, { message }: Received): boolean {
  if (message.kind === "timeoutNow") return false;
  if (message.kind !== "append" && message.kind !== "snapshotChunk") return true;
  // Any node counts, because the voters may have changed since the backup.
  return responded.size >= witnessesNeeded(state);
}

/**
 * A pre-vote request changes no state. It carries this node's log end, and its reply carries the
 * peer's term.
 */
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
