// Plurals, lists of names and durations, for sentences that people read.

import { unitsMs } from "../../protocol/src/base/time-units.ts";

/** Returns "1 record" or "2 records". */
export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}

/** Turns a clause into a sentence, with a capital letter and a full stop. */
export function asSentence(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`;
}

/** Lists the first `max` names and counts the rest. */
export function namesInLine(names: readonly string[], max = 10): string {
  const rest = names.length - max;
  return rest <= 0 ? names.join(", ") : `${names.slice(0, max).join(", ")} and ${rest} more`;
}

/** Formats a duration in its two largest units. */
export function spanText(ms: number): string {
  const units = [
    [unitsMs.d, "d"],
    [unitsMs.h, "h"],
    [unitsMs.m, "m"],
    [unitsMs.s, "s"],
  ] as const;
  const first = units.findIndex(([unitMs]) => ms >= unitMs);
  if (first < 0) return `${Math.max(0, Math.round(ms))} ms`;
  const [unitMs, unit] = units[first]!;
  const smaller = units[first + 1];
  const rest = smaller === undefined ? 0 : Math.floor((ms % unitMs) / smaller[0]);
  return `${Math.floor(ms / unitMs)} ${unit}${rest > 0 ? ` ${rest} ${smaller![1]}` : ""}`;
}
