// ---------------------------------------------------------------- local times of day

import type { HistoryQuery } from "../../../protocol/src/kafka/history-query.ts";
import { notUnderstood } from "../frame/exit-codes.ts";
import { durationOf, isoTime, timeOf } from "../verbs/times.ts";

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
  if (toMs < fromMs) throw notUnderstood(`--to ${to} is earlier than --from ${from}`);
  return { fromMs, toMs };
}

function endOf(text: string, nowMs: number): number {
  return TIME_OF_DAY.test(text) ? timeOnDay("--to", text, nowMs) : momentOf("--to", text, nowMs);
}

/** Counts days by the local calendar: a day has 23 or 25 hours when the clocks change. */
function timeOnDay(name: string, text: string, dayMs: number, daysLater = 0): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(":").map(Number);
  if (hours > 23 || minutes > 59 || seconds > 59) {
    throw notUnderstood(`${name}: there is no time "${text}" in a day`);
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
