// Brings the stores of a task up to their changelogs: once, before the task runs, or for ever, where it runs elsewhere and
// this process stands by for it.

import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { TaskState } from "../state/task-state.ts";
import type { LogReader } from "./log-reader.ts";
import type { Committed } from "./active-task.ts";
import type { KeptStore, TaskInput, TaskPlan } from "./task-plan.ts";
import { changelogOf } from "./task-plan.ts";
import type { TaskWorld } from "./task-world.ts";

/** At the group's offsets, where those say how far a store may be. */
const LOOK_AGAIN_MS = 1_000;
/** On a disk that was full. */
const SAVE_AGAIN_MS = 1_000;

type Told = { readonly caughtUp: () => void; readonly failed: (reason: unknown) => void };

export class StoreReading {
  readonly #plan: TaskPlan;
  readonly #state: TaskState;
  readonly #world: TaskWorld;
  readonly #reader: LogReader;
  readonly #stops = new Set<() => void>();
  /** By store, records that are still to be read. */
  readonly #left = new Map<string, number>();

  constructor(plan: TaskPlan, state: TaskState, world: TaskWorld, reader: LogReader) {
    this.#plan = plan;
    this.#state = state;
    this.#world = world;
    this.#reader = reader;
  }

  get recordsLeft(): number {
    return [...this.#left.values()].reduce((sum, each) => sum + each, 0);
  }

  /** `committed`: how far the group has come, before the ends of the changelogs are asked for. */
  restore(committed: Committed, done: () => void, failed: (reason: unknown) => void): void {
    this.stop();
    this.#readAll(done, ({ name, input }, caughtUp) => {
      const told = { caughtUp, failed };
      if (input === undefined) return this.#readOnce(name, this.#changelogOf(name), Infinity, told);
      // What comes behind it has not been processed yet.
      this.#readOnce(name, input.topic, committed.get(keyOf(input))?.offset ?? 0, told);
    });
  }

  /** Until it is stopped. `isThere` hears more than once that nothing is missing. */
  follow(isThere: () => void, failed: (reason: unknown) => void): void {
    this.#readAll(isThere, ({ name, input }, caughtUp) => {
      const told = { caughtUp, failed };
      if (input === undefined) this.#read(name, this.#changelogOf(name), Infinity, told);
      else this.#followInput(name, input, told);
    });
  }

  #readAll(told: () => void, read: (store: KeptStore, caughtUp: () => void) => void): void {
    const { kept } = this.#plan;
    const done = (): void => {
      this.#state.restored();
      told();
    };
    if (kept.length === 0) return done();
    const missing = new Set(kept);
    for (const store of kept) {
      read(store, () => {
        missing.delete(store);
        if (missing.size === 0) done();
      });
    }
  }

  #changelogOf(store: string): string {
    return changelogOf(this.#world.applicationId, store);
  }

  /** Each time only as far as the group has come by then. */
  #followInput(store: string, input: TaskInput, { caughtUp, failed }: Told): void {
    let isOver = false;
    this.#stops.add(() => {
      isOver = true;
    });
    const look = (): void => {
      if (isOver) return;
      this.#world.committed([input], (outcome) => {
        if (isOver) return;
        const later = (): void => this.#world.later(LOOK_AGAIN_MS, look);
        if (!outcome.ok) return later();
        const until = outcome.value.get(keyOf(input))?.offset ?? 0;
        const isThere = (): void => {
          caughtUp();
          later();
        };
        if ((this.#state.nextOffsetOf(store) ?? -1) >= until) return isThere();
        this.#readOnce(store, input.topic, until, { failed, caughtUp: isThere });
      });
    };
    look();
  }

  stop(): void {
    for (const stop of this.#stops) stop();
    this.#stops.clear();
    this.#left.clear();
  }

  #readOnce(store: string, topic: string, until: number, told: Told): void {
    const stop = this.#read(store, topic, until, {
      ...told,
      caughtUp: () => {
        stop();
        this.#stops.delete(stop);
        told.caughtUp();
      },
    });
  }

  #read(store: string, topic: string, until: number, told: Told): () => void {
    const { partition } = this.#plan;
    let end = 0;
    let isOver = false;
    let pause = (): void => {};
    const goOn = (): void => {
      if (isOver) return;
      if (!this.#state.hasRoom) this.#state.save();
      if (this.#state.hasRoom) pause = this.#reader.read({ topic, partition, until }, events);
      else this.#world.later(SAVE_AGAIN_MS, goOn);
    };
    const events = {
      ...told,
      found: (startOffset: number, endOffset: number): number => {
        const topicId = this.#world.topicIdOf(topic);
        const from = this.#state.restoreFrom(store, { startOffset, endOffset, topicId });
        end = Math.min(endOffset, until);
        this.#left.set(store, Math.max(0, end - from));
        return from;
      },
      cut: () => this.#state.forget(store),
      records: (records: readonly ReadRecord[], nextOffset: number): void => {
        const rows = records.flatMap(({ key, value, timestamp }) =>
          key === null ? [] : [{ key, value, timestamp }],
        );
        this.#state.restore(store, rows, nextOffset);
        this.#left.set(store, Math.max(0, end - nextOffset));
        if (this.#state.hasRoom) return;
        pause();
        this.#world.later(SAVE_AGAIN_MS, goOn);
      },
    };
    const stop = (): void => {
      isOver = true;
      pause();
    };
    this.#stops.add(stop);
    goOn();
    return stop;
  }
}

/** How far a task's stores are in what they are restored from: a sum of offsets. */
export function stateSumOf({ kept }: TaskPlan, state: TaskState): number {
  return kept.reduce((sum, { name }) => sum + (state.nextOffsetOf(name) ?? 0), 0);
}

type ReadRecord = {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
};
