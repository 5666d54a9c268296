// The follower appends what the leader sends and reports how much is on its disk. If the leader
// goes silent, a voter starts an election, and an observer asks the voters for the log.

import { assert } from "../../../../protocol/src/base/assert.ts";
import { becomeCandidate, becomeProspective } from "./candidate.ts";
import type { MessageOf, RaftBatch } from "./messages.ts";
import { stepSnapshotChunk } from "./snapshot-receiver.ts";
import { askForLog, commitKnown, replyAccepted, redirectToLeader } from "./following.ts";
import type { Effects, Follower, RaftEvent, RaftState } from "./state.ts";
import { isVoterItself, mayCampaign, otherVoters, send } from "./state.ts";

export function stepFollower(
  state: RaftState,
  role: Follower,
  event: RaftEvent,
  effects: Effects,
): void {
  switch (event.event) {
    case "electionTimeout":
      return missLeader(state, effects);
    case "peerLost":
      if (event.peer === state.leaderId) loseLeader(state, effects);
      return;
    case "peerFound":
      // Without a leader, start looking soon. A pre-vote is harmless.
      if (state.leaderId === null) loseLeader(state, effects);
      return;
    case "synced":
      commitKnown(state, role, effects);
      if (state.leaderId !== null) replyAccepted(state, role, state.leaderId, effects);
      return;
    case "received":
      return receive(state, role, event, effects);
    default:
      return;
  }
}

function receive(
  state: RaftState,
  role: Follower,
  event: Extract<RaftEvent, { event: "received" }>,
  effects: Effects,
): void {
  const { from, message } = event;
  switch (message.kind) {
    case "append":
      if (acceptLeader(state, role, from, message.round, effects)) {
        takeAppend(state, role, from, message, effects);
      }
      return;
    case "snapshotChunk":
      if (acceptLeader(state, role, from, message.round, effects)) {
        stepSnapshotChunk(state, role, from, message, effects);
      }
      return;
    case "timeoutNow":
      if (from === state.leaderId && mayCampaign(state)) becomeCandidate(state, effects);
      return;
    case "observe":
      if (state.leaderId === null) return;
      return redirectToLeader(state, state.leaderId, from, effects);
    case "leaderIs":
      if (state.leaderId === null) askForLog(state, [message.leaderId], effects);
      return;
    case "resigned":
      if (from !== state.leaderId) return;
      state.resignedId = from;
      return loseLeader(state, effects);
    default:
      return;
  }
}

function missLeader(state: RaftState, effects: Effects): void {
  // Don't stand for election while a snapshot is replacing the log.
  if (mayCampaign(state) && state.installing?.isComplete !== true) {
    return becomeProspective(state, effects);
  }
  state.leaderId = null;
  if (!mayCampaign(state)) {
    const voters = otherVoters(state);
    askForLog(state, voters.length > 0 ? voters : [...state.found], effects);
  }
  effects.push({ effect: "startElectionTimer", wait: "full" });
}

/**
 * The leader replicates to a voter's node whichever disk it has, so a new disk has to ask for the
 * vote.
 */
function askForVote(state: RaftState, leaderId: number, effects: Effects): void {
  if (isVoterItself(state) || !(state.joins || state.isController)) return;
  askForLog(state, [leaderId], effects);
}

/** Forgets a leader that is known to be gone, so this node can grant pre-votes right away. */
function loseLeader(state: RaftState, effects: Effects): void {
  state.leaderId = null;
  effects.push({ effect: "startElectionTimer", wait: "short" });
}

function acceptLeader(
  state: RaftState,
  role: Follower,
  from: number,
  round: number,
  effects: Effects,
): boolean {
  // A term has only one leader. Ignore any other node that claims it.
  if (state.leaderId !== null && state.leaderId !== from) return false;
  state.leaderId = from;
  state.resignedId = null;
  role.round = Math.max(role.round, round);
  effects.push({ effect: "startElectionTimer", wait: "full" });
  return true;
}

// ------------------------------------------------------------------ appends

function takeAppend(
  state: RaftState,
  role: Follower,
  from: number,
  message: MessageOf<"append">,
  effects: Effects,
): void {
  if (state.installing?.isComplete === true) return;
  const { log } = state;
  const place = { offset: message.from, epoch: message.prevEpoch };
  // Entries before the log's start are in a snapshot. They're committed, so they match everywhere.
  if (place.offset >= log.start.offset && !log.has(place)) {
    const { offset: end, epoch } = log.agreement(place) ?? log.start;
    const { term } = state;
    const { round } = message;
    const reply = { kind: "appendReply", term, round, accepted: false, end, epoch } as const;
    return send(state, from, reply, effects);
  }
  state.installing = null;
  takeBatches(state, role, message, effects);
  role.commitEnd = Math.max(role.commitEnd, message.commitEnd);
  commitKnown(state, role, effects);
  replyAccepted(state, role, from, effects);
  if (message.batches.length === 0) askForVote(state, from, effects);
}

/**
 * Appends new batches. Existing entries and their successors are kept, because a delayed message
 * must not truncate entries that arrived after it was sent (Raft 5.3).
 */
function takeBatches(
  state: RaftState,
  role: Follower,
  { from, batches }: MessageOf<"append">,
  effects: Effects,
): void {
  const { log } = state;
  const fresh: RaftBatch[] = [];
  let end = from;
  let truncates = false;
  for (const batch of batches) {
    if (batch.baseOffset !== end || batch.nextOffset <= end || batch.epoch > state.term) break;
    if (fresh.length === 0 && isInLog(state, batch)) {
      end = batch.nextOffset;
      continue;
    }
    if (batch.baseOffset < log.end) {
      truncate(state, batch.baseOffset);
      truncates = true;
    }
    if (batch.epoch < log.lastEpoch) break;
    end = batch.nextOffset;
    log.append(batch.baseOffset, end, batch.epoch);
    if (batch.voters !== null) {
      state.voterHistory.append({ offset: batch.baseOffset, voters: batch.voters });
    }
    fresh.push(batch);
  }
  role.matched = Math.max(role.matched, Math.min(end, log.end));
  if (fresh.length > 0) effects.push({ effect: "appendBatches", batches: fresh, truncates });
}

function isInLog({ log, highWatermark }: RaftState, { nextOffset, epoch }: RaftBatch): boolean {
  if (nextOffset > log.end) return false;
  return nextOffset <= highWatermark || log.epochBefore(nextOffset) === epoch;
}

function truncate(state: RaftState, end: number): void {
  assert(end >= state.highWatermark, "committed entries are never truncated");
  state.log.truncateTo(end);
  state.voterHistory.truncateTo(end);
  state.generation += 1;
  state.durableEnd = Math.min(state.durableEnd, end);
}
