// Runs routines (routine.ts): steps the generator, starts each effect, and resumes with its
// outcome. An immediate outcome continues the same turn, so a synchronous disk read skips the
// queue.

import { assert } from "../../protocol/src/base/assert.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { FaultRaised, success } from "../../protocol/src/base/outcome.ts";
import type { Waiter } from "./calls.ts";
import type { Cell } from "./cell.ts";
import type { Worker } from "./worker.ts";
import type { Effect, Routine, Signal } from "./routine.ts";
import type { Deadline } from "./deadlines.ts";

/** Synchronous steps that a routine may take before yielding to other turns. */
const STEPS_PER_TURN_MAX = 64;

export class RoutineRun implements Waiter {
  private readonly worker: Worker;
  private readonly cell: Cell;
  private readonly routine: Routine<unknown>;
  private readonly finish: ((outcome: Outcome<unknown>) => void) | undefined;
  private stepping = false;
  private immediate: Outcome<unknown> | undefined;

  constructor(
    worker: Worker,
    cell: Cell,
    routine: Routine<unknown>,
    finish: ((outcome: Outcome<unknown>) => void) | undefined,
  ) {
    this.worker = worker;
    this.cell = cell;
    this.routine = routine;
    this.finish = finish;
  }

  start(): void {
    this.step(undefined);
  }

  /** Receives the outcome of the effect that the routine is waiting for. */
  settle(outcome: Outcome<unknown>): void {
    if (this.stepping) this.immediate = outcome;
    else this.worker.enqueueResume(this.cell, () => this.step(outcome));
  }

  private step(answer: Outcome<unknown> | undefined): void {
    if (!this.cell.alive) return;
    let next = answer;
    for (let steps = 1; ; steps++) {
      let result: IteratorResult<Effect, unknown>;
      try {
        result = this.routine.next(next);
      } catch (error) {
        if (!(error instanceof FaultRaised) || this.finish === undefined) throw error;
        this.finish(error.fault);
        return;
      }
      this.worker.carryOut(this.cell);
      if (result.done === true) {
        this.finish?.(success(result.value));
        return;
      }
      this.stepping = true;
      this.immediate = undefined;
      startEffect(this.worker, result.value, this);
      this.stepping = false;
      if (this.immediate === undefined) return;
      next = this.immediate;
      if (steps >= STEPS_PER_TURN_MAX) {
        const resumed = next;
        this.worker.enqueueResume(this.cell, () => this.step(resumed));
        return;
      }
    }
  }
}

/** Collects the outcomes of an `all` effect, and settles its waiter after the last one. */
class AllWaiter {
  private readonly outcomes: Outcome<unknown>[];
  private readonly waiter: Waiter;
  private missing: number;

  constructor(count: number, waiter: Waiter) {
    this.outcomes = new Array<Outcome<unknown>>(count);
    this.missing = count;
    this.waiter = waiter;
  }

  slot(index: number): Waiter {
    return {
      settle: (outcome) => {
        assert(this.outcomes[index] === undefined, "an effect was answered twice");
        this.outcomes[index] = outcome;
        this.missing -= 1;
        if (this.missing === 0) this.waiter.settle(success(this.outcomes));
      },
    };
  }
}

function startEffect(worker: Worker, effect: Effect, waiter: Waiter): void {
  switch (effect.effect) {
    case "disk": {
      const outcome = worker.ports.disk.submit(effect.request, (late) =>
        worker.enter(() => waiter.settle(late)),
      );
      if (outcome !== undefined) waiter.settle(outcome);
      return;
    }
    case "ask":
      worker.router.ask(effect.to, effect.kind, effect.args, effect.timeoutMs, waiter);
      return;
    case "job":
      worker.ports.jobs.run(effect.job, (outcome) => worker.enter(() => waiter.settle(outcome)));
      return;
    case "sleep":
      worker.deadlines.start(effect.delayMs, () => waiter.settle(success(null)));
      return;
    case "giveWay":
      worker.giveWay(effect.restMs, () => waiter.settle(success(null)));
      return;
    case "signal":
      startSignalWait(worker, effect, waiter);
      return;
    case "all": {
      if (effect.effects.length === 0) return waiter.settle(success([]));
      const all = new AllWaiter(effect.effects.length, waiter);
      effect.effects.forEach((each, index) => startEffect(worker, each, all.slot(index)));
      return;
    }
  }
}

function startSignalWait(
  worker: Worker,
  { signal, timeoutMs }: Extract<Effect, { effect: "signal" }>,
  waiter: Waiter,
): void {
  assert(signal.waiting === undefined, "two routines wait for one signal");
  if (signal.fired) {
    signal.fired = false;
    waiter.settle(success(true));
    return;
  }
  signal.waiting = new SignalWait(worker, signal, timeoutMs, waiter);
}

/**
 * A routine's wait for a signal or timeout. Drops its reference to the routine when it ends. As
 * closures, these waits kept every fetch's data alive until the next full garbage collection.
 */
class SignalWait {
  private readonly worker: Worker;
  private readonly signal: Signal;
  private readonly deadline: Deadline;
  private waiter: Waiter | undefined;

  constructor(worker: Worker, signal: Signal, timeoutMs: number, waiter: Waiter) {
    this.worker = worker;
    this.signal = signal;
    this.waiter = waiter;
    this.deadline = worker.deadlines.start(timeoutMs, () => this.end(false));
  }

  wake(): void {
    this.worker.deadlines.stop(this.deadline);
    this.end(true);
  }

  private end(hasFired: boolean): void {
    const { waiter } = this;
    this.signal.waiting = undefined;
    this.waiter = undefined;
    waiter?.settle(success(hasFired));
  }
}
