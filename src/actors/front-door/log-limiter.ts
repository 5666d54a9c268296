// Rate-limits log lines that clients can trigger, so a misbehaving client can't fill the disk. Each
// event gets `linesMax` lines per window. Further lines are counted, and the count is reported with
// the next line that's allowed.

type Allowance = { windowEndsMs: number; lines: number; suppressed: number };

export class LogLimiter {
  readonly #linesMax: number;
  readonly #windowMs: number;
  readonly #allowances = new Map<string, Allowance>();

  constructor(linesMax = 10, windowMs = 10_000) {
    this.#linesMax = linesMax;
    this.#windowMs = windowMs;
  }

  get isAtRest(): boolean {
    return this.#allowances.size === 0;
  }

  /** Removes the events whose window has ended, and returns those with suppressed lines. */
  takeEnded(nowMs: number): readonly (readonly [event: string, suppressed: number])[] {
    const ended = [...this.#allowances].filter(([, { windowEndsMs }]) => nowMs >= windowEndsMs);
    for (const [event] of ended) this.#allowances.delete(event);
    return ended.flatMap(([event, { suppressed }]) =>
      suppressed === 0 ? [] : [[event, suppressed] as const],
    );
  }

  /**
   * Returns undefined to suppress this line. Otherwise returns how many were suppressed since the
   * last one.
   */
  allow(event: string, nowMs: number): number | undefined {
    let allowance = this.#allowances.get(event);
    if (allowance === undefined) {
      allowance = { windowEndsMs: nowMs + this.#windowMs, lines: 0, suppressed: 0 };
      this.#allowances.set(event, allowance);
    }
    if (nowMs >= allowance.windowEndsMs) {
      allowance.windowEndsMs = nowMs + this.#windowMs;
      allowance.lines = 0;
    }
    if (allowance.lines >= this.#linesMax) {
      allowance.suppressed += 1;
      return undefined;
    }
    allowance.lines += 1;
    const { suppressed } = allowance;
    allowance.suppressed = 0;
    return suppressed;
  }
}
