// ConsumerGroupHeartbeat: members use it to join, receive assignments, confirm revocations and
// leave (KIP-848, `GroupMetadataManager.consumerGroupHeartbeat`). This file validates the request
// and finds the member. reconcile.ts then moves the member toward its target assignment.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ConsumerHeartbeatArgs, ConsumerHeartbeatReply } from "../messages.ts";
import { compareText } from "./assignors.ts";
import type { EpochReason, Refusal } from "./change.ts";
import { Change, currentRecord, isRefusal, memberTombstones, refusal } from "./change.ts";
import type { ConsumerGroup, GroupContext, Member, Owned } from "./consumer-group.ts";
import {
  JOIN_EPOCH,
  LEAVE_EPOCH,
  newMember,
  nothingOwned,
  STATIC_LEAVE_EPOCH,
} from "./consumer-group.ts";
import type { ListedPartitions } from "./reconcile.ts";
import { advance, hasSameNames, hasSamePartitions } from "./reconcile.ts";
import { checkPattern, dropIfUnused, hashOf, subscribedCatalogTopics } from "./subscriptions.ts";

export type HeartbeatResult = { readonly reply: ConsumerHeartbeatReply };

/** Handles a request that passed `checkHeartbeat`, and writes its effects to `change`. */
export function heartbeat(
  change: Change,
  args: ConsumerHeartbeatArgs,
  context: GroupContext,
): HeartbeatResult | Refusal {
  if (args.memberEpoch < JOIN_EPOCH) return leave(change, args, context);
  const { group } = change;
  const full = checkSize(group, args.memberId, context.settings.membersMax);
  if (full !== undefined) return full;
  // Version 0 clients get their member ID from the coordinator.
  const memberId = args.memberId === "" ? context.newMemberId() : args.memberId;
  const found = findMember(group, memberId, args);
  if (isRefusal(found)) return found;
  const before = found.member;
  const described = describedBy(before, args);
  const badPattern = checkPattern(group, described.subscribedTopicRegex);
  if (badPattern !== undefined) return badPattern;

  const after = advance(change, { ...found, described, owned: args.topicPartitions }, context);

  const isFull =
    args.rebalanceTimeoutMs !== -1 &&
    (args.subscribedTopicNames !== null || args.subscribedTopicRegex !== null) &&
    args.topicPartitions !== null;
  const includesAssignment =
    args.memberEpoch === JOIN_EPOCH ||
    isFull ||
    !hasSamePartitions(before.assigned, after.assigned);
  const reply: ConsumerHeartbeatReply = {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: context.settings.heartbeatIntervalMs,
    assignment: includesAssignment ? assignmentOf(after.assigned) : null,
  };
  return { reply };
}

export function checkSize(
  group: ConsumerGroup,
  memberId: string,
  membersMax: number,
): Refusal | undefined {
  if (group.members.size < membersMax || group.members.has(memberId)) return undefined;
  const text = `The consumer group has reached its maximum capacity of ${membersMax} members.`;
  return refusal(ErrorCode.GROUP_MAX_SIZE_REACHED, text);
}

/** Returns the member updated from the heartbeat, or the same object if nothing changed. */
function describedBy(member: Member, args: ConsumerHeartbeatArgs): Member {
  const names = args.subscribedTopicNames;
  const next: Member = {
    ...member,
    instanceId: args.instanceId ?? member.instanceId,
    rackId: args.rackId ?? member.rackId,
    rebalanceTimeoutMs:
      args.rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : args.rebalanceTimeoutMs,
    serverAssignor: args.serverAssignor ?? member.serverAssignor,
    subscribedTopicNames:
      names === null ? member.subscribedTopicNames : [...new Set(names)].sort(compareText),
    subscribedTopicRegex: args.subscribedTopicRegex ?? member.subscribedTopicRegex,
    clientId: args.clientId,
    clientHost: args.clientHost,
    classic: null,
  };
  const isSame =
    next.instanceId === member.instanceId &&
    next.rackId === member.rackId &&
    next.rebalanceTimeoutMs === member.rebalanceTimeoutMs &&
    next.serverAssignor === member.serverAssignor &&
    next.subscribedTopicRegex === member.subscribedTopicRegex &&
    next.clientId === member.clientId &&
    next.clientHost === member.clientHost &&
    member.classic === null &&
    hasSameNames(next, member);
  return isSame ? member : next;
}

function assignmentOf(owned: Owned): NonNullable<ConsumerHeartbeatReply["assignment"]> {
  const topicPartitions = [...owned]
    .map(([topicId, epochs]) => ({ topicId, partitions: [...epochs.keys()].sort((a, b) => a - b) }))
    .sort((a, b) => compareText(a.topicId, b.topicId));
  return { topicPartitions };
}

// ------------------------------------------------------------ request validation
//
// See `GroupCoordinatorService.throwIfConsumerGroupHeartbeatRequestIsInvalid`.

/** First version in which clients generate their own member ID (KIP-1082). */
const OWN_MEMBER_ID_VERSION = 1;

export function checkHeartbeat(
  args: ConsumerHeartbeatArgs,
  assignors: readonly string[],
): Refusal | undefined {
  const problem = problemOf(args);
  if (problem !== undefined) return refusal(ErrorCode.INVALID_REQUEST, problem);
  const { serverAssignor } = args;
  if (serverAssignor === null || assignors.includes(serverAssignor)) return undefined;
  const supported = assignors.join(", ");
  return refusal(
    ErrorCode.UNSUPPORTED_ASSIGNOR,
    `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${supported}.`,
  );
}

function problemOf(args: ConsumerHeartbeatArgs): string | undefined {
  const needsMemberId =
    args.apiVersion >= OWN_MEMBER_ID_VERSION ||
    args.memberEpoch > JOIN_EPOCH ||
    args.memberEpoch === LEAVE_EPOCH;
  if (needsMemberId && isBlank(args.memberId)) return "MemberId can't be empty.";
  if (isBlank(args.groupId)) return "GroupId can't be empty.";
  if (isBlank(args.instanceId)) return "InstanceId can't be empty.";
  if (isBlank(args.rackId)) return "RackId can't be empty.";
  if (args.memberEpoch === JOIN_EPOCH) return problemOfJoin(args);
  if (args.memberEpoch === STATIC_LEAVE_EPOCH && args.instanceId === null) {
    return "InstanceId can't be null.";
  }
  return args.memberEpoch < STATIC_LEAVE_EPOCH ? "MemberEpoch is invalid." : undefined;
}

function problemOfJoin(args: ConsumerHeartbeatArgs): string | undefined {
  if (args.rebalanceTimeoutMs === -1) {
    return "RebalanceTimeoutMs must be provided in first request.";
  }
  if (args.topicPartitions?.length !== 0) {
    return "TopicPartitions must be empty when (re-)joining.";
  }
  // Either may be empty. Such a member has no topics but still belongs to the group.
  if (args.subscribedTopicNames === null && args.subscribedTopicRegex === null) {
    return "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.";
  }
  return undefined;
}

function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === "";
}

// ------------------------------------------------------------ finding the member
//
// See `GroupMetadataManager.getOrMaybeSubscribe{Dynamic,Static}ConsumerGroupMember`.

export type MemberLookup =
  | {
      readonly member: Member;
      readonly replaces?: Member;
    }
  | Refusal;

/** `memberId` comes from the request or was just generated. Doesn't change the group. */
function findMember(
  group: ConsumerGroup,
  memberId: string,
  args: ConsumerHeartbeatArgs,
): MemberLookup {
  const { instanceId, memberEpoch, topicPartitions } = args;
  const isJoining = memberEpoch === JOIN_EPOCH;
  if (instanceId !== null) {
    return isJoining
      ? joinAsStatic(group, memberId, instanceId)
      : (checkStatic(group, memberId, instanceId) ??
          checkEpoch(group.staticMemberOf(instanceId)!, memberEpoch, topicPartitions));
  }
  const member = group.members.get(memberId);
  if (member !== undefined) return checkEpoch(member, memberEpoch, topicPartitions);
  return isJoining ? { member: newMember(memberId) } : unknownMember(group, memberId);
}

function unknownMember(group: ConsumerGroup, memberId: string): Refusal {
  const text = `Member ${memberId} is not a member of group ${group.groupId}.`;
  return refusal(ErrorCode.UNKNOWN_MEMBER_ID, text);
}

function joinAsStatic(group: ConsumerGroup, memberId: string, instanceId: string): MemberLookup {
  const old = group.staticMemberOf(instanceId);
  if (old === undefined) return { member: group.members.get(memberId) ?? newMember(memberId) };
  // A classic member is replaced immediately, which allows a rolling migration.
  if (old.classic === null && old.memberEpoch !== STATIC_LEAVE_EPOCH) {
    return refusal(
      ErrorCode.UNRELEASED_INSTANCE_ID,
      `Static member ${memberId} with instance id ${instanceId} cannot join the group because ` +
        `the instance id is owned by ${old.memberId} member.`,
    );
  }
  return replacing(old, memberId);
}

export function replacing(old: Member, memberId: string): MemberLookup {
  const member = { ...old, memberId, memberEpoch: JOIN_EPOCH, previousMemberEpoch: JOIN_EPOCH };
  return { member, replaces: old };
}

/** Checks that the instance ID belongs to the member. */
export function checkStatic(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string,
): Refusal | undefined {
  const member = group.staticMemberOf(instanceId);
  if (member === undefined) {
    return refusal(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`);
  }
  if (member.memberId === memberId) return undefined;
  return refusal(
    ErrorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ` +
      `${member.memberId}.`,
  );
}

/**
 * Checks the member epoch. The previous epoch is also accepted if the member owns only partitions
 * that are still assigned to it, because the response with the new epoch may have been lost.
 */
function checkEpoch(member: Member, epoch: number, owned: ListedPartitions | null): MemberLookup {
  if (epoch === JOIN_EPOCH || epoch === member.memberEpoch) return { member };
  const isBefore = epoch < member.memberEpoch;
  const isLastResponseLost =
    isBefore && epoch === member.previousMemberEpoch && isWithin(owned, member.assigned);
  if (isLastResponseLost) return { member };
  return refusal(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The consumer group member has a ${isBefore ? "smaller" : "greater"} member epoch (${epoch}) ` +
      `than the one known by the group coordinator (${member.memberEpoch}). The member must ` +
      `abandon all its partitions and rejoin.`,
  );
}

function isWithin(owned: ListedPartitions | null, assigned: Owned): boolean {
  if (owned === null) return false;
  return owned.every(({ topicId, partitions }) => {
    const epochs = assigned.get(topicId);
    return epochs !== undefined && partitions.every((partition) => epochs.has(partition));
  });
}

// ------------------------------------------------------------ leaving and expiring

/** Handles a heartbeat with a leave epoch. */
function leave(
  change: Change,
  args: ConsumerHeartbeatArgs,
  context: GroupContext,
): HeartbeatResult | Refusal {
  const { group } = change;
  const { memberId, instanceId, memberEpoch } = args;
  const reply: ConsumerHeartbeatReply = {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    memberId,
    memberEpoch,
    heartbeatIntervalMs: 0,
    assignment: null,
  };
  if (instanceId === null) {
    if (!group.members.has(memberId)) return unknownMember(group, memberId);
  } else {
    const problem = checkStatic(group, memberId, instanceId);
    if (problem !== undefined) return problem;
  }
  if (memberEpoch === STATIC_LEAVE_EPOCH) {
    leaveTemporarily(change, instanceId!);
  } else {
    removeMembers(change, [memberId], "member left", context);
  }
  return { reply };
}

/**
 * The static member keeps its target assignment until its session expires, so a restart can reclaim
 * it.
 */
function leaveTemporarily(change: Change, instanceId: string): void {
  const member = change.group.staticMemberOf(instanceId)!;
  change.write(
    currentRecord({ ...member, memberEpoch: STATIC_LEAVE_EPOCH, pendingRevocation: nothingOwned }),
  );
  change.group.clearRebalanceDeadline(member.memberId);
}

/** Removes the members with a single epoch bump. */
export function removeMembers(
  change: Change,
  memberIds: readonly string[],
  cause: EpochReason["cause"],
  { topics }: GroupContext,
): void {
  const { group } = change;
  change.markMemberRemoved();
  const member = group.members.get(memberIds[0]!);
  for (const memberId of memberIds) {
    const pattern = group.members.get(memberId)!.subscribedTopicRegex;
    change.writeAll(memberTombstones(memberId));
    dropIfUnused(change, pattern);
    group.clearDeadlines(memberId);
  }
  change.bumpEpoch(hashOf(subscribedCatalogTopics(group, topics)), { cause, member });
}

/** Removes all members that missed a deadline. Returns undefined if there are none. */
export function expireMembers(group: ConsumerGroup, context: GroupContext): Change | undefined {
  const { expired, unrevoked } = group.overdue(context.nowMs);
  if (expired.length + unrevoked.length === 0) return undefined;
  const change = new Change(group);
  const cause = expired.length > 0 ? "session expired" : "partitions not given up in time";
  removeMembers(change, [...expired, ...unrevoked], cause, context);
  return change;
}
