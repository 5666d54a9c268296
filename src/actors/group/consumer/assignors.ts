// The server-side assignors of consumer groups (KIP-848): `range` and `uniform`. They are pure
// functions from subscriptions and partition counts to assignments.

import { MinHeap } from "../../../../protocol/src/base/heap.ts";

/** Topic ID -> partitions in ascending order. Lists are never empty. */
export type Assignment = ReadonlyMap<string, readonly number[]>;

export type AssignorMember = {
  readonly memberId: string;
  /** Set for static members (KIP-345). */
  readonly instanceId: string | null;
  /** Subscribed topics. Each is a key of `partitionCounts`. */
  readonly topicIds: ReadonlySet<string>;
  /** The previous target assignment, which sticky assignors try to keep. */
  readonly assigned: Assignment;
};

export type GroupToAssign = {
  readonly members: readonly AssignorMember[];
  /** Topic ID -> partition count. */
  readonly partitionCounts: ReadonlyMap<string, number>;
};

/** Returns member ID -> new assignment, with an entry for every member. Must be deterministic. */
type Assignor = (group: GroupToAssign) => ReadonlyMap<string, Assignment>;

export const emptyAssignment: Assignment = new Map();

/** Compares by UTF-16 code units, like Java's `String.compareTo`. */
export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function byMemberId(a: AssignorMember, b: AssignorMember): number {
  return compareText(a.memberId, b.memberId);
}

/** Returns true if all members subscribe to the same topics, which is the common, simpler case. */
function isHomogeneous(members: readonly AssignorMember[]): boolean {
  const first = members[0]?.topicIds;
  return members.every(
    ({ topicIds }) =>
      topicIds === first ||
      (topicIds.size === first!.size && [...topicIds].every((id) => first!.has(id))),
  );
}

// ------------------------------------------------------------ range
//
// Each subscriber gets a contiguous range of each topic, so topics with the same partition count
// are assigned alike and can be joined (`RangeAssignor`). Ranges follow the member order. Static
// members come first, sorted by instance ID, so they keep their partitions when they restart with a
// new member ID.

const RANGE = "range";

/** The part of a topic that hasn't been assigned yet. */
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

// ------------------------------------------------------------ uniform
//
// The default assignor. It favors balance over stickiness (`UniformAssignor`).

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
 * Used when all members subscribe to the same topics. Each member's quota is the partition count
 * divided by the member count, rounded down. The remainder goes to the members that own the most
 * now, so a join or leave moves as few partitions as possible.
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

/** Returns the number of partitions that each member should get. */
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

/** Keeps as much of an assignment as the quota allows, and marks those partitions as taken. */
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
      // A topic never loses partitions. If two members claim one, the first keeps it.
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

// ------------------------------------------------------------ uniform, with different subscriptions
//
// Perfect balance isn't always possible: a topic's only subscriber gets all of its partitions.
// Members keep what they own, and unowned partitions go to the least loaded subscriber. Then
// partitions move from the most to the least loaded subscriber of each topic until no move improves
// the balance (`UniformHeterogeneousAssignmentBuilder`).

/** Limit on balancing passes over all topics. Most groups need only one. */
const MAX_ROUNDS = 16;
const UNOWNED = -1;

type Topic = {
  readonly topicId: string;
  /** Member indexes in ascending order. */
  readonly subscribers: readonly number[];
  /** Partition -> member index. */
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

/**
 * Sorts topics with the fewest subscribers per partition first. Later topics can even out the load.
 */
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

/** Balances one topic across its subscribers. Returns the number of partitions moved. */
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

/** Returns the top of the heap, after reinserting entries whose load has changed. */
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

// ------------------------------------------------------------ by name, as in `group.consumer.assignors`

export const assignors: ReadonlyMap<string, Assignor> = new Map([
  [UNIFORM, assignUniform],
  [RANGE, assignRange],
]);
