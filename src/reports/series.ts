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
