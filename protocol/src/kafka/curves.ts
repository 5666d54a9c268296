// Numbers over time, as nodes tell them: an hour by 10 seconds, or a day by 5 minutes. Steps are counted by the wall clock, so
// that those of several workers and nodes are the same ones.

export const STEP_MS = 10_000;
export const spans = {
  hour: { stepMs: STEP_MS, steps: 360 },
  day: { stepMs: 30 * STEP_MS, steps: 288 },
} as const;
export type Span = keyof typeof spans;

/**
 * Of a topic: `bytes` that its leaders hold, and `records` written in each step. Of a group: its `lag` in records, and how
 * many it has `read` in each step.
 */
export type CurveName = "bytes" | "records" | "lag" | "read";

export type Curves = {
  readonly span: Span;
  /** When the last step ends. */
  readonly untilMs: number;
  /** The oldest first; null: not known. */
  readonly values: { readonly [Name in CurveName]?: readonly (number | null)[] };
};

/** What several have of the same thing. Undefined: nobody has anything. */
export function sumOfCurves(all: readonly Curves[]): Curves | undefined {
  const [first] = all;
  if (first === undefined) return undefined;
  const { span } = first;
  const { stepMs, steps } = spans[span];
  const untilMs = Math.max(...all.map((each) => each.untilMs));
  const values: { [Name in CurveName]?: (number | null)[] } = {};
  for (const one of all) {
    const behind = Math.round((untilMs - one.untilMs) / stepMs);
    for (const name of Object.keys(one.values) as CurveName[]) {
      const sum = (values[name] ??= Array.from({ length: steps }, () => null));
      one.values[name]!.forEach((value, at) => {
        const to = at - behind;
        if (value !== null && to >= 0) sum[to] = (sum[to] ?? 0) + value;
      });
    }
  }
  return { span, untilMs, values };
}
