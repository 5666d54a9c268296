// Resolves where reading starts and ends (`beginning`, `end`, an offset, a time, or the last N
// records) to offsets for each partition.

import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import { notUnderstood } from "../frame/exit-codes.ts";
import { dateOf } from "../verbs/times.ts";

export type Moment =
  | { readonly at: "earliest" | "latest" }
  | { readonly offset: number }
  | { readonly timeMs: number };

export const MOMENT = "beginning|end|OFFSET|TIME";

const names: Readonly<Record<string, Moment>> = {
  beginning: { at: "earliest" },
  earliest: { at: "earliest" },
  end: { at: "latest" },
  latest: { at: "latest" },
};

export function momentOf(option: string, text: string, nowMs: number): Moment {
  const named = Object.hasOwn(names, text) ? names[text] : undefined;
  if (named !== undefined) return named;
  if (/^\d{1,16}$/.test(text)) return { offset: Number(text) };
  const [, count, unit] = /^(\d{1,9})([smhd])$/.exec(text) ?? [];
  if (count !== undefined) return { timeMs: nowMs - Number(count) * unitsMs[unit as TimeUnit] };
  const timeMs = dateOf(text);
  if (timeMs !== undefined) return { timeMs };
  throw notUnderstood(
    `${option} takes beginning, end, an offset, a time such as 2027-01-31T12:00, or 15m for ` +
      `15 minutes ago (s, m, h, d), not "${text}"`,
  );
}
