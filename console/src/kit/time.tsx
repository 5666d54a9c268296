// Formats points in time, in the user's choice of local time or UTC.

import { formatDuration } from "./formats.ts";
import { timeZone } from "./preferences.ts";

export type Precision = "minutes" | "seconds" | "milliseconds";

const LENGTHS = { minutes: 16, seconds: 19, milliseconds: 23 };
/** The start of the year 10000. Records can carry any number as their timestamp. */
const TIME_MAX_MS = 253_402_214_400_000;

/** `2026-03-01T14:02:11.084` in the chosen zone, which is also a `datetime-local` input's value. */
export function toInputTime(ms: number, precision: Precision = "seconds"): string {
  if (!(ms >= 0 && ms < TIME_MAX_MS)) return "";
  const offsetMs = timeZone.value === "utc" ? 0 : new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offsetMs).toISOString().slice(0, LENGTHS[precision]);
}

/** Returns NaN if the input is incomplete. */
export function fromInputTime(text: string): number {
  return text === "" ? NaN : Date.parse(timeZone.value === "utc" ? `${text}Z` : text);
}

/** `14:02:11` for today, and `2026-03-01 14:02:11` for other days. */
export function formatTime(
  ms: number | null | undefined,
  precision: Precision = "seconds",
): string {
  const [day, time] = toInputTime(ms ?? NaN, precision).split("T");
  if (time === undefined) return "–";
  return toInputTime(Date.now()).startsWith(day!) ? time : `${day!} ${time}`;
}

/** `30 min ago`. */
export function formatAgo(ms: number): string {
  const agoMs = Date.now() - ms;
  if (Math.abs(agoMs) < 2_000) return "just now";
  const span = formatDuration(Math.round(Math.abs(agoMs) / 1_000) * 1_000)
    .split(" ", 2)
    .join(" ");
  return agoMs > 0 ? `${span} ago` : `in ${span}`;
}

type TimeProps = { readonly ms: number | null | undefined; readonly precision?: Precision };

export function Time({ ms, precision }: TimeProps) {
  if (toInputTime(ms ?? NaN) === "") return <>–</>;
  const iso = new Date(ms!).toISOString();
  return (
    <time dateTime={iso} title={iso}>
      {formatTime(ms, precision)}
    </time>
  );
}
