// Requests that the network holds back: each arrives only when its producer has ended some more transactions, beside
// the one that was sent in its place, or for the first time.

import type { Prng } from "../../../../src/base/prng.ts";

export type Lateness = "none" | "again" | "late";

type Held = { left: number; readonly send: () => void };

const TRANSACTIONS_MAX = 3;

export class LateRequests {
  sent = 0;
  private held: Held[] = [];
  private readonly prng: Prng;
  readonly perMille: number;

  constructor(prng: Prng, perMille: number) {
    this.prng = prng;
    this.perMille = perMille;
  }

  /** `again`: it arrives now and once more; `late`: it is taken for lost. */
  draw(): Lateness {
    if (this.prng.below(1_000) >= this.perMille) return "none";
    return this.prng.chance(0.5) ? "again" : "late";
  }

  hold(send: () => void): void {
    this.held.push({ left: this.prng.between(1, TRANSACTIONS_MAX), send });
  }

  /** To be called somewhere in the midst of each transaction. */
  passTransaction(): void {
    const due: Held[] = [];
    for (const each of this.held) {
      each.left -= 1;
      if (each.left < 0) due.push(each);
    }
    this.held = this.held.filter((each) => !due.includes(each));
    this.sent += due.length;
    for (const { send } of due) send();
  }
}
