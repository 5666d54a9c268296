// Request handlers for a consumer group. Each builds a `Change`, stores it, and replies once it's
// durable (see ../../coordinator/pending-changes.ts).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { joinGroup } from "../classic/requests.ts";
import type { AssignedTopic, DescribedConsumerGroup, GroupRequests } from "../messages.ts";
import { identityOf } from "../rebalance-log.ts";
import type { Args, GroupState, Reply } from "../state.ts";
import type { Refusal } from "./change.ts";
import { Change, isRefusal, refusal } from "./change.ts";
import { classicHeartbeat, classicJoin, classicSync, leavers } from "./classic-members.ts";
import type { ConsumerGroup, Owned } from "./consumer-group.ts";
import { JOIN_EPOCH } from "./consumer-group.ts";
import { checkHeartbeat, expireMembers, heartbeat, removeMembers } from "./heartbeat.ts";
import { downgrade, finishUpgrade, mayDowngrade, resetToClassic, upgrade } from "./migration.ts";
import type { HeartbeatResult } from "./heartbeat.ts";
import { assignorOf } from "./reconcile.ts";
import { topicsToMatch } from "./subscriptions.ts";

export function serveHeartbeat(
  g: GroupState,
  args: Args<"consumerHeartbeat">,
  replyTo: Reply<"consumerHeartbeat">,
): void {
  const matched = topicsToAuthorize(g, args);
  if (matched.length > 0) {
    return g.out.reply(replyTo, { refused: ErrorCode.TOPIC_AUTHORIZATION_FAILED, matched });
  }
  const { result, change } = applyHeartbeat(g, args);
  const reply = isRefusal(result) ? refusedHeartbeat(result) : result.reply;
  replyWhenStored<"consumerHeartbeat">(g, change, replyTo, reply);
}

/**
 * A pattern may only match topics that the client can describe (Kafka's `TopicRegexResolver`). Only
 * the front door can check that, so the group returns the matched topics and the front door retries
 * with the result.
 */
function topicsToAuthorize(
  g: GroupState,
  { judged, memberEpoch, subscribedTopicRegex }: Args<"consumerHeartbeat">,
): readonly string[] {
  if (judged === undefined || memberEpoch < JOIN_EPOCH) return [];
  const matched = topicsToMatch(g.consumer, subscribedTopicRegex, g.context());
  const known = new Set(judged.names);
  return matched.every((name) => known.has(name)) ? [] : matched;
}

function refusedHeartbeat(refused: Refusal) {
  return { ...refused, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
}

function applyHeartbeat(
  g: GroupState,
  args: Args<"consumerHeartbeat">,
): { readonly result: HeartbeatResult | Refusal; readonly change?: Change } {
  const context = g.context(args.judged?.hidden);
  const problem = checkHeartbeat(args, context.settings.assignors);
  if (problem !== undefined) return { result: problem };
  const { classic } = g;
  const change = g.consumer ? new Change(g.consumer) : createOrUpgrade(g, args);
  if (isRefusal(change)) return { result: change };
  const result = heartbeat(change, args, context);
  if (isRefusal(result)) {
    change.rollBack(ErrorCode.NONE);
    return { result };
  }
  const isNew = g.classic !== classic;
  if (isNew) finishUpgrade(g, change, classic);
  storeChange(g, change, isNew ? null : result.reply.memberId);
  return { result, change };
}

/** A joining member creates the consumer group, or upgrades a classic one. */
function createOrUpgrade(
  g: GroupState,
  { memberEpoch }: Args<"consumerHeartbeat">,
): Change | Refusal {
  if (memberEpoch === JOIN_EPOCH) return upgrade(g, g.context());
  const isAlive = memberEpoch > JOIN_EPOCH && g.isUnknown;
  const text = isAlive ? `Consumer group ${g.groupId} not found.` : noConsumerGroup(g);
  return refusal(ErrorCode.GROUP_ID_NOT_FOUND, text);
}

function noConsumerGroup(g: GroupState): string {
  return `Group ${g.groupId} ${g.isUnknown ? "not found" : "is not a consumer group"}.`;
}

// ------------------------------------------------------------ classic members
//
// An empty consumer group turns into a classic group as soon as a classic member joins.

export function serveClassicJoin(
  g: GroupState,
  group: ConsumerGroup,
  args: Args<"joinGroup">,
  replyTo: Reply<"joinGroup">,
): void {
  if (group.members.size === 0) {
    const created = resetToClassic(g, group);
    storeChange(g, created, null);
    // The journal rejected the write.
    if (created.isRolledBack) return g.refuse<"joinGroup">(replyTo, created.refusedWith);
    return joinGroup(g, args, replyTo);
  }
  const change = new Change(group);
  const reply = classicJoin(change, args, g.context());
  storeChange(g, change, reply.memberId);
  g.addUnstoredJoin(replyTo);
  g.out.startTimer("store", g.config.offsetsCommitTimeoutMs, "storeDue", { generationId: -1 });
  replyWhenStored<"joinGroup">(g, change, replyTo, reply, () => g.takeUnstoredJoin(replyTo));
}

export function serveClassicSync(
  g: GroupState,
  group: ConsumerGroup,
  args: Args<"syncGroup">,
  replyTo: Reply<"syncGroup">,
): void {
  const reply = classicSync(group, args, g.context());
  g.watchSession(group.deadlineOf(args.memberId));
  replyWhenStored<"syncGroup">(g, undefined, replyTo, reply);
}

export function serveClassicHeartbeat(
  g: GroupState,
  group: ConsumerGroup,
  args: Args<"heartbeat">,
  replyTo: Reply<"heartbeat">,
): void {
  const change = new Change(group);
  const errorCode = classicHeartbeat(change, args, g.context());
  storeChange(g, change, args.memberId);
  replyWhenStored<"heartbeat">(g, change, replyTo, { errorCode });
}

export function serveClassicLeave(
  g: GroupState,
  group: ConsumerGroup,
  { members }: Args<"leaveGroup">,
  replyTo: Reply<"leaveGroup">,
): void {
  const { left, memberIds } = leavers(group, members);
  const change = new Change(group);
  if (memberIds.length > 0) removeMembers(change, memberIds, "member left", g.context());
  storeChange(g, change, null);
  replyWhenStored<"leaveGroup">(g, change, replyTo, { members: left });
}

// ------------------------------------------------------------ ConsumerGroupDescribe

export function serveDescribe(g: GroupState, replyTo: Reply<"describeConsumerGroup">): void {
  if (g.consumer === undefined) {
    const why = noConsumerGroup(g);
    return g.out.reply(replyTo, { refused: ErrorCode.GROUP_ID_NOT_FOUND, why });
  }
  const described = describeConsumerGroup(g.consumer, g.config.consumer.assignors);
  replyWhenStored<"describeConsumerGroup">(g, undefined, replyTo, described);
}

export function describeConsumerGroup(
  group: ConsumerGroup,
  configuredAssignors: readonly string[],
): DescribedConsumerGroup {
  return {
    state: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: assignorOf(group, configuredAssignors),
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      rackId: member.rackId,
      memberEpoch: member.memberEpoch,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: member.subscribedTopicNames,
      subscribedTopicRegex: member.subscribedTopicRegex,
      assigned: listed(member.assigned),
      target: [...(group.targets.get(member.memberId) ?? [])].map(([topicId, partitions]) => ({
        topicId,
        partitions,
      })),
      isClassic: member.classic !== null,
    })),
  };
}

function listed(owned: Owned): AssignedTopic[] {
  return [...owned].map(([topicId, epochs]) => ({
    topicId,
    partitions: [...epochs.keys()].sort((a, b) => a - b),
  }));
}

// ------------------------------------------------------------ storing changes

/**
 * Replies once the change and all earlier ones are durable. This includes errors: a member must not
 * be fenced by a change that may still be rolled back. If `isAwaited` returns false at that point,
 * the request has already been answered.
 */
function replyWhenStored<K extends keyof GroupRequests>(
  g: GroupState,
  change: Change | undefined,
  replyTo: Reply<K>,
  reply: GroupRequests[K]["reply"],
  isAwaited: () => boolean = () => true,
): void {
  g.changes.whenStored((errorCode) => {
    if (!isAwaited()) return;
    if (errorCode !== ErrorCode.NONE) g.refuse<K>(replyTo, errorCode);
    else if (change?.isRolledBack) g.refuse<K>(replyTo, change.refusedWith);
    else g.out.reply(replyTo, reply);
  });
}

/**
 * Stores the change, and sets the session timer for one member, or for all if `memberId` is null.
 */
function storeChange(g: GroupState, change: Change, memberId: string | null): void {
  const { group } = change;
  if (change.hasRemovedMember && mayDowngrade(g, group)) downgrade(g, change, g.context());
  g.watchSession(memberId === null ? group.nextDeadlineMs() : group.deadlineOf(memberId));
  if (change.isEmpty) return;
  const members = group.members.size;
  g.changes.store(change, (errorCode) => {
    if (errorCode !== ErrorCode.NONE) {
      const { groupId } = g;
      return g.out.log("warn", "cannot write the change of a group to __consumer_offsets", {
        groupId,
        errorCode,
      });
    }
    for (const { groupEpoch, cause, member } of change.takeNewEpochs()) {
      const start = { generationId: groupEpoch - 1, cause, reason: null, members };
      g.rebalanceLog.started(start, identityOf(member));
    }
  });
}

/** Removes the members that missed a deadline. */
export function expireConsumers(g: GroupState, group: ConsumerGroup): void {
  const change = expireMembers(group, g.context());
  if (change === undefined) g.watchSession(group.nextDeadlineMs());
  else storeChange(g, change, null);
}
