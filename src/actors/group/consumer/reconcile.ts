// Reconciliation in a consumer group (KIP-848). Each heartbeat, and each JoinGroup of a classic
// member, goes through `advance`:
//
//   1. Create or update the member, and bump the group epoch if its subscription changed.
//   2. Compute a new target assignment if the group epoch is ahead of it.
//   3. Move the member one step toward its target.

import type { ConsumerHeartbeatArgs } from "../messages.ts";
import type { Assignment } from "./assignors.ts";
import { assignors, assignUniform, compareText, emptyAssignment } from "./assignors.ts";
import type { Change, EpochReason } from "./change.ts";
import {
  currentRecord,
  memberRecord,
  memberTombstones,
  targetEpochRecord,
  targetRecord,
} from "./change.ts";
import type { ConsumerGroup, GroupContext, Member, Owned } from "./consumer-group.ts";
import { isReconciled, MemberState, nothingOwned } from "./consumer-group.ts";
import {
  bumpEpochIfNeeded,
  refreshPatterns,
  subscribedCatalogTopics,
  switchPattern,
  topicIdsOf,
} from "./subscriptions.ts";

export type ListedPartitions = NonNullable<ConsumerHeartbeatArgs["topicPartitions"]>;

type Advance = {
  /** The member before this request, or a new one. */
  readonly member: Member;
  /** The static member that it replaces. */
  readonly replaces?: Member;
  /** The member as the request describes it. The same object as `member` if nothing changed. */
  readonly described: Member;
  /** Partitions that the member reports as owned, or null if the request has none. */
  readonly owned: ListedPartitions | null;
};

/** Returns the updated member. */
export function advance(
  change: Change,
  { member, replaces, described, owned }: Advance,
  context: GroupContext,
): Member {
  if (replaces !== undefined) {
    replaceMember(change, replaces, member);
    if (replaces.classic === null) change.markMemberRemoved();
  }
  const reason = writeMember(change, member, described, context);
  bumpEpochIfNeeded(change, reason, context);
  updateTarget(change, context);
  const after = writeStep(change, member.memberId, owned, reason !== undefined, context);
  change.group.extendSession(after, context);
  return after;
}

/**
 * A restarted static member inherits the old member's target and partitions, and starts at epoch 0
 * (`GroupMetadataManager.replaceMember`).
 */
function replaceMember(change: Change, old: Member, next: Member): void {
  const target = change.group.targets.get(old.memberId) ?? new Map();
  change.writeAll(memberTombstones(old.memberId));
  change.write(memberRecord(next));
  change.write(targetRecord(next.memberId, target));
  change.write(currentRecord(next));
  change.group.clearDeadlines(old.memberId);
}

/** Writes the member's changed metadata. Returns a reason if the group needs a new epoch. */
function writeMember(
  change: Change,
  before: Member,
  described: Member,
  context: GroupContext,
): EpochReason | undefined {
  const { group } = change;
  const { memberId } = before;
  const isNew = !group.members.has(memberId);
  if (isNew || described !== before) change.write(memberRecord(described));
  const isPatternNew = described.subscribedTopicRegex !== before.subscribedTopicRegex;
  if (isPatternNew) {
    switchPattern(change, before.subscribedTopicRegex, described.subscribedTopicRegex, context);
  }
  // For a classic member, we don't know which topics the client is authorized to describe.
  const isRefreshed = described.classic === null && refreshPatterns(change, context);
  if (isNew && (isPatternNew || !hasSameNames(before, described))) {
    return { cause: "member joined", member: described };
  }
  if (isPatternNew || !hasSameNames(before, described)) {
    return { cause: "subscription changed", member: described };
  }
  return isRefreshed ? { cause: "topics changed", member: undefined } : undefined;
}

/** Reconciles the member and writes its assignment if that changed. */
function writeStep(
  change: Change,
  memberId: string,
  owned: ListedPartitions | null,
  hasSubscriptionChanged: boolean,
  context: GroupContext,
): Member {
  const { group } = change;
  const member = group.members.get(memberId)!;
  // While the target assignment is delayed, the member may own topics that it no longer subscribes
  // to.
  const enforcesSubscription = hasSubscriptionChanged || group.groupEpoch > group.assignmentEpoch;
  if (!enforcesSubscription && isReconciled(member, group.assignmentEpoch)) return member;
  const subscribedTopicIds = topicIdsOf(group.subscribedTopics(member), context.topics);
  const next = reconcile({ group, member, owned, subscribedTopicIds, enforcesSubscription });
  if (next === member || isSameStep(member, next)) return member;
  change.write(currentRecord(next));
  const after = group.members.get(memberId)!;
  group.watchRevocation(after, context);
  return after;
}

/** Returns true if the step changed nothing, for example because the member is still waiting. */
function isSameStep(a: Member, b: Member): boolean {
  return (
    a.state === b.state &&
    a.memberEpoch === b.memberEpoch &&
    a.previousMemberEpoch === b.previousMemberEpoch &&
    hasSamePartitions(a.assigned, b.assigned) &&
    hasSamePartitions(a.pendingRevocation, b.pendingRevocation)
  );
}

export function hasSamePartitions(a: Owned, b: Owned): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, epochs] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== epochs.size) return false;
    for (const partition of epochs.keys()) if (!others.has(partition)) return false;
  }
  return true;
}

export function hasSameNames(a: Member, b: Member): boolean {
  const [names, others] = [a.subscribedTopicNames, b.subscribedTopicNames];
  if (names === others) return true;
  return names.length === others.length && names.every((name, i) => name === others[i]);
}

// ------------------------------------------------------------ the target assignment
//
// The partitions that each member should own in the latest group epoch (`TargetAssignmentBuilder`).

/** Returns the assignor that most members request, or the first configured one. */
export function assignorOf(group: ConsumerGroup, configured: readonly string[]): string {
  const votes = new Map<string, number>();
  for (const { serverAssignor } of group.members.values()) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1);
  }
  let [preferred = "", most] = [configured[0], 0];
  for (const [name, count] of [...votes].sort(([a], [b]) => compareText(a, b))) {
    if (count > most) [preferred, most] = [name, count];
  }
  return preferred;
}

/**
 * Computes the target assignment for the current group epoch, at most once per assignment interval.
 * Many members that join at once then cause only one computation.
 */
export function updateTarget(change: Change, context: GroupContext): void {
  const { group } = change;
  if (group.groupEpoch <= group.assignmentEpoch) return;
  if (context.wallMs < nextAssignmentMs(group, context)) return;
  const targets = computeTargets(group, context);
  for (const [memberId, target] of targets) {
    const old = group.targets.get(memberId);
    if (old === undefined || !isSame(old, target)) change.write(targetRecord(memberId, target));
  }
  change.write(targetEpochRecord(group.groupEpoch, context.wallMs));
}

/** Returns the earliest wall-clock time for the next computation. */
function nextAssignmentMs(group: ConsumerGroup, { settings, wallMs }: GroupContext): number {
  if (group.assignmentTimestampMs === 0 || settings.assignmentIntervalMs === 0) return 0;
  // If the clock was set back, don't make the group wait for it to catch up.
  if (group.assignmentTimestampMs > wallMs) return 0;
  return group.assignmentTimestampMs + settings.assignmentIntervalMs;
}

function computeTargets(
  group: ConsumerGroup,
  { settings, topics }: GroupContext,
): ReadonlyMap<string, Assignment> {
  const assign = assignors.get(assignorOf(group, settings.assignors)) ?? assignUniform;
  const partitionCounts = new Map(
    subscribedCatalogTopics(group, topics).map((topic) => [topic.topicId, topic.partitionCount]),
  );
  // Members with the same subscription share one set, so the assignors can compare by identity.
  const topicIds = new Map<string, ReadonlySet<string>>();
  const members = [...group.members.values()].map((member) => {
    const names = group.subscribedTopics(member);
    const key = names.join(",");
    const subscribed = topicIds.get(key) ?? topicIdsOf(names, topics);
    topicIds.set(key, subscribed);
    const { memberId, instanceId } = member;
    const assigned = group.targets.get(memberId) ?? emptyAssignment;
    return { memberId, instanceId, topicIds: subscribed, assigned };
  });
  return assign({ members, partitionCounts });
}

function isSame(a: Assignment, b: Assignment): boolean {
  if (a === b) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.length !== partitions.length) return false;
    if (!partitions.every((partition, i) => partition === others[i])) return false;
  }
  return true;
}

// ------------------------------------------------------------ one reconciliation step
//
// Revocation comes before assignment (`CurrentAssignmentBuilder`). A member stays in its epoch and
// gets no new partitions until it confirms the revocation. A partition moves only once it has no
// owner.
//
//   STABLE                  at its target, or about to start on a newer one
//   UNREVOKED_PARTITIONS    was asked to revoke partitions and hasn't confirmed yet
//   UNRELEASED_PARTITIONS   in the target epoch, waiting for other members to revoke

type ReconcileInput = {
  readonly group: ConsumerGroup;
  readonly member: Member;
  /** Partitions that the member reports as owned, or null if the request has none. */
  readonly owned: ListedPartitions | null;
  readonly subscribedTopicIds: ReadonlySet<string>;
  /** Revoke unsubscribed topics now, because the target may be older than the subscription. */
  readonly enforcesSubscription: boolean;
};

/** Returns the same object if there's nothing to do. */
function reconcile(input: ReconcileInput): Member {
  const { group, member } = input;
  switch (member.state) {
    case MemberState.STABLE:
      if (member.memberEpoch !== group.assignmentEpoch) return step(input);
      return input.enforcesSubscription ? dropUnsubscribed(input) : member;
    case MemberState.UNREVOKED_PARTITIONS:
    // A newer version wrote a state that we don't know. Its pending revocations still apply.
    case MemberState.UNKNOWN:
      if (!stillOwns(input.owned, member.pendingRevocation)) return step(input);
      return input.enforcesSubscription ? dropUnsubscribed(input) : member;
    case MemberState.UNRELEASED_PARTITIONS:
      return step(input);
  }
}

function step(input: ReconcileInput): Member {
  const { group, member } = input;
  const target = group.targets.get(member.memberId) ?? emptyAssignment;
  const wanted = new Map<string, ReadonlySet<number>>();
  for (const [topicId, partitions] of target) {
    if (input.subscribedTopicIds.has(topicId)) wanted.set(topicId, new Set(partitions));
  }
  const kept = filterOwned(
    member.assigned,
    (topicId, partition) => wanted.get(topicId)?.has(partition) ?? false,
  );
  const toRevoke = filterOwned(
    member.assigned,
    (topicId, partition) => !(kept.get(topicId)?.has(partition) ?? false),
  );
  if (toRevoke.size > 0 && stillOwns(input.owned, toRevoke)) {
    return {
      ...member,
      state: MemberState.UNREVOKED_PARTITIONS,
      previousMemberEpoch: member.memberEpoch,
      assigned: kept,
      pendingRevocation: toRevoke,
    };
  }
  const { assigned, isWaiting } = takeFree(input, wanted, kept);
  return {
    ...member,
    state: isWaiting ? MemberState.UNRELEASED_PARTITIONS : MemberState.STABLE,
    previousMemberEpoch: member.memberEpoch,
    memberEpoch: group.assignmentEpoch,
    assigned,
    pendingRevocation: nothingOwned,
  };
}

/** Adds all target partitions that no other member owns. */
function takeFree(
  { group, member }: ReconcileInput,
  wanted: ReadonlyMap<string, ReadonlySet<number>>,
  kept: Owned,
): { readonly assigned: Owned; readonly isWaiting: boolean } {
  const assigned = new Map<string, ReadonlyMap<number, number>>(kept);
  let isWaiting = false;
  for (const [topicId, partitions] of wanted) {
    const epochs = new Map(kept.get(topicId));
    for (const partition of partitions) {
      if (epochs.has(partition)) continue;
      const owner = group.ownerOf(topicId, partition);
      // The member may get back a partition that it has just revoked.
      if (owner === undefined || owner === member.memberId) {
        epochs.set(partition, group.assignmentEpoch);
      } else {
        isWaiting = true;
      }
    }
    if (epochs.size > 0) assigned.set(topicId, epochs);
  }
  return { assigned, isWaiting };
}

/** Revokes the topics that the member no longer subscribes to, without changing its epoch. */
function dropUnsubscribed({ member, owned, subscribedTopicIds }: ReconcileInput): Member {
  const assigned = filterOwned(member.assigned, (topicId) => subscribedTopicIds.has(topicId));
  const dropped = filterOwned(member.assigned, (topicId) => !subscribedTopicIds.has(topicId));
  if (dropped.size === 0) return member;
  const pendingRevocation = union(member.pendingRevocation, dropped);
  const previousMemberEpoch = member.memberEpoch;
  if (!stillOwns(owned, pendingRevocation)) return { ...member, previousMemberEpoch, assigned };
  const state = MemberState.UNREVOKED_PARTITIONS;
  return { ...member, state, previousMemberEpoch, assigned, pendingRevocation };
}

/** A member that doesn't report its partitions is assumed to still own them. */
function stillOwns(owned: ListedPartitions | null, pending: Owned): boolean {
  if (owned === null) return true;
  return owned.some(({ topicId, partitions }) => {
    const epochs = pending.get(topicId);
    return epochs !== undefined && partitions.some((partition) => epochs.has(partition));
  });
}

function filterOwned(owned: Owned, keeps: (topicId: string, partition: number) => boolean): Owned {
  const kept = new Map<string, ReadonlyMap<number, number>>();
  for (const [topicId, epochs] of owned) {
    const left = [...epochs].filter(([partition]) => keeps(topicId, partition));
    if (left.length === epochs.size) kept.set(topicId, epochs);
    else if (left.length > 0) kept.set(topicId, new Map(left));
  }
  return kept;
}

function union(a: Owned, b: Owned): Owned {
  const all = new Map<string, ReadonlyMap<number, number>>(a);
  for (const [topicId, epochs] of b) {
    all.set(topicId, new Map([...(a.get(topicId) ?? []), ...epochs]));
  }
  return all;
}
