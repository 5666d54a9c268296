// The state of a consumer group (KIP-848).
//
// Durable state changes only through `applyRecord`, both for new records and for those replayed
// from the log, so a loaded group is identical to the one that was stored. Deadlines aren't stored.
// Members get new ones when the group is loaded (`GroupMetadataManager.onLoaded`).

import type { ConsumerGroupMemberMetadataValue } from "../../../../protocol/src/kafka/records/group/05-consumer-group-member-metadata.ts";
import type { ConsumerGroupCurrentMemberAssignmentValue } from "../../../../protocol/src/kafka/records/group/08-consumer-group-current-member-assignment.ts";
import type { ConsumerGroupSettings } from "../../../config/group-config.ts";
import type { TopicCatalog } from "../messages.ts";
import type { Assignment } from "./assignors.ts";
import type { ConsumerGroupRecord } from "./records.ts";

/** Kafka's `MemberState`, with the numbers used in records. */
export const MemberState = {
  STABLE: 0,
  UNREVOKED_PARTITIONS: 1,
  UNRELEASED_PARTITIONS: 2,
  UNKNOWN: 127,
} as const;
export type MemberState = (typeof MemberState)[keyof typeof MemberState];

/** Epoch of a group that has no group record yet. */
const FIRST_EPOCH = 1;

/** Special member epochs in heartbeat requests. */
export const JOIN_EPOCH = 0;
export const LEAVE_EPOCH = -1;
/** A static member is leaving temporarily. */
export const STATIC_LEAVE_EPOCH = -2;

/**
 * Topic ID -> partition -> the member epoch at which it was assigned. Inner maps are never empty.
 */
export type Owned = ReadonlyMap<string, ReadonlyMap<number, number>>;

export const nothingOwned: Owned = new Map();

/** Immutable. An update replaces the member in the group. */
export type Member = {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  /** Empty if the member has no pattern. */
  readonly subscribedTopicRegex: string;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  /** Set if the member uses the classic protocol. */
  readonly classic: ConsumerGroupMemberMetadataValue["classicMemberMetadata"];
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: MemberState;
  readonly assigned: Owned;
  /** Partitions that the member was asked to revoke and hasn't confirmed yet. */
  readonly pendingRevocation: Owned;
};

/** The topics that a pattern matched when it was last resolved, sorted. */
export type ResolvedPattern = {
  readonly topics: readonly string[];
  /** Version of the topic catalog at that time. */
  readonly version: number;
  readonly timestampMs: number;
};

type RebalanceDeadline = { readonly dueMs: number; readonly memberEpoch: number };

export function newMember(memberId: string): Member {
  return {
    memberId,
    instanceId: null,
    rackId: null,
    clientId: "",
    clientHost: "",
    subscribedTopicNames: [],
    subscribedTopicRegex: "",
    rebalanceTimeoutMs: -1,
    serverAssignor: null,
    classic: null,
    memberEpoch: 0,
    previousMemberEpoch: -1,
    state: MemberState.STABLE,
    assigned: nothingOwned,
    pendingRevocation: nothingOwned,
  };
}

export function isReconciled(member: Member, assignmentEpoch: number): boolean {
  return member.state === MemberState.STABLE && member.memberEpoch === assignmentEpoch;
}

/** State names as clients see them. */
type ConsumerGroupState = "Empty" | "Assigning" | "Reconciling" | "Stable";

export type Undo = () => void;

const nothing: Undo = () => {};

type Overdue = { readonly expired: readonly string[]; readonly unrevoked: readonly string[] };

export type GroupContext = {
  readonly settings: ConsumerGroupSettings;
  readonly topics: TopicCatalog;
  /** Topics that the client isn't authorized to describe. */
  readonly hidden: readonly string[];
  /** Monotonic time, for deadlines. */
  readonly nowMs: number;
  /** Wall-clock time, for records. */
  readonly wallMs: number;
  readonly newMemberId: () => string;
};

export class ConsumerGroup {
  readonly groupId: string;
  #groupEpoch = FIRST_EPOCH;
  #metadataHash = 0n;
  #assignmentEpoch = FIRST_EPOCH;
  /** When the target assignment was last computed, or 0 if never. */
  #assignmentTimestampMs = 0;
  readonly #members = new Map<string, Member>();
  /** Instance ID -> member ID. */
  readonly #staticMembers = new Map<string, string>();
  /** Member ID -> target assignment. */
  readonly #targets = new Map<string, Assignment>();
  readonly #patterns = new Map<string, ResolvedPattern>();
  /** Topic ID -> partition -> member ID, for partitions that are assigned or pending revocation. */
  readonly #owners = new Map<string, Map<number, string>>();

  // The remaining fields aren't stored in the log.

  /** When to compare the subscribed topics with the catalog again. */
  #metadataRefreshDueMs = 0;
  /** Member ID -> deadline for its next heartbeat. */
  readonly #sessionDeadlines = new Map<string, number>();
  /** Member ID -> deadline for revoking partitions, or for a classic member's next join or sync. */
  readonly #rebalanceDeadlines = new Map<string, RebalanceDeadline>();

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  get groupEpoch(): number {
    return this.#groupEpoch;
  }

  get metadataHash(): bigint {
    return this.#metadataHash;
  }

  get assignmentEpoch(): number {
    return this.#assignmentEpoch;
  }

  get assignmentTimestampMs(): number {
    return this.#assignmentTimestampMs;
  }

  get members(): ReadonlyMap<string, Member> {
    return this.#members;
  }

  get targets(): ReadonlyMap<string, Assignment> {
    return this.#targets;
  }

  get patterns(): ReadonlyMap<string, ResolvedPattern> {
    return this.#patterns;
  }

  get state(): ConsumerGroupState {
    if (this.#members.size === 0) return "Empty";
    if (this.#groupEpoch > this.#assignmentEpoch) return "Assigning";
    for (const member of this.#members.values()) {
      if (!isReconciled(member, this.#assignmentEpoch)) return "Reconciling";
    }
    return "Stable";
  }

  staticMemberOf(instanceId: string): Member | undefined {
    const memberId = this.#staticMembers.get(instanceId);
    return memberId === undefined ? undefined : this.#members.get(memberId);
  }

  ownerOf(topicId: string, partition: number): string | undefined {
    return this.#owners.get(topicId)?.get(partition);
  }

  /** Returns the member's topics, by name and by pattern. An unresolved pattern matches nothing. */
  subscribedTopics(member: Member): readonly string[] {
    const matched = this.#patterns.get(member.subscribedTopicRegex)?.topics ?? [];
    if (matched.length === 0) return member.subscribedTopicNames;
    if (member.subscribedTopicNames.length === 0) return matched;
    return [...new Set([...member.subscribedTopicNames, ...matched])];
  }

  /** Includes topics that don't exist. Scans all members, so call it once, outside of loops. */
  allSubscribedTopics(): ReadonlySet<string> {
    const names = new Set<string>();
    for (const member of this.#members.values()) {
      for (const name of this.subscribedTopics(member)) names.add(name);
    }
    return names;
  }

  isPatternUsed(pattern: string): boolean {
    for (const member of this.#members.values()) {
      if (member.subscribedTopicRegex === pattern) return true;
    }
    return false;
  }

  // ------------------------------------------------------------ applying records

  applyRecord(record: ConsumerGroupRecord): Undo {
    switch (record.kind) {
      case "group": {
        const groupEpoch = this.#groupEpoch;
        const metadataHash = this.#metadataHash;
        this.#groupEpoch = record.value?.epoch ?? FIRST_EPOCH;
        this.#metadataHash = record.value?.metadataHash ?? 0n;
        return () => {
          this.#groupEpoch = groupEpoch;
          this.#metadataHash = metadataHash;
        };
      }
      case "targetEpoch": {
        const assignmentEpoch = this.#assignmentEpoch;
        const assignmentTimestampMs = this.#assignmentTimestampMs;
        this.#assignmentEpoch = record.value?.assignmentEpoch ?? FIRST_EPOCH;
        this.#assignmentTimestampMs = record.value?.assignmentTimestamp ?? 0;
        return () => {
          this.#assignmentEpoch = assignmentEpoch;
          this.#assignmentTimestampMs = assignmentTimestampMs;
        };
      }
      case "member":
        if (record.value === null) return this.#removeMember(record.memberId);
        return this.#replaceMember(withMetadata(this.#memberOf(record.memberId), record.value));
      case "current":
        return record.value === null
          ? this.#clearAssignment(record.memberId)
          : this.#replaceMember(withAssignment(this.#memberOf(record.memberId), record.value));
      case "target": {
        const target =
          record.value === null ? undefined : assignmentOf(record.value.topicPartitions);
        return put<Assignment>(this.#targets, record.memberId, target);
      }
      case "pattern": {
        const { value } = record;
        const resolved =
          value === null
            ? undefined
            : { topics: value.topics, version: value.version, timestampMs: value.timestamp };
        return put<ResolvedPattern>(this.#patterns, record.pattern, resolved);
      }
      case "partitions":
        return nothing;
    }
  }

  /**
   * Compaction can reorder a member's records, so any of them may create the member
   * (`ConsumerGroup.getOrMaybeCreatePersistedMember`).
   */
  #memberOf(memberId: string): Member {
    return this.#members.get(memberId) ?? newMember(memberId);
  }

  #replaceMember(next: Member): Undo {
    const old = this.#members.get(next.memberId);
    this.#swapMember(next.memberId, old, next);
    return () => this.#swapMember(next.memberId, next, old);
  }

  #removeMember(memberId: string): Undo {
    const old = this.#members.get(memberId);
    if (old === undefined) return nothing;
    this.#swapMember(memberId, old, undefined);
    return () => this.#swapMember(memberId, undefined, old);
  }

  /** Takes away the member's partitions. A separate tombstone removes the member itself. */
  #clearAssignment(memberId: string): Undo {
    const old = this.#members.get(memberId);
    if (old === undefined) return nothing;
    return this.#replaceMember({
      ...old,
      memberEpoch: LEAVE_EPOCH,
      previousMemberEpoch: LEAVE_EPOCH,
      state: MemberState.STABLE,
      assigned: nothingOwned,
      pendingRevocation: nothingOwned,
    });
  }

  #swapMember(memberId: string, old: Member | undefined, next: Member | undefined): void {
    if (old !== undefined) {
      this.#disown(memberId, old.assigned);
      this.#disown(memberId, old.pendingRevocation);
      if (old.instanceId !== null && this.#staticMembers.get(old.instanceId) === memberId) {
        this.#staticMembers.delete(old.instanceId);
      }
    }
    if (next === undefined) {
      this.#members.delete(memberId);
      return;
    }
    this.#members.set(memberId, next);
    this.#own(memberId, next.assigned);
    this.#own(memberId, next.pendingRevocation);
    if (next.instanceId !== null) this.#staticMembers.set(next.instanceId, memberId);
  }

  #own(memberId: string, owned: Owned): void {
    for (const [topicId, epochs] of owned) {
      let owners = this.#owners.get(topicId);
      if (owners === undefined) this.#owners.set(topicId, (owners = new Map()));
      for (const partition of epochs.keys()) owners.set(partition, memberId);
    }
  }

  #disown(memberId: string, owned: Owned): void {
    for (const [topicId, epochs] of owned) {
      const owners = this.#owners.get(topicId);
      if (owners === undefined) continue;
      for (const partition of epochs.keys()) {
        // In a compacted log, another member may already own the partition.
        if (owners.get(partition) === memberId) owners.delete(partition);
      }
      if (owners.size === 0) this.#owners.delete(topicId);
    }
  }

  // ------------------------------------------------------------ deadlines

  extendSession(member: Member, context: GroupContext): void {
    const timeoutMs = member.classic?.sessionTimeoutMs ?? context.settings.sessionTimeoutMs;
    this.#sessionDeadlines.set(member.memberId, context.nowMs + timeoutMs);
  }

  /** Starts or clears the revocation deadline. Call after each reconciliation step. */
  watchRevocation(member: Member, context: GroupContext): void {
    if (member.state !== MemberState.UNREVOKED_PARTITIONS || member.classic !== null) {
      this.#rebalanceDeadlines.delete(member.memberId);
      return;
    }
    this.#rebalanceDeadlines.set(member.memberId, {
      dueMs: context.nowMs + member.rebalanceTimeoutMs,
      memberEpoch: member.memberEpoch,
    });
  }

  /**
   * Starts the deadline for a classic member's next JoinGroup or SyncGroup, unless one is running.
   */
  awaitClassicMember(
    { memberId, memberEpoch, rebalanceTimeoutMs }: Member,
    { nowMs }: GroupContext,
  ): void {
    if (this.#rebalanceDeadlines.has(memberId)) return;
    this.#rebalanceDeadlines.set(memberId, { dueMs: nowMs + rebalanceTimeoutMs, memberEpoch });
  }

  clearRebalanceDeadline(memberId: string): void {
    this.#rebalanceDeadlines.delete(memberId);
  }

  clearDeadlines(memberId: string): void {
    this.#sessionDeadlines.delete(memberId);
    this.#rebalanceDeadlines.delete(memberId);
  }

  /** Makes the deadlines match the current members. Call after loading or a rollback. */
  armDeadlines(context: GroupContext): void {
    for (const memberId of [...this.#sessionDeadlines.keys()]) {
      if (!this.#members.has(memberId)) this.clearDeadlines(memberId);
    }
    for (const member of this.#members.values()) {
      if (!this.#sessionDeadlines.has(member.memberId)) this.extendSession(member, context);
      this.watchRevocation(member, context);
    }
  }

  /** Returns the member's earliest deadline. */
  deadlineOf(memberId: string): number {
    const session = this.#sessionDeadlines.get(memberId) ?? Infinity;
    return Math.min(session, this.#rebalanceDeadlines.get(memberId)?.dueMs ?? Infinity);
  }

  /** Returns the earliest deadline in the group, or Infinity. */
  nextDeadlineMs(): number {
    let next = Infinity;
    for (const dueMs of this.#sessionDeadlines.values()) next = Math.min(next, dueMs);
    for (const { dueMs } of this.#rebalanceDeadlines.values()) next = Math.min(next, dueMs);
    return next;
  }

  /**
   * Returns the IDs of members that missed a deadline. A member that missed both is listed as
   * `expired`.
   */
  overdue(nowMs: number): Overdue {
    const expired = new Set<string>();
    for (const [memberId, dueMs] of this.#sessionDeadlines) {
      if (dueMs <= nowMs && this.#members.has(memberId)) expired.add(memberId);
    }
    const unrevoked: string[] = [];
    for (const [memberId, deadline] of this.#rebalanceDeadlines) {
      if (deadline.dueMs > nowMs || expired.has(memberId)) continue;
      const member = this.#members.get(memberId);
      const isStillPending =
        member !== undefined &&
        (member.classic !== null ||
          (member.state === MemberState.UNREVOKED_PARTITIONS &&
            member.memberEpoch === deadline.memberEpoch));
      if (isStillPending) unrevoked.push(memberId);
    }
    return { expired: [...expired], unrevoked };
  }

  isMetadataRefreshDue(nowMs: number): boolean {
    return nowMs >= this.#metadataRefreshDueMs;
  }

  scheduleMetadataRefresh(dueMs: number): void {
    this.#metadataRefreshDueMs = dueMs;
  }

  /** Makes the next heartbeat compare the subscribed topics with the catalog. */
  requestMetadataRefresh(): void {
    this.#metadataRefreshDueMs = 0;
  }
}

function put<V>(map: Map<string, V>, key: string, value: V | undefined): Undo {
  const old = map.get(key);
  if (value === undefined) map.delete(key);
  else map.set(key, value);
  return old === undefined ? () => map.delete(key) : () => map.set(key, old);
}

function withMetadata(old: Member, value: ConsumerGroupMemberMetadataValue): Member {
  return {
    ...old,
    instanceId: value.instanceId,
    rackId: value.rackId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    subscribedTopicNames: value.subscribedTopicNames,
    subscribedTopicRegex: value.subscribedTopicRegex ?? "",
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    serverAssignor: value.serverAssignor,
    classic: value.classicMemberMetadata,
  };
}

const memberStates: ReadonlySet<number> = new Set(Object.values(MemberState));

function withAssignment(old: Member, value: ConsumerGroupCurrentMemberAssignmentValue): Member {
  const { memberEpoch, previousMemberEpoch, state } = value;
  return {
    ...old,
    memberEpoch,
    previousMemberEpoch,
    // A newer Kafka version may have added states.
    state: memberStates.has(state) ? (state as MemberState) : MemberState.UNKNOWN,
    assigned: ownedOf(value.assignedPartitions, memberEpoch),
    pendingRevocation: ownedOf(value.partitionsPendingRevocation, memberEpoch),
  };
}

type StoredPartitions = ConsumerGroupCurrentMemberAssignmentValue["assignedPartitions"];

/** Kafka before 4.3 didn't store an epoch per partition. Use the member epoch instead. */
function ownedOf(listed: StoredPartitions, memberEpoch: number): Owned {
  if (listed.length === 0) return nothingOwned;
  return new Map(
    listed.map(({ topicId, partitions, assignmentEpochs }) => [
      topicId,
      new Map(partitions.map((id, i) => [id, assignmentEpochs?.[i] ?? memberEpoch])),
    ]),
  );
}

function assignmentOf(
  listed: readonly { readonly topicId: string; readonly partitions: readonly number[] }[],
): Assignment {
  return new Map(
    listed.map(({ topicId, partitions }) => [topicId, partitions.toSorted((a, b) => a - b)]),
  );
}
