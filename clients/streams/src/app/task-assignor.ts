// Shares the tasks of an application out among the members of its group, by the classic protocol, which every broker has.
// Members tell in their subscription what state they have, and hear in their assignment which tasks they stand by for.
// What moves is first given up and then taken over (KIP-429).

import type {
  Assignments,
  ClientAssignor,
  GroupMember,
} from "../../../node/src/group/assignors/assignor.ts";
import { compareMembers } from "../../../node/src/group/assignors/assignor.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { TaskPlan, TaskPlans } from "./task-plan.ts";
import type { SharedOut, SharingOptions, TaskMember } from "./task-sharing.ts";
import { shareTasks } from "./task-sharing.ts";

export type TaskAssignorOptions = {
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
