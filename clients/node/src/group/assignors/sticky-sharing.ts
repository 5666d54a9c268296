// The algorithm behind both sticky assignors. Members keep their partitions as far as balance
// allows, and unassigned partitions go to the least loaded members. With identical subscriptions,
// the result is as even as possible with the fewest moves. Otherwise, no single move would make it
// more even.
//
// When racks matter, unassigned partitions go to members in a matching rack first. With identical
// subscriptions, a partition outside its owner's rack also moves to a matching member that has
// room.

import type { TopicPartition } from "../topic-partition.ts";
import { keyOf } from "../topic-partition.ts";
import type { Assignments, GroupMember } from "./assignor.ts";
import { compareMembers, partitionsOf, topicsToAssign } from "./assignor.ts";
import type { PartitionRacks, RackMatch } from "./racks.ts";
import { doRacksMatter, rackMatch } from "./racks.ts";

/** The partitions that a member claims to own. */
export type Claim = {
  readonly member: GroupMember;
  readonly owned: readonly TopicPartition[];
  readonly generationId: number;
};

type Share = {
  readonly memberId: string;
  readonly member: GroupMember;
  readonly topics: ReadonlySet<string>;
  readonly partitions: Map<string, TopicPartition>;
};

export function shareOut(
  claims: readonly Claim[],
  partitionCounts: ReadonlyMap<string, number>,
  racks: PartitionRacks,
): Assignments {
  const members = claims.map(({ member }) => member);
  const topics = topicsToAssign(members, partitionCounts);
  const all = partitionsOf(topics, partitionCounts);
  const shares = members.toSorted(compareMembers).map((member) => ({
    memberId: member.memberId,
    member,
    topics: new Set(member.topics.filter((topic) => topics.includes(topic))),
    partitions: new Map<string, TopicPartition>(),
  }));
  const byId = new Map(shares.map((share) => [share.memberId, share]));
  const match = doRacksMatter(members, all, racks) ? rackMatch(racks) : undefined;
  const owners = ownersBy(claims);
  const ownerOf = (partition: TopicPartition): Share | undefined => {
    const owner = byId.get(owners.get(keyOf(partition)) ?? "");
    return owner?.topics.has(partition.topic) === true ? owner : undefined;
  };
  for (const partition of all) {
    const owner = ownerOf(partition);
    owner?.partitions.set(keyOf(partition), partition);
  }
  if (shares.every((share) => share.topics.size === topics.length)) {
    shareEvenly(shares, all, match, ownerOf);
  } else shareAsPossible(shares, all, match);
  return new Map(shares.map(({ memberId, partitions }) => [memberId, [...partitions.values()]]));
}

/** Resolves conflicting claims: the latest generation wins, and a tie cancels both. */
function ownersBy(claims: readonly Claim[]): ReadonlyMap<string, string> {
  const owners = new Map<string, { memberId: string; generationId: number; isSure: boolean }>();
  for (const { member, owned, generationId } of claims) {
    const { memberId } = member;
    for (const partition of owned) {
      const other = owners.get(keyOf(partition));
      if (other === undefined || other.generationId < generationId) {
        owners.set(keyOf(partition), { memberId, generationId, isSure: true });
      } else if (other.generationId === generationId && other.memberId !== memberId) {
        other.isSure = false;
      }
    }
  }
  const sure = [...owners].filter(([, { isSure }]) => isSure);
  return new Map(sure.map(([partition, { memberId }]) => [partition, memberId]));
}

/** Handles identical subscriptions, where each member's quota is known up front. */
function shareEvenly(
  shares: readonly Share[],
  all: readonly TopicPartition[],
  match: RackMatch | undefined,
  ownerOf: (partition: TopicPartition) => Share | undefined,
): void {
  if (shares.length === 0) return;
  const least = Math.floor(all.length / shares.length);
  let extras = all.length % shares.length;
  const quotas = new Map<Share, number>();
  // Give the extra slots to members that already own enough partitions, which saves moves.
  for (const share of shares) {
    const hasExtra = extras > 0 && share.partitions.size > least;
    if (hasExtra) extras -= 1;
    quotas.set(share, least + (hasExtra ? 1 : 0));
  }
  for (const share of shares) {
    if (extras === 0) break;
    if (quotas.get(share) !== least) continue;
    quotas.set(share, least + 1);
    extras -= 1;
  }
  for (const { member, partitions } of match === undefined ? [] : shares) {
    for (const [key, partition] of [...partitions]) {
      if (!match!(member, partition)) partitions.delete(key);
    }
  }
  for (const share of shares) {
    for (const key of [...share.partitions.keys()].slice(quotas.get(share)!)) {
      share.partitions.delete(key);
    }
  }
  if (match !== undefined) {
    // Members with a rack choose first.
    const isInRack: MayHave = ({ member }, partition) =>
      member.rackId !== null && match(member, partition);
    fill(shares, all, quotas, isInRack);
    // A partition that matches no member's rack stays with its previous owner.
    fill(shares, all, quotas, (share, partition) => ownerOf(partition) === share);
  }
  fill(shares, all, quotas, () => true);
}

type MayHave = (share: Share, partition: TopicPartition) => boolean;

function fill(
  shares: readonly Share[],
  all: readonly TopicPartition[],
  quotas: ReadonlyMap<Share, number>,
  may: MayHave,
): void {
  let free = freeOf(shares, all);
  for (const share of shares) {
    const room = quotas.get(share)! - share.partitions.size;
    const taken = free.filter((partition) => may(share, partition)).slice(0, room);
    for (const partition of taken) share.partitions.set(keyOf(partition), partition);
    free = free.filter((partition) => !taken.includes(partition));
  }
}

function freeOf(shares: readonly Share[], all: readonly TopicPartition[]): TopicPartition[] {
  const taken = new Set(shares.flatMap(({ partitions }) => [...partitions.keys()]));
  return all.filter((partition) => !taken.has(keyOf(partition)));
}

function shareAsPossible(
  shares: readonly Share[],
  all: readonly TopicPartition[],
  match: RackMatch | undefined,
): void {
  const candidates = new Map<string, Share[]>();
  for (const { topic } of all) {
    if (!candidates.has(topic)) {
      candidates.set(
        topic,
        shares.filter(({ topics }) => topics.has(topic)),
      );
    }
  }
  // Place partitions with the fewest candidates first, so that the rest can even out the load.
  const free = freeOf(shares, all).sort(
    (a, b) => candidates.get(a.topic)!.length - candidates.get(b.topic)!.length,
  );
  for (const partition of free) {
    const to = leastLoaded(candidates.get(partition.topic)!, partition, match);
    to.partitions.set(keyOf(partition), partition);
  }
  // This terminates, because each move reduces the sum of the squared loads.
  while (shares.some((share) => giveAway(share, candidates, match)));
}

/** Breaks ties in favor of the first member in a matching rack. */
function leastLoaded(
  shares: readonly Share[],
  partition: TopicPartition,
  match: RackMatch | undefined,
): Share {
  const least = Math.min(...shares.map(({ partitions }) => partitions.size));
  const those = shares.filter(({ partitions }) => partitions.size === least);
  return those.find(({ member }) => match?.(member, partition) === true) ?? those[0]!;
}

/**
 * Moves one partition to a member that has at least two fewer. Returns false if there's no such
 * move.
 */
function giveAway(
  from: Share,
  candidates: ReadonlyMap<string, readonly Share[]>,
  match: RackMatch | undefined,
): boolean {
  for (const [key, partition] of from.partitions) {
    const to = leastLoaded(candidates.get(partition.topic)!, partition, match);
    if (to.partitions.size + 2 > from.partitions.size) continue;
    from.partitions.delete(key);
    to.partitions.set(key, partition);
    return true;
  }
  return false;
}
