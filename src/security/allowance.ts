// Tracks a client's use of one quota as a single timestamp: the time at which everything used so
// far is paid off at the quota's rate. A timestamp in the future is debt. A timestamp in the past
// is credit, capped at one burst (the windows that Kafka averages over). Long-term use therefore
// matches the limit, whatever the request sizes are.
//
// Hot.

const MS_PER_UNIT_MAX = 1e9;

function msPerUnit(perSecond: number): number {
  return Math.min(MS_PER_UNIT_MAX, 1000 / perSecond);
}

export class Allowance {
  /** Identifies the allowance across workers. */
  readonly name: string;
  #msPerUnit: number;
  #paidUntilMs = Number.NEGATIVE_INFINITY;
  #unreportedMs = 0;
  #isForgotten = false;

  constructor(name: string, perSecond: number) {
    this.name = name;
    this.#msPerUnit = msPerUnit(perSecond);
  }

  /** Time that it takes to pay off one unit. */
  get msPerUnit(): number {
    return this.#msPerUnit;
  }

  get paidUntilMs(): number {
    return this.#paidUntilMs;
  }

  /** Local use that hasn't been reported to the other workers yet. */
  get unreportedMs(): number {
    return this.#unreportedMs;
  }

  /** True once the allowance has been evicted. Holders must look it up again. */
  get isForgotten(): boolean {
    return this.#isForgotten;
  }

  setRate(perSecond: number): void {
    this.#msPerUnit = msPerUnit(perSecond);
  }

  /** Negative for debt. */
  creditMs(nowMs: number, burstMs: number): number {
    return Math.min(burstMs, nowMs - this.#paidUntilMs);
  }

  use(costMs: number, nowMs: number, burstMs: number): void {
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs - burstMs) + costMs;
  }

  /** Forgives any debt beyond `untilMs`. */
  capDebt(untilMs: number): void {
    this.#paidUntilMs = Math.min(this.#paidUntilMs, untilMs);
  }

  noteUnreported(costMs: number): void {
    this.#unreportedMs += costMs;
  }

  markReported(): void {
    this.#unreportedMs = 0;
  }

  forget(): void {
    this.#isForgotten = true;
  }
}
