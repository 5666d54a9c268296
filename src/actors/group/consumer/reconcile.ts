// What a heartbeat comes to.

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

// What a member says of itself, by a heartbeat or by a join of the classic protocol, and what follows:
//
//   1. the member is made or changed, and with its subscription the group's epoch;
//   2. the target assignment is brought up to the group's epoch;
//   3. the member is taken one step towards its target.

type Advance = {
  /** As it was; or a new one. */
  readonly member: Member;
  /** The static member whose place it takes. */
  readonly replaces?: Member;
  /** As it says it is; the same object if that is nothing new. */
  readonly described: Member;
  /** What it says it owns; null: it does not say. */
  readonly owned: ListedPartitions | null;
};

/** The member after its step. */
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
 * A static member comes back as another process: it has the old one's target and partitions, and
 * begins at the first epoch (`GroupMetadataManager.replaceMember`).
 */
function replaceMember(change: Change, old: Member, next: Member): void {
  const target = change.group.targets.get(old.memberId) ?? new Map();
  change.writeAll(memberTombstones(old.memberId));
  change.write(memberRecord(next));
  change.write(targetRecord(next.memberId, target));
  change.write(currentRecord(next));
  change.group.clearDeadlines(old.memberId);
}

/** Writes what is new of the member; why the group needs a new epoch, if it does. */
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
  // Of who joins by the classic protocol it is not known which topics it may see.
  const isRefreshed = described.classic === null && refreshPatterns(change, context);
  if (isNew && (isPatternNew || !hasSameNames(before, described))) {
    return { cause: "member joined", member: described };
  }
  if (isPatternNew || !hasSameNames(before, described)) {
    return { cause: "subscription changed", member: described };
  }
  return isRefreshed ? { cause: "topics changed", member: undefined } : undefined;
}

/** Reconciles the member; whatever has changed of its assignment is written. */
function writeStep(
  change: Change,
  memberId: string,
  owned: ListedPartitions | null,
  hasSubscriptionChanged: boolean,
  context: GroupContext,
): Member {
  const { group } = change;
  const member = group.members.get(memberId)!;
  // A target that has to wait is older than the subscription, and so may what is owned be.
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

/** A step that leads nowhere: it waits for the same partitions as before. */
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

// The target assignment: what each member is meant to own in the group's newest epoch, by a
// server-side assignor (KIP-848, `TargetAssignmentBuilder`).

/** The assignor that most members ask for; the configured one where nobody asks. */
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
 * Brings the target up to the group's epoch; not before the interval since the last one is over, so
 * that many members that come at once cause one assignment and not as many as they are.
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

/** By the wall clock. */
function nextAssignmentMs(group: ConsumerGroup, { settings, wallMs }: GroupContext): number {
  if (group.assignmentTimestampMs === 0 || settings.assignmentIntervalMs === 0) return 0;
  // A clock that has been set back would keep everybody waiting for as long as that.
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
  // Members with the same subscription share one set, which the assignors notice.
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

// One step of a member from what it owns towards what it is meant to own (KIP-848,
// `CurrentAssignmentBuilder`). Revocation comes before assignment: a member that has to give
// something up stays in its epoch until it has said that it did, and gets nothing before; a
// partition goes to its next owner only when nobody has it.
//
//   STABLE                  at the target, or on its way to a newer one
//   UNREVOKED_PARTITIONS    has been told to give partitions up -> the next step once it has
//   UNRELEASED_PARTITIONS   waits in the target's epoch for what others have not given up

type ReconcileInput = {
  readonly group: ConsumerGroup;
  readonly member: Member;
  /** What the member says it owns; null: it did not say. */
  readonly owned: ListedPartitions | null;
  /** The topics it subscribes to now. */
  readonly subscribedTopicIds: ReadonlySet<string>;
  /** The target may be older than the subscription: what is no longer subscribed to must go now. */
  readonly enforcesSubscription: boolean;
};

/** The member itself when there is nothing to do. */
export function reconcile(input: ReconcileInput): Member {
  const { group, member } = input;
  switch (member.state) {
    case MemberState.STABLE:
      if (member.memberEpoch !== group.assignmentEpoch) return step(input);
      return input.enforcesSubscription ? dropUnsubscribed(input) : member;
    case MemberState.UNREVOKED_PARTITIONS:
    // Somebody newer has written a state that means nothing here; what waits to be given up does.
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

/** What it has, and all of the target that nobody else has. */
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
      // Its own is what it has just given up, and may have again.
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

/** Within its epoch: only what it has lost by its own subscription goes. */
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

/** Who does not say what it owns may own all of it. */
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
