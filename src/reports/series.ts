// Converts the nodes' time series from counts per step to rates, and reads single values from them.

import type { CurveName, Curves, Span } from "../../protocol/src/kafka/curves.ts";
import { spans } from "../../protocol/src/kafka/curves.ts";

export type { Curves };

export function stepMsOf(span: Span): number {
  return spans[span].stepMs;
}

/** Returns the shorter span if it covers an age in milliseconds. */
export function spanFor(ageMs: number): Span {
  return ageMs < spans.hour.stepMs * spans.hour.steps ? "hour" : "day";
}

export function perSecond(curves: Curves | undefined, name: "records" | "read"): (number | null)[] {
  if (curves === undefined) return [];
  const seconds = stepMsOf(curves.span) / 1_000;
  return (curves.values[name] ?? []).map(
    (count) => count && Math.round((100 * count) / seconds) / 100,
  );
}

/** Returns the last value that was sampled at or before `atMs`. */
export function sampleAt(curves: Curves | undefined, name: CurveName, atMs: number): number | null {
  if (curves === undefined) return null;
  const stepsBack = Math.max(0, Math.ceil((curves.untilMs - atMs) / stepMsOf(curves.span)));
  return curves.values[name]?.at(-1 - stepsBack) ?? null;
}

/** Returns only the last `steps` values of each series. */
export function latest(curves: Curves, steps: number): Curves {
  const values = Object.entries(curves.values).map(([name, all]) => [name, all.slice(-steps)]);
  return { ...curves, values: Object.fromEntries(values) };
}

/** Returns the lag's growth in records per second, or null if it has fewer than two samples. */
export function lagGrowthOf(curves: Curves | undefined): number | null {
  const lag = curves?.values.lag ?? [];
  const [first, last] = [
    lag.findIndex((each) => each !== null),
    lag.findLastIndex((each) => each !== null),
  ];
  if (curves === undefined || first === last) return null;
  return (1_000 * (lag[last]! - lag[first]!)) / ((last - first) * stepMsOf(curves.span));
}
