// Records that come too late for a window, and whoever wants to hear of them.

import type { OperatorContext } from "../operator-context.ts";
import type { RecordPlace, StreamRecord } from "../record.ts";

export type LateRecord<K = unknown, V = unknown> = {
  readonly record: StreamRecord<K, V>;
  /** The one that it has missed. A record may miss several, and be in time for others. */
  readonly window: { readonly start: number; readonly end: number };
  /** How long the window had been closed, by the time of the records. */
  readonly lateMs: number;
  /** The same in words. */
  readonly reason: string;
  /** Where it was read. */
  readonly place: RecordPlace | undefined;
  /** Writes the record to the application's `deadLetterTopic`, as it was read and with the reason. Only until `onLate` returns. */
  toDeadLetter(): void;
};

export type LateOption<K, V> = {
  /** Hears of each record that is dropped because its window is closed. */
  readonly onLate?: (late: LateRecord<K, V>) => void;
};

/** Timestamps may be no milliseconds at all, and too large for a date. */
function dateOf(timeMs: number): string {
  const date = new Date(timeMs);
  return Number.isNaN(date.getTime()) ? String(timeMs) : date.toISOString();
}

export function tellOfLate(
  context: Pick<OperatorContext, "place" | "keepDeadLetter">,
  { record, window, lateMs }: Pick<LateRecord, "record" | "window" | "lateMs">,
  onLate: (late: LateRecord) => void,
): void {
  const { start, end } = window;
  const times = `from ${dateOf(start)} to ${dateOf(end)}`;
  const reason = `it came ${lateMs} ms after its window ${times} was closed`;
  let isAtHand = true;
  const toDeadLetter = (): void => {
    if (!isAtHand) throw new Error("toDeadLetter() was called after onLate had returned");
    const error = new Error(reason);
    error.name = "LateRecord";
    context.keepDeadLetter(error);
  };
  onLate({ record, window: { start, end }, lateMs, reason, place: context.place, toDeadLetter });
  isAtHand = false;
}
