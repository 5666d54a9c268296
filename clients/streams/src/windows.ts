// Which windows there are. All times are those of the records, never the clock's.

import { anything, checkGiven } from "../../node/src/api/given-options.ts";
import type { Duration } from "./duration.ts";
import { millisecondsOf } from "./duration.ts";

export type GraceOption = {
  /** For how long after its end a window still takes late records; left out: not at all. */
  readonly grace?: Duration;
};

/** From each multiple of the advance, for a time that ends before `start + sizeMs`. */
export type TimeWindows = {
  readonly kind: "time";
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;
};

export type SlidingWindows = {
  readonly kind: "sliding";
  readonly differenceMs: number;
  readonly graceMs: number;
};

export type SessionWindows = {
  readonly kind: "session";
  readonly gapMs: number;
  readonly graceMs: number;
};

export type Windows = TimeWindows | SlidingWindows | SessionWindows;

/** One window after the other. */
export function tumbling(size: Duration, options: GraceOption = {}): TimeWindows {
  const sizeMs = millisecondsOf(size, "the size of a tumbling window", 1);
  return { kind: "time", sizeMs, advanceMs: sizeMs, graceMs: graceOf("tumbling", options) };
}

/** A window begins every `advance`, so a record belongs to several. */
export function hopping(
  size: Duration,
  options: GraceOption & { readonly advance: Duration },
): TimeWindows {
  const graceMs = graceOf("hopping", options, ["advance"]);
  const { advance } = options;
  const sizeMs = millisecondsOf(size, "the size of a hopping window", 1);
  const advanceMs = millisecondsOf(advance, "the advance of a hopping window", 1);
  if (advanceMs > sizeMs) {
    throw new RangeError(
      `hopping windows of ${size} that begin every ${advance} leave gaps: advance by the size at most`,
    );
  }
  return { kind: "time", sizeMs, advanceMs, graceMs };
}

/** One window that never ends. */
export function unlimited(): TimeWindows {
  return { kind: "time", sizeMs: Infinity, advanceMs: Infinity, graceMs: 0 };
}

/** A window for each set of records that lie no further apart than this. */
export function sliding(difference: Duration, options: GraceOption = {}): SlidingWindows {
  const differenceMs = millisecondsOf(difference, "the time difference of a sliding window");
  return { kind: "sliding", differenceMs, graceMs: graceOf("sliding", options) };
}

/** A window for each run of records without a longer gap. */
export function session(gap: Duration, options: GraceOption = {}): SessionWindows {
  const gapMs = millisecondsOf(gap, "the gap between sessions", 1);
  return { kind: "session", gapMs, graceMs: graceOf("session", options) };
}

/** `more`: what other options there are. */
function graceOf(where: string, options: GraceOption, more: readonly string[] = []): number {
  checkGiven(
    where,
    options,
    Object.fromEntries(["grace", ...more].map((name) => [name, anything])),
  );
  return millisecondsOf(options.grace ?? 0, "the grace of a window");
}

/** Who passes a duration is told what makes windows of it. */
export function checkWindows(windows: unknown): void {
  if (typeof windows === "object" && windows !== null && "kind" in windows) return;
  throw new TypeError(
    'windowedBy takes windows: tumbling("5m"), hopping, sliding, session or unlimited',
  );
}
