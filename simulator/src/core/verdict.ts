// Holds the first invariant violation of a run. Checkers record it instead of throwing, because a
// worker would catch the exception and treat it as its own crash.

export type Violation = {
  /** Short name of the invariant, the same for every seed. */
  readonly invariant: string;
  readonly detail: string;
  readonly atMs: number;
};

export class Verdict {
  violation: Violation | undefined;
  private readonly nowMs: () => number;

  constructor(nowMs: () => number) {
    this.nowMs = nowMs;
  }

  fail(invariant: string, detail: string): void {
    this.violation ??= { invariant, detail, atMs: this.nowMs() };
  }

  /** Records a violation if the condition is false. Returns the condition. */
  hold(condition: boolean, invariant: string, detail: () => string): boolean {
    if (!condition) this.fail(invariant, detail());
    return condition;
  }
}
