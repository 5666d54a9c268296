// What a server-side assignor is given and what it answers (KIP-848: the coordinator, not a leader
// among the members, shares partitions out).

import { MinHeap } from "../../../../protocol/src/base/heap.ts";

/** Topic id -> partitions in ascending order. No topic has an empty list. */
export type Assignment = ReadonlyMap<string, readonly number[]>;

export type AssignorMember = {
  readonly memberId: string;
  /** Static members (KIP-345) have one. */
  readonly instanceId: string | null;
  /** Each of them is a key of `partitionCounts`. */
  readonly topicIds: ReadonlySet<string>;
  /** What it was meant to own until now; stickiness keeps to it. */
  readonly assigned: Assignment;
};

export type GroupToAssign = {
  readonly members: readonly AssignorMember[];
  /** Topic id -> how many partitions it has. */
  readonly partitionCounts: ReadonlyMap<string, number>;
};

/** Member id -> its new assignment; every member has an entry. Same input, same answer. */
type Assignor = (group: GroupToAssign) => ReadonlyMap<string, Assignment>;

export const emptyAssignment: Assignment = new Map();

/** In Java's order of strings, which is by UTF-16 units, as JavaScript's is. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function byMemberId(a: AssignorMember, b: AssignorMember): number {
  return compareText(a.memberId, b.memberId);
}

/** Whether all members subscribe to the same topics: most groups do, and are simpler to share out. */
function isHomogeneous(members: readonly AssignorMember[]): boolean {
  const first = members[0]?.topicIds;
  return members.every(
    ({ topicIds }) =>
      topicIds === first ||
      (topicIds.size === first!.size && [...topicIds].every((id) => first!.has(id))),
  );
}

// The assignors by the names that members ask for them (`group.consumer.assignors`).

// The range assignor: of each topic every subscriber gets one run of neighbouring partitions, so
// that topics with the same number of partitions are shared out alike and can be joined
// (KIP-848, RangeAssignor). The place of a member in the order decides what it gets; static members
// come first, by instance id, so that their partitions stay when the process starts anew under
// another member id.

const RANGE = "range";

/** What is left of one topic while the members come by in order. */
type Share = { next: number; readonly least: number; extras: number };

export function assignRange(group: GroupToAssign): ReadonlyMap<string, Assignment> {
  const shares = new Map<string, Share>();
  for (const [topicId, partitionCount] of group.partitionCounts) {
    const subscribers = group.members.filter(({ topicIds }) => topicIds.has(topicId)).length;
    if (subscribers === 0) continue;
    const least = Math.floor(partitionCount / subscribers);
    shares.set(topicId, { next: 0, least, extras: partitionCount % subscribers });
  }
  const assignments = new Map<string, Assignment>();
  for (const member of group.members.toSorted(staticFirst)) {
    const assigned = new Map<string, readonly number[]>();
    for (const topicId of [...member.topicIds].sort(compareText)) {
      const partitions = takeRun(shares.get(topicId)!);
      if (partitions.length > 0) assigned.set(topicId, partitions);
    }
    assignments.set(member.memberId, assigned);
  }
  return assignments;
}

function takeRun(share: Share): readonly number[] {
  const size = share.least + (share.extras > 0 ? 1 : 0);
  if (share.extras > 0) share.extras--;
  const start = share.next;
  share.next += size;
  return Array.from({ length: size }, (_, i) => start + i);
}

function staticFirst(a: AssignorMember, b: AssignorMember): number {
  if (a.instanceId !== null && b.instanceId !== null) {
    return compareText(a.instanceId, b.instanceId);
  }
  if (a.instanceId !== null) return -1;
  if (b.instanceId !== null) return 1;
  return byMemberId(a, b);
}

// The uniform assignor, the default of consumer groups: balance first, then stickiness (KIP-848,
// UniformAssignor). Where all members subscribe to the same topics, each gets its quota, and keeps
// what it has up to it; where they do not, see uniform-heterogeneous.ts.

const UNIFORM = "uniform";

export function assignUniform(group: GroupToAssign): ReadonlyMap<string, Assignment> {
  const members = group.members.toSorted(byMemberId);
  const isSame = isHomogeneous(members);
  return isSame
    ? assignHomogeneous(members, group.partitionCounts)
    : assignHeterogeneous(members, group.partitionCounts);
}

type Partition = { readonly topicId: string; readonly partition: number };

/**
 * Total partitions over members, rounded down, is everyone's quota; the remainder gives one more to
 * as many members. Those who have the most now are given it first, so that a member that leaves or
 * comes moves no more partitions than it must.
 */
function assignHomogeneous(
  members: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<string, number>,
): ReadonlyMap<string, Assignment> {
  const topicIds = [...(members[0]?.topicIds ?? [])].sort(compareText);
  const total = topicIds.reduce((sum, topicId) => sum + partitionCounts.get(topicId)!, 0);
  const quotas = quotasOf(members, topicIds, total);
  const taken = new Map(topicIds.map((id) => [id, new Uint8Array(partitionCounts.get(id)!)]));
  const kept = members.map(({ assigned }, index) =>
    keepWithin(assigned, topicIds, quotas[index]!, taken),
  );
  const free = unassigned(topicIds, taken);
  const assignments = new Map<string, Assignment>();
  let nextFree = 0;
  members.forEach(({ memberId, assigned }, index) => {
    const { partitions, count } = kept[index]!;
    const wanted = quotas[index]! - count;
    if (wanted === 0 && count === countOf(assigned)) {
      assignments.set(memberId, assigned);
      return;
    }
    for (const { topicId, partition } of free.slice(nextFree, nextFree + wanted)) {
      const own = partitions.get(topicId);
      if (own === undefined) partitions.set(topicId, [partition]);
      else own.push(partition);
    }
    nextFree += wanted;
    for (const own of partitions.values()) own.sort((a, b) => a - b);
    assignments.set(memberId, partitions.size === 0 ? emptyAssignment : partitions);
  });
  return assignments;
}

/** How many partitions each member is to get. */
function quotasOf(
  members: readonly AssignorMember[],
  topicIds: readonly string[],
  total: number,
): readonly number[] {
  if (members.length === 0) return [];
  const least = Math.floor(total / members.length);
  const quotas = new Array<number>(members.length).fill(least);
  const owned = members.map(({ assigned }) =>
    topicIds.reduce((sum, topicId) => sum + (assigned.get(topicId)?.length ?? 0), 0),
  );
  const hasMore = members
    .map((_, index) => index)
    .sort((a, b) => Math.min(owned[b]!, least + 1) - Math.min(owned[a]!, least + 1) || a - b);
  for (const index of hasMore.slice(0, total % members.length)) quotas[index] = least + 1;
  return quotas;
}

/** The part of an assignment that fits the quota; marks it as taken. */
function keepWithin(
  assigned: Assignment,
  topicIds: readonly string[],
  quota: number,
  taken: ReadonlyMap<string, Uint8Array>,
): { readonly partitions: Map<string, number[]>; readonly count: number } {
  const partitions = new Map<string, number[]>();
  let count = 0;
  for (const topicId of topicIds) {
    const marks = taken.get(topicId)!;
    const own: number[] = [];
    for (const partition of assigned.get(topicId) ?? []) {
      if (count === quota) break;
      // Partitions never go away while their topic lives; an id that comes twice belongs to the first.
      if (marks[partition] !== 0) continue;
      marks[partition] = 1;
      own.push(partition);
      count++;
    }
    if (own.length > 0) partitions.set(topicId, own);
  }
  return { partitions, count };
}

function unassigned(
  topicIds: readonly string[],
  taken: ReadonlyMap<string, Uint8Array>,
): readonly Partition[] {
  const free: Partition[] = [];
  for (const topicId of topicIds) {
    taken.get(topicId)!.forEach((mark, partition) => {
      if (mark === 0) free.push({ topicId, partition });
    });
  }
  return free;
}

function countOf(assigned: Assignment): number {
  let count = 0;
  for (const partitions of assigned.values()) count += partitions.length;
  return count;
}

// The uniform assignor for members with different subscriptions (KIP-848,
// UniformHeterogeneousAssignmentBuilder). Perfect balance is not always possible here: who subscribes
// to a topic nobody else wants has all of it. So everyone keeps what it has, what is free goes to the
// least loaded of those who may have it, and then partitions move from the most to the least loaded
// subscriber of each topic until no move makes things more even.

/** Rounds over all topics. One round is enough for most subscriptions; a second finds nothing to do. */
const MAX_ROUNDS = 16;
const UNOWNED = -1;

type Topic = {
  readonly topicId: string;
  /** Indices of members, ascending. */
  readonly subscribers: readonly number[];
  /** By partition. */
  readonly owners: Int32Array;
};

function assignHeterogeneous(
  members: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<string, number>,
): ReadonlyMap<string, Assignment> {
  const loads = new Int32Array(members.length);
  const topics = topicsOf(members, partitionCounts);
  for (const topic of topics) keepOwned(topic, members, loads);
  for (const topic of topics) assignUnowned(topic, loads);
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const moves = topics.map((topic) => balance(topic, loads));
    if (moves.every((count) => count === 0)) break;
  }
  return collect(members, topics);
}

/** Those with the fewest possible owners per partition first: the others can still be used to level. */
function topicsOf(
  members: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<string, number>,
): readonly Topic[] {
  const subscribers = new Map<string, number[]>();
  members.forEach(({ topicIds }, index) => {
    for (const topicId of topicIds) {
      const known = subscribers.get(topicId);
      if (known === undefined) subscribers.set(topicId, [index]);
      else known.push(index);
    }
  });
  const topics = [...subscribers].map(([topicId, indices]) => ({
    topicId,
    subscribers: indices,
    owners: new Int32Array(partitionCounts.get(topicId)!).fill(UNOWNED),
  }));
  const density = (topic: Topic): number => topic.owners.length / topic.subscribers.length;
  return topics.sort(
    (a, b) =>
      density(b) - density(a) ||
      a.subscribers.length - b.subscribers.length ||
      compareText(a.topicId, b.topicId),
  );
}

function keepOwned(
  { topicId, subscribers, owners }: Topic,
  members: readonly AssignorMember[],
  loads: Int32Array,
): void {
  for (const index of subscribers) {
    for (const partition of members[index]!.assigned.get(topicId) ?? []) {
      if (owners[partition] !== UNOWNED) continue;
      owners[partition] = index;
      loads[index]!++;
    }
  }
}

function assignUnowned({ subscribers, owners }: Topic, loads: Int32Array): void {
  if (!owners.includes(UNOWNED)) return;
  const leastLoaded = new MinHeap<number>();
  for (const index of subscribers) leastLoaded.push(loads[index]!, index);
  owners.forEach((owner, partition) => {
    if (owner !== UNOWNED) return;
    const index = leastLoaded.pop()!;
    owners[partition] = index;
    leastLoaded.push(++loads[index]!, index);
  });
}

/** Evens out the subscribers of one topic; the number of partitions that moved. */
function balance(topic: Topic, loads: Int32Array): number {
  const { subscribers, owners } = topic;
  if (subscribers.length < 2) return 0;
  const owned = new Map<number, number[]>();
  owners.forEach((owner, partition) => {
    const partitions = owned.get(owner);
    if (partitions === undefined) owned.set(owner, [partition]);
    else partitions.push(partition);
  });
  const donors = new MinHeap<number>();
  const recipients = new MinHeap<number>();
  for (const index of owned.keys()) donors.push(-loads[index]!, index);
  for (const index of subscribers) recipients.push(loads[index]!, index);
  let moves = 0;
  for (;;) {
    const donor = peekCurrent(donors, (index) => -loads[index]!);
    const recipient = peekCurrent(recipients, (index) => loads[index]!);
    if (donor === undefined || recipient === undefined) return moves;
    if (loads[donor]! - loads[recipient]! < 2) return moves;
    const partition = owned.get(donor)!.pop();
    if (partition === undefined) {
      donors.pop();
      continue;
    }
    owners[partition] = recipient;
    loads[donor]!--;
    loads[recipient]!++;
    moves++;
  }
}

/** The top of a heap once entries whose load has changed since have been put back in their place. */
function peekCurrent(heap: MinHeap<number>, keyOf: (index: number) => number): number | undefined {
  for (;;) {
    const index = heap.peek();
    if (index === undefined || heap.peekKey() === keyOf(index)) return index;
    heap.pop();
    heap.push(keyOf(index), index);
  }
}

function collect(
  members: readonly AssignorMember[],
  topics: readonly Topic[],
): ReadonlyMap<string, Assignment> {
  const assignments = members.map(() => new Map<string, number[]>());
  for (const { topicId, owners } of topics) {
    owners.forEach((owner, partition) => {
      const own = assignments[owner]!;
      const partitions = own.get(topicId);
      if (partitions === undefined) own.set(topicId, [partition]);
      else partitions.push(partition);
    });
  }
  return new Map(members.map(({ memberId }, index) => [memberId, assignments[index]!]));
}

// ------------------------------------------------------------ all assignors

export const assignors: ReadonlyMap<string, Assignor> = new Map([
  [UNIFORM, assignUniform],
  [RANGE, assignRange],
]);
