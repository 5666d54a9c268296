// Parses and formats times and durations, in the forms that people and Kafka's tools use.

import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import { notUnderstood } from "../frame/exit-codes.ts";

const DATE =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:[.,]\d{1,9})?)?) ?(?:Z|UTC|([+-]\d\d):?(\d\d)?)?)?$/i;

/** Parses ISO 8601, defaulting to UTC like Kafka's tools. Returns undefined if it isn't a date. */
export function dateOf(text: string): number | undefined {
  const [, day, time = "00:00", zoneHours = "+00", zoneMinutes = "00"] = DATE.exec(text) ?? [];
  if (day === undefined) return undefined;
  // V8 would roll February 31 over into March.
  const dayMs = Date.parse(`${day}T00:00Z`);
  if (Number.isNaN(dayMs) || !new Date(dayMs).toISOString().startsWith(day)) return undefined;
  const timeMs = Date.parse(`${day}T${time.replace(",", ".")}${zoneHours}:${zoneMinutes}`);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

const MONTH = /\b(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\b/i;
const ZONE = /\b(?:UTC?|GMT|[ECMP][SD]T)\b|\d ?Z$|:\d\d(?:\.\d+)? ?[+-]\d/i;

/**
 * Parses a time in exported data, defaulting to UTC. Returns undefined if it is invalid or
 * ambiguous, like 01/02/2027.
 */
export function exportedTimeOf(text: string): number | undefined {
  if (/^\d{11,15}$/.test(text)) return Number(text);
  if (DATE.test(text)) return dateOf(text);
  const isClear = /^\d{4}[-/.]\d\d?[-/.]\d/.test(text) || (MONTH.test(text) && /\d{4}/.test(text));
  const timeMs = isClear ? Date.parse(ZONE.test(text) ? text : `${text} UTC`) : NaN;
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

/** Parses a date, or milliseconds since the epoch. */
export function timeOf(name: string, text: string): number {
  if (/^\d{10}$/.test(text)) {
    throw notUnderstood(`${name} ${text} looks like seconds; give milliseconds, as in ${text}000`);
  }
  const timeMs = /^\d{9,15}$/.test(text) ? Number(text) : dateOf(text);
  if (timeMs !== undefined) return timeMs;
  throw notUnderstood(`${name} takes a time like 2026-01-31T08:00:00Z, not "${text}"`);
}

const partsMs = [unitsMs.d, unitsMs.h, unitsMs.m, unitsMs.s] as const;

/** Parses `90m`, or `PT1H30M` as Kafka's tools use. */
export function durationOf(name: string, text: string): number {
  const short = /^(\d{1,12})(ms|s|m|h|d)$/.exec(text);
  if (short !== null) return Number(short[1]) * unitsMs[short[2] as TimeUnit];
  const iso = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(text);
  const given = iso?.slice(1) ?? [];
  if (given.every((part) => part === undefined)) {
    throw notUnderstood(`${name} takes a duration like 90m, 2h or PT1H30M, not "${text}"`);
  }
  return given.reduce((sum, part, at) => sum + Number(part ?? 0) * partsMs[at]!, 0);
}

export function isoTime(timeMs: number | null): string | null {
  if (timeMs === null || timeMs < 0) return null;
  const time = new Date(timeMs);
  return Number.isNaN(time.getTime()) ? String(timeMs) : time.toISOString();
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
