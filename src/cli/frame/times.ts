// Parses and formats times and durations, in the forms that people and Kafka's tools use.

import { dateOf, ISO_DATE } from "../../../protocol/src/base/iso-date.ts";
import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import { usageError } from "./errors.ts";

const MONTH = /\b(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\b/i;
const ZONE = /\b(?:UTC?|GMT|[ECMP][SD]T)\b|\d ?Z$|:\d\d(?:\.\d+)? ?[+-]\d/i;

/**
 * Parses a time in exported data, defaulting to UTC. Returns undefined if it is invalid or
 * ambiguous, like 01/02/2027.
 */
export function exportedTimeOf(text: string): number | undefined {
  if (/^\d{11,15}$/.test(text)) return Number(text);
  if (ISO_DATE.test(text)) return dateOf(text);
  const isClear = /^\d{4}[-/.]\d\d?[-/.]\d/.test(text) || (MONTH.test(text) && /\d{4}/.test(text));
  const timeMs = isClear ? Date.parse(ZONE.test(text) ? text : `${text} UTC`) : NaN;
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

/** Parses a date, or milliseconds since the epoch. */
export function timeOf(name: string, text: string): number {
  if (/^\d{10}$/.test(text)) {
    throw usageError(`${name} ${text} looks like seconds; use milliseconds, as in ${text}000`);
  }
  const timeMs = /^\d{9,15}$/.test(text) ? Number(text) : dateOf(text);
  if (timeMs !== undefined) return timeMs;
  throw usageError(`${name} must be a time like 2026-01-31T08:00:00Z, got "${text}"`);
}

const partsMs = [unitsMs.d, unitsMs.h, unitsMs.m, unitsMs.s] as const;

/** Parses `90m`, or `PT1H30M` as Kafka's tools use. */
export function durationOf(name: string, text: string): number {
  const short = /^(\d{1,12})(ms|s|m|h|d)$/.exec(text);
  if (short !== null) return Number(short[1]) * unitsMs[short[2] as TimeUnit];
  const iso = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(text);
  const parts = iso?.slice(1) ?? [];
  if (parts.every((part) => part === undefined)) {
    throw usageError(`${name} must be a duration like 90m, 2h or PT1H30M, got "${text}"`);
  }
  return parts.reduce((sum, part, at) => sum + Number(part ?? 0) * partsMs[at]!, 0);
}

export function isoTime(timeMs: number | null): string | null {
  if (timeMs === null || timeMs < 0) return null;
  const time = new Date(timeMs);
  return Number.isNaN(time.getTime()) ? String(timeMs) : time.toISOString();
}

// ---------------------------------------------------------------- local times of day

const TIME_OF_DAY = /^(\d{1,2}):(\d\d)(?::(\d\d))?$/;

/**
 * `10:00` is the most recent 10:00 local time, and `90m` is 90 minutes ago. Also accepts a date.
 */
export function momentOf(name: string, text: string, nowMs: number): number {
  if (TIME_OF_DAY.test(text)) {
    const today = timeOnDay(name, text, nowMs);
    return today <= nowMs ? today : timeOnDay(name, text, nowMs, -1);
  }
  if (/^(\d+(ms|s|m|h|d)|P.*)$/.test(text)) return nowMs - durationOf(name, text);
  return timeOf(name, text);
}

/**
 * Parses `--from` and `--to`. A time of day in `--to` is today's, or the next one after a time of
 * day in `--from`.
 */
export function periodOf(
  from: string | undefined,
  to: string | undefined,
  nowMs: number,
): Pick<HistoryQuery, "fromMs" | "toMs"> {
  if (from === undefined) return to === undefined ? {} : { toMs: endOf(to, nowMs) };
  const fromMs = momentOf("--from", from, nowMs);
  if (to === undefined) return { fromMs };
  if (TIME_OF_DAY.test(from) && TIME_OF_DAY.test(to)) {
    const sameDay = timeOnDay("--to", to, fromMs);
    return { fromMs, toMs: sameDay >= fromMs ? sameDay : timeOnDay("--to", to, fromMs, 1) };
  }
  const toMs = endOf(to, nowMs);
  if (toMs < fromMs) throw usageError(`--to ${to} is earlier than --from ${from}`);
  return { fromMs, toMs };
}

function endOf(text: string, nowMs: number): number {
  return TIME_OF_DAY.test(text) ? timeOnDay("--to", text, nowMs) : momentOf("--to", text, nowMs);
}

/** Counts days by the local calendar: a day has 23 or 25 hours when the clocks change. */
function timeOnDay(name: string, text: string, dayMs: number, daysLater = 0): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(":").map(Number);
  if (hours > 23 || minutes > 59 || seconds > 59) {
    throw usageError(`${name}: "${text}" is not a valid time of day`);
  }
  const day = new Date(dayMs);
  const date = day.getDate() + daysLater;
  return new Date(day.getFullYear(), day.getMonth(), date, hours, minutes, seconds).getTime();
}

/**
 * Formats local time for people and ISO 8601 for programs. A date includes its zone, because
 * options read a date without one as UTC.
 */
export function momentText(atMs: number, nowMs: number, isForPeople: boolean): string {
  if (!isForPeople) return isoTime(atMs) ?? "";
  const [date, time, zone] = localParts(atMs);
  return date === localParts(nowMs)[0] ? time : `${date} ${time}${zone}`;
}

function localParts(atMs: number): readonly [date: string, time: string, zone: string] {
  const at = new Date(atMs);
  const two = (number: number): string => String(number).padStart(2, "0");
  const east = -at.getTimezoneOffset();
  const offset = `${two(Math.floor(Math.abs(east) / 60))}:${two(Math.abs(east) % 60)}`;
  return [
    `${at.getFullYear()}-${two(at.getMonth() + 1)}-${two(at.getDate())}`,
    `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}`,
    east === 0 ? "" : `${east > 0 ? "+" : "-"}${offset}`,
  ];
}
