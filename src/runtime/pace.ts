// Helps a long loop of small steps yield about once per millisecond. A fixed step count wouldn't
// work, since speed depends on the machine and on JIT compilation.
//
//   if (pace.isDue()) yield* giveWay();

import type { Environment } from "./actor.ts";

const TURN_MS = 1;
/** Steps between clock reads. The default suits short steps. */
const STEPS_PER_CHECK = 16;
/** Fallback limit for the simulator, where no time passes within a turn. */
const STEPS_MAX = 1_024;

export class Pace {
  readonly #environment: Pick<Environment, "monotonicMs">;
  readonly #stepsPerCheck: number;
  #startedMs = 0;
  #steps = 0;

  constructor(environment: Pick<Environment, "monotonicMs">, stepsPerCheck = STEPS_PER_CHECK) {
    this.#environment = environment;
    this.#stepsPerCheck = stepsPerCheck;
  }

  /** Call after each step. If it returns true, yield. The next call starts a new time slice. */
  isDue(): boolean {
    this.#steps += 1;
    if ((this.#steps - 1) % this.#stepsPerCheck !== 0) return false;
    const nowMs = this.#environment.monotonicMs();
    if (this.#steps === 1) this.#startedMs = nowMs;
    if (nowMs - this.#startedMs < TURN_MS && this.#steps < STEPS_MAX) return false;
    this.#steps = 0;
    return true;
  }
}
