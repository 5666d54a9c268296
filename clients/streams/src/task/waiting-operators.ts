// The operators of a task that hold something back until time has gone on, in the order in which records reach them.

import type { Waiting } from "../operator-context.ts";

type WaitingOperator = Waiting & { readonly operator: string };

export class WaitingOperators {
  readonly #waiting: WaitingOperator[] = [];

  add(operator: string, { dueMs, pass }: Waiting): void {
    this.#waiting.push({ operator, dueMs, pass });
  }

  /** The stream time at which the first of them has something; Infinity: none has. */
  get dueMs(): number {
    return this.#waiting.reduce((least, { dueMs }) => Math.min(least, dueMs()), Infinity);
  }

  /** `settle`: what earlier ones have sent reaches the next one first. */
  pass(streamTimeMs: number, settle: () => void, operators: ReadonlySet<string> | undefined): void {
    for (const { operator, pass } of this.#waiting) {
      if (operators?.has(operator) === false) continue;
      settle();
      pass(streamTimeMs);
    }
  }
}
