// How many bytes one fetch may read. The client and `fetch.max.bytes` give the upper bound; answers
// of this worker that are still in memory, because their clients have not taken them, lower it. Kafka
// hands files to the kernel and has no such memory to bound.
//
// What others are reading at this moment counts as if they got all they may. That is seldom so, and
// over soon: who would be left with little waits for them rather than ask again and again for a few
// kilobytes (the bench's row `tail-100` with two workers: 1.6 to 2.1 x the records).
//
// The limits of a fetch are soft (KIP-74): the first batch is returned whole whatever they are, so a
// small budget slows a consumer down and never stops it.

import type { Routine, Signal } from "../../../runtime/routine.ts";
import { fire, newSignal, waitFor } from "../../../runtime/routine.ts";
import type { AnswerMemory } from "../answer-memory.ts";

/** What every fetch gets, however full the memory is. */
export const FETCH_BUDGET_LEAST = 64 * 1024;
/** What is not worth waiting for more: consumers take so much of a partition by default. */
const ENOUGH_BYTES = 1024 * 1024;
/** Reads that take longer than this wait for a disk that stands still, and are not waited for. */
const WAIT_MS = 5;

type Memory = Pick<AnswerMemory, "bytesMax" | "unsentBytes">;

export class FetchBudget {
  readonly #memory: Memory;
  readonly #waiting = new Set<Signal>();
  #granted = 0;

  constructor(memory: Memory) {
    this.#memory = memory;
  }

  /** Bytes that fetches may be reading at present. */
  get granted(): number {
    return this.#granted;
  }

  /** At most `wanted`; give it back when the answer has been handed over. */
  *take(wanted: number): Routine<number> {
    const isShort = this.#granted > 0 && this.#free < Math.min(wanted, ENOUGH_BYTES);
    if (isShort || this.#waiting.size > 0) {
      const turn = newSignal();
      this.#waiting.add(turn);
      yield* waitFor(turn, WAIT_MS);
      this.#waiting.delete(turn);
    }
    const bytes = Math.min(wanted, Math.max(FETCH_BUDGET_LEAST, this.#free));
    this.#granted += bytes;
    this.#callNext();
    return bytes;
  }

  giveBack(bytes: number): void {
    this.#granted -= bytes;
    this.#callNext();
  }

  /** Half of what there is: who comes at the same time finds something too. */
  get #free(): number {
    const { bytesMax, unsentBytes } = this.#memory;
    return Math.floor((bytesMax - unsentBytes - this.#granted) / 2);
  }

  #callNext(): void {
    const [next] = this.#waiting;
    if (next === undefined || (this.#granted > 0 && this.#free < ENOUGH_BYTES)) return;
    this.#waiting.delete(next);
    fire(next);
  }
}
