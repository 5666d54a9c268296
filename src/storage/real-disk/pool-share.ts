// What one worker may have under way in the process's thread pool. All workers of a node share that pool, and
// a disk that stands still keeps a thread for every operation it owes: without a bound the syncs of data
// would leave none for those of the metadata log, which may be on another disk.

/** Calls `ended` when the thread is free again. */
export type PoolWork = (ended: () => void) => void;

export class PoolShare {
  #free: number;
  #underWay = 0;
  readonly #waiting: PoolWork[] = [];

  /** Infinity: as many as there are. */
  constructor(threadsMax: number) {
    this.#free = threadsMax;
  }

  get isBusy(): boolean {
    return this.#underWay > 0;
  }

  /** Begins the work, now or when earlier work has ended. */
  run(work: PoolWork): void {
    if (this.#free === 0) return void this.#waiting.push(work);
    this.#free -= 1;
    this.#underWay += 1;
    work(() => this.#ended());
  }

  #ended(): void {
    this.#free += 1;
    this.#underWay -= 1;
    const next = this.#waiting.shift();
    if (next !== undefined) this.run(next);
  }
}
