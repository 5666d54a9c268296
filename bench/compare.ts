// Compares a run with the recorded one, and finds ratios to Kafka that regressed by more than a
// short run's noise.

import type { RecordedRow } from "./record.ts";

export type Fall = {
  readonly row: string;
  /** The empty string means the row's main figure. */
  readonly figure: string;
  readonly recorded: number;
  readonly now: number;
};

/** A ratio has regressed if it falls below this share of its recorded value. */
const LEFT_MIN = 0.8;

type Rows = Readonly<Record<string, RecordedRow>>;

/**
 * Returns the share of the recorded ratio that remains. Only the main figure can be
 * higher-is-better.
 */
function leftOf(row: RecordedRow, figure: string, recorded: number, now: number): number {
  const more = figure === "" && row.better === "more";
  return more ? now / recorded : recorded / now;
}

/** Compares only the main figure and the figures that have goals. */
export function fallen(nowRows: Rows, recordedRows: Rows): readonly Fall[] {
  const falls: Fall[] = [];
  for (const [row, { figures }] of Object.entries(nowRows)) {
    const before = recordedRows[row];
    if (before === undefined) continue;
    for (const figure of Object.keys(figures)) {
      const now = figures[figure]!.ratio?.median;
      const recorded = before.figures[figure]?.ratio?.median;
      const promised = figure === "" || before.goals.some(({ goal }) => goal.startsWith(figure));
      if (now === undefined || recorded === undefined || !promised) continue;
      const left = leftOf(before, figure, recorded, now);
      if (left < LEFT_MIN) falls.push({ row, figure, recorded, now });
    }
  }
  return falls;
}

export function fallText({ row, figure, recorded, now }: Fall): string {
  const what = figure === "" ? row : `${row}, ${figure}`;
  return `WARNING: ${what}: ${now.toFixed(2)} x Kafka's, previously ${recorded.toFixed(2)}`;
}
