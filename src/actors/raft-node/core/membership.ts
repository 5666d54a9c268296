// Voter changes, one voter at a time. A change starts only after the previous one and an entry of
// the leader's own term are committed (Ongaro's 2015 correction). A new voter catches up first,
// because a quorum with too many lagging voters couldn't commit anything.
//
// A voter whose disk was replaced regains its vote in two changes. The first vacates its entry,
// which revokes the lost disk's vote. The second adds the new disk. Majorities of consecutive voter
// sets always overlap, even if the old disk reappears (ADR 0027). A leader elected in between finds
// the vacant entry and continues.

import type { Progress } from "./progress.ts";
import { newProgress, voterValue, sendToAll } from "./progress.ts";
import type {
  ChangeResult,
  Effects,
  Leader,
  PendingChange,
  RaftState,
  VoterUpdate,
} from "./state.ts";
import { HEARTBEATS_PER_TIMEOUT, isVoterItself, votersOf } from "./state.ts";
import type { Voter, VoterSet } from "./voters.ts";
import { countVotes, isVacant, isVoter, LOST_DIRECTORY, voterOf } from "./voters.ts";

/** Election timeouts that a new voter gets to catch up. */
const CATCH_UP_TIMEOUTS = 10;
/**
 * Election timeouts for which a voter's node must keep the new disk before the old one is
 * considered lost. Two machines with the same `node.id` displace each other's connection faster
 * than that.
 */
const REPLACED_TIMEOUTS = 2;

export function startChange(
  state: RaftState,
  role: Leader,
  change: number,
  update: VoterUpdate,
  effects: Effects,
): void {
  const refused = rejectionOf(state, role, update);
  if (refused !== undefined) {
    effects.push({ effect: "answerChange", change, result: refused });
    return;
  }
  role.change = { change, update, offset: null, heartbeats: 0 };
  // A leader without peers has no heartbeat timer, but needs one to time out the change.
  if (role.progress.size === 0) effects.push({ effect: "startHeartbeatTimer" });
  advanceChange(state, role, effects);
}

function rejectionOf(
  state: RaftState,
  role: Leader,
  update: VoterUpdate,
): ChangeResult | undefined {
  if (!mayChange(state, role)) return "busy";
  const voters = votersOf(state);
  if ("add" in update) {
    const known = voterOf(voters, update.add.nodeId);
    return known === undefined || isVacant(known) ? undefined : "duplicate";
  }
  const { nodeId, directoryId } = "remove" in update ? update.remove : update.vacate;
  if (!isVoter(voters, nodeId, directoryId)) return "unknown";
  // A sole voter is listed without a directory id, so compare with its actual disk.
  const own = nodeId === state.nodeId ? state.directoryId : null;
  if (own !== null && directoryId !== null && directoryId !== own) return "unknown";
  const isLast = countVotes(voters) === 1 && !isVacant(voterOf(voters, nodeId)!);
  return isLast ? "lastVoter" : undefined;
}

function mayChange(state: RaftState, role: Leader): boolean {
  const { offset } = state.voterHistory.latest;
  return role.announced && role.change === null && offset < state.highWatermark;
}

/** Appends the pending change once its conditions are met. */
export function advanceChange(state: RaftState, role: Leader, effects: Effects): void {
  const { change } = role;
  if (change === null || change.offset !== null || change.update === null) return;
  const { update } = change;
  const voters = votersOf(state);
  if ("remove" in update) {
    const rest = voters.filter(({ nodeId }) => nodeId !== update.remove.nodeId);
    return appendVoters(state, role, change, rest, effects);
  }
  if ("vacate" in update) {
    const vacant = { ...update.vacate, directoryId: LOST_DIRECTORY };
    return appendVoters(state, role, change, withVoter(voters, vacant), effects);
  }
  const progress = role.progress.get(update.add.nodeId);
  if (progress === undefined || !hasCaughtUp(state, progress, update.add)) return;
  appendVoters(state, role, change, withVoter(voters, update.add), effects);
}

/** Replaces the node's entry, or appends one. */
function withVoter(voters: VoterSet, voter: Voter): VoterSet {
  const { nodeId } = voter;
  if (voterOf(voters, nodeId) === undefined) return [...voters, voter];
  return voters.map((each) => (each.nodeId === nodeId ? voter : each));
}

function hasCaughtUp(state: RaftState, progress: Progress, { directoryId }: Voter): boolean {
  if (directoryId !== null && directoryId !== progress.directoryId) return false;
  return progress.isActive && progress.durable >= state.highWatermark;
}

function appendVoters(
  state: RaftState,
  role: Leader,
  change: PendingChange,
  voters: VoterSet,
  effects: Effects,
): void {
  const at = state.log.end;
  change.offset = at;
  state.log.append(at, at + 1, state.term);
  state.voterHistory.append({ offset: at, voters });
  for (const { nodeId } of voters) {
    if (nodeId === state.nodeId || role.progress.has(nodeId)) continue;
    role.progress.set(nodeId, newProgress(at));
  }
  effects.push({ effect: "appendVoters", at, epoch: state.term, voters });
  sendToAll(state, role, false, effects);
}

/** Completes the pending change once it's committed. */
export function answerChange(state: RaftState, role: Leader, effects: Effects): void {
  const { change } = role;
  if (change === null || change.offset === null || change.offset >= state.highWatermark) return;
  endChange(role, "done", effects);
}

export function endChange(role: Leader, result: ChangeResult, effects: Effects): void {
  if (role.change === null) return;
  const { change } = role.change;
  role.change = null;
  if (change !== null) effects.push({ effect: "answerChange", change, result });
}

export function countHeartbeatOfChange(role: Leader, effects: Effects): void {
  const { change } = role;
  if (change === null || change.offset !== null) return;
  change.heartbeats += 1;
  if (change.heartbeats < CATCH_UP_TIMEOUTS * HEARTBEATS_PER_TIMEOUT) return;
  endChange(role, "notCaughtUp", effects);
}

// ------------------------------------------------------------------ automatic changes

/**
 * Configured voters are identified by node id only. Once all of them have responded, their
 * directory ids are written to the log, so that a node that returns with a different disk can't use
 * the old disk's vote.
 */
export function pinDirectories(state: RaftState, role: Leader, effects: Effects): void {
  const voters = votersOf(state);
  if (voters.length === 1 || !voters.some(({ directoryId }) => directoryId === null)) return;
  if (!mayChange(state, role)) return;
  const pinned = voters.map((voter) => ({
    ...voter,
    directoryId: directoryOf(state, role, voter),
  }));
  if (pinned.some(({ directoryId }) => directoryId === null)) return;
  const change = { change: null, update: null, offset: null, heartbeats: 0 };
  role.change = change;
  appendVoters(state, role, change, pinned, effects);
}

function directoryOf(state: RaftState, role: Leader, voter: Voter): string | null {
  if (voter.directoryId !== null) return voter.directoryId;
  if (voter.nodeId === state.nodeId) return state.directoryId;
  const progress = role.progress.get(voter.nodeId);
  return progress?.isActive === true ? progress.directoryId : null;
}

/** Makes a caught-up node a voter if it asks to join, or if it replaces a lost disk. */
export function letJoin(state: RaftState, role: Leader, from: number, effects: Effects): void {
  const progress = role.progress.get(from)!;
  const { directoryId } = progress;
  if (directoryId === null || !mayChange(state, role)) return;
  const voters = votersOf(state);
  if (isVoter(voters, from, directoryId)) return;
  const known = voterOf(voters, from);
  const isAsking = progress.joins || (known !== undefined && progress.isController);
  const endpoints = progress.endpoints.length > 0 ? progress.endpoints : (known?.endpoints ?? []);
  const joining = { nodeId: from, directoryId, endpoints };
  if (!isAsking || !hasCaughtUp(state, progress, joining)) return;
  const isHeld = known !== undefined && !isVacant(known);
  if (isHeld && (!isReplaced(role, progress) || countVotes(voters) === 1)) return;
  const update = isHeld ? { vacate: known } : { add: joining };
  role.change = { change: null, update, offset: null, heartbeats: 0 };
  advanceChange(state, role, effects);
}

function isReplaced({ heartbeats }: Leader, { directorySince }: Progress): boolean {
  return heartbeats - directorySince >= REPLACED_TIMEOUTS * HEARTBEATS_PER_TIMEOUT;
}

/**
 * The offset up to which a current voter has the log on disk. The leader counts only its own syncs.
 */
export function durableOf(state: RaftState, role: Leader, nodeId: number): number {
  // A node with a different disk can be elected by others without being a voter itself.
  if (nodeId === state.nodeId) return isVoterItself(state) ? state.durableEnd : 0;
  return voterValue(state, role, nodeId, (progress) => progress.durable);
}
