// Time series that nodes report: one hour in 10-second steps, or one day in 5-minute steps. Steps
// are aligned to the wall clock, so that series from different workers and nodes line up.

export const STEP_MS = 10_000;
export const spans = {
  hour: { stepMs: STEP_MS, steps: 360 },
  day: { stepMs: 30 * STEP_MS, steps: 288 },
} as const;
export type Span = keyof typeof spans;

/**
 * For a topic, `bytes` is the size on its leaders and `records` the number written per step. For a
 * group, `lag` is its lag in records and `read` the number consumed per step.
 */
export type CurveName = "bytes" | "records" | "lag" | "read";

export type Curves = {
  readonly span: Span;
  /** End time of the last step. */
  readonly untilMs: number;
  /** Oldest first. Null marks an unknown value. */
  readonly values: { readonly [Name in CurveName]?: readonly (number | null)[] };
};

/** Adds up series from several sources. Returns undefined for an empty list. */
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
