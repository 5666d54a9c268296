// The state of a classic group: its members, generation and rebalance phase. This class keeps that
// state consistent. It sends no replies and starts no timers; requests.ts and rebalance.ts do that.
//
//   Empty -> PreparingRebalance -> CompletingRebalance -> Stable
//              ^ membership changes        |                |
//              +---------------------------+----------------+

import { assert } from "../../../../protocol/src/base/assert.ts";
import { isSame } from "../../../../protocol/src/base/bytes.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { GroupMetadataValue } from "../../../../protocol/src/kafka/records/group/02-group-metadata.ts";
import type { ReplyTo } from "../../../runtime/actor.ts";
import type { CoordinatorRecord } from "../../coordinator/records.ts";
import { readSubscribedTopics } from "../embedded-protocol.ts";
import type { DescribedGroup, GroupRequests, JoinProtocol } from "../messages.ts";
import { groupMetadataRecord } from "../records.ts";

export type JoinReplyTo = ReplyTo<GroupRequests["joinGroup"]["reply"]>;
export type SyncReplyTo = ReplyTo<GroupRequests["syncGroup"]["reply"]>;

/** Only `ClassicGroup` changes a member. */
export type ClassicMember = Readonly<MutableMember>;

type MutableMember = MemberDescription & {
  assignment: Uint8Array;
  /** True until the member's first JoinGroup has been answered. */
  isNew: boolean;
  /** Parked JoinGroup and SyncGroup requests, at most one of each. */
  parkedJoin: JoinReplyTo | undefined;
  parkedSync: SyncReplyTo | undefined;
  /** Session deadline on the monotonic clock. */
  deadlineMs: number;
};

type MemberDescription = {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  protocols: readonly JoinProtocol[];
};

export const noBytes = new Uint8Array(0);

/** Creates a member. Pass `parkedJoin` for a new member that is waiting for its first generation. */
export function newClassicMember(
  description: MemberDescription,
  parkedJoin?: JoinReplyTo,
): ClassicMember {
  return {
    memberId: description.memberId,
    groupInstanceId: description.groupInstanceId,
    clientId: description.clientId,
    clientHost: description.clientHost,
    sessionTimeoutMs: description.sessionTimeoutMs,
    rebalanceTimeoutMs: description.rebalanceTimeoutMs,
    protocols: description.protocols,
    assignment: noBytes,
    isNew: parkedJoin !== undefined,
    parkedJoin,
    parkedSync: undefined,
    deadlineMs: Infinity,
  };
}

export function metadataFor({ protocols }: ClassicMember, protocolName: string | null): Uint8Array {
  return protocols.find(({ name }) => name === protocolName)?.metadata ?? noBytes;
}

/** Compares names, metadata and order (`ClassicGroupMember.matches`). */
export function hasSameProtocols(
  member: ClassicMember,
  protocols: readonly JoinProtocol[],
): boolean {
  if (member.protocols.length !== protocols.length) return false;
  return member.protocols.every(({ name, metadata }, i) => {
    const other = protocols[i]!;
    return name === other.name && isSame(metadata, other.metadata);
  });
}

type ClassicState = "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable";

export const CONSUMER_PROTOCOL_TYPE = "consumer";

type Renewal = Pick<ClassicMember, "protocols" | "rebalanceTimeoutMs" | "sessionTimeoutMs">;

export class ClassicGroup {
  readonly #members = new Map<string, MutableMember>();
  /** Instance ID -> member ID (KIP-345). */
  readonly #staticMembers = new Map<string, string>();
  /** Member IDs that were handed out but haven't joined yet, with their deadlines (KIP-394). */
  readonly #pendingJoins = new Map<string, number>();
  /** Members of the current generation that haven't sent SyncGroup. */
  readonly #pendingSyncs = new Set<string>();
  #generationId = 0;
  #protocolType: string | null = null;
  #protocolName: string | null = null;
  #leaderId: string | null = null;
  /** Union of all members' subscriptions, or undefined if their metadata can't be parsed. */
  #subscribedTopics: ReadonlySet<string> | undefined;
  /**
   * When the group entered its current state, or -1 if its record is too old to have a timestamp.
   */
  #stateSinceMs = -1;
  /** True if a member joined during the initial rebalance delay. */
  #newMemberAdded = false;
  /** Cache of the protocols that all members support. */
  #common: ReadonlySet<string> | undefined;
  #state: ClassicState = "Empty";
  #previousState: ClassicState = "Empty";

  get members(): ReadonlyMap<string, ClassicMember> {
    return this.#members;
  }

  get pendingJoins(): ReadonlyMap<string, number> {
    return this.#pendingJoins;
  }

  get pendingSyncs(): ReadonlySet<string> {
    return this.#pendingSyncs;
  }

  get generationId(): number {
    return this.#generationId;
  }

  get protocolType(): string | null {
    return this.#protocolType;
  }

  get protocolName(): string | null {
    return this.#protocolName;
  }

  get leaderId(): string | null {
    return this.#leaderId;
  }

  get subscribedTopics(): ReadonlySet<string> | undefined {
    return this.#subscribedTopics;
  }

  get stateSinceMs(): number {
    return this.#stateSinceMs;
  }

  get state(): ClassicState {
    return this.#state;
  }

  get previousState(): ClassicState {
    return this.#previousState;
  }

  enter(state: ClassicState, nowMs: number): void {
    this.#previousState = this.#state;
    this.#state = state;
    this.#stateSinceMs = nowMs;
  }

  /** True if the group has members, or a member is about to join. */
  get isInUse(): boolean {
    return this.#state !== "Empty" || this.#members.size > 0 || this.#pendingJoins.size > 0;
  }

  get usesConsumerProtocol(): boolean {
    return this.#protocolType === CONSUMER_PROTOCOL_TYPE;
  }

  isLeader(memberId: string): boolean {
    return this.#leaderId === memberId;
  }

  staticMemberId(groupInstanceId: string): string | undefined {
    return this.#staticMembers.get(groupInstanceId);
  }

  // ------------------------------------------------------------ validation

  /** Checks that the member exists and hasn't been fenced (`ClassicGroup.validateMember`). */
  memberError(memberId: string, groupInstanceId: string | null): ErrorCode {
    if (groupInstanceId !== null) {
      const owner = this.#staticMembers.get(groupInstanceId);
      if (owner === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
      if (owner !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
    }
    return this.#members.has(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }

  /** Returns true if at least one of the protocols is supported by all current members. */
  supports(protocolType: string, protocols: readonly JoinProtocol[]): boolean {
    if (protocolType === "" || protocols.length === 0) return false;
    if (this.#members.size === 0) return true;
    if (this.#protocolType !== protocolType) return false;
    const common = this.#commonProtocols();
    return protocols.some(({ name }) => common.has(name));
  }

  // ------------------------------------------------------------ membership

  /** Remembers a member ID that was handed out with MEMBER_ID_REQUIRED. */
  addPendingJoin(memberId: string, deadlineMs: number): void {
    this.#pendingJoins.set(memberId, deadlineMs);
  }

  /** Returns false if the ID wasn't pending. */
  removePendingJoin(memberId: string): boolean {
    return this.#pendingJoins.delete(memberId);
  }

  add(member: ClassicMember, protocolType: string): void {
    if (this.#state === "PreparingRebalance" && this.#previousState === "Empty") {
      this.#newMemberAdded = true;
    }
    if (this.#members.size === 0) this.#protocolType = protocolType;
    assert(
      this.#protocolType === protocolType,
      "all members of a group have the same protocol type",
    );
    this.#pendingJoins.delete(member.memberId);
    this.#common = this.#members.size === 0 ? undefined : this.#commonWith(member);
    this.#members.set(member.memberId, member);
    if (member.groupInstanceId !== null) {
      this.#staticMembers.set(member.groupInstanceId, member.memberId);
    }
    this.#leaderId ??= member.memberId;
  }

  remove(member: ClassicMember): void {
    const { memberId, groupInstanceId } = member;
    this.#common = undefined;
    this.#members.delete(memberId);
    this.#pendingSyncs.delete(memberId);
    if (groupInstanceId !== null && this.#staticMembers.get(groupInstanceId) === memberId) {
      this.#staticMembers.delete(groupInstanceId);
    }
    if (!this.isLeader(memberId)) return;
    const [successor] = this.#members.keys();
    this.#leaderId = successor ?? null;
  }

  /** Gives a static member a new member ID, keeping its position in the member order. */
  replace(old: ClassicMember, memberId: string): ClassicMember {
    const member = { ...old, memberId, parkedJoin: undefined, parkedSync: undefined };
    const wasLeader = this.isLeader(old.memberId);
    const all = [...this.#members.values()];
    this.#members.clear();
    for (const each of all) {
      const kept = each === old ? member : each;
      this.#members.set(kept.memberId, kept);
    }
    if (this.#pendingSyncs.delete(old.memberId)) this.#pendingSyncs.add(memberId);
    this.#staticMembers.set(old.groupInstanceId!, memberId);
    if (wasLeader) this.#leaderId = memberId;
    return member;
  }

  /** Updates a member from its latest JoinGroup request. */
  renew(member: MutableMember, now: Renewal): void {
    if (!hasSameProtocols(member, now.protocols)) this.#common = undefined;
    member.protocols = now.protocols;
    member.rebalanceTimeoutMs = now.rebalanceTimeoutMs;
    member.sessionTimeoutMs = now.sessionTimeoutMs;
  }

  /** Resets an empty group to its initial state. */
  forget(): void {
    assert(this.#members.size === 0, "only an empty group can be reset");
    this.#pendingJoins.clear();
    this.#generationId = 0;
    this.#protocolType = null;
    this.#protocolName = null;
    this.#subscribedTopics = undefined;
    this.#stateSinceMs = -1;
  }

  // ------------------------------------------------------------ state of a single member

  setSessionDeadline(member: MutableMember, deadlineMs: number): void {
    member.deadlineMs = deadlineMs;
  }

  assign(member: MutableMember, assignment: Uint8Array): void {
    member.assignment = assignment;
  }

  /** Parks a JoinGroup request, or clears the parked one. Returns the request that was parked before. */
  swapParkedJoin(member: MutableMember, replyTo: JoinReplyTo | undefined): JoinReplyTo | undefined {
    const { parkedJoin } = member;
    member.parkedJoin = replyTo;
    return parkedJoin;
  }

  /** Like `swapParkedJoin`, for SyncGroup. */
  swapParkedSync(member: MutableMember, replyTo: SyncReplyTo | undefined): SyncReplyTo | undefined {
    const { parkedSync } = member;
    member.parkedSync = replyTo;
    return parkedSync;
  }

  /** Records that the member is in the current generation and still has to send SyncGroup. */
  expectSync(member: MutableMember): void {
    member.isNew = false;
    this.#pendingSyncs.add(member.memberId);
  }

  markSynced(memberId: string): void {
    this.#pendingSyncs.delete(memberId);
  }

  // ------------------------------------------------------------ rebalancing

  /** Returns whether a member joined during the initial rebalance delay, and resets the flag. */
  takeNewMemberAdded(): boolean {
    const wasAdded = this.#newMemberAdded;
    this.#newMemberAdded = false;
    return wasAdded;
  }

  /** The longest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const { rebalanceTimeoutMs } of this.#members.values()) {
      if (rebalanceTimeoutMs > longest) longest = rebalanceTimeoutMs;
    }
    return longest;
  }

  get awaitingJoinCount(): number {
    let count = 0;
    for (const { parkedJoin } of this.#members.values()) if (parkedJoin !== undefined) count += 1;
    return count;
  }

  get allHaveJoined(): boolean {
    if (this.#pendingJoins.size > 0) return false;
    for (const { parkedJoin } of this.#members.values()) if (parkedJoin === undefined) return false;
    return true;
  }

  /** Keeps the leader if it has rejoined, or picks a member that has. Returns false if none has. */
  electJoinedLeader(): boolean {
    const leader = this.#leaderId === null ? undefined : this.#members.get(this.#leaderId);
    if (leader === undefined) return false;
    if (leader.parkedJoin !== undefined) return true;
    for (const { memberId, parkedJoin } of this.#members.values()) {
      if (parkedJoin === undefined) continue;
      this.#leaderId = memberId;
      return true;
    }
    return false;
  }

  nextGeneration(nowMs: number): void {
    this.#generationId += 1;
    this.#pendingSyncs.clear();
    this.#newMemberAdded = false;
    if (this.#members.size === 0) {
      this.#protocolName = null;
      this.enter("Empty", nowMs);
    } else {
      this.#protocolName = this.selectProtocol();
      this.enter("CompletingRebalance", nowMs);
    }
    this.findSubscribedTopics();
  }

  /** Makes the current members a stable generation without a rebalance. Used by a downgrade. */
  adoptGeneration(generationId: number, nowMs: number): void {
    this.#generationId = generationId;
    this.#protocolName = this.selectProtocol();
    this.enter("Stable", nowMs);
    this.findSubscribedTopics();
  }

  /** Picks the common protocol that most members prefer. */
  selectProtocol(): string | null {
    const common = this.#commonProtocols();
    const votes = new Map<string, number>();
    for (const { protocols } of this.#members.values()) {
      const vote = protocols.find(({ name }) => common.has(name))?.name;
      if (vote !== undefined) votes.set(vote, (votes.get(vote) ?? 0) + 1);
    }
    let chosen: string | null = null;
    let most = 0;
    for (const [name, count] of votes) {
      if (count <= most) continue;
      chosen = name;
      most = count;
    }
    return chosen;
  }

  #commonProtocols(): ReadonlySet<string> {
    return (this.#common ??= this.#findCommonProtocols());
  }

  /** Updates the cache incrementally, so that N joins in a row don't take O(N²) time. */
  #commonWith({ protocols }: ClassicMember): ReadonlySet<string> {
    const common = this.#commonProtocols();
    return new Set(protocols.map(({ name }) => name).filter((name) => common.has(name)));
  }

  #findCommonProtocols(): ReadonlySet<string> {
    const counts = new Map<string, number>();
    for (const { protocols } of this.#members.values()) {
      for (const name of new Set(protocols.map((protocol) => protocol.name))) {
        counts.set(name, (counts.get(name) ?? 0) + 1);
      }
    }
    const all = [...counts].filter(([, count]) => count === this.#members.size);
    return new Set(all.map(([name]) => name));
  }

  findSubscribedTopics(): void {
    this.#subscribedTopics = subscribedTopicsOf(this);
  }

  /** If the subscriptions can't be parsed, every topic is treated as subscribed. */
  isSubscribedTo(topic: string): boolean {
    return this.usesConsumerProtocol && (this.#subscribedTopics?.has(topic) ?? true);
  }

  // ------------------------------------------------------------ loading

  /** Loads the group from its record in `__consumer_offsets`. The caller starts the sessions. */
  restore(value: GroupMetadataValue): void {
    for (const stored of value.members) {
      const member = newClassicMember({
        ...stored,
        sessionTimeoutMs: stored.sessionTimeout,
        rebalanceTimeoutMs:
          stored.rebalanceTimeout === -1 ? stored.sessionTimeout : stored.rebalanceTimeout,
        protocols: [{ name: value.protocol ?? "", metadata: stored.subscription.slice() }],
      });
      this.assign(member, stored.assignment.slice());
      this.add(member, value.protocolType);
    }
    const isEmpty = this.#members.size === 0;
    this.#protocolType = value.protocolType === "" ? null : value.protocolType;
    this.#generationId = value.generation;
    this.#protocolName = value.protocol;
    this.#leaderId = isEmpty ? null : value.leader;
    this.enter(isEmpty ? "Empty" : "Stable", value.currentStateTimestamp);
    this.findSubscribedTopics();
  }
}

/** Returns undefined if the members' subscriptions can't be parsed. */
function subscribedTopicsOf(group: ClassicGroup): ReadonlySet<string> | undefined {
  if (!group.usesConsumerProtocol) return undefined;
  const topics = new Set<string>();
  if (group.members.size === 0) return topics;
  if (group.protocolName === null) return undefined;
  for (const member of group.members.values()) {
    const subscribed = readSubscribedTopics(metadataFor(member, group.protocolName));
    if (subscribed === undefined) return undefined;
    for (const topic of subscribed) topics.add(topic);
  }
  return topics;
}

/** Builds the DescribeGroups result. Metadata is only reported for a stable group. */
export function describeGroup(group: ClassicGroup): DescribedGroup {
  const isStable = group.state === "Stable";
  return {
    state: group.state,
    protocolType: group.protocolType ?? "",
    protocolName: isStable ? (group.protocolName ?? "") : "",
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      metadata: isStable ? metadataFor(member, group.protocolName) : noBytes,
      assignment: member.assignment,
    })),
  };
}

export function groupRecordOf(
  groupId: string,
  classic: ClassicGroup,
  assignments: ReadonlyMap<string, Uint8Array>,
): CoordinatorRecord {
  return groupMetadataRecord(groupId, {
    protocolType: classic.protocolType ?? "",
    generation: classic.generationId,
    protocol: classic.protocolName,
    leader: classic.leaderId,
    currentStateTimestamp: classic.stateSinceMs,
    members: [...classic.members.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeout: member.rebalanceTimeoutMs,
      sessionTimeout: member.sessionTimeoutMs,
      subscription: metadataFor(member, classic.protocolName),
      assignment: assignments.get(member.memberId) ?? noBytes,
    })),
  });
}
