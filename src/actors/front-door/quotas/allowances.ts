// The allowances of all who have used something lately, and what the workers of a node tell each other of them. A
// worker counts what its own clients use at once, and what clients of the others use within a moment; what was used too
// much by then is owed by all. So the sum keeps to the limit, and no request waits for another worker.
//
// Names come from clients, so there is a bound. Whoever has saved up a whole burst need not be remembered; if there are
// too many all the same, those who owe least are forgotten.
//
// Hot.

import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import type { FrontDoorOutbox } from "../front-desk.ts";
import { frontDoorRef } from "../messages.ts";
import { Allowance, msPerUnit } from "../../../security/allowance.ts";

export const ALLOWANCES_MAX = 50_000;
const FIRST_LOOK = 1_000;
/** What the others need not hear of yet, in the time that the limit takes to make it good. */
const UNTOLD_MAX_MS = 20;
const TELL_EVERY_MS = 50;
/** In one message. */
const TOLD_MAX = 5_000;

export class Allowances {
  burstMs = 0;
  readonly #out: FrontDoorOutbox;
  readonly #doorCount: number;
  readonly #monotonicMs: () => number;
  readonly #byName = new Map<string, Allowance>();
  /** How many there may be before it is looked who need not be remembered. */
  #lookAt = FIRST_LOOK;
  #untold: Allowance[] = [];
  #isTelling = false;

  constructor(out: FrontDoorOutbox, doorCount: number, monotonicMs: () => number) {
    this.#out = out;
    this.#doorCount = doorCount;
    this.#monotonicMs = monotonicMs;
  }

  get size(): number {
    return this.#byName.size;
  }

  of(name: string, perSecond: number): Allowance {
    const known = this.#byName.get(name);
    if (known === undefined) return this.#add(new Allowance(name, perSecond));
    known.msPerUnit = msPerUnit(perSecond);
    return known;
  }

  /** For how long whoever used that is to pause; less than 0 units are given back. */
  use(allowance: Allowance, units: number, nowMs: number): number {
    const costMs = units * allowance.msPerUnit;
    allowance.use(costMs, nowMs, this.burstMs);
    if (this.#doorCount === 1) return Math.max(0, allowance.paidUntilMs - nowMs);
    this.#note(allowance, costMs);
    return Math.max(this.#untilTold(allowance, nowMs), allowance.paidUntilMs - nowMs);
  }

  /** The same, unless it is too much for now: then nothing is used. What is more than any share is let through by a whole one. */
  tryUse(allowance: Allowance, units: number, nowMs: number): number {
    const neededMs = Math.min(units * allowance.msPerUnit, this.shareMs);
    const missingMs = neededMs - allowance.creditMs(nowMs, this.burstMs);
    const pauseMs = Math.max(missingMs, this.#untilTold(allowance, nowMs));
    if (pauseMs > 0) return pauseMs;
    this.use(allowance, units, nowMs);
    return 0;
  }

  /** What each worker may let through at once, of what has been saved up. */
  get shareMs(): number {
    return this.burstMs / this.#doorCount;
  }

  // ------------------------------------------------------------ the other workers

  /** Others may be using the same savings right now: whoever has used this worker's share waits until all know. */
  #untilTold({ untoldMs, paidUntilMs }: Allowance, nowMs: number): number {
    if (untoldMs <= UNTOLD_MAX_MS) return 0;
    return untoldMs * (this.#doorCount - 1) > nowMs - paidUntilMs ? TELL_EVERY_MS : 0;
  }

  #note(allowance: Allowance, costMs: number): void {
    const wasTold = Math.abs(allowance.untoldMs) <= UNTOLD_MAX_MS;
    allowance.untoldMs += costMs;
    if (!wasTold || Math.abs(allowance.untoldMs) <= UNTOLD_MAX_MS) return;
    this.#untold.push(allowance);
    if (this.#isTelling) return;
    this.#isTelling = true;
    this.#out.run(this.#tell());
  }

  *#tell(): Routine<void> {
    while (this.#untold.length > 0) {
      yield* sleep(TELL_EVERY_MS);
      const told = this.#untold.splice(0, TOLD_MAX);
      const names = told.map(({ name }) => name);
      const usedMs = told.map(({ untoldMs }) => untoldMs);
      for (const allowance of told) allowance.untoldMs = 0;
      for (let door = 0; door < this.#doorCount; door++) {
        if (door === this.#out.workerIndex) continue;
        this.#out.tell(frontDoorRef(door), "quotasUsed", { names, usedMs });
      }
    }
    this.#isTelling = false;
  }

  /** By clients of another worker. */
  usedElsewhere(names: readonly string[], usedMs: readonly number[]): void {
    const nowMs = this.#monotonicMs();
    for (const [at, name] of names.entries()) {
      // Its limit is known when a client of this worker comes by.
      const allowance = this.#byName.get(name) ?? this.#add(new Allowance(name, 1));
      allowance.use(usedMs[at]!, nowMs, this.burstMs);
    }
  }

  // ------------------------------------------------------------ the bound

  #add(allowance: Allowance): Allowance {
    if (this.#byName.size >= this.#lookAt) this.#forget();
    this.#byName.set(allowance.name, allowance);
    return allowance;
  }

  #forget(): void {
    const nowMs = this.#monotonicMs();
    this.#forgetUpTo(nowMs - this.burstMs);
    if (this.#byName.size > ALLOWANCES_MAX / 2) {
      let owedMs = 0;
      for (const { paidUntilMs } of this.#byName.values()) owedMs += paidUntilMs - nowMs;
      this.#forgetUpTo(nowMs + owedMs / this.#byName.size);
    }
    this.#lookAt = Math.min(ALLOWANCES_MAX, Math.max(FIRST_LOOK, 2 * this.#byName.size));
  }

  #forgetUpTo(paidUntilMs: number): void {
    for (const [name, allowance] of this.#byName) {
      if (allowance.paidUntilMs > paidUntilMs) continue;
      allowance.isForgotten = true;
      this.#byName.delete(name);
    }
  }
}
