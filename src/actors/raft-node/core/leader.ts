// The leader appends proposals, replicates them, and decides when they're committed. It steps down
// if a majority stops responding.
//
// The leader may send entries before its disk has synced them, but counts itself only for synced
// entries. Otherwise, one power failure could undo a commit.

import { becomeFollower } from "./following.ts";
import {
  advanceChange,
  answerChange,
  countHeartbeatOfChange,
  durableOf,
  endChange,
  letJoin,
  pinDirectories,
  startChange,
} from "./membership.ts";
import { newProgress, noteContact, voterValue, sendNext, sendToAll } from "./progress.ts";
import type { Progress } from "./progress.ts";
import { countHeartbeat, takeReply, takeSnapshotReply } from "./progress.ts";
import { answerReads, beginRound, startRead } from "./reads.ts";
import type { Candidate, Effects, Leader, RaftEvent, RaftState } from "./state.ts";
import { HEARTBEATS_PER_TIMEOUT, isVoterItself, otherVoters, send, votersOf } from "./state.ts";
import { isVoter, majorityOf, reachedByMajority } from "./voters.ts";

/** Observers are dropped after this many election timeouts without a message. */
const SILENT_CHECKS_MAX = 5;
const OBSERVERS_MAX = 1000;

export function becomeLeader(state: RaftState, { granted }: Candidate, effects: Effects): void {
  const termStart = state.log.end;
  state.log.append(termStart, termStart + 1, state.term);
  const role: Leader = {
    name: "leader",
    termStart,
    progress: new Map(otherVoters(state).map((voter) => [voter, newProgress(termStart)])),
    pending: [],
    reads: [],
    round: 0,
    heartbeats: 0,
    transfer: null,
    change: null,
    announced: false,
  };
  state.role = role;
  state.leaderId = state.nodeId;
  state.resignedId = null;
  effects.push({ effect: "stopElectionTimer" });
  effects.push({
    effect: "appendLeaderChange",
    at: termStart,
    epoch: state.term,
    granting: [...granted].sort((a, b) => a - b),
  });
  if (role.progress.size > 0) effects.push({ effect: "startHeartbeatTimer" });
  sendToAll(state, role, true, effects);
}

export function stepLeader(
  state: RaftState,
  role: Leader,
  event: RaftEvent,
  effects: Effects,
): void {
  switch (event.event) {
    case "proposed":
      return propose(state, role, event, effects);
    case "synced":
      return commitReached(state, role, effects);
    case "heartbeatDue":
      return sendHeartbeats(state, role, effects);
    case "received":
      return receive(state, role, event, effects);
    case "read":
      return startRead(state, role, event, effects);
    case "transfer":
      return startTransfer(state, role, event.to, effects);
    case "changeVoters":
      return startChange(state, role, event.change, event.update, effects);
    default:
      return;
  }
}

function propose(
  state: RaftState,
  role: Leader,
  { proposal, term, recordCount }: Extract<RaftEvent, { event: "proposed" }>,
  effects: Effects,
): void {
  // A leader that is transferring leadership accepts no proposals.
  if (term !== state.term || recordCount === 0 || role.transfer !== null) {
    effects.push({ effect: "answer", proposal, lastOffset: null });
    return;
  }
  const at = state.log.end;
  state.log.append(at, at + recordCount, state.term);
  role.pending.push({ proposal, lastOffset: state.log.end - 1 });
  effects.push({ effect: "appendProposal", at, epoch: state.term, proposal });
  sendToAll(state, role, false, effects);
}

// ------------------------------------------------------------------ messages from peers

function receive(
  state: RaftState,
  role: Leader,
  event: Extract<RaftEvent, { event: "received" }>,
  effects: Effects,
): void {
  const { from, directoryId, message } = event;
  if (message.kind === "observe") return takeObserver(state, role, event, message, effects);
  if (message.kind === "preVoteRequest" && !role.progress.has(from)) {
    // The sender is no longer a voter, and can learn that only from the log.
    const asked = { joins: false, isController: false, endpoints: [] };
    return takeObserver(state, role, event, asked, effects);
  }
  if (message.kind !== "appendReply" && message.kind !== "snapshotReply") return;
  const progress = role.progress.get(from);
  // A reply to a message from an earlier term doesn't count in this one.
  if (progress === undefined || message.round > role.round) return;
  noteContact(role, progress, directoryId, message.round);
  if (message.kind === "snapshotReply") takeSnapshotReply(state, role, from, message, effects);
  else takeReply(state, role, from, message, effects);
  commitReached(state, role, effects);
  if (state.role !== role) return;
  answerReads(state, role, effects);
  advanceTransfer(state, role, effects);
  advanceChange(state, role, effects);
  pinDirectories(state, role, effects);
  letJoin(state, role, from, effects);
}

function takeObserver(
  state: RaftState,
  role: Leader,
  { from, directoryId }: Extract<RaftEvent, { event: "received" }>,
  { joins, isController, endpoints }: Pick<Progress, "joins" | "isController" | "endpoints">,
  effects: Effects,
): void {
  let progress = role.progress.get(from);
  // An observer repeats its request after each heartbeat. Answering with another heartbeat would
  // loop forever.
  const isFollowing = progress?.isActive === true && progress.directoryId === directoryId;
  if (progress === undefined) {
    if (role.progress.size >= OBSERVERS_MAX) return;
    progress = newProgress(state.log.end, directoryId);
    if (role.progress.size === 0) effects.push({ effect: "startHeartbeatTimer" });
    role.progress.set(from, progress);
  }
  noteContact(role, progress, directoryId, 0);
  progress.joins = joins;
  progress.isController = isController;
  progress.endpoints = endpoints;
  sendNext(state, role, from, !isFollowing, effects);
}

// ------------------------------------------------------------------ commit

/** Commits the entries that a majority now has on disk. */
function commitReached(state: RaftState, role: Leader, effects: Effects): void {
  const voters = votersOf(state);
  const onMajority = reachedByMajority(voters, (nodeId) => durableOf(state, role, nodeId));
  // Entries of earlier terms are committed only through an entry of this term (Raft 5.4.2).
  if (onMajority <= role.termStart || onMajority <= state.highWatermark) return;
  state.highWatermark = onMajority;
  effects.push({ effect: "commit", end: onMajority });
  if (!role.announced) {
    role.announced = true;
    effects.push({ effect: "lead", term: state.term });
  }
  while (role.pending[0] !== undefined && role.pending[0].lastOffset < onMajority) {
    const { proposal, lastOffset } = role.pending.shift()!;
    effects.push({ effect: "answer", proposal, lastOffset });
  }
  answerChange(state, role, effects);
  if (!isVoterItself(state) && state.voterHistory.latest.offset < onMajority) {
    // A removed leader steps down once its removal is committed (dissertation 4.2.2).
    return retire(state, role, effects);
  }
  sendToAll(state, role, false, effects);
  beginRound(state, role, effects);
}

// ------------------------------------------------------------------ heartbeats

function sendHeartbeats(state: RaftState, role: Leader, effects: Effects): void {
  role.heartbeats += 1;
  countHeartbeatOfChange(role, effects);
  if (role.heartbeats % HEARTBEATS_PER_TIMEOUT === 0 && !checkQuorum(state, role)) {
    // This node may be partitioned from the others, so it must stop serving (dissertation 6.2).
    resign(state, role, effects);
    return becomeFollower(state, effects);
  }
  const { transfer } = role;
  if (transfer !== null && role.heartbeats - transfer.since > HEARTBEATS_PER_TIMEOUT) {
    // The transfer timed out. Proposals were rejected in the meantime, so end the term instead of
    // resuming.
    resignAndNotify(state, role, effects);
    return becomeFollower(state, effects);
  }
  for (const progress of role.progress.values()) countHeartbeat(progress);
  sendToAll(state, role, true, effects);
  if (needsHeartbeats(role)) effects.push({ effect: "startHeartbeatTimer" });
}

/** Whether heartbeats are needed: there's a peer to send to, or a new voter to wait for. */
function needsHeartbeats({ progress, change }: Leader): boolean {
  return progress.size > 0 || change !== null;
}

function checkQuorum(state: RaftState, role: Leader): boolean {
  const voters = votersOf(state);
  const responded = voters.filter(({ nodeId }) => {
    if (nodeId === state.nodeId) return isVoterItself(state);
    return voterValue(state, role, nodeId, ({ isActive }) => Number(isActive)) > 0;
  });
  for (const [nodeId, progress] of role.progress) {
    progress.silentChecks = progress.isActive ? 0 : progress.silentChecks + 1;
    progress.isActive = false;
    const isObserver = !voters.some((voter) => voter.nodeId === nodeId);
    if (isObserver && progress.silentChecks > SILENT_CHECKS_MAX) role.progress.delete(nodeId);
  }
  return responded.length >= majorityOf(voters);
}

// ------------------------------------------------------------------ stepping down

function startTransfer(state: RaftState, role: Leader, to: number | null, effects: Effects): void {
  const successor = to ?? bestSuccessor(state, role);
  if (successor === undefined || role.transfer !== null) return;
  if (!otherVoters(state).includes(successor)) return;
  role.transfer = { to: successor, since: role.heartbeats, isNotified: false };
  advanceTransfer(state, role, effects);
}

function bestSuccessor(state: RaftState, role: Leader): number | undefined {
  const durable = (nodeId: number): number => durableOf(state, role, nodeId);
  return [...otherVoters(state)].sort((a, b) => durable(b) - durable(a))[0];
}

/** The successor can win only once it has the whole log. */
function advanceTransfer(state: RaftState, role: Leader, effects: Effects): void {
  const { transfer } = role;
  if (transfer === null || transfer.isNotified) return;
  if (durableOf(state, role, transfer.to) < state.log.end) return;
  transfer.isNotified = true;
  send(state, transfer.to, { kind: "timeoutNow", term: state.term }, effects);
}

function retire(state: RaftState, role: Leader, effects: Effects): void {
  sendToAll(state, role, true, effects);
  const successor = bestSuccessor(state, role);
  if (successor !== undefined)
    send(state, successor, { kind: "timeoutNow", term: state.term }, effects);
  resign(state, role, effects);
  becomeFollower(state, effects);
}

/** Fails everything pending. Uncommitted proposals may still be committed in a later term. */
export function resign(state: RaftState, role: Leader, effects: Effects): void {
  const hadHeartbeats = needsHeartbeats(role);
  for (const { proposal } of role.pending) {
    effects.push({ effect: "answer", proposal, lastOffset: null });
  }
  for (const { read } of role.reads) effects.push({ effect: "answerRead", read, end: null });
  endChange(role, "notLeading", effects);
  if (role.announced) effects.push({ effect: "stepDown", term: state.term });
  if (hadHeartbeats) effects.push({ effect: "stopHeartbeatTimer" });
  state.leaderId = null;
}

/** Resigns and notifies the voters, so they don't wait for their election timeouts. */
export function resignAndNotify(state: RaftState, role: Leader, effects: Effects): void {
  for (const [to, { directoryId }] of role.progress) {
    if (!isVoter(votersOf(state), to, directoryId)) continue;
    send(state, to, { kind: "resigned", term: state.term }, effects);
  }
  resign(state, role, effects);
}
