// Standby tasks: copies of the state of tasks that run elsewhere. They follow the changelogs, so a
// task that moves here has little left to restore.

import type { TaskState } from "../state/task-state.ts";
import type { ChangelogReader } from "./changelog-reader.ts";
import type { Metric } from "./metrics.ts";
import { storeMetrics } from "./metrics.ts";
import { stateSumOf, StateUpdater } from "./state-updater.ts";
import type { TaskPlans } from "./task-plan.ts";
import type { TaskServices } from "./task-services.ts";

export type StandbyEvents = {
  warn(message: string): void;
  /** A warm-up task has caught up and can move here. */
  warm(): void;
};

type Standby = { readonly state: TaskState; readonly updater: StateUpdater };

export class StandbyTasks {
  readonly #plans: TaskPlans;
  readonly #services: TaskServices;
  readonly #reader: ChangelogReader;
  readonly #events: StandbyEvents;
  readonly #following = new Map<string, Standby>();
  #wanted: readonly string[] = [];
  #isClosed = false;
  /** Tasks that move here once their state has caught up. */
  #warmups = new Set<string>();

  constructor(
    plans: TaskPlans,
    services: TaskServices,
    reader: ChangelogReader,
    events: StandbyEvents,
  ) {
    this.#plans = plans;
    this.#services = services;
    this.#reader = reader;
    this.#events = events;
  }

  /** Records the assignment. `follow` applies it. */
  want(tasks: readonly string[], warmups: readonly string[]): void {
    this.#wanted = [...new Set([...tasks, ...warmups])];
    this.#warmups = new Set(warmups);
  }

  follows(task: string): boolean {
    return this.#following.has(task);
  }

  /** Sum of changelog offsets for each standby task. */
  sums(): [string, number][] {
    return [...this.#following].map(([id, { state }]) => {
      return [id, stateSumOf(this.#plans.named(id)!, state)];
    });
  }

  metrics(threadId: string): Metric[] {
    return [...this.#following].flatMap(([id, { state }]) => {
      return storeMetrics(threadId, id, state.usage);
    });
  }

  /** Starts and stops standby tasks to match the assignment. */
  follow(isRunning: (task: string) => boolean): void {
    if (this.#isClosed) return;
    for (const id of [...this.#following.keys()]) {
      if (!this.#wanted.includes(id) || isRunning(id)) this.release(id);
    }
    for (const id of this.#wanted) {
      const plan = this.#plans.named(id);
      if (plan === undefined || this.#following.has(id) || isRunning(id)) continue;
      const state = this.#services.openState(plan, () => {});
      const updater = new StateUpdater(plan, state, this.#services, this.#reader);
      this.#following.set(id, { state, updater });
      const caughtUp = (): void => {
        if (this.#warmups.delete(id)) this.#events.warm();
      };
      updater.follow(caughtUp, (reason) => {
        this.#events.warn(`the standby of task ${id} has stopped: ${String(reason)}`);
        this.release(id);
      });
    }
  }

  /** Closes a standby task that is becoming active or is no longer assigned. */
  release(id: string): void {
    const standby = this.#following.get(id);
    if (standby === undefined) return;
    this.#following.delete(id);
    standby.updater.stop();
    standby.state.close();
  }

  close(): void {
    this.#isClosed = true;
    for (const id of [...this.#following.keys()]) this.release(id);
  }
}
