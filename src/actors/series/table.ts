// A compact time series table: two values per row, for an hour and for a day, in 2.6 KB per row.
// Each value is a 16-bit float with an 11-bit mantissa and a 5-bit exponent. It's exact below 2048,
// and accurate to 0.1% up to 4 TB.

import type { Span } from "../../../protocol/src/kafka/curves.ts";
import { spans } from "../../../protocol/src/kafka/curves.ts";

const NOTHING = 0xffff;
const DIGITS_MAX = 2047;
const DOUBLINGS_MAX = 31;

const { hour, day } = spans;
const STEPS_PER_DAY_STEP = day.stepMs / hour.stepMs;
/** One spare cell, so that all readable steps stay intact while the next is computed. */
const DAY_CELLS = day.steps + 1;
const CELLS = hour.steps + DAY_CELLS;
const ROWS_PER_PAGE = 256;
const COLUMNS = 2;

export function packed(value: number): number {
  if (!(value >= 0)) return NOTHING;
  let digits = value;
  let doublings = 0;
  while (digits > DIGITS_MAX && doublings < DOUBLINGS_MAX) {
    digits /= 2;
    doublings += 1;
  }
  const rounded = Math.min(Math.round(digits), DIGITS_MAX);
  // The largest bit pattern is reserved for "no value".
  return Math.min(doublings * 2048 + rounded, NOTHING - 1);
}

const powers = Float64Array.from({ length: DOUBLINGS_MAX + 1 }, (_, power) => 2 ** power);

export function unpacked(cell: number): number | null {
  return cell === NOTHING ? null : (cell & DIGITS_MAX) * powers[cell >>> 11]!;
}

function cellOfDay(step: number): number {
  return hour.steps + (step % DAY_CELLS);
}

/** How hour steps are combined into a day step. */
export type Summary = "sum" | "last";

/** Work that can pause at each `yield`. The table stays readable in between. */
type Interruptible<T> = Generator<undefined, T>;

export class SeriesTable {
  readonly #rowsMax: number;
  readonly #summaries: readonly [Summary, Summary];
  readonly #rows = new Map<string, number>();
  readonly #pages: Uint16Array[] = [];
  #free: number[] = [];
  /** The latest hour step. */
  #step = -1;

  /** Once there are `rowsMax` rows, new keys are ignored. */
  constructor(rowsMax: number, summaries: readonly [Summary, Summary]) {
    this.#rowsMax = rowsMax;
    this.#summaries = summaries;
  }

  get size(): number {
    return this.#rows.size;
  }

  get freeRows(): number {
    return this.#rowsMax - this.#rows.size;
  }

  /** Returns the end time of the last readable step. */
  untilMs(span: Span): number {
    return (this.#lastOf(span) + 1) * spans[span].stepMs;
  }

  /** A day step is only computed when the next one starts. */
  #lastOf(span: Span): number {
    return span === "hour" ? this.#step : Math.floor(this.#step / STEPS_PER_DAY_STEP) - 1;
  }

  /**
   * Advances to a later step, whose cells start out empty. Returns false if the clock was set back
   * and hasn't caught up. If it was set back by an hour or more, the old data has wrong times and
   * is cleared.
   */
  *begin(step: number): Interruptible<boolean> {
    if (step <= this.#step - hour.steps) {
      for (const page of this.#pages) page.fill(NOTHING);
      this.#step = -1;
    }
    if (step <= this.#step) return false;
    const first = Math.max(this.#step + 1, step - hour.steps + 1);
    const wasBegun = this.#step >= 0;
    if (wasBegun && first > this.#step + 1) yield* this.#skip(first);
    for (let at = first; at <= step; at++) {
      if (wasBegun && at % STEPS_PER_DAY_STEP === 0) {
        yield* this.#summarize(at / STEPS_PER_DAY_STEP - 1);
      }
      this.#clear(at % hour.steps);
      this.#step = at;
    }
    return true;
  }

  /** Sets the key's values for the current step. Returns false if the table is full. */
  note(key: string, first: number, second: number): boolean {
    const row = this.#rows.get(key) ?? this.#add(key);
    if (row === undefined) return false;
    this.#set(row, 0, this.#step % hour.steps, packed(first));
    this.#set(row, 1, this.#step % hour.steps, packed(second));
    return true;
  }

  /** Removes the rows that have had no values for a day. */
  *forgetSilent(): Interruptible<void> {
    for (const [key, row] of this.#rows) {
      yield;
      if (this.#isSilent(row)) {
        this.#rows.delete(key);
        this.#free.push(row);
      }
    }
  }

  /** Returns the values oldest first. */
  read(key: string, column: 0 | 1, span: Span): (number | null)[] | undefined {
    const row = this.#rows.get(key);
    if (row === undefined) return undefined;
    const { steps } = spans[span];
    const last = this.#lastOf(span);
    return Array.from({ length: steps }, (_, at) => {
      const step = last - steps + 1 + at;
      if (step < 0) return null;
      const cell = span === "hour" ? step % hour.steps : cellOfDay(step);
      return unpacked(this.#get(row, column, cell));
    });
  }

  keys(): IterableIterator<string> {
    return this.#rows.keys();
  }

  #add(key: string): number | undefined {
    if (this.#rows.size >= this.#rowsMax) return undefined;
    const used = this.#free.pop();
    const row = used ?? this.#rows.size;
    const page = Math.floor(row / ROWS_PER_PAGE);
    this.#pages[page] ??= new Uint16Array(ROWS_PER_PAGE * COLUMNS * CELLS).fill(NOTHING);
    if (used !== undefined) {
      for (let cell = 0; cell < COLUMNS * CELLS; cell++) this.#set(row, 0, cell, NOTHING);
    }
    this.#rows.set(key, row);
    return row;
  }

  /** Within a page, all rows of one step are adjacent, because they are written together. */
  #get(row: number, column: number, cell: number): number {
    const at = (column * CELLS + cell) * ROWS_PER_PAGE + (row % ROWS_PER_PAGE);
    return this.#pages[Math.floor(row / ROWS_PER_PAGE)]![at]!;
  }

  #set(row: number, column: number, cell: number, value: number): void {
    const at = (column * CELLS + cell) * ROWS_PER_PAGE + (row % ROWS_PER_PAGE);
    this.#pages[Math.floor(row / ROWS_PER_PAGE)]![at] = value;
  }

  #clear(cell: number): void {
    for (const page of this.#pages) {
      for (let column = 0; column < COLUMNS; column++) {
        const at = (column * CELLS + cell) * ROWS_PER_PAGE;
        page.fill(NOTHING, at, at + ROWS_PER_PAGE);
      }
    }
  }

  /** Clears the cells for a gap of more than an hour that ends at `first`. */
  *#skip(first: number): Interruptible<void> {
    for (let cell = 0; cell < hour.steps; cell++) {
      this.#clear(cell);
      yield;
    }
    const from = Math.floor((this.#step + 1) / STEPS_PER_DAY_STEP);
    const to = Math.floor(first / STEPS_PER_DAY_STEP);
    for (let step = Math.max(from, to - day.steps); step < to; step++) {
      this.#clear(cellOfDay(step));
      yield;
    }
  }

  /** Computes one day step from its hour steps. */
  *#summarize(dayStep: number): Interruptible<void> {
    for (const page of this.#pages) {
      yield;
      for (let column = 0; column < COLUMNS; column++) {
        const isSum = this.#summaries[column] === "sum";
        const results = new Float64Array(ROWS_PER_PAGE).fill(NaN);
        for (let part = 0; part < STEPS_PER_DAY_STEP; part++) {
          const cell = (dayStep * STEPS_PER_DAY_STEP + part) % hour.steps;
          const from = (column * CELLS + cell) * ROWS_PER_PAGE;
          for (let row = 0; row < ROWS_PER_PAGE; row++) {
            const packedValue = page[from + row]!;
            if (packedValue === NOTHING) continue;
            const value = (packedValue & DIGITS_MAX) * powers[packedValue >>> 11]!;
            results[row] = isSum && results[row]! >= 0 ? results[row]! + value : value;
          }
        }
        const to = (column * CELLS + cellOfDay(dayStep)) * ROWS_PER_PAGE;
        for (let row = 0; row < ROWS_PER_PAGE; row++) page[to + row] = packed(results[row]!);
      }
    }
  }

  #isSilent(row: number): boolean {
    for (let cell = 0; cell < COLUMNS * CELLS; cell++) {
      if (this.#get(row, 0, cell) !== NOTHING) return false;
    }
    return true;
  }
}
