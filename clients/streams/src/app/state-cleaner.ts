// Removes the state of tasks that have moved to other processes, after a delay in case they return.
// Without this, in-memory state would stay until the process exits.

import type { Cluster } from "../../../node/src/cluster.ts";
import type { StateDirectory } from "../state/backend.ts";

type Clock = Cluster["ports"]["clock"];

/** As Java's `state.cleanup.delay.ms`. */
const CLEANUP_DELAY_MS = 600_000;
const CHECK_INTERVAL_MS = 60_000;

export class StateCleaner {
  readonly #clock: Clock;
  readonly #states: StateDirectory;
  readonly #isInUse: (task: string) => boolean;
  /** Time at which each task's state was first seen unused. */
  readonly #unusedSinceMs = new Map<string, number>();
  #timer: ReturnType<Clock["startTimer"]> | undefined;

  /** `isInUse` returns true for active and standby tasks. */
  constructor(clock: Clock, states: StateDirectory, isInUse: (task: string) => boolean) {
    this.#clock = clock;
    this.#states = states;
    this.#isInUse = isInUse;
  }

  start(): void {
    // This thread doesn't know which tasks other threads use.
    if (this.#states.isShared === true) return;
    this.#timer = this.#clock.startTimer(CHECK_INTERVAL_MS, () => {
      try {
        this.#clean();
      } catch {
        // Retry at the next interval.
      }
      this.start();
    });
  }

  stop(): void {
    if (this.#timer !== undefined) this.#clock.stopTimer(this.#timer);
  }

  #clean(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const task of this.#states.taskIds()) {
      if (this.#isInUse(task)) {
        this.#unusedSinceMs.delete(task);
        continue;
      }
      const unusedSinceMs = this.#unusedSinceMs.get(task) ?? nowMs;
      this.#unusedSinceMs.set(task, unusedSinceMs);
      if (nowMs - unusedSinceMs < CLEANUP_DELAY_MS) continue;
      this.#states.remove(task);
      this.#unusedSinceMs.delete(task);
    }
  }
}
