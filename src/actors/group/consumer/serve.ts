// The consumer protocol as the group actor serves it: the machine beside it decides, and what it has
// decided is answered when it is in the log (../../coordinator/pending-changes.ts).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { watchSession } from "../classic/sessions.ts";
import { isUnknown } from "../offsets/commit.ts";
import { noteRebalance } from "../rebalances.ts";
import type { GroupRequests } from "../messages.ts";
import type { Args, GroupState, Reply } from "../state.ts";
import { refuse } from "../state.ts";
import { Change } from "./change.ts";
import { downgrade, mayDowngrade, upgrade, upgraded } from "./change-over.ts";
import { checkHeartbeat } from "./check-heartbeat.ts";
import type { ConsumerGroup } from "./consumer-group.ts";
import { JOIN_EPOCH } from "./consumer-group.ts";
import { armDeadlines, deadlineOf, nextDeadlineMs } from "./deadlines.ts";
import { describeConsumerGroup } from "./describe.ts";
import type { HeartbeatResult } from "./heartbeat-args.ts";
import { heartbeat } from "./heartbeat.ts";
import { expireMembers } from "./leave.ts";
import { isRefusal } from "./member-of-heartbeat.ts";
import type { Refusal } from "./refusal.ts";
import { refusal } from "./refusal.ts";
import { groupContextOf } from "./group-context.ts";
import { topicsToMatch } from "./resolve-patterns.ts";
import { requestMetadataRefresh } from "./subscription.ts";

export function serveHeartbeat(
  g: GroupState,
  args: Args<"consumerHeartbeat">,
  replyTo: Reply<"consumerHeartbeat">,
): void {
  const matched = unjudgedTopics(g, args);
  if (matched.length > 0) {
    return g.out.reply(replyTo, { refused: ErrorCode.TOPIC_AUTHORIZATION_FAILED, matched });
  }
  const { result, change } = carryOut(g, args);
  const reply = isRefusal(result) ? refusedHeartbeat(result) : result.reply;
  answerSettled<"consumerHeartbeat">(g, change, replyTo, reply);
}

/**
 * A pattern matches what its client may see (`TopicRegexResolver` of Kafka). The front door knows that: it is told what
 * is matched, and asks again.
 */
function unjudgedTopics(
  g: GroupState,
  { judged, memberEpoch, subscribedTopicRegex }: Args<"consumerHeartbeat">,
): readonly string[] {
  if (judged === undefined || memberEpoch < JOIN_EPOCH) return [];
  const matched = topicsToMatch(g.consumer, subscribedTopicRegex, groupContextOf(g));
  const known = new Set(judged.names);
  return matched.every((name) => known.has(name)) ? [] : matched;
}

/**
 * Answers when the change, and all before it, is durable. Also who is fenced, or unknown, by a change
 * that is not must not hear of it before. `isAwaited`: asked then; false: it has been answered.
 */
export function answerSettled<K extends keyof GroupRequests>(
  g: GroupState,
  change: Change | undefined,
  replyTo: Reply<K>,
  reply: GroupRequests[K]["reply"],
  isAwaited: () => boolean = () => true,
): void {
  g.changes.whenStored((errorCode) => {
    if (!isAwaited()) return;
    if (errorCode !== ErrorCode.NONE) refuse<K>(g, replyTo, errorCode);
    else if (change?.isTakenBack) refuse<K>(g, replyTo, change.refusedWith);
    else g.out.reply(replyTo, reply);
  });
}

function refusedHeartbeat(refused: Refusal) {
  return { ...refused, memberId: null, memberEpoch: 0, heartbeatIntervalMs: 0, assignment: null };
}

function carryOut(
  g: GroupState,
  args: Args<"consumerHeartbeat">,
): { readonly result: HeartbeatResult | Refusal; readonly change?: Change } {
  const context = groupContextOf(g, args.judged?.hidden);
  const problem = checkHeartbeat(args, context.settings.assignors);
  if (problem !== undefined) return { result: problem };
  const { classic } = g;
  const change = g.consumer ? new Change(g.consumer) : begin(g, args);
  if (isRefusal(change)) return { result: change };
  const result = heartbeat(change, args, context);
  if (isRefusal(result)) {
    change.takeBack(ErrorCode.NONE);
    return { result };
  }
  const isNew = g.classic !== classic;
  if (isNew) upgraded(g, change, classic);
  settleChange(g, change, isNew ? null : result.reply.memberId);
  return { result, change };
}

/** A group that is not there, or is a classic one, begins with the first member that joins. */
function begin(g: GroupState, { memberEpoch }: Args<"consumerHeartbeat">): Change | Refusal {
  if (memberEpoch === JOIN_EPOCH) return upgrade(g, groupContextOf(g));
  const isAlive = memberEpoch > JOIN_EPOCH && isUnknown(g);
  const text = isAlive ? `Consumer group ${g.groupId} not found.` : noConsumerGroup(g);
  return refusal(ErrorCode.GROUP_ID_NOT_FOUND, text);
}

function noConsumerGroup(g: GroupState): string {
  return `Group ${g.groupId} ${isUnknown(g) ? "not found" : "is not a consumer group"}.`;
}

/** Sends a change on its way, and looks after deadlines: of the one member, or of all. */
export function settleChange(g: GroupState, change: Change, memberId: string | null): void {
  const { group, newEpochs } = change;
  if (change.hasRemoved && mayDowngrade(g, group)) downgrade(g, change, groupContextOf(g));
  watchSession(g, memberId === null ? nextDeadlineMs(group) : deadlineOf(group, memberId));
  if (change.records.length === 0) return;
  const members = group.members.size;
  g.changes.store(change, (errorCode) => {
    if (errorCode !== ErrorCode.NONE) {
      const { groupId } = g;
      return g.out.log("warn", "cannot write the change of a group to __consumer_offsets", {
        groupId,
        errorCode,
      });
    }
    for (const { groupEpoch, cause, member } of newEpochs) {
      const what = { generationId: groupEpoch - 1, cause, reason: null, members };
      noteRebalance(g, what, member && { ...member, groupInstanceId: member.instanceId });
    }
  });
}

export function serveDescribe(g: GroupState, replyTo: Reply<"describeConsumerGroup">): void {
  if (g.consumer === undefined) {
    const why = noConsumerGroup(g);
    return g.out.reply(replyTo, { refused: ErrorCode.GROUP_ID_NOT_FOUND, why });
  }
  const described = describeConsumerGroup(g.consumer, g.config.consumer.assignors);
  answerSettled<"describeConsumerGroup">(g, undefined, replyTo, described);
}

/** Changes were taken back, and with them deadlines and what was known of topics. */
export function goOnAfterTakeBack(g: GroupState): void {
  if (g.consumer === undefined) return;
  requestMetadataRefresh(g.consumer);
  armDeadlines(g.consumer, groupContextOf(g));
  // Whoever is back may be gone, and nobody else there whose heartbeats would have the others looked at.
  watchSession(g, nextDeadlineMs(g.consumer));
}

/** Members whose time is up are out. */
export function expireConsumers(g: GroupState, group: ConsumerGroup): void {
  g.sessionsDueMs = Infinity;
  const change = expireMembers(group, groupContextOf(g));
  if (change === undefined) watchSession(g, nextDeadlineMs(group));
  else settleChange(g, change, null);
}
