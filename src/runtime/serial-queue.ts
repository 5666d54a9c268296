// Runs an actor's routines one at a time, in order. Each job must handle its own faults, because an
// uncaught one ends the worker.

import type { Outbox } from "./actor.ts";
import type { Routine } from "./routine.ts";

export type SerialJob = () => Routine<void>;

export class SerialQueue {
  private readonly out: Pick<Outbox<never>, "run">;
  private readonly queue: SerialJob[] = [];
  private running = false;
  /** Number of finished jobs. */
  finished = 0;

  constructor(out: Pick<Outbox<never>, "run">) {
    this.out = out;
  }

  /** Number of jobs that haven't started. The queue is unbounded, so callers must limit this. */
  get waiting(): number {
    return this.queue.length;
  }

  /** Whether a job is running. */
  get isBusy(): boolean {
    return this.running;
  }

  enter(job: SerialJob): void {
    this.queue.push(job);
    if (this.running) return;
    this.running = true;
    this.out.run(this.drain());
  }

  private *drain(): Routine<void> {
    for (let job = this.queue.shift(); job !== undefined; job = this.queue.shift()) {
      yield* job();
      this.finished += 1;
    }
    this.running = false;
  }
}
