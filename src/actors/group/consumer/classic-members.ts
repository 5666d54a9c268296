// Members that use the classic protocol inside a consumer group (KIP-848, "Upgrade").
//
// There's no leader and no join barrier: the coordinator computes the assignment. A member's
// generation is its member epoch. Heartbeat responses ask it to rejoin whenever it has partitions
// to revoke or take over, and each JoinGroup reconciles it one step
// (`GroupMetadataManager.classicGroupJoinToConsumerGroup`).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ConsumerProtocolSubscription } from "../../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import { CONSUMER_PROTOCOL_TYPE, noBytes } from "../classic/classic-group.ts";
import { readSubscription, withTopicNames, writeAssignment } from "../embedded-protocol.ts";
import type { JoinArgs, JoinReply, LeavingMember, LeftMember, SyncReply } from "../messages.ts";
import { noJoin } from "../messages.ts";
import type { Args } from "../state.ts";
import { compareText } from "./assignors.ts";
import type { Change } from "./change.ts";
import { isRefusal, refusal } from "./change.ts";
import type { ConsumerGroup, GroupContext, Member } from "./consumer-group.ts";
import { MemberState, newMember } from "./consumer-group.ts";
import type { MemberLookup } from "./heartbeat.ts";
import { checkSize, checkStatic, replacing } from "./heartbeat.ts";
import type { ListedPartitions } from "./reconcile.ts";
import { advance, updateTarget } from "./reconcile.ts";

export function classicJoin(change: Change, args: JoinArgs, context: GroupContext): JoinReply {
  const { group } = change;
  const isNew = args.memberId === "";
  const memberId = isNew ? context.newMemberId() : args.memberId;
  const full = checkSize(group, memberId, context.settings.membersMax);
  if (full !== undefined) return noJoin(full.errorCode, "");
  if (!supports(group, memberId, args)) {
    return noJoin(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "");
  }
  // Like Kafka, parse the subscription only when the member rejoins with its ID.
  if (isNew && args.groupInstanceId === null && args.requiresKnownMemberId) {
    return noJoin(ErrorCode.MEMBER_ID_REQUIRED, memberId);
  }
  const subscription = readSubscription(args.protocols[0]?.metadata ?? new Uint8Array(0));
  if (subscription === undefined) return noJoin(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "");
  const found = findMember(group, memberId, isNew, args.groupInstanceId);
  if (isRefusal(found)) return noJoin(found.errorCode, memberId);
  const described = describedBy(found.member, args, subscription);
  const owned = listed(subscription, context);
  const after = advance(change, { ...found, described, owned }, context);
  // The member now has one rebalance timeout to send SyncGroup.
  group.clearRebalanceDeadline(memberId);
  group.awaitClassicMember(after, context);
  return {
    ...noJoin(ErrorCode.NONE, memberId),
    generationId: after.memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: args.protocols[0]!.name,
  };
}

/** Returns true if at least one of the protocols is supported by all other classic members. */
function supports(group: ConsumerGroup, memberId: string, args: JoinArgs): boolean {
  if (args.protocolType !== CONSUMER_PROTOCOL_TYPE) return false;
  const others = [...group.members.values()].filter(
    (member) => member.classic !== null && member.memberId !== memberId,
  );
  return args.protocols.some(({ name }) =>
    others.every(({ classic }) => classic!.supportedProtocols.some((each) => each.name === name)),
  );
}

function findMember(
  group: ConsumerGroup,
  memberId: string,
  isNew: boolean,
  instanceId: string | null,
): MemberLookup {
  if (instanceId !== null) {
    const old = group.staticMemberOf(instanceId);
    if (isNew && old !== undefined) return replacing(old, memberId);
    const problem = isNew ? undefined : checkStatic(group, memberId, instanceId);
    if (problem !== undefined) return problem;
  }
  const member = group.members.get(memberId);
  if (member?.classic === null) {
    return refusal(
      ErrorCode.UNKNOWN_MEMBER_ID,
      `Member ${memberId} uses the consumer protocol, not the classic one.`,
    );
  }
  return { member: member ?? newMember(memberId) };
}

function describedBy(
  member: Member,
  args: JoinArgs,
  { topics, rackId }: ConsumerProtocolSubscription,
): Member {
  return {
    ...member,
    instanceId: args.groupInstanceId ?? member.instanceId,
    rackId: rackId ?? member.rackId,
    clientId: args.clientId,
    clientHost: args.clientHost,
    subscribedTopicNames: [...new Set(topics)].sort(compareText),
    subscribedTopicRegex: "",
    rebalanceTimeoutMs: args.rebalanceTimeoutMs,
    classic: { sessionTimeoutMs: args.sessionTimeoutMs, supportedProtocols: args.protocols },
  };
}

/** Returns the partitions that the member owns. The list is empty with an eager assignor. */
function listed(
  { ownedPartitions }: ConsumerProtocolSubscription,
  { topics }: GroupContext,
): ListedPartitions {
  return ownedPartitions.flatMap(({ topic, partitions }) => {
    const topicId = topics.byName(topic)?.topicId;
    return topicId === undefined ? [] : [{ topicId, partitions }];
  });
}

// ------------------------------------------------------------ Heartbeat, SyncGroup and LeaveGroup

type ClassicConsumer = Member & { readonly classic: NonNullable<Member["classic"]> };

export function classicHeartbeat(
  change: Change,
  args: Args<"heartbeat">,
  context: GroupContext,
): ErrorCode {
  const { group } = change;
  const member = classicMemberOf(group, args);
  if (typeof member === "number") return member;
  group.extendSession(member, context);
  // A delayed target assignment may be due, and this may be the only member sending heartbeats.
  updateTarget(change, context);
  if (!mustRejoin(group, member)) return ErrorCode.NONE;
  group.awaitClassicMember(member, context);
  return ErrorCode.REBALANCE_IN_PROGRESS;
}

function mustRejoin(group: ConsumerGroup, member: Member): boolean {
  if (member.memberEpoch < group.assignmentEpoch) return true;
  if (member.state === MemberState.UNREVOKED_PARTITIONS) return true;
  return member.state === MemberState.UNRELEASED_PARTITIONS && !awaitsOthers(group, member);
}

/** Returns true if another member still owns part of this member's target assignment. */
function awaitsOthers(group: ConsumerGroup, { memberId, assigned }: Member): boolean {
  for (const [topicId, partitions] of group.targets.get(memberId) ?? []) {
    for (const partition of partitions) {
      if (assigned.get(topicId)?.has(partition)) continue;
      if (group.ownerOf(topicId, partition) !== undefined) return true;
    }
  }
  return false;
}

export function classicSync(
  group: ConsumerGroup,
  args: Args<"syncGroup">,
  context: GroupContext,
): SyncReply {
  const failed = (errorCode: ErrorCode): SyncReply => ({
    errorCode,
    protocolType: null,
    protocolName: null,
    assignment: noBytes,
  });
  const member = classicMemberOf(group, args);
  if (typeof member === "number") return failed(member);
  const { protocolType, protocolName } = args;
  const [protocol] = member.classic.supportedProtocols;
  // KIP-559: if the request names a protocol, it must match the member's.
  const differs =
    (protocolType !== null && protocolType !== "consumer") ||
    (protocolName !== null && protocolName !== protocol!.name);
  if (differs) return failed(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  // A member that is revoking partitions rejoins afterward anyway, and catches up then.
  if (
    group.assignmentEpoch > member.memberEpoch &&
    member.state !== MemberState.UNREVOKED_PARTITIONS
  ) {
    group.awaitClassicMember(member, context);
    return failed(ErrorCode.REBALANCE_IN_PROGRESS);
  }
  group.clearRebalanceDeadline(member.memberId);
  group.extendSession(member, context);
  const owned = [...member.assigned].map(([id, epochs]) => [id, epochs.keys()] as const);
  const assignment = writeAssignment(protocol!.metadata, withTopicNames(owned, context.topics));
  return { errorCode: ErrorCode.NONE, protocolType, protocolName, assignment };
}

/**
 * Resolves the leaving members, in request order. Admins remove members of either protocol this
 * way.
 */
export function leavers(
  group: ConsumerGroup,
  leaving: readonly LeavingMember[],
): { readonly left: LeftMember[]; readonly memberIds: readonly string[] } {
  const memberIds = new Set<string>();
  const left = leaving.map(({ memberId, groupInstanceId }) => {
    const found = leaverOf(group, memberId, groupInstanceId);
    const errorCode = typeof found === "number" ? found : ErrorCode.NONE;
    if (typeof found !== "number") memberIds.add(found.memberId);
    return { memberId, groupInstanceId, errorCode };
  });
  return { left, memberIds: [...memberIds] };
}

function leaverOf(
  group: ConsumerGroup,
  memberId: string,
  groupInstanceId: string | null,
): Member | ErrorCode {
  if (memberId === "" && groupInstanceId !== null) {
    // Remove whichever member currently has the instance ID.
    return group.staticMemberOf(groupInstanceId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
  }
  return memberOf(group, memberId, groupInstanceId);
}

function classicMemberOf(
  group: ConsumerGroup,
  args: Args<"heartbeat">,
): ClassicConsumer | ErrorCode {
  const { memberId, groupInstanceId, generationId } = args;
  const member = memberOf(group, memberId, groupInstanceId);
  if (typeof member === "number") return member;
  if (member.classic === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (generationId !== member.memberEpoch) return ErrorCode.ILLEGAL_GENERATION;
  return member as ClassicConsumer;
}

function memberOf(
  group: ConsumerGroup,
  memberId: string,
  groupInstanceId: string | null,
): Member | ErrorCode {
  if (groupInstanceId !== null) {
    const problem = checkStatic(group, memberId, groupInstanceId);
    if (problem !== undefined) return problem.errorCode;
  }
  return group.members.get(memberId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
}
