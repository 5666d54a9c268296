// Rebalances of a classic group, and the session timeouts that trigger them
// (`GroupMetadataManager.prepareRebalance`, `completeClassicGroupJoin`).
//
//   1. PreparingRebalance: heartbeat responses ask the members to rejoin.
//   2. Once all have rejoined, or the rebalance timeout expires, the rest are removed.
//   3. The next generation starts and all joins are answered. The leader gets the member list.
//
// A group that was empty first waits a little for more members (KIP-134).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { GroupMetadataValue } from "../../../../protocol/src/kafka/records/group/02-group-metadata.ts";
import type { JoinedMember, JoinReply, RebalanceCause } from "../messages.ts";
import { noJoin } from "../messages.ts";
import type { MemberIdentity } from "../rebalance-log.ts";
import type { GroupEvents, GroupState } from "../state.ts";
import type { ClassicGroup, ClassicMember, JoinReplyTo, SyncReplyTo } from "./classic-group.ts";
import { groupRecordOf, metadataFor, noBytes } from "./classic-group.ts";

/**
 * How long to wait for a client that has just received its member ID. If it misses this generation,
 * it forces a second one, which the other members only notice at their next heartbeat.
 */
const PENDING_JOIN_GRACE_MS = 10;

/** If more members than this join at once, others are probably still connecting. */
const FEW_MEMBERS = 16;

/** Starts a rebalance, or advances the one in progress. */
export function rebalance(
  g: GroupState,
  cause: RebalanceCause,
  member: MemberIdentity | undefined,
  reason: string | null,
): void {
  const hasJoined = cause === "member joined" || cause === "member rejoined";
  if (g.classic.state === "PreparingRebalance") {
    g.rebalanceLog.memberChanged(cause, member);
    if (hasJoined) g.rebalanceLog.memberResponded(member);
    return completeJoinIfDue(g);
  }
  // An empty group has nothing to rebalance.
  if (g.classic.state === "Empty" && g.classic.members.size === 0) return;
  const { generationId, members } = g.classic;
  g.rebalanceLog.started({ generationId, cause, reason, members: members.size }, member);
  if (hasJoined) g.rebalanceLog.memberResponded(member);
  prepareRebalance(g);
}

function prepareRebalance(g: GroupState): void {
  const { classic } = g;
  if (classic.state === "CompletingRebalance") {
    resetAssignments(g, ErrorCode.REBALANCE_IN_PROGRESS);
  }
  g.out.stopTimer("sync");
  const isInitial = classic.state === "Empty";
  classic.enter("PreparingRebalance", g.environment.wallMs());
  if (isInitial) startInitialDelay(g, classic);
  else completeJoinOrWait(g);
}

function startInitialDelay(g: GroupState, classic: ClassicGroup): void {
  const delayMs = g.config.initialRebalanceDelayMs;
  const remainingMs = Math.max(classic.rebalanceTimeoutMs - delayMs, 0);
  scheduleInitialDelay(g, { delayMs, remainingMs, graceMs: PENDING_JOIN_GRACE_MS });
}

/** Restarts the timer that an upgrade stopped, after the upgrade was rolled back. */
export function restartRebalanceTimer(g: GroupState, classic: ClassicGroup): void {
  const { state, previousState, rebalanceTimeoutMs, generationId } = classic;
  if (state === "CompletingRebalance") {
    g.out.startTimer("sync", rebalanceTimeoutMs, "syncDue", { generationId });
  } else if (state === "PreparingRebalance") {
    if (previousState === "Empty") startInitialDelay(g, classic);
    else g.out.startTimer("join", rebalanceTimeoutMs, "joinDue", {});
  }
}

type InitialDelay = GroupEvents["initialJoinDue"]["args"];

/** Uses a timer even for a delay of 0, so that members that arrive together share a generation. */
function scheduleInitialDelay(g: GroupState, delay: InitialDelay): void {
  g.out.startTimer("join", delay.delayMs, "initialJoinDue", delay);
}

/** Extends the delay if more members joined during it, up to the rebalance timeout. */
export function initialJoinDue(g: GroupState, delay: InitialDelay): void {
  const { classic, config } = g;
  const { delayMs, remainingMs, graceMs } = delay;
  if (classic.state !== "PreparingRebalance") return;
  const leftMs = Math.max(remainingMs - Math.max(delayMs, 1), 0);
  if (remainingMs > 0 && classic.takeNewMemberAdded()) {
    const longerMs = Math.min(config.initialRebalanceDelayMs, remainingMs);
    const next = { delayMs: longerMs, remainingMs: leftMs, graceMs: PENDING_JOIN_GRACE_MS };
    return scheduleInitialDelay(g, next);
  }
  const expectsMore = classic.pendingJoins.size > 0 && graceMs > 0 && remainingMs > 0;
  if (!expectsMore) return completeJoin(g);
  scheduleInitialDelay(g, { delayMs: 1, remainingMs: leftMs, graceMs: graceMs - 1 });
}

/**
 * With no initial delay and a small group, the last pending member completes the join right away.
 * Waiting for the next timer tick would take a millisecond, which is longer than the rest of the
 * join.
 */
export function endInitialWaitIfDue(g: GroupState): void {
  const { classic, config } = g;
  if (config.initialRebalanceDelayMs > 0 || classic.pendingJoins.size > 0) return;
  if (classic.previousState !== "Empty" || classic.members.size > FEW_MEMBERS) return;
  completeJoin(g);
}

/** Call after a member joins or leaves. */
export function completeJoinIfDue(g: GroupState): void {
  if (g.classic.state !== "PreparingRebalance") return;
  // A group that was empty waits for the initial delay, even if all members have joined.
  if (g.classic.previousState !== "Empty" && g.classic.allHaveJoined) completeJoin(g);
}

function completeJoinOrWait(g: GroupState): void {
  // The rebalance timeout comes from the members. Without members, pending joins get no time.
  if (g.classic.allHaveJoined || g.classic.members.size === 0) return completeJoin(g);
  g.out.startTimer("join", g.classic.rebalanceTimeoutMs, "joinDue", {});
}

export function completeJoin(g: GroupState): void {
  const { classic } = g;
  if (classic.state !== "PreparingRebalance") return;
  g.out.stopTimer("join");
  for (const member of [...classic.members.values()]) {
    // A static member stays in the group until its session expires.
    if (member.parkedJoin !== undefined || member.groupInstanceId !== null) continue;
    g.rebalanceLog.memberChanged("join not repeated in time", member);
    removeMember(g, member, ErrorCode.UNKNOWN_MEMBER_ID);
  }
  if (!classic.electJoinedLeader() && classic.members.size > 0) {
    // No member has rejoined. The next join or the last session timeout continues from here.
    g.out.startTimer("join", classic.rebalanceTimeoutMs, "joinDue", {});
    return;
  }
  classic.nextGeneration(g.environment.wallMs());
  g.rebalanceLog.snapshotTopics();
  if (classic.members.size === 0) return becomeEmpty(g);
  for (const member of classic.members.values()) {
    answerJoin(g, member, joinReply(classic, member.memberId, classic.isLeader(member.memberId)));
    classic.expectSync(member);
    restartSession(g, member);
  }
  const { generationId } = classic;
  g.out.startTimer("sync", classic.rebalanceTimeoutMs, "syncDue", { generationId });
}

/**
 * Stores the empty group, so that after a restart offsets still expire based on when it became
 * empty.
 */
function becomeEmpty(g: GroupState): void {
  storeGroup(g, new Map(), (errorCode) => {
    if (errorCode === ErrorCode.NONE) return;
    g.out.log("warn", "cannot write to __consumer_offsets that a group is empty", {
      groupId: g.groupId,
      errorCode,
    });
  });
}

/** Removes the members that didn't send SyncGroup within the rebalance timeout. */
export function syncDue(g: GroupState, generationId: number): void {
  const { classic } = g;
  if (classic.generationId !== generationId || classic.pendingSyncs.size === 0) return;
  if (classic.state !== "CompletingRebalance" && classic.state !== "Stable") return;
  let first: ClassicMember | undefined;
  for (const memberId of [...classic.pendingSyncs]) {
    const member = classic.members.get(memberId);
    if (member === undefined) continue;
    first ??= member;
    removeMember(g, member, ErrorCode.UNKNOWN_MEMBER_ID);
  }
  rebalance(g, "no assignment asked for in time", first, null);
}

export function resetAssignments(g: GroupState, errorCode: ErrorCode): void {
  for (const member of g.classic.members.values()) {
    g.classic.assign(member, noBytes);
    if (member.parkedSync === undefined) continue;
    answerSync(g, member, errorCode);
    restartSession(g, member);
  }
}

// ------------------------------------------------------------ storing and loading

/** Writes the group with the given assignments, which may not be in effect yet. */
export function storeGroup(
  g: GroupState,
  assignments: ReadonlyMap<string, Uint8Array>,
  settle: (errorCode: ErrorCode) => void,
): void {
  const { classic } = g;
  const record = groupRecordOf(g.groupId, classic, assignments);
  g.journal.append([record], (errorCode) => {
    if (errorCode === ErrorCode.NONE) g.markClassicStored();
    // If the group was upgraded in the meantime, the waiting requests have already been answered.
    if (g.classic !== classic) return;
    settle(errorCode);
  });
}

/** Loads the group from its record. Every member gets a full session timeout from now. */
export function restoreGroup(g: GroupState, value: GroupMetadataValue): void {
  g.classic.restore(value);
  for (const member of g.classic.members.values()) restartSession(g, member);
}

// ------------------------------------------------------------ sessions
//
// One timer serves the whole group. It's set for the earliest deadline, and a heartbeat only moves
// its member's deadline.

/** Same as Kafka's `GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS`. */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;

export function restartSession(
  g: GroupState,
  member: ClassicMember,
  timeoutMs = member.sessionTimeoutMs,
): void {
  g.classic.setSessionDeadline(member, g.environment.monotonicMs() + timeoutMs);
  g.watchSession(member.deadlineMs);
}

/**
 * A member with a parked request can't send heartbeats, so it doesn't expire. New members are the
 * exception: they may have disconnected unnoticed, so they expire after
 * `NEW_MEMBER_JOIN_TIMEOUT_MS`.
 */
function isWaitingForReply({ isNew, parkedJoin, parkedSync }: ClassicMember): boolean {
  return !isNew && (parkedJoin !== undefined || parkedSync !== undefined);
}

/** Sets the timer for the earliest deadline in the group. */
export function watchSessions(g: GroupState): void {
  let earliest = Infinity;
  for (const member of g.classic.members.values()) {
    if (!isWaitingForReply(member) && member.deadlineMs < earliest) earliest = member.deadlineMs;
  }
  for (const deadlineMs of g.classic.pendingJoins.values()) {
    if (deadlineMs < earliest) earliest = deadlineMs;
  }
  g.watchSession(earliest);
}

export function expireSessions(g: GroupState): void {
  const nowMs = g.environment.monotonicMs();
  for (const [memberId, deadlineMs] of [...g.classic.pendingJoins]) {
    if (deadlineMs > nowMs) continue;
    g.classic.removePendingJoin(memberId);
    completeJoinIfDue(g);
  }
  for (const member of [...g.classic.members.values()]) {
    if (member.deadlineMs > nowMs || isWaitingForReply(member)) continue;
    // Removing an earlier member may have completed a rebalance that removed this one.
    if (g.classic.members.get(member.memberId) !== member) continue;
    removeMember(g, member, ErrorCode.UNKNOWN_MEMBER_ID);
    rebalance(g, "session expired", member, null);
  }
  watchSessions(g);
}

// ------------------------------------------------------------ parked joins and syncs
//
// Each parked request is answered exactly once, however the wait ends.

/** Builds a successful JoinGroup reply for the current generation. */
export function joinReply(group: ClassicGroup, memberId: string, isLeader: boolean): JoinReply {
  return {
    errorCode: ErrorCode.NONE,
    generationId: group.generationId,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leaderId ?? "",
    skipAssignment: false,
    memberId,
    members: isLeader ? allMembers(group) : [],
  };
}

function allMembers({ members, protocolName }: ClassicGroup): JoinedMember[] {
  return [...members.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataFor(member, protocolName),
  }));
}

/** A second JoinGroup from the same member replaces the first. */
export function parkJoin(g: GroupState, member: ClassicMember, replyTo: JoinReplyTo): void {
  answerJoin(g, member, noJoin(ErrorCode.REBALANCE_IN_PROGRESS, member.memberId));
  g.classic.swapParkedJoin(member, replyTo);
}

export function answerJoin(g: GroupState, member: ClassicMember, reply: JoinReply): void {
  const replyTo = g.classic.swapParkedJoin(member, undefined);
  if (replyTo !== undefined) g.out.reply(replyTo, reply);
}

export function parkSync(g: GroupState, member: ClassicMember, replyTo: SyncReplyTo): void {
  answerSync(g, member, ErrorCode.REBALANCE_IN_PROGRESS);
  g.classic.swapParkedSync(member, replyTo);
}

/** Sends the member's assignment, or only the error code if there is one. */
export function answerSync(g: GroupState, member: ClassicMember, errorCode: ErrorCode): void {
  const replyTo = g.classic.swapParkedSync(member, undefined);
  if (replyTo === undefined) return;
  const { protocolType, protocolName } = g.classic;
  const isDone = errorCode === ErrorCode.NONE;
  g.out.reply(replyTo, {
    errorCode,
    protocolType: isDone ? protocolType : null,
    protocolName: isDone ? protocolName : null,
    assignment: isDone ? member.assignment : noBytes,
  });
}

/** Removes a member and fails its parked requests with `errorCode`. */
export function removeMember(g: GroupState, member: ClassicMember, errorCode: ErrorCode): void {
  answerJoin(g, member, noJoin(errorCode, ""));
  answerSync(g, member, errorCode);
  g.classic.remove(member);
}

// Fails all parked requests because the node is shutting down. The members then look up their new
// coordinator, which loads the group from the log.

export function drainMembers(g: GroupState): void {
  for (const timer of ["sessions", "join", "sync"]) g.out.stopTimer(timer);
  for (const member of g.classic.members.values()) {
    answerJoin(g, member, noJoin(ErrorCode.NOT_COORDINATOR, member.memberId));
    answerSync(g, member, ErrorCode.NOT_COORDINATOR);
  }
}
