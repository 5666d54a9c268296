// Tracks recent quota use by client, and shares it between a node's workers. Each worker charges
// its own clients immediately and reports to the others shortly after. Any overshoot becomes shared
// debt, so the node stays within the limit without requests waiting for other workers.
//
// Names come from clients, so the table is bounded. Allowances with a full burst of credit can be
// dropped without loss. If too many remain, those with the least debt are dropped too.
//
// Hot.

import type { Routine } from "../../../runtime/routine.ts";
import { sleep } from "../../../runtime/routine.ts";
import { Allowance } from "../../../security/allowance.ts";
import { frontDoorRef } from "../messages.ts";
import type { FrontDoorOutbox } from "../services.ts";

export const ALLOWANCES_MAX = 50_000;
const FIRST_PRUNE_SIZE = 1_000;
/** Use below this isn't reported to other workers yet. Measured as time to pay it off. */
const UNREPORTED_MAX_MS = 20;
const REPORT_INTERVAL_MS = 50;
/** Limit per message. */
const REPORT_NAMES_MAX = 5_000;

export class Allowances {
  #burstMs = 0;
  readonly #out: FrontDoorOutbox;
  readonly #doorCount: number;
  readonly #monotonicMs: () => number;
  readonly #byName = new Map<string, Allowance>();
  /** Table size that triggers the next pruning. */
  #pruneAt = FIRST_PRUNE_SIZE;
  #unreported: Allowance[] = [];
  #isReporting = false;

  constructor(out: FrontDoorOutbox, doorCount: number, monotonicMs: () => number) {
    this.#out = out;
    this.#doorCount = doorCount;
    this.#monotonicMs = monotonicMs;
  }

  configure(burstMs: number): void {
    this.#burstMs = burstMs;
  }

  get size(): number {
    return this.#byName.size;
  }

  of(name: string, perSecond: number): Allowance {
    const known = this.#byName.get(name);
    if (known === undefined) return this.#add(new Allowance(name, perSecond));
    known.setRate(perSecond);
    return known;
  }

  /** Charges `units` and returns the throttle time. Negative units are a refund. */
  use(allowance: Allowance, units: number, nowMs: number): number {
    const costMs = units * allowance.msPerUnit;
    allowance.use(costMs, nowMs, this.#burstMs);
    if (this.#doorCount === 1) return Math.max(0, allowance.paidUntilMs - nowMs);
    this.#note(allowance, costMs);
    return Math.max(this.#untilReported(allowance, nowMs), allowance.paidUntilMs - nowMs);
  }

  /**
   * Like `use`, but charges nothing if there isn't enough credit. A request larger than this
   * worker's share passes once the full share is available.
   */
  tryUse(allowance: Allowance, units: number, nowMs: number): number {
    const neededMs = Math.min(units * allowance.msPerUnit, this.shareMs);
    const missingMs = neededMs - allowance.creditMs(nowMs, this.#burstMs);
    const pauseMs = Math.max(missingMs, this.#untilReported(allowance, nowMs));
    if (pauseMs > 0) return pauseMs;
    this.use(allowance, units, nowMs);
    return 0;
  }

  /** Limits the debt to one burst. */
  capDebt(allowance: Allowance, nowMs: number): void {
    allowance.capDebt(nowMs + this.#burstMs);
  }

  /** This worker's share of a burst. */
  get shareMs(): number {
    return this.#burstMs / this.#doorCount;
  }

  // ------------------------------------------------------------ reporting to other workers

  /**
   * Other workers may be spending the same credit. A client that has used this worker's share waits
   * for the next report.
   */
  #untilReported({ unreportedMs, paidUntilMs }: Allowance, nowMs: number): number {
    if (unreportedMs <= UNREPORTED_MAX_MS) return 0;
    return unreportedMs * (this.#doorCount - 1) > nowMs - paidUntilMs ? REPORT_INTERVAL_MS : 0;
  }

  #note(allowance: Allowance, costMs: number): void {
    const wasReported = Math.abs(allowance.unreportedMs) <= UNREPORTED_MAX_MS;
    allowance.noteUnreported(costMs);
    if (!wasReported || Math.abs(allowance.unreportedMs) <= UNREPORTED_MAX_MS) return;
    this.#unreported.push(allowance);
    if (this.#isReporting) return;
    this.#isReporting = true;
    this.#out.run(this.#report());
  }

  *#report(): Routine<void> {
    while (this.#unreported.length > 0) {
      yield* sleep(REPORT_INTERVAL_MS);
      const batch = this.#unreported.splice(0, REPORT_NAMES_MAX);
      const names = batch.map(({ name }) => name);
      const usedMs = batch.map(({ unreportedMs }) => unreportedMs);
      for (const allowance of batch) allowance.markReported();
      for (let door = 0; door < this.#doorCount; door++) {
        if (door === this.#out.workerIndex) continue;
        this.#out.tell(frontDoorRef(door), "quotasUsed", { names, usedMs });
      }
    }
    this.#isReporting = false;
  }

  /** Applies another worker's report. */
  usedElsewhere(names: readonly string[], usedMs: readonly number[]): void {
    const nowMs = this.#monotonicMs();
    for (const [at, name] of names.entries()) {
      // The real rate is set when a client on this worker first uses the allowance.
      const allowance = this.#byName.get(name) ?? this.#add(new Allowance(name, 1));
      allowance.use(usedMs[at]!, nowMs, this.#burstMs);
    }
  }

  // ------------------------------------------------------------ eviction

  #add(allowance: Allowance): Allowance {
    if (this.#byName.size >= this.#pruneAt) this.#forget();
    this.#byName.set(allowance.name, allowance);
    return allowance;
  }

  #forget(): void {
    const nowMs = this.#monotonicMs();
    this.#forgetUpTo(nowMs - this.#burstMs);
    if (this.#byName.size > ALLOWANCES_MAX / 2) {
      let owedMs = 0;
      for (const { paidUntilMs } of this.#byName.values()) owedMs += paidUntilMs - nowMs;
      this.#forgetUpTo(nowMs + owedMs / this.#byName.size);
    }
    this.#pruneAt = Math.min(ALLOWANCES_MAX, Math.max(FIRST_PRUNE_SIZE, 2 * this.#byName.size));
  }

  #forgetUpTo(paidUntilMs: number): void {
    for (const [name, allowance] of this.#byName) {
      if (allowance.paidUntilMs > paidUntilMs) continue;
      allowance.forget();
      this.#byName.delete(name);
    }
  }
}
