// Request handlers for a classic group: JoinGroup, SyncGroup, Heartbeat and LeaveGroup.
//
// A JoinGroup is parked until the next generation starts, or answered right away if it changes
// nothing (`GroupMetadataManager.classicGroupJoin`).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { fitsString } from "../../../../protocol/src/kafka/wire.ts";
import { OFFSETS_TOPIC } from "../../../metadata/topic-names.ts";
import { hideSizeError } from "../../coordinator/journal.ts";
import { tooLargeFor } from "../../coordinator/records.ts";
import type { JoinArgs, LeavingMember, LeftMember, RebalanceCause, SyncArgs } from "../messages.ts";
import { noJoin } from "../messages.ts";
import type { Args, GroupState } from "../state.ts";
import type { ClassicGroup, ClassicMember, JoinReplyTo, SyncReplyTo } from "./classic-group.ts";
import { hasSameProtocols, newClassicMember, noBytes } from "./classic-group.ts";
import {
  answerJoin,
  answerSync,
  completeJoinIfDue,
  endInitialWaitIfDue,
  joinReply,
  NEW_MEMBER_JOIN_TIMEOUT_MS,
  parkJoin,
  parkSync,
  rebalance,
  removeMember,
  resetAssignments,
  restartSession,
  storeGroup,
} from "./rebalance.ts";

/**
 * Limit on member IDs that were handed out but not used yet. Further clients get a retriable error.
 */
export const PENDING_JOINS_MAX = 10_000;

export function joinGroup(g: GroupState, args: JoinArgs, replyTo: JoinReplyTo): void {
  const { classic, out } = g;
  const { memberId } = args;
  if (!hasRoom(g, memberId)) {
    const member = classic.members.get(memberId);
    if (member !== undefined) classic.remove(member);
    classic.removePendingJoin(memberId);
    return out.reply(replyTo, noJoin(ErrorCode.GROUP_MAX_SIZE_REACHED, ""));
  }
  if (memberId !== "" && g.isUnknown) {
    return out.reply(replyTo, noJoin(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
  }
  if (!classic.supports(args.protocolType, args.protocols)) {
    return out.reply(replyTo, noJoin(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, memberId));
  }
  if (memberId === "") return joinAsNew(g, args, replyTo);
  rejoin(g, args, replyTo);
}

/** Existing members may stay even if `group.max.size` has been lowered since they joined. */
function hasRoom({ classic, config }: GroupState, memberId: string): boolean {
  const member = classic.members.get(memberId);
  switch (classic.state) {
    case "Empty":
      return true;
    case "PreparingRebalance":
      // In an oversized group, the members that rejoin first get to stay.
      return member?.parkedJoin !== undefined || classic.awaitingJoinCount < config.membersMax;
    case "CompletingRebalance":
    case "Stable":
      return member !== undefined || classic.members.size < config.membersMax;
  }
}

function joinAsNew(g: GroupState, args: JoinArgs, replyTo: JoinReplyTo): void {
  const { classic } = g;
  const { groupInstanceId, clientId, requiresKnownMemberId } = args;
  const memberId = `${groupInstanceId ?? clientId}-${newUuid(g)}`;
  // Kafka returns this error when it fails to serialize the response.
  if (!fitsString(memberId))
    return g.out.reply(replyTo, noJoin(ErrorCode.UNKNOWN_SERVER_ERROR, ""));
  if (groupInstanceId !== null) {
    const oldId = classic.staticMemberId(groupInstanceId);
    const old = oldId === undefined ? undefined : classic.members.get(oldId);
    if (old !== undefined) return replaceStaticMember(g, old, memberId, args, replyTo);
  } else if (requiresKnownMemberId) {
    // The client must rejoin with its ID. Otherwise a client that times out and retries would leave
    // a dead member behind on every attempt (KIP-394).
    if (classic.pendingJoins.size >= PENDING_JOINS_MAX) {
      return g.out.reply(replyTo, noJoin(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ""));
    }
    const deadlineMs = g.environment.monotonicMs() + args.sessionTimeoutMs;
    classic.addPendingJoin(memberId, deadlineMs);
    g.watchSession(deadlineMs);
    return g.out.reply(replyTo, noJoin(ErrorCode.MEMBER_ID_REQUIRED, memberId));
  }
  addMember(g, memberId, args, replyTo);
}

const hexOf = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** Returns a random UUID in the format of Java's `UUID.randomUUID()`. */
function newUuid({ environment }: GroupState): string {
  const bytes = environment.bytes(16);
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  let text = "";
  for (let at = 0; at < 16; at++) {
    if (at === 4 || at === 6 || at === 8 || at === 10) text += "-";
    text += hexOf[bytes[at]!]!;
  }
  return text;
}

function addMember(g: GroupState, memberId: string, args: JoinArgs, replyTo: JoinReplyTo): void {
  const { classic } = g;
  const member = newClassicMember({ ...args, memberId }, replyTo);
  classic.add(member, args.protocolType);
  // The socket isn't read while the join is parked, so a disconnect would go unnoticed.
  restartSession(g, member, NEW_MEMBER_JOIN_TIMEOUT_MS);
  rebalance(g, "member joined", member, args.reason);
}

function rejoin(g: GroupState, args: JoinArgs, replyTo: JoinReplyTo): void {
  const { classic, out } = g;
  const { memberId, groupInstanceId, protocols } = args;
  if (classic.pendingJoins.has(memberId)) {
    if (groupInstanceId !== null) {
      return out.reply(replyTo, noJoin(ErrorCode.UNKNOWN_MEMBER_ID, memberId));
    }
    addMember(g, memberId, args, replyTo);
    return endInitialWaitIfDue(g);
  }
  const error = classic.memberError(memberId, groupInstanceId);
  if (error !== ErrorCode.NONE) return out.reply(replyTo, noJoin(error, memberId));
  const member = classic.members.get(memberId)!;
  const isLeader = classic.isLeader(memberId);
  const same = hasSameProtocols(member, protocols);
  switch (classic.state) {
    case "PreparingRebalance":
      return updateMember(g, member, args, replyTo, "member rejoined");
    case "CompletingRebalance":
      // The response to its first JoinGroup may have been lost.
      if (same) return out.reply(replyTo, joinReply(classic, memberId, isLeader));
      return updateMember(g, member, args, replyTo, "subscription changed");
    case "Stable":
      // The leader rejoins for changes that only it can see, such as new partitions.
      if (isLeader) return updateMember(g, member, args, replyTo, "leader rejoined");
      if (!same) return updateMember(g, member, args, replyTo, "subscription changed");
      return out.reply(replyTo, joinReply(classic, memberId, false));
    case "Empty":
      return out.reply(replyTo, noJoin(ErrorCode.UNKNOWN_MEMBER_ID, ""));
  }
}

function updateMember(
  g: GroupState,
  member: ClassicMember,
  args: JoinArgs,
  replyTo: JoinReplyTo,
  cause: RebalanceCause,
): void {
  g.classic.renew(member, args);
  parkJoin(g, member, replyTo);
  rebalance(g, cause, member, args.reason);
}

// ------------------------------------------------------------ static members
//
// A static member that rejoins with its instance ID gets a new member ID, and the old one is fenced
// (KIP-345). If the group is stable and its protocol stays the same, there's no rebalance. A
// returning leader is asked to skip the assignment if its version supports that (KIP-814).

function replaceStaticMember(
  g: GroupState,
  old: ClassicMember,
  memberId: string,
  args: JoinArgs,
  replyTo: JoinReplyTo,
): void {
  const { classic } = g;
  const leaderBefore = classic.leaderId;
  answerJoin(g, old, noJoin(ErrorCode.FENCED_INSTANCE_ID, old.memberId));
  answerSync(g, old, ErrorCode.FENCED_INSTANCE_ID);
  const member = classic.replace(old, memberId);
  classic.renew(member, args);
  restartSession(g, member);
  parkJoin(g, member, replyTo);
  const keepsGeneration =
    classic.state === "Stable" && classic.selectProtocol() === classic.protocolName;
  if (keepsGeneration) return replaceWithoutRebalance(g, old, member, args, leaderBefore);
  rebalance(g, "static member returned", member, args.reason);
}

function replaceWithoutRebalance(
  g: GroupState,
  old: ClassicMember,
  member: ClassicMember,
  args: JoinArgs,
  leaderBefore: string | null,
): void {
  const { classic } = g;
  const { memberId } = member;
  const { generationId } = classic;
  const assignments = new Map(
    [...classic.members.values()].map((each) => [each.memberId, each.assignment]),
  );
  g.out.startTimer("store", g.config.offsetsCommitTimeoutMs, "storeDue", { generationId });
  storeGroup(g, assignments, (errorCode) => {
    // If a rebalance has started in the meantime, it answers the join and stores the group.
    const isSameGeneration = classic.state === "Stable" && classic.generationId === generationId;
    if (!isSameGeneration || classic.members.get(memberId) !== member) return;
    if (errorCode !== ErrorCode.NONE) return undoReplacement(g, old, member, errorCode);
    if (!args.supportsSkippingAssignment) {
      // If the member saw itself as the leader, it would compute an assignment that isn't used.
      const reply = joinReply(classic, memberId, false);
      return answerJoin(g, member, { ...reply, leader: leaderBefore ?? "" });
    }
    const isLeader = classic.isLeader(memberId);
    answerJoin(g, member, { ...joinReply(classic, memberId, isLeader), skipAssignment: isLeader });
  });
}

function undoReplacement(
  g: GroupState,
  old: ClassicMember,
  member: ClassicMember,
  errorCode: ErrorCode,
): void {
  answerJoin(g, member, noJoin(hideSizeError(errorCode), ""));
  const restored = g.classic.replace(member, old.memberId);
  g.classic.renew(restored, old);
  restartSession(g, restored);
}

// ------------------------------------------------------------ SyncGroup
//
// The leader sends all assignments, and each member fetches its own. All members wait until the
// assignments are stored (`GroupMetadataManager.classicGroupSync`).

export function syncGroup(g: GroupState, args: SyncArgs, replyTo: SyncReplyTo): void {
  const { classic } = g;
  const error = syncError(g, args);
  if (error !== ErrorCode.NONE) {
    const empty = { protocolType: null, protocolName: null, assignment: noBytes };
    return g.out.reply(replyTo, { errorCode: error, ...empty });
  }
  const member = classic.members.get(args.memberId)!;
  classic.markSynced(args.memberId);
  if (classic.pendingSyncs.size === 0) g.out.stopTimer("sync");
  parkSync(g, member, replyTo);
  if (classic.state === "Stable") {
    answerSync(g, member, ErrorCode.NONE);
    restartSession(g, member);
  } else if (classic.isLeader(args.memberId)) {
    storeAssignments(g, args);
  }
}

function syncError({ classic }: GroupState, args: SyncArgs): ErrorCode {
  const error = classic.memberError(args.memberId, args.groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  if (args.generationId !== classic.generationId) return ErrorCode.ILLEGAL_GENERATION;
  // KIP-559: if the request names a protocol, it must match the group's.
  const differ = (theirs: string | null, ours: string | null): boolean =>
    theirs !== null && ours !== null && theirs !== ours;
  if (
    differ(args.protocolType, classic.protocolType) ||
    differ(args.protocolName, classic.protocolName)
  ) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  if (classic.state === "PreparingRebalance") return ErrorCode.REBALANCE_IN_PROGRESS;
  return classic.state === "Empty" ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.NONE;
}

/**
 * Fails the requests that are still waiting for a log write. The replicas may be unreachable from
 * here but reachable from another coordinator. Clients wait minutes for a JoinGroup response, so
 * they wouldn't look for one on their own.
 */
export function storeDue(g: GroupState, generationId: number): void {
  const { classic } = g;
  const { COORDINATOR_NOT_AVAILABLE } = ErrorCode;
  g.refuseUnstoredJoins(COORDINATOR_NOT_AVAILABLE);
  if (awaitsAssignments(classic, generationId))
    return failAssignments(g, COORDINATOR_NOT_AVAILABLE);
  if (classic.state !== "Stable" || classic.generationId !== generationId) return;
  // In a stable group, only returning static members have a parked join.
  for (const member of classic.members.values()) {
    if (member.parkedJoin === undefined) continue;
    answerJoin(g, member, noJoin(COORDINATOR_NOT_AVAILABLE, ""));
    restartSession(g, member);
  }
}

/** Returns false if a membership change has made this generation's assignment obsolete. */
function awaitsAssignments(classic: ClassicGroup, generationId: number): boolean {
  return classic.state === "CompletingRebalance" && classic.generationId === generationId;
}

function failAssignments(g: GroupState, errorCode: ErrorCode): void {
  resetAssignments(g, hideSizeError(errorCode));
  const reason = errorCode === ErrorCode.MESSAGE_TOO_LARGE ? tooLargeFor(OFFSETS_TOPIC) : null;
  rebalance(g, "assignment not stored", undefined, reason);
}

function storeAssignments(g: GroupState, { assignments }: SyncArgs): void {
  const { classic } = g;
  const { generationId } = classic;
  const byMember = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]));
  g.out.startTimer("store", g.config.offsetsCommitTimeoutMs, "storeDue", { generationId });
  storeGroup(g, byMember, (errorCode) => {
    if (!awaitsAssignments(classic, generationId)) return;
    g.out.stopTimer("store");
    if (errorCode !== ErrorCode.NONE) return failAssignments(g, errorCode);
    classic.enter("Stable", g.environment.wallMs());
    for (const member of classic.members.values()) {
      // A member that the leader left out gets an empty assignment. That isn't an error.
      classic.assign(member, byMember.get(member.memberId) ?? noBytes);
      if (member.parkedSync === undefined) continue;
      answerSync(g, member, ErrorCode.NONE);
      restartSession(g, member);
    }
  });
}

// ------------------------------------------------------------ Heartbeat

export function heartbeat(g: GroupState, args: Args<"heartbeat">): ErrorCode {
  const { classic } = g;
  const error = classic.memberError(args.memberId, args.groupInstanceId);
  if (error !== ErrorCode.NONE) return error;
  if (args.generationId !== classic.generationId) return ErrorCode.ILLEGAL_GENERATION;
  restartSession(g, classic.members.get(args.memberId)!);
  return classic.state === "PreparingRebalance" ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

// ------------------------------------------------------------ LeaveGroup
//
// Members that leave in one request cause a single rebalance. A static member can be identified by
// its instance ID alone (`GroupMetadataManager.classicGroupLeaveToClassicGroup`).

export function leaveGroup(g: GroupState, leaving: readonly LeavingMember[]): LeftMember[] {
  let first: { readonly member: ClassicMember; readonly reason: string | null } | undefined;
  const left = leaving.map(({ memberId, groupInstanceId, reason }): LeftMember => {
    const found = findLeavingMember(g, memberId, groupInstanceId);
    if (typeof found !== "number") {
      first ??= { member: found, reason };
      removeMember(g, found, ErrorCode.UNKNOWN_MEMBER_ID);
    }
    const errorCode = typeof found === "number" ? found : ErrorCode.NONE;
    return { memberId, groupInstanceId, errorCode };
  });
  if (first === undefined) completeJoinIfDue(g);
  else rebalance(g, "member left", first.member, first.reason);
  return left;
}

/** Returns the member to remove, or the result code if there's none. Also drops a pending join. */
function findLeavingMember(
  { classic }: GroupState,
  memberId: string,
  groupInstanceId: string | null,
): ClassicMember | ErrorCode {
  if (memberId === "") {
    const owner = groupInstanceId === null ? undefined : classic.staticMemberId(groupInstanceId);
    const member = owner === undefined ? undefined : classic.members.get(owner);
    return member ?? ErrorCode.UNKNOWN_MEMBER_ID;
  }
  if (classic.removePendingJoin(memberId)) return ErrorCode.NONE;
  const error = classic.memberError(memberId, groupInstanceId);
  return error === ErrorCode.NONE ? classic.members.get(memberId)! : error;
}
