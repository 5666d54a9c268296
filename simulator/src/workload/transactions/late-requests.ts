// Simulates requests that the network delays until their producer has finished several more
// transactions.

import type { Prng } from "../../../../src/base/prng.ts";

export type Lateness = "none" | "again" | "late";

type HeldRequest = { left: number; readonly send: () => void };

const TRANSACTIONS_MAX = 3;

export class LateRequests {
  sent = 0;
  private held: HeldRequest[] = [];
  private readonly prng: Prng;
  readonly perMille: number;

  constructor(prng: Prng, perMille: number) {
    this.prng = prng;
    this.perMille = perMille;
  }

  /**
   * `again`: the request arrives now, and a duplicate arrives later. `late`: it arrives only later,
   * and the sender times out.
   */
  draw(): Lateness {
    if (this.prng.below(1_000) >= this.perMille) return "none";
    return this.prng.chance(0.5) ? "again" : "late";
  }

  hold(send: () => void): void {
    this.held.push({ left: this.prng.between(1, TRANSACTIONS_MAX), send });
  }

  /** Call once during each transaction. Sends the requests that are due. */
  passTransaction(): void {
    const due: HeldRequest[] = [];
    for (const each of this.held) {
      each.left -= 1;
      if (each.left < 0) due.push(each);
    }
    this.held = this.held.filter((each) => !due.includes(each));
    this.sent += due.length;
    for (const { send } of due) send();
  }
}
