// Rows of plain numbers by name. Names come from clients, so there is a bound: a name that finds no row left
// is counted in one row for all such. Once an hour those that were not used since are given to other names, if
// any ask, and what they had counted is gone, as Kafka forgets the sensors of clients that have left.
//
// Hot.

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
