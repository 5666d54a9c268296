// Checks that at most one member owns a partition. No two members get it in the same generation,
// and it moves only after its owner has given it up or left the group. A member that was removed
// without knowing it isn't an owner, because its next request fails.

import type { Identity } from "../../../clients/node/src/group/membership.ts";
import type { TopicPartition } from "../../../clients/node/src/group/topic-partition.ts";
import { keyOf } from "../../../clients/node/src/group/topic-partition.ts";
import type { GroupHistory } from "../workload/groups/history.ts";
import { whoIs } from "../workload/groups/history.ts";
import type { Verdict } from "../core/verdict.ts";

export type GroupKind = {
  readonly protocol: "classic" | "consumer" | "mixed";
  readonly sessionTimeoutMs: number;
};

/** Observes the group from one member's side. */
export class OwnershipChecker {
  private readonly verdict: Verdict;
  private readonly group: GroupHistory;
  private readonly protocol: GroupKind["protocol"];
  private readonly sessionTimeoutMs: number;
  private readonly nowMs: () => number;
  /** Names that the member has had in the group. */
  private readonly names = new Set<string>();
  /** Time when the member joined, or started trying to. */
  private enteredAtMs: number;
  /** Partitions that the member holds, with the time it got each. */
  private readonly held = new Map<string, number>();

  constructor(
    verdict: Verdict,
    group: GroupHistory,
    { protocol, sessionTimeoutMs }: GroupKind,
    nowMs: () => number,
  ) {
    this.protocol = protocol;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.verdict = verdict;
    this.group = group;
    this.nowMs = nowMs;
    this.enteredAtMs = nowMs();
  }

  /** Called when the member receives an assignment. */
  decided(
    identity: Identity,
    owned: readonly TopicPartition[],
    assigned: readonly TopicPartition[],
    askedAtMs: number,
  ): void {
    const { group } = this;
    const { generationId } = identity;
    const who = whoIs(identity);
    this.names.add(who);
    group.ended.delete(who);
    group.confirmedAtMs.set(who, this.nowMs());
    // An assignment from before the group was recreated can arrive late.
    if (this.isNext(identity) && askedAtMs < group.firstEnteredAtMs) return;
    this.checkGeneration(identity, askedAtMs);
    if (this.enteredAtMs <= group.beganAtMs) return;
    for (const key of assigned.map(keyOf)) {
      group.grants.set(key, { who, askedAtMs, atMs: this.nowMs() });
    }
    // An empty group is silently replaced when the protocol changes, and generations restart at 1.
    // Mixed groups therefore rely on the check in `alive`.
    if (this.protocol === "mixed") return;
    const owners = entryOf(group.ownersIn, generationId);
    for (const key of assigned.map(keyOf)) {
      const other = owners.get(key);
      this.verdict.hold(
        other === undefined || other === who || this.mayBeOut(other),
        "a partition has one owner in a generation",
        () => `${group.groupId}, ${key} in ${generationId}: ${other} and ${who}`,
      );
      owners.set(key, who);
    }
    this.checkKept(who, generationId, owned);
  }

  /**
   * A disconnected member doesn't know that it was removed, and a recreated group restarts at
   * generation 1.
   */
  private mayBeOut(who: string): boolean {
    const { ended, confirmedAtMs } = this.group;
    return ended.has(who) || this.nowMs() - (confirmedAtMs.get(who) ?? 0) > this.sessionTimeoutMs;
  }

  /**
   * True if joining always starts a new generation. A static member returns to the generation that
   * it left (KIP-345). In the consumer protocol, a new member stays in the last assignment's
   * generation until the next assignment.
   */
  private isNext({ groupInstanceId }: Identity): boolean {
    return groupInstanceId === null && this.protocol === "classic";
  }

  /** A joining member must get a later generation, unless the group was recreated. */
  private checkGeneration(identity: Identity, askedAtMs: number): void {
    const { group, verdict } = this;
    const { generationId } = identity;
    const isNext = this.isNext(identity);
    const least = group.latestGeneration + (isNext ? 1 : 0);
    if (this.enteredAtMs > group.latestAtMs && generationId < least) {
      // An empty group is replaced by a new one when the protocol changes.
      const mayBegin = this.protocol === "mixed" || !group.hasCommitted;
      verdict.hold(mayBegin, "generations only increase", () => {
        return `${group.groupId}: ${generationId} after ${group.latestGeneration}`;
      });
      group.recreate(this.enteredAtMs - 0.001);
    }
    if (group.latestGeneration === -1) group.firstEnteredAtMs = this.enteredAtMs;
    if (generationId <= group.latestGeneration) return;
    group.latestGeneration = generationId;
    group.latestAtMs = isNext ? askedAtMs : this.nowMs();
  }

  /**
   * A partition that a member kept across a rebalance can't be assigned to another member in that
   * generation (KIP-429).
   */
  private checkKept(who: string, generationId: number, owned: readonly TopicPartition[]): void {
    const { group } = this;
    const kept = entryOf(group.keptInto, generationId);
    for (const partition of owned) kept.set(keyOf(partition), who);
    for (const [key, owner] of entryOf(group.ownersIn, generationId)) {
      const keeper = kept.get(key);
      this.verdict.hold(
        keeper === undefined || keeper === owner,
        "a partition is reassigned only after it's revoked",
        () => `${group.groupId}, ${key} in ${generationId}: kept by ${keeper}, given to ${owner}`,
      );
    }
  }

  granted(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.held.set(keyOf(partition), this.nowMs());
  }

  released(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) this.held.delete(keyOf(partition));
  }

  expelled(): void {
    this.enteredAtMs = this.nowMs();
    this.ended();
  }

  ended(): void {
    for (const name of this.names) this.group.ended.add(name);
    this.names.clear();
  }

  /**
   * Called when the coordinator confirms membership in response to a request sent at `askedAtMs`.
   */
  alive(identity: Identity, askedAtMs: number): void {
    const { group } = this;
    const who = whoIs(identity);
    group.confirmedAtMs.set(who, this.nowMs());
    for (const [key, sinceMs] of this.held) {
      const grant = group.grants.get(key);
      if (grant === undefined || grant.who === who) continue;
      // A paused process can receive an old assignment late.
      const isTaken = sinceMs < grant.askedAtMs && grant.atMs < askedAtMs;
      this.verdict.hold(!isTaken, "a partition is reassigned only after it's revoked", () => {
        const when = `at ${grant.atMs.toFixed(3)}`;
        return `${group.groupId}, ${key}: held by ${who}, given to ${grant.who} ${when}`;
      });
    }
  }
}

function entryOf<V>(maps: Map<number, Map<string, V>>, generationId: number): Map<string, V> {
  let entry = maps.get(generationId);
  if (entry === undefined) {
    entry = new Map();
    maps.set(generationId, entry);
  }
  return entry;
}
