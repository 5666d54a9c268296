// Rows of plain numbers by name. Names come from clients, so there is a bound: a name that finds no row left
// is counted in one row for all such. Once an hour those that were not used since are given to other names, if
// any ask, and what they had counted is gone, as Kafka forgets the sensors of clients that have left.
//
// Hot.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { HISTOGRAM_CELLS } from "../../../base/histogram.ts";

/** The row of all that have none. No topic, listener or user can be called so, nor any JSON text. */
export const OTHERS = "(others)";

/**
 * What a worker tells of a table. `cells` are the bytes of a Float64Array, row by row as in `names`; one that is
 * free has no name, and zeros.
 */
export type TableReading = { readonly names: readonly string[]; readonly cells: Uint8Array };

const IDLE_MS = 60 * 60_000;
const FIRST_ROWS = 4;

export class CountTable {
  readonly width: number;
  /** All rows, one behind the other. Ask `at` first: when the table grows this is another array. */
  cells: Float64Array;
  /** Another one when a row has been taken away: places that somebody remembers are to be asked for again. */
  generation = 0;
  readonly #rowsMax: number;
  readonly #rows = new Map<string, number>([[OTHERS, 0]]);
  /** Rows that were given away once, the free ones included. */
  #rowCount = 1;
  readonly #free: number[] = [];
  /** What each row added up to when idle ones were looked for. */
  #sums: readonly number[] = [];
  #sweptMs = -Infinity;

  /** `namesMax` rows beside the one for others. */
  constructor(width: number, namesMax: number) {
    this.width = width;
    this.#rowsMax = namesMax + 1;
    this.cells = new Float64Array(FIRST_ROWS * width);
  }

  /** Where the cells of its row begin; that of others when there is none left. */
  at(name: string, nowMs: number): number {
    return (this.#rows.get(name) ?? this.#admit(name, nowMs)) * this.width;
  }

  /** All rows, whether they have counted anything or not. */
  read(): TableReading {
    const names = new Array<string>(this.#rowCount).fill("");
    for (const [name, row] of this.#rows) names[row] = name;
    const cells = this.cells.slice(0, this.#rowCount * this.width);
    return { names, cells: new Uint8Array(cells.buffer) };
  }

  #cellsOf(row: number): Float64Array {
    return this.cells.subarray(row * this.width, (row + 1) * this.width);
  }

  #sum(row: number): number {
    return this.#cellsOf(row).reduce((sum, count) => sum + count, 0);
  }

  #admit(name: string, nowMs: number): number {
    const isFull = this.#free.length === 0 && this.#rowCount === this.#rowsMax;
    if (isFull) this.#sweep(nowMs);
    if (isFull && this.#free.length === 0) return 0;
    const row = this.#free.pop() ?? this.#rowCount++;
    if (row * this.width === this.cells.length) this.#grow();
    this.#rows.set(name, row);
    return row;
  }

  #grow(): void {
    const rows = Math.min(this.#rowsMax, (2 * this.cells.length) / this.width);
    const cells = new Float64Array(rows * this.width);
    cells.set(this.cells);
    this.cells = cells;
  }

  /** Frees the rows that have counted nothing since the last time. */
  #sweep(nowMs: number): void {
    if (nowMs - this.#sweptMs < IDLE_MS) return;
    this.#sweptMs = nowMs;
    this.generation += 1;
    for (const [name, row] of this.#rows) {
      if (row === 0 || this.#sum(row) !== this.#sums[row]) continue;
      this.#rows.delete(name);
      this.#cellsOf(row).fill(0);
      this.#free.push(row);
    }
    this.#sums = Array.from({ length: this.#rowCount }, (_, row) => this.#sum(row));
  }
}

// What is counted of a topic, of an API on a listener, and of a user or client id: the name of each number
// and its place in the row of a table.

/** Requests are counted for each partition that they name, as Kafka does. */
export const topicCell = {
  /** Records that were appended. */
  messagesIn: 0,
  bytesIn: 1,
  bytesOut: 2,
  /** Of batches that were too large. */
  bytesRejected: 3,
  produceRequests: 4,
  failedProduceRequests: 5,
  fetchRequests: 6,
  failedFetchRequests: 7,
} as const;
export const TOPIC_CELLS = Object.keys(topicCell).length;

export const userCell = {
  /** Of whole requests and responses. */
  bytesIn: 0,
  bytesOut: 1,
  /** From requests to their responses, less the time in which they waited for others. */
  requestUs: 2,
} as const;
export const USER_CELLS = Object.keys(userCell).length;

export const listenerCell = {
  opened: 0,
  closed: 1,
  loggedIn: 2,
  loginsFailed: 3,
  /** For having been idle too long. */
  expired: 4,
} as const;
export const LISTENER_CELLS = Object.keys(listenerCell).length;

/** More than any API has. */
const VERSIONS = 32;
const ERROR_CODES = Math.max(...Object.values(ErrorCode)) + 2;

/** Requests by version, and errors by code: one cell for each. */
export const apiCell = {
  responseBytes: 0,
  firstVersion: 1,
  /** That of code -1 is before it. */
  noError: 1 + VERSIONS + 1,
} as const;

const FIRST_HISTOGRAM = 1 + VERSIONS + ERROR_CODES;

/** Histograms of an API, and where each begins. */
export const apiHistogram = {
  requestBytes: FIRST_HISTOGRAM,
  /** From the last byte of a request that had to wait for nobody to its response. */
  atOnceUs: FIRST_HISTOGRAM + HISTOGRAM_CELLS,
  /** The same of one that had to wait, and three parts of it: */
  totalUs: FIRST_HISTOGRAM + 2 * HISTOGRAM_CELLS,
  /** before it was looked at, because of what the client had asked earlier; */
  queueUs: FIRST_HISTOGRAM + 3 * HISTOGRAM_CELLS,
  /** for records, or for the other members of a group; */
  remoteUs: FIRST_HISTOGRAM + 4 * HISTOGRAM_CELLS,
  /** and what is left. */
  localUs: FIRST_HISTOGRAM + 5 * HISTOGRAM_CELLS,
  /** For which clients above their quota had to pause. */
  throttledUs: FIRST_HISTOGRAM + 6 * HISTOGRAM_CELLS,
} as const;
export const API_CELLS = FIRST_HISTOGRAM + 7 * HISTOGRAM_CELLS;
