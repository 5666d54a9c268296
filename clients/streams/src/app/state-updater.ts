// Updates a task's stores from their changelogs: once before an active task runs, and continuously
// for a standby task.

import { keyOf } from "../../../node/src/group/topic-partition.ts";
import type { TaskState } from "../state/task-state.ts";
import type { ChangelogReader } from "./changelog-reader.ts";
import type { CommittedOffsets } from "./active-task.ts";
import type { RestorableStore, TaskInput, TaskPlan } from "./task-plan.ts";
import { changelogOf } from "./task-plan.ts";
import type { TaskServices } from "./task-services.ts";

/** Interval for checking committed offsets, for stores that are restored from an input topic. */
const OFFSET_CHECK_MS = 1_000;
/** Retry interval while the disk is full. */
const SAVE_RETRY_MS = 1_000;

type RestoreEvents = { readonly caughtUp: () => void; readonly failed: (reason: unknown) => void };

export class StateUpdater {
  readonly #plan: TaskPlan;
  readonly #state: TaskState;
  readonly #services: TaskServices;
  readonly #reader: ChangelogReader;
  readonly #stops = new Set<() => void>();
  /** Records left to read, by store. */
  readonly #left = new Map<string, number>();

  constructor(plan: TaskPlan, state: TaskState, services: TaskServices, reader: ChangelogReader) {
    this.#plan = plan;
    this.#state = state;
    this.#services = services;
    this.#reader = reader;
  }

  get recordsLeft(): number {
    return [...this.#left.values()].reduce((sum, each) => sum + each, 0);
  }

  /** Fetch `committed` first, so that the changelog end offsets are at least as recent. */
  restore(committed: CommittedOffsets, done: () => void, failed: (reason: unknown) => void): void {
    this.stop();
    this.#readAll(done, ({ name, input }, caughtUp) => {
      const listener = { caughtUp, failed };
      if (input === undefined)
        return this.#readOnce(name, this.#changelogOf(name), Infinity, listener);
      // Records after the committed offset haven't been processed yet.
      this.#readOnce(name, input.topic, committed.get(keyOf(input))?.offset ?? 0, listener);
    });
  }

  /** Runs until stopped. May call `onCaughtUp` more than once. */
  follow(onCaughtUp: () => void, failed: (reason: unknown) => void): void {
    this.#readAll(onCaughtUp, ({ name, input }, caughtUp) => {
      const listener = { caughtUp, failed };
      if (input === undefined) this.#read(name, this.#changelogOf(name), Infinity, listener);
      else this.#followInput(name, input, listener);
    });
  }

  #readAll(
    listener: () => void,
    read: (store: RestorableStore, caughtUp: () => void) => void,
  ): void {
    const { kept } = this.#plan;
    const done = (): void => {
      this.#state.restored();
      listener();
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
    return changelogOf(this.#services.applicationId, store);
  }

  /** Repeatedly reads the input up to the group's committed offset. */
  #followInput(store: string, input: TaskInput, { caughtUp, failed }: RestoreEvents): void {
    let isStopped = false;
    this.#stops.add(() => {
      isStopped = true;
    });
    const check = (): void => {
      if (isStopped) return;
      this.#services.committed([input], (outcome) => {
        if (isStopped) return;
        const later = (): void => this.#services.later(OFFSET_CHECK_MS, check);
        if (!outcome.ok) return later();
        const until = outcome.value.get(keyOf(input))?.offset ?? 0;
        const onCaughtUp = (): void => {
          caughtUp();
          later();
        };
        if ((this.#state.nextOffsetOf(store) ?? -1) >= until) return onCaughtUp();
        this.#readOnce(store, input.topic, until, { failed, caughtUp: onCaughtUp });
      });
    };
    check();
  }

  stop(): void {
    for (const stop of this.#stops) stop();
    this.#stops.clear();
    this.#left.clear();
  }

  #readOnce(store: string, topic: string, until: number, listener: RestoreEvents): void {
    const stop = this.#read(store, topic, until, {
      ...listener,
      caughtUp: () => {
        stop();
        this.#stops.delete(stop);
        listener.caughtUp();
      },
    });
  }

  #read(store: string, topic: string, until: number, listener: RestoreEvents): () => void {
    const { partition } = this.#plan;
    let end = 0;
    let isStopped = false;
    let pause = (): void => {};
    const resume = (): void => {
      if (isStopped) return;
      if (!this.#state.hasRoom) this.#state.save();
      if (this.#state.hasRoom) pause = this.#reader.read({ topic, partition, until }, events);
      else this.#services.later(SAVE_RETRY_MS, resume);
    };
    const events = {
      ...listener,
      found: (startOffset: number, endOffset: number): number => {
        const topicId = this.#services.topicIdOf(topic);
        const from = this.#state.restoreFrom(store, { startOffset, endOffset, topicId });
        end = Math.min(endOffset, until);
        this.#left.set(store, Math.max(0, end - from));
        return from;
      },
      truncated: () => this.#state.forget(store),
      records: (records: readonly ReadRecord[], nextOffset: number): void => {
        const rows = records.flatMap(({ key, value, timestamp }) =>
          key === null ? [] : [{ key, value, timestamp }],
        );
        this.#state.restore(store, rows, nextOffset);
        this.#left.set(store, Math.max(0, end - nextOffset));
        if (this.#state.hasRoom) return;
        pause();
        this.#services.later(SAVE_RETRY_MS, resume);
      },
    };
    const stop = (): void => {
      isStopped = true;
      pause();
    };
    this.#stops.add(stop);
    resume();
    return stop;
  }
}

/** Sum of the stores' changelog offsets. */
export function stateSumOf({ kept }: TaskPlan, state: TaskState): number {
  return kept.reduce((sum, { name }) => sum + (state.nextOffsetOf(name) ?? 0), 0);
}

type ReadRecord = {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly timestamp: number;
};
