// Two numbers of each of many things, over an hour and over a day, in 2.6 KB for each thing. A number takes 16 bits: 11 of
// them for its digits, 5 for how often they are doubled. So it is exact below 2048, and right to a thousandth up to 4 TB.

import type { Span } from "../../../protocol/src/kafka/curves.ts";
import { spans } from "../../../protocol/src/kafka/curves.ts";

const NOTHING = 0xffff;
const DIGITS_MAX = 2047;
const DOUBLINGS_MAX = 31;

const { hour, day } = spans;
const STEPS_PER_DAY_STEP = day.stepMs / hour.stepMs;
/** One more than can be read: while a step is being worked out, those before it are all there. */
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
  // The very largest one says that there is none.
  return Math.min(doublings * 2048 + rounded, NOTHING - 1);
}

const powers = Float64Array.from({ length: DOUBLINGS_MAX + 1 }, (_, power) => 2 ** power);

export function unpacked(cell: number): number | null {
  return cell === NOTHING ? null : (cell & DIGITS_MAX) * powers[cell >>> 11]!;
}

function cellOfDay(step: number): number {
  return hour.steps + (step % DAY_CELLS);
}

/** How the steps of an hour become one of a day. */
export type Summary = "sum" | "last";

/** Work that may be interrupted at each `yield`; what can be read is in order all the time. */
type Interruptible<T> = Generator<undefined, T>;

export class SeriesTable {
  readonly #rowsMax: number;
  readonly #summaries: readonly [Summary, Summary];
  readonly #rows = new Map<string, number>();
  readonly #pages: Uint16Array[] = [];
  #free: number[] = [];
  /** The last step of an hour that has been noted. */
  #step = -1;

  /** Beyond `rowsMax` nothing new is taken. */
  constructor(rowsMax: number, summaries: readonly [Summary, Summary]) {
    this.#rowsMax = rowsMax;
    this.#summaries = summaries;
  }

  get size(): number {
    return this.#rows.size;
  }

  /** When the last step that can be read ends. */
  untilMs(span: Span): number {
    return (this.#lastOf(span) + 1) * spans[span].stepMs;
  }

  /** That of a day is worked out when the next one begins. */
  #lastOf(span: Span): number {
    return span === "hour" ? this.#step : Math.floor(this.#step / STEPS_PER_DAY_STEP) - 1;
  }

  /**
   * Goes on to a later step; what nobody notes in it stays empty. False: the clock has been put back, and is waited for. By
   * more than an hour it is not: what was noted had wrong times.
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

  /** Of the step that has begun. False: there is no room. */
  note(key: string, first: number, second: number): boolean {
    const row = this.#rows.get(key) ?? this.#add(key);
    if (row === undefined) return false;
    this.#set(row, 0, this.#step % hour.steps, packed(first));
    this.#set(row, 1, this.#step % hour.steps, packed(second));
    return true;
  }

  /** Takes out what has had no numbers for a day. */
  *forgetSilent(): Interruptible<void> {
    for (const [key, row] of this.#rows) {
      yield;
      if (this.#isSilent(row)) {
        this.#rows.delete(key);
        this.#free.push(row);
      }
    }
  }

  /** The oldest first. */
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

  /** In a page all rows of one step lie together, since they are written together. */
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

  /** Nobody has noted anything for more than an hour, until `first`. */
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

  /** The steps of the hour that make up one of the day. */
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
