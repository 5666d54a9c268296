// A rebalance of a classic group, from what causes it to the answers of all joins
// (`GroupMetadataManager.prepareRebalance`, `completeClassicGroupJoin`).
//
//   cause -> PreparingRebalance: members are told by their heartbeats to join again
//         -> all have, or the rebalance timeout is over: those who have not are left behind
//         -> the next generation; everybody hears of it, the leader of all others too
//
// A group that was empty waits a while for more members first (KIP-134).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { GroupMetadataValue } from "../../../../protocol/src/kafka/records/group/02-group-metadata.ts";
import type { JoinedMember, JoinReply, RebalanceCause } from "../messages.ts";
import { noJoin } from "../messages.ts";
import type { MemberIdentity } from "../rebalance-log.ts";
import type { GroupEvents, GroupState } from "../state.ts";
import type { ClassicGroup, ClassicMember, JoinReplyTo, SyncReplyTo } from "./classic-group.ts";
import { groupRecordOf, metadataFor, noBytes } from "./classic-group.ts";

/**
 * Who has just been given its id is about to come with it. Not to wait so long for it would make a
 * second generation, of which all others hear with their next heartbeats only.
 */
const PENDING_JOIN_GRACE_MS = 10;

/** More than that at one moment are likely to be followed by others, whose connections are being made. */
const FEW_MEMBERS = 16;

/** Begins one, or goes on with the one that is under way. */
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
  // Nobody is left in an empty group whose absence could concern anyone.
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

/** All who waited have been told to come again. */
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

/** Also without a delay: those who come together are one generation, not one after another. */
function scheduleInitialDelay(g: GroupState, delay: InitialDelay): void {
  g.out.startTimer("join", delay.delayMs, "initialJoinDue", delay);
}

/** Whoever came meanwhile may be followed by others: the wait is prolonged, up to a bound. */
export function initialJoinDue(g: GroupState, delay: InitialDelay): void {
  const { classic, config } = g;
  const { delayMs, remainingMs, graceMs } = delay;
  if (classic.state !== "PreparingRebalance") return;
  const leftMs = Math.max(remainingMs - Math.max(delayMs, 1), 0);
  if (remainingMs > 0 && classic.takeNewMemberAdded()) {
    const longerMs = Math.min(config.initialRebalanceDelayMs, remainingMs);
    const grace = { graceMs: PENDING_JOIN_GRACE_MS };
    return scheduleInitialDelay(g, { delayMs: longerMs, remainingMs: leftMs, ...grace });
  }
  const expectsMore = classic.pendingJoins.size > 0 && graceMs > 0 && remainingMs > 0;
  if (!expectsMore) return completeJoin(g);
  scheduleInitialDelay(g, { delayMs: 1, remainingMs: leftMs, graceMs: graceMs - 1 });
}

/**
 * Without a delay, the last of a few who had asked for an id ends the wait: the clock's next tick would
 * be a millisecond later, which is more than all the rest of a join.
 */
export function endInitialWaitIfDue(g: GroupState): void {
  const { classic, config } = g;
  if (config.initialRebalanceDelayMs > 0 || classic.pendingJoins.size > 0) return;
  if (classic.previousState !== "Empty" || classic.members.size > FEW_MEMBERS) return;
  completeJoin(g);
}

/** Somebody has joined, or gone. */
export function completeJoinIfDue(g: GroupState): void {
  if (g.classic.state !== "PreparingRebalance") return;
  // A group that was empty waits for its time to be over, whoever has joined.
  if (g.classic.previousState !== "Empty" && g.classic.allHaveJoined) completeJoin(g);
}

function completeJoinOrWait(g: GroupState): void {
  // Who has only been given an id is waited for as long as the members allow, and there are none.
  if (g.classic.allHaveJoined || g.classic.members.size === 0) return completeJoin(g);
  g.out.startTimer("join", g.classic.rebalanceTimeoutMs, "joinDue", {});
}

export function completeJoin(g: GroupState): void {
  const { classic } = g;
  if (classic.state !== "PreparingRebalance") return;
  g.out.stopTimer("join");
  for (const member of [...classic.members.values()]) {
    // A static member keeps its place until its session is over.
    if (member.parkedJoin !== undefined || member.groupInstanceId !== null) continue;
    g.rebalanceLog.memberChanged("join not repeated in time", member);
    removeMember(g, member, ErrorCode.UNKNOWN_MEMBER_ID);
  }
  if (!classic.electJoinedLeader() && classic.members.size > 0) {
    // Nobody has come back. The next to do so, or the end of the last session, goes on from here.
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

/** So that a new start finds the group empty, and since when. */
function becomeEmpty(g: GroupState): void {
  storeGroup(g, new Map(), (errorCode) => {
    if (errorCode === ErrorCode.NONE) return;
    g.out.log("warn", "cannot write to __consumer_offsets that a group is empty", {
      groupId: g.groupId,
      errorCode,
    });
  });
}

/** Members that have not asked for what the leader gave them are gone. */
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

// A classic group as a record, and back.

/** Stores the group as it stands with these assignments, which need not be in force yet. */
export function storeGroup(
  g: GroupState,
  assignments: ReadonlyMap<string, Uint8Array>,
  settle: (errorCode: ErrorCode) => void,
): void {
  const { classic } = g;
  const record = groupRecordOf(g.groupId, classic, assignments);
  g.journal.append([record], (errorCode) => {
    if (errorCode === ErrorCode.NONE) g.markClassicStored();
    // It may have become a consumer group meanwhile, and whoever waited has been answered.
    if (g.classic !== classic) return;
    settle(errorCode);
  });
}

/** Loads the group from its record. Every member gets a full session timeout from now. */
export function restoreGroup(g: GroupState, value: GroupMetadataValue): void {
  g.classic.restore(value);
  for (const member of g.classic.members.values()) restartSession(g, member);
}

// Until when each member counts as alive. One timer serves all members of a group: it is set for the
// earliest deadline it knows of, and a heartbeat only moves its member's deadline (departures.ts).
//
// A member whose join or sync is parked cannot send heartbeats and does not expire, unless it is new:
// it may have gone away without a trace, so it is answered after some minutes and asked to come again.

/** Kafka's (`GroupCoordinatorConfig.CLASSIC_GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS`). */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000;

/** It has been heard of. */
export function restartSession(
  g: GroupState,
  member: ClassicMember,
  timeoutMs = member.sessionTimeoutMs,
): void {
  g.classic.setSessionDeadline(member, g.environment.monotonicMs() + timeoutMs);
  g.watchSession(member.deadlineMs);
}

/** It waits for us, not we for it. Its session begins anew with the answer. */
function isWaitingForReply({ isNew, parkedJoin, parkedSync }: ClassicMember): boolean {
  return !isNew && (parkedJoin !== undefined || parkedSync !== undefined);
}

/** Sets the timer anew when it has fired. */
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

// Members that go: of their own will, or because nothing has been heard of them for too long.

export function expireSessions(g: GroupState): void {
  const nowMs = g.environment.monotonicMs();
  for (const [memberId, deadlineMs] of [...g.classic.pendingJoins]) {
    if (deadlineMs > nowMs) continue;
    g.classic.removePendingJoin(memberId);
    completeJoinIfDue(g);
  }
  for (const member of [...g.classic.members.values()]) {
    if (member.deadlineMs > nowMs || isWaitingForReply(member)) continue;
    // The end of one may have removed another.
    if (g.classic.members.get(member.memberId) !== member) continue;
    removeMember(g, member, ErrorCode.UNKNOWN_MEMBER_ID);
    rebalance(g, "session expired", member, null);
  }
  watchSessions(g);
}

// Answers to parked joins and syncs. A member's call is answered once, whatever ends its wait.

/** The generation as it stands, for one of its members. */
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

/** A second join of the same member takes the place of the first. */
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

/** With the member's assignment, or without if there is an error. */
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

/** Takes a member out; what it waits for is answered with the error. */
export function removeMember(g: GroupState, member: ClassicMember, errorCode: ErrorCode): void {
  answerJoin(g, member, noJoin(errorCode, ""));
  answerSync(g, member, errorCode);
  g.classic.remove(member);
}

// The node is going down: nobody is left waiting. Members look for their coordinator anew, and find the
// group as it is in the log.

export function drainMembers(g: GroupState): void {
  for (const timer of ["sessions", "join", "sync"]) g.out.stopTimer(timer);
  for (const member of g.classic.members.values()) {
    answerJoin(g, member, noJoin(ErrorCode.NOT_COORDINATOR, member.memberId));
    answerSync(g, member, ErrorCode.NOT_COORDINATOR);
  }
}
