// Tracks a group's rebalances: what caused each one, which members changed, and which were slowest.
// Recent rebalances stay in memory for queries. Each is also logged and reported to the node's
// history.

import type { LateMember, MemberChange } from "../../../protocol/src/kafka/history-event.ts";
import { historyRef } from "../history/messages.ts";
import type { Member } from "./consumer/consumer-group.ts";
import type { ChangedTopic, Rebalance, RebalanceCause } from "./messages.ts";
import { catalogOf } from "./messages.ts";
import { recordedAssignment } from "./recorded-assignment.ts";
import type { GroupState } from "./state.ts";

const REBALANCES_KEPT = 32;

/** Kafka's clients use the same limit (`JoinGroupRequest.maybeTruncateReason`). */
const REASON_LENGTH_MAX = 255;

const CHANGES_MAX = 50;

const LATE_KEPT = 3;

const memberActions: { readonly [Cause in RebalanceCause]?: MemberChange["did"] } = {
  "member joined": "joined",
  "member left": "left",
  "session expired": "timed out",
  "join not repeated in time": "late",
  "no assignment asked for in time": "late",
  "partitions not given up in time": "late",
  "static member returned": "came back",
  "subscription changed": "reads other topics",
};

export type MemberIdentity = {
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly groupInstanceId: string | null;
};

export function identityOf(member: Member | undefined): MemberIdentity | undefined {
  return member && { ...member, groupInstanceId: member.instanceId };
}

type RebalanceStart = {
  /** The generation or group epoch that the rebalance ends. */
  readonly generationId: number;
  readonly cause: RebalanceCause;
  readonly reason: string | null;
  readonly members: number;
};

type OngoingRebalance = {
  /** Start time on the monotonic clock. */
  readonly sinceMs: number;
  readonly changes: MemberChange[];
  changeCount: number;
  /** IDs of the members that have rejoined or reconciled. */
  readonly responded: Set<string>;
  /** Time until half of the members had responded. */
  halfMs: number | null;
  /** The slowest members, slowest first. */
  readonly last: LateMember[];
};

export class RebalanceLog {
  readonly #group: GroupState;
  /** Oldest first. */
  readonly #recent: Rebalance[] = [];
  /** Partition counts of the subscribed topics at the last rebalance. */
  #partitionCounts: ReadonlyMap<string, number> = new Map();
  #ongoing: OngoingRebalance | undefined;

  constructor(group: GroupState) {
    this.#group = group;
  }

  newestFirst(): readonly Rebalance[] {
    return this.#recent.toReversed();
  }

  started(start: RebalanceStart, member: MemberIdentity | undefined): void {
    const { groupId, out, environment } = this.#group;
    const { generationId, members } = start;
    const reason = start.reason?.slice(0, REASON_LENGTH_MAX) ?? null;
    const before = this.#partitionCounts;
    this.snapshotTopics();
    const changedTopics = changedPartitionCounts(before, this.#partitionCounts);
    // The leader of a classic group rejoins when it sees that the topics have changed.
    const isTopics = start.cause === "leader rejoined" && changedTopics.length > 0;
    const cause = isTopics ? "topics changed" : start.cause;
    const entry = {
      atMs: environment.wallMs(),
      generationId,
      cause,
      memberId: member?.memberId ?? "",
      clientId: member?.clientId ?? "",
      groupInstanceId: member?.groupInstanceId ?? null,
      reason,
      changedTopics,
    };
    this.#recent.push(entry);
    if (this.#recent.length > REBALANCES_KEPT) this.#recent.shift();
    const { memberId, clientId } = entry;
    const host = member?.clientHost ?? "";
    const event = { what: "rebalance", group: groupId, generation: generationId, cause } as const;
    const details = { client: clientId, member: memberId, host, reason, topics: changedTopics };
    out.tell(historyRef(), "noted", { events: [{ ...event, ...details, atMs: entry.atMs }] });
    this.memberChanged(cause, member);
    const fields = { groupId, generationId, cause, memberId, clientId, reason, members };
    out.log("info", "group is rebalancing", { ...fields, changedTopics });
  }

  /** Saves the subscribed topics' partition counts, so that the next rebalance can report changes. */
  snapshotTopics(): void {
    const { topics } = this.#group;
    if (topics.version < 0) return;
    const catalog = catalogOf(topics);
    const counts = new Map<string, number>();
    for (const name of subscribedTopicNames(this.#group)) {
      counts.set(name, catalog.byName(name)?.partitionCount ?? 0);
    }
    this.#partitionCounts = counts;
  }

  /** Records a member that caused the rebalance, or that joined or left during it. */
  memberChanged(cause: RebalanceCause, member: MemberIdentity | undefined): void {
    const ongoing = (this.#ongoing ??= {
      sinceMs: this.#group.environment.monotonicMs(),
      changes: [],
      changeCount: 0,
      responded: new Set<string>(),
      halfMs: null,
      last: [],
    });
    const did = memberActions[cause];
    if (member === undefined || did === undefined) return;
    ongoing.changeCount += 1;
    if (ongoing.changes.length >= CHANGES_MAX) return;
    const { clientId: client, memberId, clientHost: host } = member;
    ongoing.changes.push({ client, member: memberId, host, did });
  }

  /** Records that the rebalance is no longer waiting for this member. */
  memberResponded(identity: MemberIdentity | undefined): void {
    const ongoing = this.#ongoing;
    if (ongoing === undefined || identity === undefined) return;
    const { responded, last, sinceMs } = ongoing;
    const { clientId: client, memberId: member, clientHost: host } = identity;
    if (responded.has(member)) return;
    const { consumer, classic, environment } = this.#group;
    const afterMs = Math.round(environment.monotonicMs() - sinceMs);
    responded.add(member);
    if (2 * responded.size >= (consumer ?? classic).members.size) ongoing.halfMs ??= afterMs;
    last.unshift({ client, member, host, afterMs });
    if (last.length > LATE_KEPT) last.pop();
  }

  /** Records the member as the slowest one if its heartbeat made a consumer group stable. */
  consumerHeartbeatHandled(memberId: string): void {
    const { consumer } = this.#group;
    if (this.#ongoing === undefined || consumer?.state !== "Stable") return;
    this.memberResponded(identityOf(consumer.members.get(memberId)));
    // The other members weren't timed.
    this.#ongoing.halfMs = null;
  }

  /** Reports the ongoing rebalance to the node's history once the group is stable or empty. */
  reportIfFinished(): void {
    if (this.#ongoing === undefined) return;
    const { groupId, consumer, classic, out, environment } = this.#group;
    const { state, members } = consumer ?? classic;
    if (state !== "Stable" && state !== "Empty") return;
    const { sinceMs, changes, changeCount, halfMs, last } = this.#ongoing;
    this.#ongoing = undefined;
    const event = {
      what: "shared",
      group: groupId,
      generation: consumer?.groupEpoch ?? classic.generationId,
      tookMs: Math.round(environment.monotonicMs() - sinceMs),
      members: members.size,
      ...{ changes, changeCount, halfMs, last, atMs: environment.wallMs() },
    } as const;
    out.tell(historyRef(), "noted", { events: [event] });
    if (state === "Empty") return;
    const { group, generation, atMs } = event;
    const assigned = { group, generation, atMs, members: recordedAssignment(this.#group) };
    out.tell(historyRef(), "assigned", { what: "assigned", ...assigned });
  }
}

function subscribedTopicNames({ classic, consumer }: GroupState): Iterable<string> {
  if (consumer === undefined) return classic.subscribedTopics ?? [];
  const members = [...consumer.members.values()];
  return new Set(members.flatMap((member) => consumer.subscribedTopics(member)));
}

function changedPartitionCounts(
  before: ReadonlyMap<string, number>,
  after: ReadonlyMap<string, number>,
): ChangedTopic[] {
  return [...after].flatMap(([name, partitions]) => {
    const partitionsBefore = before.get(name) ?? partitions;
    return partitionsBefore === partitions ? [] : [{ name, partitionsBefore, partitions }];
  });
}
