// Assigns tasks to group members, using the classic protocol that every broker supports.
// Subscriptions report each member's local state, and assignments list its standby tasks. A task
// that moves is revoked in one rebalance and assigned in the next (KIP-429).

import type {
  Assignments,
  ClientAssignor,
  GroupMember,
} from "../../../node/src/group/assignors/assignor.ts";
import { compareMembers } from "../../../node/src/group/assignors/assignor.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { TaskPlan, TaskPlans } from "./task-plan.ts";

type TaskAssignorOptions = {
  readonly processId: string;
  readonly sharing: AssignmentOptions;
  /** Topics may have grown since the application started. */
  readonly plansFor: (partitionCounts: ReadonlyMap<string, number>) => TaskPlans;
  /** Sum of changelog offsets for each task that has local state. */
  readonly states: () => ReadonlyMap<string, number>;
  /** Receives this member's standby and warm-up tasks. Rejoin once a warm-up task has caught up. */
  readonly standbysAssigned: (tasks: readonly string[], warmups: readonly string[]) => void;
};

/** Version of the user data. Members of other releases may send a different one. */
const VERSION = 1;

type SubscriptionData = {
  readonly version: number;
  readonly process: string;
  readonly states: Readonly<Record<string, number>>;
};

export class TaskAssignor implements ClientAssignor {
  readonly name = "gofka-streams";
  readonly isCooperative = true;
  readonly #options: TaskAssignorOptions;
  #assignments: ReadonlyMap<string, TaskAssignment> = new Map();

  constructor(options: TaskAssignorOptions) {
    this.#options = options;
  }

  userDataFor(): Uint8Array {
    const { processId, states } = this.#options;
    const data: SubscriptionData = {
      version: VERSION,
      process: processId,
      states: Object.fromEntries(states()),
    };
    return Buffer.from(JSON.stringify(data));
  }

  assign(
    members: readonly GroupMember[],
    partitionCounts: ReadonlyMap<string, number>,
  ): Assignments {
    const plans = this.#options.plansFor(partitionCounts);
    const tasks = plans.all.map((plan) => ({
      id: plan.id,
      subtopology: plan.subtopology.id,
      isStateful: plan.kept.length > 0,
    }));
    const holders = holdersOf(members);
    const inOrder = members
      .toSorted(compareMembers)
      .map((member) => readMember(member, plans, holders));
    this.#assignments = assignTasks(tasks, inOrder, this.#options.sharing);
    return new Map(
      [...this.#assignments].map(([id, { active }]) => {
        const wanted = active.map((task) => plans.all.find((plan) => plan.id === task)!);
        // Leave a task unassigned until its current owner has released it.
        const free = wanted.filter(({ inputs }) =>
          inputs.every((input) => (holders.get(keyOf(input)) ?? id) === id),
        );
        return [id, free.flatMap(({ inputs }) => inputs.map(topicPartitionOf))];
      }),
    );
  }

  userDataTo(memberId: string): Uint8Array {
    const { standby = [], warmup = [] } = this.#assignments.get(memberId) ?? {};
    return Buffer.from(JSON.stringify({ version: VERSION, standby, warmup }));
  }

  onAssignment(userData: Uint8Array | null): void {
    const data = read(userData) as Readonly<Record<string, unknown>> | undefined;
    this.#options.standbysAssigned(textsIn(data?.["standby"]), textsIn(data?.["warmup"]));
  }
}

function topicPartitionOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}

/** If two members claim a partition, the later generation wins. */
function holdersOf(members: readonly GroupMember[]): ReadonlyMap<string, string> {
  const holders = new Map<string, string>();
  for (const { memberId, owned } of members.toSorted((a, b) => a.generationId - b.generationId)) {
    for (const partition of owned) holders.set(keyOf(partition), memberId);
  }
  return holders;
}

function readMember(
  { memberId, topics, owned, userData }: GroupMember,
  plans: TaskPlans,
  holders: ReadonlyMap<string, string>,
): TaskMember {
  const able = plansReading(topics, plans);
  const tasks = owned.flatMap((partition): TaskPlan[] => {
    const plan = plans.of(partition);
    const isAble = plan !== undefined && able?.has(plan.id) !== false;
    return isAble && holders.get(keyOf(partition)) === memberId ? [plan] : [];
  });
  const { process, states } = readSubscriptionData(userData) ?? { process: memberId, states: {} };
  return {
    id: memberId,
    processId: process,
    owned: new Set(tasks.map(({ id }) => id)),
    states: new Map(Object.entries(states)),
    able,
  };
}

/**
 * Tasks whose inputs the member subscribes to, or undefined for all. They differ during a rolling
 * upgrade.
 */
function plansReading(
  topics: readonly string[],
  { all }: TaskPlans,
): ReadonlySet<string> | undefined {
  const read = new Set(topics);
  const able = all.filter(({ inputs }) => inputs.every(({ topic }) => read.has(topic)));
  return able.length === all.length ? undefined : new Set(able.map(({ id }) => id));
}

function readSubscriptionData(userData: Uint8Array | null): SubscriptionData | undefined {
  const data = read(userData) as Partial<SubscriptionData> | undefined;
  const isWhole = typeof data?.process === "string" && typeof data.states === "object";
  return isWhole ? (data as SubscriptionData) : undefined;
}

function textsIn(data: unknown): readonly string[] {
  return Array.isArray(data) ? data.filter((each) => typeof each === "string") : [];
}

/** Returns undefined for invalid JSON. */
function read(userData: Uint8Array | null): unknown {
  try {
    return JSON.parse(Buffer.from(userData ?? []).toString());
  } catch {
    return undefined;
  }
}

// ------------------------------------------------------------ the assignment algorithm

type AssignableTask = {
  readonly id: string;
  readonly subtopology: number;
  readonly isStateful: boolean;
};

type TaskMember = {
  readonly id: string;
  /** Members in one process share their state. */
  readonly processId: string;
  /** Tasks that the member runs now. */
  readonly owned: ReadonlySet<string>;
  /** Sum of changelog offsets for each task that has local state. */
  readonly states: ReadonlyMap<string, number>;
  /** Tasks that the member can run, which depends on its version of the topology. Default: all. */
  readonly able?: ReadonlySet<string> | undefined;
};

type TaskAssignment = {
  readonly active: readonly string[];
  readonly standby: readonly string[];
  /** Standby tasks that become active once they've caught up. */
  readonly warmup: readonly string[];
};

type AssignmentOptions = {
  readonly standbys: number;
  /** A running task doesn't move to a member that lags by more records than this. */
  readonly lagMax: number;
};

/** Limits the network load of warm-up copies. */
const WARMUPS_MAX = 2;

/**
 * Gives each member an equal share. A task stays where it is if possible, and otherwise goes to the
 * member with most of its state. `members` must be in a deterministic order; each gets an entry.
 */
export function assignTasks(
  tasks: readonly AssignableTask[],
  members: readonly TaskMember[],
  { standbys, lagMax }: AssignmentOptions,
): ReadonlyMap<string, TaskAssignment> {
  const slots = members.map((member) => new MemberSlot(member));
  const least = Math.floor(tasks.length / slots.length);
  const rest = { moreAllowed: tasks.length % slots.length };
  const hasRoom = (slot: MemberSlot): boolean =>
    slot.active.length < least || (slot.active.length === least && rest.moreAllowed > 0);
  const put = (task: AssignableTask, slot: MemberSlot): void => {
    if (slot.active.length === least) rest.moreAllowed -= 1;
    slot.active.push(task);
  };
  const sizes = new Map<number, number>();
  for (const { subtopology } of tasks) sizes.set(subtopology, (sizes.get(subtopology) ?? 0) + 1);
  /** Tasks of one subtopology have similar load, so spread them evenly. */
  const isFair = (task: AssignableTask, slot: MemberSlot): boolean =>
    slot.countOf(task) < Math.ceil(sizes.get(task.subtopology)! / slots.length);
  const stateOf = ({ id }: AssignableTask, { member }: MemberSlot): number =>
    member.states.get(id) ?? -1;
  const weightOf = (task: AssignableTask, slot: MemberSlot): number =>
    slot.active.length * 1_000 + slot.countOf(task);
  let open = tasks;
  const offer = (choose: (task: AssignableTask) => MemberSlot | undefined): void => {
    open = open.filter((task) => {
      const slot = choose(task);
      if (slot !== undefined) put(task, slot);
      return slot === undefined;
    });
  };
  offer((task) =>
    slots.find((slot) => slot.member.owned.has(task.id) && hasRoom(slot) && isFair(task, slot)),
  );
  offer((task) => {
    const able = slotsFor(task, slots).filter(
      (slot) => stateOf(task, slot) >= 0 && hasRoom(slot) && isFair(task, slot),
    );
    return firstBy(able, (slot) => -stateOf(task, slot));
  });
  offer((task) => {
    const able = slotsFor(task, slots).filter(hasRoom);
    return firstBy(able, (slot) => weightOf(task, slot));
  });
  // If only some members can run a task, they get more than their share.
  offer((task) => firstBy(slotsFor(task, slots), (slot) => weightOf(task, slot)));
  keepUntilWarm(slots, lagMax);
  addStandbys(tasks, slots, standbys);
  return new Map(
    slots.map(({ member, active, standby, warmup }) => [
      member.id,
      { active: idsOf(active), standby: idsOf(standby), warmup: idsOf(warmup) },
    ]),
  );
}

function slotsFor({ id }: AssignableTask, slots: readonly MemberSlot[]): readonly MemberSlot[] {
  return slots.filter(({ member }) => member.able?.has(id) !== false);
}

function idsOf(tasks: readonly AssignableTask[]): string[] {
  return tasks.map(({ id }) => id);
}

/** Keeps a task on its current member until the target member's state has caught up. */
function keepUntilWarm(slots: readonly MemberSlot[], lagMax: number): void {
  let warmups = 0;
  for (const slot of slots) {
    for (const task of slot.active.filter(({ isStateful }) => isStateful)) {
      const home = slots.find(({ member }) => member.owned.has(task.id));
      if (home === undefined || home.member.processId === slot.member.processId) continue;
      const lag = (home.member.states.get(task.id) ?? 0) - (slot.member.states.get(task.id) ?? 0);
      if (lag <= lagMax) continue;
      slot.active.splice(slot.active.indexOf(task), 1);
      home.active.push(task);
      if (warmups < WARMUPS_MAX) slot.warmup.push(task);
      warmups += 1;
    }
  }
}

class MemberSlot {
  readonly member: TaskMember;
  readonly active: AssignableTask[] = [];
  readonly standby: AssignableTask[] = [];
  readonly warmup: AssignableTask[] = [];

  constructor(member: TaskMember) {
    this.member = member;
  }

  /** Number of active tasks from the same subtopology. */
  countOf({ subtopology }: AssignableTask): number {
    return this.active.filter((task) => task.subtopology === subtopology).length;
  }
}

/**
 * Places standbys in other processes than the active task, preferring those that have its state.
 */
function addStandbys(
  tasks: readonly AssignableTask[],
  slots: readonly MemberSlot[],
  standbyCount: number,
): void {
  for (const task of tasks) {
    if (!task.isStateful) continue;
    const home = slots.find(({ active }) => active.includes(task));
    if (home === undefined) continue;
    const taken = new Set([home.member.processId]);
    for (let left = standbyCount; left > 0; left--) {
      const able = slotsFor(task, slots).filter(({ member }) => !taken.has(member.processId));
      const slot = firstBy(able, ({ member, active, standby }) => {
        const weight = active.length + standby.length;
        return member.states.has(task.id) ? weight - tasks.length : weight;
      });
      if (slot === undefined) break;
      slot.standby.push(task);
      taken.add(slot.member.processId);
    }
  }
}

/** Returns the first item with the lowest weight. */
function firstBy<T>(slots: readonly T[], weightOf: (slot: T) => number): T | undefined {
  let best: T | undefined;
  let least = Infinity;
  for (const slot of slots) {
    const weight = weightOf(slot);
    if (weight >= least) continue;
    best = slot;
    least = weight;
  }
  return best;
}
