// `PoolShare` limits one worker's operations in the thread pool, which all workers share. A hung
// disk blocks one thread per operation, so unlimited data syncs would leave no thread for the
// metadata log.

/** Must call `ended` when its thread is free again. */
export type PoolWork = (ended: () => void) => void;

export class PoolShare {
  #free: number;
  #underWay = 0;
  readonly #waiting: PoolWork[] = [];

  /** `threadsMax` may be Infinity. */
  constructor(threadsMax: number) {
    this.#free = threadsMax;
  }

  get isBusy(): boolean {
    return this.#underWay > 0;
  }

  /** Starts the work now, or when a thread becomes available. */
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
