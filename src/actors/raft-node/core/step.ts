// One step of a Raft node: first the rules common to all roles, then the current role's.

import { unreachable } from "../../../../protocol/src/base/assert.ts";
import { stepCandidate, stepProspective } from "./candidate.ts";
import { stepRestoreCheck } from "./restore-check.ts";
import { stepFollower } from "./follower.ts";
import { becomeFollower } from "./following.ts";
import { resign, resignAndNotify, stepLeader } from "./leader.ts";
import { becomeSnapshot } from "./snapshot-receiver.ts";
import type { Durable, Effects, RaftEffect, RaftEvent, RaftState } from "./state.ts";
import { isVoteSaved, saveVote, send, sendUnsent, startingState } from "./state.ts";
import { answerPreVote, answerVote, refuseVote } from "./votes.ts";

/** Holds a node's state, which changes only through `take`. */
export class RaftSteps {
  readonly state: RaftState;

  constructor(state: RaftState) {
    this.state = state;
  }

  take(event: RaftEvent): readonly RaftEffect[] {
    return stepRaft(this.state, event);
  }
}

export function startRaft(durable: Durable): { state: RaftState; effects: RaftEffect[] } {
  const state = startingState(durable);
  const effects: RaftEffect[] = [];
  becomeFollower(state, effects);
  return { state, effects };
}

export function stepRaft(state: RaftState, event: RaftEvent): RaftEffect[] {
  const effects: RaftEffect[] = [];
  if (state.restoreCheck !== null && !stepRestoreCheck(state, state.restoreCheck, event, effects))
    return effects;
  if (stepAnyRole(state, event, effects)) stepRole(state, event, effects);
  return effects;
}

/** Returns false if the event was consumed or is obsolete. */
function stepAnyRole(state: RaftState, event: RaftEvent, effects: Effects): boolean {
  switch (event.event) {
    case "voteSaved":
      state.savesDone = Math.max(state.savesDone, event.save);
      if (isVoteSaved(state)) sendUnsent(state, effects);
      return true;
    case "voteNotSaved":
      // No other node has seen the term or the vote, so there's nothing to undo.
      if (event.save === state.saves && state.role.name !== "leader") {
        state.hasSaveFailed = true;
        state.unsent = [];
        becomeFollower(state, effects);
      }
      return false;
    case "synced":
      if (event.generation !== state.generation) return false;
      state.durableEnd = Math.max(state.durableEnd, event.end);
      return true;
    case "appendFailed":
      appendFailed(state, event.end, effects);
      return false;
    case "snapshotTaken":
      state.snapshot = event.snapshot;
      state.log.trimTo(event.logStart);
      state.voterHistory.trimTo(event.logStart.offset);
      return false;
    case "snapshotInstalled":
      becomeSnapshot(state, event, effects);
      return false;
    case "snapshotNotInstalled":
      state.installing = null;
      return false;
    case "received":
      return receive(state, event, effects);
    case "peerFound":
      state.found.add(event.peer);
      return true;
    case "peerLost":
      state.found.delete(event.peer);
      return true;
    default:
      return mayBeAnswered(state, event, effects);
  }
}

/** Rejects requests that only a leader can serve. */
function mayBeAnswered({ role }: RaftState, event: RaftEvent, effects: Effects): boolean {
  if (role.name === "leader") return true;
  if (event.event === "proposed") {
    effects.push({ effect: "answer", proposal: event.proposal, lastOffset: null });
  } else if (event.event === "read") {
    effects.push({ effect: "answerRead", read: event.read, end: null });
  } else if (event.event === "changeVoters") {
    effects.push({ effect: "answerChange", change: event.change, result: "notLeading" });
  }
  return true;
}

function appendFailed(state: RaftState, end: number, effects: Effects): void {
  state.generation += 1;
  state.log.truncateTo(end);
  state.voterHistory.truncateTo(end);
  state.durableEnd = Math.min(state.durableEnd, end);
  const { role } = state;
  if (role.name === "follower") role.matched = Math.min(role.matched, end);
  if (role.name !== "leader") return;
  resignAndNotify(state, role, effects);
  becomeFollower(state, effects);
}

/** Higher terms are adopted, and lower ones rejected (Raft 5.1). */
function receive(
  state: RaftState,
  event: Extract<RaftEvent, { event: "received" }>,
  effects: Effects,
): boolean {
  const { from, message } = event;
  if (from === state.nodeId) return false;
  if (message.term > state.term) {
    if (state.role.name === "leader") resign(state, state.role, effects);
    saveVote(state, message.term, null, effects);
    becomeFollower(state, effects);
  }
  const isLate = message.term < state.term;
  switch (message.kind) {
    case "preVoteRequest":
    case "voteRequest":
      if (isLate) refuseVote(state, from, message.kind, effects);
      else if (message.kind === "voteRequest") answerVote(state, event, message, effects);
      else answerPreVote(state, event, message, effects);
      return state.role.name === "leader";
    case "append":
    case "snapshotChunk": {
      const { term } = state;
      // Don't echo the round of an old term. The sender may lead this term too, with its rounds
      // restarted.
      const refusal = {
        kind: "appendReply",
        term,
        round: 0,
        accepted: false,
        end: 0,
        epoch: 0,
      } as const;
      if (isLate) send(state, from, refusal, effects);
      else if (state.role.name === "prospective" || state.role.name === "candidate") {
        becomeFollower(state, effects);
      }
      return !isLate;
    }
    case "observe":
      // Accept any term, so that an observer can learn the current one.
      return true;
    default:
      return !isLate;
  }
}

function stepRole(state: RaftState, event: RaftEvent, effects: Effects): void {
  const { role } = state;
  switch (role.name) {
    case "follower":
      return stepFollower(state, role, event, effects);
    case "prospective":
      return stepProspective(state, role, event, effects);
    case "candidate":
      return stepCandidate(state, role, event, effects);
    case "leader":
      return stepLeader(state, role, event, effects);
    default:
      return unreachable(role);
  }
}
