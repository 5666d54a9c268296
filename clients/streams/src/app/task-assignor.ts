// Shares the tasks of an application out among the members of its group, by the classic protocol, which every broker has.
// Members tell in their subscription what state they have, and hear in their assignment which tasks they stand by for.
// What moves is first given up and then taken over (KIP-429).

import type { Assignments, ClientAssignor, GroupMember } from "../../../node/src/group/assignors/assignor.ts";
import { compareMembers } from "../../../node/src/group/assignors/assignor.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { TaskPlan, TaskPlans } from "./task-plan.ts";

type TaskAssignorOptions = {
  readonly processId: string;
  readonly sharing: SharingOptions;
  /** Of topics that may have grown since the application began. */
  readonly plansFor: (partitionCounts: ReadonlyMap<string, number>) => TaskPlans;
  /** What state this process has, by task. */
  readonly states: () => ReadonlyMap<string, number>;
  /** This member stands by for these tasks from now on; the group is to hear when it has the state of the latter. */
  readonly standingBy: (tasks: readonly string[], warmups: readonly string[]) => void;
};

/** Members that run another release may write another. */
const VERSION = 1;

type Told = {
  readonly version: number;
  readonly process: string;
  readonly states: Readonly<Record<string, number>>;
};

export class TaskAssignor implements ClientAssignor {
  readonly name = "gofka-streams";
  readonly isCooperative = true;
  readonly #options: TaskAssignorOptions;
  #shared: ReadonlyMap<string, SharedOut> = new Map();

  constructor(options: TaskAssignorOptions) {
    this.#options = options;
  }

  userDataFor(): Uint8Array {
    const { processId, states } = this.#options;
    const told: Told = {
      version: VERSION,
      process: processId,
      states: Object.fromEntries(states()),
    };
    return Buffer.from(JSON.stringify(told));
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
    this.#shared = shareTasks(tasks, inOrder, this.#options.sharing);
    return new Map(
      [...this.#shared].map(([id, { active }]) => {
        const wanted = active.map((task) => plans.all.find((plan) => plan.id === task)!);
        // What somebody else has yet to give up is nobody's until then.
        const free = wanted.filter(({ inputs }) =>
          inputs.every((input) => (holders.get(keyOf(input)) ?? id) === id),
        );
        return [id, free.flatMap(({ inputs }) => inputs.map(placeOf))];
      }),
    );
  }

  userDataTo(memberId: string): Uint8Array {
    const { standby = [], warmup = [] } = this.#shared.get(memberId) ?? {};
    return Buffer.from(JSON.stringify({ version: VERSION, standby, warmup }));
  }

  told(userData: Uint8Array | null): void {
    const told = read(userData) as Readonly<Record<string, unknown>> | undefined;
    this.#options.standingBy(textsIn(told?.["standby"]), textsIn(told?.["warmup"]));
  }
}

function placeOf({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition };
}

/** Of two that claim a partition the one of the later generation has it. */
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
  const { process, states } = readTold(userData) ?? { process: memberId, states: {} };
  return {
    id: memberId,
    processId: process,
    owned: new Set(tasks.map(({ id }) => id)),
    states: new Map(Object.entries(states)),
    able,
  };
}

/** Undefined: all of them. While versions of an application take turns, not every member reads every topic. */
function plansReading(
  topics: readonly string[],
  { all }: TaskPlans,
): ReadonlySet<string> | undefined {
  const read = new Set(topics);
  const able = all.filter(({ inputs }) => inputs.every(({ topic }) => read.has(topic)));
  return able.length === all.length ? undefined : new Set(able.map(({ id }) => id));
}

function readTold(userData: Uint8Array | null): Told | undefined {
  const told = read(userData) as Partial<Told> | undefined;
  const isWhole = typeof told?.process === "string" && typeof told.states === "object";
  return isWhole ? (told as Told) : undefined;
}

function textsIn(told: unknown): readonly string[] {
  return Array.isArray(told) ? told.filter((each) => typeof each === "string") : [];
}

/** Undefined: it is no JSON. */
function read(userData: Uint8Array | null): unknown {
  try {
    return JSON.parse(Buffer.from(userData ?? []).toString());
  } catch {
    return undefined;
  }
}

// Who runs which task: equally many each, a task stays where it is, and else goes to whoever has most of its state.

type SharedTask = {
  readonly id: string;
  readonly subtopology: number;
  readonly isStateful: boolean;
};

type TaskMember = {
  readonly id: string;
  /** Members of one process have its state in common. */
  readonly processId: string;
  /** What it runs. */
  readonly owned: ReadonlySet<string>;
  /** Tasks with state there, and how far that is: a sum of offsets. */
  readonly states: ReadonlyMap<string, number>;
  /** Tasks that it may be given: it may have another version of the topology, and read other topics. Left out: all. */
  readonly able?: ReadonlySet<string> | undefined;
};

type SharedOut = {
  readonly active: readonly string[];
  readonly standby: readonly string[];
  /** Standbys that are to run the task as soon as they have its state. */
  readonly warmup: readonly string[];
};

type SharingOptions = {
  readonly standbys: number;
  /** Who lacks more records of a task's state does not get it while somebody else runs it. */
  readonly lagMax: number;
};

/** Copies for tasks that are to move take turns: they cost the network. */
const WARMUPS_MAX = 2;

/** `members` in an order that is the same whoever asks. Each has an entry. */
export function shareTasks(
  tasks: readonly SharedTask[],
  members: readonly TaskMember[],
  { standbys, lagMax }: SharingOptions,
): ReadonlyMap<string, SharedOut> {
  const places = members.map((member) => new Place(member));
  const least = Math.floor(tasks.length / places.length);
  const rest = { moreAllowed: tasks.length % places.length };
  const hasRoom = (place: Place): boolean =>
    place.active.length < least || (place.active.length === least && rest.moreAllowed > 0);
  const put = (task: SharedTask, place: Place): void => {
    if (place.active.length === least) rest.moreAllowed -= 1;
    place.active.push(task);
  };
  const sizes = new Map<number, number>();
  for (const { subtopology } of tasks) sizes.set(subtopology, (sizes.get(subtopology) ?? 0) + 1);
  /** Tasks of one part of the topology are alike in weight: each member has its share of them. */
  const isFair = (task: SharedTask, place: Place): boolean =>
    place.countOf(task) < Math.ceil(sizes.get(task.subtopology)! / places.length);
  const stateOf = ({ id }: SharedTask, { member }: Place): number => member.states.get(id) ?? -1;
  const weightOf = (task: SharedTask, place: Place): number =>
    place.active.length * 1_000 + place.countOf(task);
  let open = tasks;
  const offer = (choose: (task: SharedTask) => Place | undefined): void => {
    open = open.filter((task) => {
      const place = choose(task);
      if (place !== undefined) put(task, place);
      return place === undefined;
    });
  };
  offer((task) =>
    places.find(
      (place) => place.member.owned.has(task.id) && hasRoom(place) && isFair(task, place),
    ),
  );
  offer((task) => {
    const able = placesFor(task, places).filter(
      (place) => stateOf(task, place) >= 0 && hasRoom(place) && isFair(task, place),
    );
    return firstBy(able, (place) => -stateOf(task, place));
  });
  offer((task) => {
    const able = placesFor(task, places).filter(hasRoom);
    return firstBy(able, (place) => weightOf(task, place));
  });
  // Whoever alone can run them has more than its share.
  offer((task) => firstBy(placesFor(task, places), (place) => weightOf(task, place)));
  keepUntilWarm(places, lagMax);
  addStandbys(tasks, places, standbys);
  return new Map(
    places.map(({ member, active, standby, warmup }) => [
      member.id,
      { active: idsOf(active), standby: idsOf(standby), warmup: idsOf(warmup) },
    ]),
  );
}

function placesFor({ id }: SharedTask, places: readonly Place[]): readonly Place[] {
  return places.filter(({ member }) => member.able?.has(id) !== false);
}

function idsOf(tasks: readonly SharedTask[]): string[] {
  return tasks.map(({ id }) => id);
}

/** A task with much state stays where it runs until the state is where it is to go. */
function keepUntilWarm(places: readonly Place[], lagMax: number): void {
  let warmups = 0;
  for (const place of places) {
    for (const task of place.active.filter(({ isStateful }) => isStateful)) {
      const home = places.find(({ member }) => member.owned.has(task.id));
      if (home === undefined || home.member.processId === place.member.processId) continue;
      const lag = (home.member.states.get(task.id) ?? 0) - (place.member.states.get(task.id) ?? 0);
      if (lag <= lagMax) continue;
      place.active.splice(place.active.indexOf(task), 1);
      home.active.push(task);
      if (warmups < WARMUPS_MAX) place.warmup.push(task);
      warmups += 1;
    }
  }
}

class Place {
  readonly member: TaskMember;
  readonly active: SharedTask[] = [];
  readonly standby: SharedTask[] = [];
  readonly warmup: SharedTask[] = [];

  constructor(member: TaskMember) {
    this.member = member;
  }

  /** Of the same part of the topology. */
  countOf({ subtopology }: SharedTask): number {
    return this.active.filter((task) => task.subtopology === subtopology).length;
  }
}

/** In other processes than the task itself, first where there is state already. */
function addStandbys(
  tasks: readonly SharedTask[],
  places: readonly Place[],
  standbyCount: number,
): void {
  for (const task of tasks) {
    if (!task.isStateful) continue;
    const home = places.find(({ active }) => active.includes(task));
    if (home === undefined) continue;
    const taken = new Set([home.member.processId]);
    for (let left = standbyCount; left > 0; left--) {
      const able = placesFor(task, places).filter(({ member }) => !taken.has(member.processId));
      const place = firstBy(able, ({ member, active, standby }) => {
        const weight = active.length + standby.length;
        return member.states.has(task.id) ? weight - tasks.length : weight;
      });
      if (place === undefined) break;
      place.standby.push(task);
      taken.add(place.member.processId);
    }
  }
}

/** The first of those with the least weight. */
function firstBy<T>(places: readonly T[], weightOf: (place: T) => number): T | undefined {
  let best: T | undefined;
  let least = Infinity;
  for (const place of places) {
    const weight = weightOf(place);
    if (weight >= least) continue;
    best = place;
    least = weight;
  }
  return best;
}
