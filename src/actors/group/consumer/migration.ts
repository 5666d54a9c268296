// Online migration between the two group protocols (KIP-848, "Upgrade" and "Downgrade"). A group
// upgrades when the first consumer protocol member joins, and downgrades when the last one leaves.
// Existing members stay in the group. The old form's tombstones and the new form's records are
// written in one batch.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { ClassicMember } from "../classic/classic-group.ts";
import {
  ClassicGroup,
  CONSUMER_PROTOCOL_TYPE,
  groupRecordOf,
  metadataFor,
  newClassicMember,
} from "../classic/classic-group.ts";
import {
  answerJoin,
  answerSync,
  rebalance,
  restartRebalanceTimer,
  restartSession,
  watchSessions,
} from "../classic/rebalance.ts";
import {
  readAssignment,
  readSubscription,
  withTopicNames,
  writeAssignment,
} from "../embedded-protocol.ts";
import { noJoin } from "../messages.ts";
import { identityOf } from "../rebalance-log.ts";
import { groupMetadataTombstone } from "../records.ts";
import type { GroupState } from "../state.ts";
import { emptyAssignment } from "./assignors.ts";
import type { Refusal } from "./change.ts";
import {
  Change,
  currentRecord,
  groupRecord,
  memberRecord,
  refusal,
  targetEpochRecord,
  targetRecord,
} from "./change.ts";
import type { GroupContext, Member, Owned } from "./consumer-group.ts";
import { ConsumerGroup, newMember } from "./consumer-group.ts";
import { hashOf, subscribedCatalogTopics } from "./subscriptions.ts";

/** Converts the classic group and its members, if any, to a consumer group. */
export function upgrade(g: GroupState, context: GroupContext): Change | Refusal {
  const { classic, groupId } = g;
  const members = classic.state === "Empty" ? [] : consumersOf(g, context);
  if (!Array.isArray(members)) {
    const text = `Cannot upgrade classic group ${groupId} to consumer group because ${members}.`;
    return refusal(ErrorCode.GROUP_ID_NOT_FOUND, text);
  }
  const group = new ConsumerGroup(groupId);
  const change = new Change(group);
  g.switchProtocol(new ClassicGroup(), group);
  change.onRollback(() => {
    g.switchProtocol(classic, undefined);
    watchSessions(g);
  });
  endClassic(g, change);
  if (members.length > 0) writeGroup(change, members, classic.generationId, context);
  return change;
}

/** Asks members with parked requests to rejoin. After a rollback, they rejoin the classic group. */
export function finishUpgrade(g: GroupState, change: Change, classic: ClassicGroup): void {
  endClassicWaits(g, classic, ErrorCode.REBALANCE_IN_PROGRESS);
  change.onRollback(() => restartRebalanceTimer(g, classic));
}

function endClassicWaits(g: GroupState, classic: ClassicGroup, errorCode: ErrorCode): void {
  for (const timer of ["join", "sync"]) g.out.stopTimer(timer);
  for (const member of classic.members.values()) {
    answerJoin(g, member, noJoin(errorCode, member.memberId));
    answerSync(g, member, errorCode);
  }
}

/** Writes a tombstone if the classic group is in the log or may be in a pending write. */
function endClassic(g: GroupState, change: Change): void {
  if (!g.isClassicStored && g.journal.isIdle) return;
  change.writeClassic(groupMetadataTombstone(g.groupId), () => g.markClassicRemoved());
}

/** Returns the converted members, or the reason why the group can't be upgraded. */
function consumersOf(g: GroupState, context: GroupContext): Member[] | string {
  const { classic } = g;
  if (!context.settings.mayUpgrade) return "online upgrade is disabled";
  if (!classic.usesConsumerProtocol) {
    return "the group does not use the consumer embedded protocol";
  }
  if (classic.members.size > context.settings.membersMax) {
    return "the group size exceeds the consumer group maximum size";
  }
  const members: Member[] = [];
  for (const member of classic.members.values()) {
    const consumer = consumerOf(classic, member, context);
    if (consumer === undefined) return "the embedded consumer protocol is malformed";
    members.push(consumer);
  }
  return members;
}

/** The member's last classic assignment becomes both its current and its target assignment. */
function consumerOf(
  { generationId, protocolName }: ClassicGroup,
  member: ClassicMember,
  { topics }: GroupContext,
): Member | undefined {
  // No protocol is selected until the first rebalance completes, so fall back to the member's
  // first.
  const chosen = metadataFor(member, protocolName);
  const metadata = chosen.byteLength > 0 ? chosen : member.protocols[0]?.metadata;
  const subscription = metadata && readSubscription(metadata);
  const assignment = readAssignment(member.assignment);
  if (subscription === undefined || assignment === undefined) return undefined;
  const assigned = new Map<string, ReadonlyMap<number, number>>();
  for (const { topic, partitions } of assignment) {
    const topicId = topics.byName(topic)?.topicId;
    if (topicId === undefined || partitions.length === 0) continue;
    assigned.set(topicId, new Map(partitions.map((partition) => [partition, generationId])));
  }
  return {
    ...newMember(member.memberId),
    instanceId: member.groupInstanceId,
    rackId: subscription.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...new Set(subscription.topics)].sort(),
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    classic: { sessionTimeoutMs: member.sessionTimeoutMs, supportedProtocols: member.protocols },
    memberEpoch: generationId,
    previousMemberEpoch: generationId,
    assigned,
  };
}

function writeGroup(
  change: Change,
  members: readonly Member[],
  epoch: number,
  context: GroupContext,
): void {
  const { group } = change;
  const { topics } = context;
  change.writeAll(members.map(memberRecord));
  change.write(groupRecord(epoch, hashOf(subscribedCatalogTopics(group, topics))));
  for (const { memberId, assigned } of members) {
    change.write(targetRecord(memberId, targetOf(assigned)));
  }
  change.write(targetEpochRecord(epoch, 0));
  change.writeAll(members.map(currentRecord));
  group.armDeadlines(context);
}

function targetOf(owned: Owned): ReadonlyMap<string, readonly number[]> {
  return new Map(
    [...owned].map(([topicId, epochs]) => [topicId, [...epochs.keys()].sort((a, b) => a - b)]),
  );
}

// ------------------------------------------------------------ downgrade

/** Returns true if only classic members are left and the settings allow a downgrade. */
export function mayDowngrade(g: GroupState, group: ConsumerGroup): boolean {
  if (group.members.size === 0 || group.members.size > g.config.membersMax) return false;
  if (!g.config.consumer.mayDowngrade) return false;
  for (const { classic } of group.members.values()) if (classic === null) return false;
  return true;
}

/** Converts the group, as `change` left it, to a classic group and starts a rebalance. */
export function downgrade(g: GroupState, change: Change, context: GroupContext): void {
  const classic = classicOf(change.group, context);
  const [epoch] = change.takeNewEpochs();
  leaveConsumer(g, change, classic);
  const assignments = [...classic.members.values()].map(
    ({ memberId, assignment }) => [memberId, assignment] as const,
  );
  const record = groupRecordOf(g.groupId, classic, new Map(assignments));
  change.writeClassic(record, () => g.markClassicStored());
  for (const member of classic.members.values()) restartSession(g, member);
  rebalance(g, epoch?.cause ?? "member left", identityOf(epoch?.member), null);
}

/** Replaces an empty consumer group with a new classic group. */
export function resetToClassic(g: GroupState, consumer: ConsumerGroup): Change {
  const change = new Change(consumer);
  leaveConsumer(g, change, new ClassicGroup());
  return change;
}

function leaveConsumer(g: GroupState, change: Change, classic: ClassicGroup): void {
  const { group: consumer } = change;
  const before = g.classic;
  change.writeGroupTombstones();
  change.onRollback(() => {
    endClassicWaits(g, classic, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    g.switchProtocol(before, consumer);
  });
  g.switchProtocol(classic, undefined);
}

/** Builds a stable classic group whose assignments are the members' target assignments. */
function classicOf(consumer: ConsumerGroup, context: GroupContext): ClassicGroup {
  const classic = new ClassicGroup();
  for (const member of consumer.members.values()) {
    const { sessionTimeoutMs, supportedProtocols } = member.classic!;
    const description = {
      ...member,
      groupInstanceId: member.instanceId,
      sessionTimeoutMs,
      protocols: supportedProtocols,
    };
    classic.add(newClassicMember(description), CONSUMER_PROTOCOL_TYPE);
  }
  classic.adoptGeneration(consumer.groupEpoch, context.wallMs);
  for (const member of classic.members.values()) {
    const target = consumer.targets.get(member.memberId) ?? emptyAssignment;
    const metadata = metadataFor(member, classic.protocolName);
    classic.assign(member, writeAssignment(metadata, withTopicNames(target, context.topics)));
  }
  return classic;
}
