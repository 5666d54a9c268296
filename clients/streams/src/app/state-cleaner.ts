// State of tasks that have gone to other processes: it is kept for a while, since they may come back, and removed then. What
// is in memory would stay there as long as the process.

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
  /** By task, when it was first seen that nobody uses it. */
  readonly #unusedSinceMs = new Map<string, number>();
  #timer: ReturnType<Clock["startTimer"]> | undefined;

  /** `isInUse`: the task runs here, or this process stands by for it. */
  constructor(clock: Clock, states: StateDirectory, isInUse: (task: string) => boolean) {
    this.#clock = clock;
    this.#states = states;
    this.#isInUse = isInUse;
  }

  start(): void {
    // Nobody here knows what other threads use.
    if (this.#states.isShared === true) return;
    this.#timer = this.#clock.startTimer(CHECK_INTERVAL_MS, () => {
      try {
        this.#clean();
      } catch {
        // What the disk does not let go of now may go later.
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
