// Who runs which task: equally many each, a task stays where it is, and else goes to whoever has most of its state.

export type SharedTask = {
  readonly id: string;
  readonly subtopology: number;
  readonly isStateful: boolean;
};

export type TaskMember = {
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

export type SharedOut = {
  readonly active: readonly string[];
  readonly standby: readonly string[];
  /** Standbys that are to run the task as soon as they have its state. */
  readonly warmup: readonly string[];
};

export type SharingOptions = {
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
