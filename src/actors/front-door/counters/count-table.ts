// Compact counter storage: named rows of numbers in one Float64Array, and the row layouts.
//
// Row names come from clients, so the number of rows is limited. Once the table is full, new names
// share the `OTHERS` row. At most once an hour, a full table evicts idle rows and their counts, the
// way Kafka expires the sensors of inactive clients.
//
// Hot.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { HISTOGRAM_CELLS } from "../../../base/histogram.ts";

/** Name of the overflow row. It can't collide with a topic, listener, user or JSON-encoded name. */
export const OTHERS = "(others)";

/**
 * A snapshot of a table. `cells` holds the bytes of a Float64Array, with rows in the order of
 * `names`. Free rows have an empty name and are all zeros.
 */
export type TableReading = { readonly names: readonly string[]; readonly cells: Uint8Array };

const IDLE_MS = 60 * 60_000;
const FIRST_ROWS = 4;

export class CountTable {
  readonly width: number;
  /**
   * All rows, back to back. Call `at` before reading this: growing the table replaces the array.
   */
  cells: Float64Array;
  /** Changes when rows may have been evicted. Cached positions must then be looked up again. */
  generation = 0;
  readonly #rowsMax: number;
  readonly #rows = new Map<string, number>([[OTHERS, 0]]);
  /** Number of rows ever allocated, including free ones. */
  #rowCount = 1;
  readonly #free: number[] = [];
  /** Each row's sum at the last sweep. */
  #sums: readonly number[] = [];
  #sweptMs = -Infinity;

  /** `namesMax` excludes the overflow row. */
  constructor(width: number, namesMax: number) {
    this.width = width;
    this.#rowsMax = namesMax + 1;
    this.cells = new Float64Array(FIRST_ROWS * width);
  }

  /** Index of the row's first cell. Falls back to the overflow row if the table is full. */
  at(name: string, nowMs: number): number {
    return (this.#rows.get(name) ?? this.#admit(name, nowMs)) * this.width;
  }

  /** Includes rows that are all zeros. */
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

  /** Frees the rows that haven't changed since the last sweep. */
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

// ------------------------------------------------------------ row layouts

/** As in Kafka, a request counts once for each partition that it names. */
export const topicCell = {
  /** Records appended. */
  messagesIn: 0,
  bytesIn: 1,
  bytesOut: 2,
  /** Bytes of batches that were too large. */
  bytesRejected: 3,
  produceRequests: 4,
  failedProduceRequests: 5,
  fetchRequests: 6,
  failedFetchRequests: 7,
} as const;
export const TOPIC_CELLS = Object.keys(topicCell).length;

export const userCell = {
  /** Sizes of whole requests and responses. */
  bytesIn: 0,
  bytesOut: 1,
  /** Time from request to response, excluding queue time and remote time. */
  requestUs: 2,
} as const;
export const USER_CELLS = Object.keys(userCell).length;

export const listenerCell = {
  opened: 0,
  closed: 1,
  loggedIn: 2,
  loginsFailed: 3,
  /** Closed for being idle. */
  expired: 4,
} as const;
export const LISTENER_CELLS = Object.keys(listenerCell).length;

/** Upper bound on the number of versions of any API. */
const VERSIONS = 32;
const ERROR_CODES = Math.max(...Object.values(ErrorCode)) + 2;

/** One cell per request version, followed by one per error code. */
export const apiCell = {
  responseBytes: 0,
  firstVersion: 1,
  /** The cell for error code -1 comes just before this one. */
  noError: 1 + VERSIONS + 1,
} as const;

const FIRST_HISTOGRAM = 1 + VERSIONS + ERROR_CODES;

/** Offsets of an API's histograms. */
export const apiHistogram = {
  requestBytes: FIRST_HISTOGRAM,
  /** Total time of requests that didn't wait, from the last request byte to the response. */
  atOnceUs: FIRST_HISTOGRAM + HISTOGRAM_CELLS,
  /** Total time of requests that waited. The next three histograms break it down. */
  totalUs: FIRST_HISTOGRAM + 2 * HISTOGRAM_CELLS,
  /** Time spent behind the client's earlier requests. */
  queueUs: FIRST_HISTOGRAM + 3 * HISTOGRAM_CELLS,
  /** Time spent waiting for records or for other group members. */
  remoteUs: FIRST_HISTOGRAM + 4 * HISTOGRAM_CELLS,
  /** The remaining time. */
  localUs: FIRST_HISTOGRAM + 5 * HISTOGRAM_CELLS,
  /** Throttle time imposed by quotas. */
  throttledUs: FIRST_HISTOGRAM + 6 * HISTOGRAM_CELLS,
} as const;
export const API_CELLS = FIRST_HISTOGRAM + 7 * HISTOGRAM_CELLS;
