// Parses dates in ISO 8601, as people type them.

export const ISO_DATE =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:[.,]\d{1,9})?)?) ?(?:Z|UTC|([+-]\d\d):?(\d\d)?)?)?$/i;

/** Parses ISO 8601, defaulting to UTC like Kafka's tools. Returns undefined if it isn't a date. */
export function dateOf(text: string): number | undefined {
  const [, day, time = "00:00", zoneHours = "+00", zoneMinutes = "00"] = ISO_DATE.exec(text) ?? [];
  if (day === undefined) return undefined;
  // V8 would roll February 31 over into March.
  const dayMs = Date.parse(`${day}T00:00Z`);
  if (Number.isNaN(dayMs) || !new Date(dayMs).toISOString().startsWith(day)) return undefined;
  const timeMs = Date.parse(`${day}T${time.replace(",", ".")}${zoneHours}:${zoneMinutes}`);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}
