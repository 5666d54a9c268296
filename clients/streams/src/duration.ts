// Lengths of time as people write them: `"5m"`, `"30s"`, or a number of milliseconds.

import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";

export type Duration = number | string;

/** `what` is named by the error: `the size of a window`. */
export function millisecondsOf(duration: Duration, what: string, leastMs = 0): number {
  const ms = typeof duration === "number" ? duration : parsed(duration);
  if (ms === undefined || !Number.isSafeInteger(ms)) {
    throw new RangeError(
      `${what} is "${duration}": write a number and its unit, such as "30s", "5m", "1h" or "7d", or milliseconds`,
    );
  }
  if (ms >= leastMs) return ms;
  throw new RangeError(`${what} is ${duration}, and has to be at least ${leastMs} ms`);
}

function parsed(text: string): number | undefined {
  const [, amount, unit] = /^\s*(\d+(?:\.\d+)?)\s*(ms|s|m|h|d)\s*$/.exec(text) ?? [];
  if (amount === undefined) return undefined;
  return Math.round(Number(amount) * unitsMs[unit as TimeUnit]);
}
