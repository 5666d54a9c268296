// Long work of very many small steps: says when it is time to give way, about every millisecond. How many steps that are
// depends on the machine, and on whether their code has been compiled yet.
//
//   if (pace.isDue()) yield* giveWay();

import type { Environment } from "./actor.ts";

const TURN_MS = 1;
/** The clock is asked once for so many steps, where each is short. */
const STEPS_UNSEEN = 16;
/** Where no time passes within a turn, as in the simulator, steps are counted. */
const STEPS_MAX = 1_024;

export class Pace {
  readonly #environment: Pick<Environment, "monotonicMs">;
  readonly #stepsUnseen: number;
  #begunMs = 0;
  #steps = 0;

  constructor(environment: Pick<Environment, "monotonicMs">, stepsUnseen = STEPS_UNSEEN) {
    this.#environment = environment;
    this.#stepsUnseen = stepsUnseen;
  }

  /** Asked after each step. Who hears yes gives way, and a new turn begins with the next question. */
  isDue(): boolean {
    this.#steps += 1;
    if ((this.#steps - 1) % this.#stepsUnseen !== 0) return false;
    const nowMs = this.#environment.monotonicMs();
    if (this.#steps === 1) this.#begunMs = nowMs;
    if (nowMs - this.#begunMs < TURN_MS && this.#steps < STEPS_MAX) return false;
    this.#steps = 0;
    return true;
  }
}
