// Calls that are due as time goes on. After a jump there is one call, not one for each interval that was skipped.

import { MinHeap } from "../../../../protocol/src/base/heap.ts";
import type { Punctuator } from "../processor.ts";

type Due = { readonly everyMs: number; readonly call: Punctuator; isEnded: boolean };

export class Punctuations {
  readonly #due = new MinHeap<Due>();

  /** Returns what ends it. */
  add(firstMs: number, everyMs: number, call: Punctuator): () => void {
    if (!(everyMs >= 1))
      throw new RangeError(`a schedule needs at least 1 ms between two calls, not ${everyMs}`);
    const due: Due = { everyMs, call, isEnded: false };
    this.#due.push(firstMs, due);
    return () => {
      due.isEnded = true;
    };
  }

  /** Infinity: nothing will be. */
  get nextMs(): number {
    return this.#due.peekKey() ?? Infinity;
  }

  /** True when something was called. */
  run(nowMs: number): boolean {
    let hasRun = false;
    for (;;) {
      const dueMs = this.#due.peekKey();
      if (dueMs === undefined || dueMs > nowMs) return hasRun;
      const due = this.#due.pop()!;
      if (due.isEnded) continue;
      const missed = Math.floor((nowMs - dueMs) / due.everyMs);
      // Before the call, which may end it.
      this.#due.push(dueMs + (missed + 1) * due.everyMs, due);
      due.call(nowMs);
      hasRun = true;
    }
  }
}
