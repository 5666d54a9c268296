const nothing = -1;

export class WorkerTable {
  readonly #applied = new Map<number, number>();

  has(workerIndex: number): boolean {
    return this.#applied.has(workerIndex);
  }

  workers(): readonly number[] {
    return [...this.#applied.keys()];
  }

  /** Resets the worker's offset, because it has no image. */
  joined(workerIndex: number): void {
    this.#applied.set(workerIndex, nothing);
  }

  applied(workerIndex: number, offset: number): void {
    this.#applied.set(workerIndex, Math.max(offset, this.#applied.get(workerIndex) ?? nothing));
  }

  /** The offset that every joined worker has applied, or Infinity if none has joined. */
  appliedByAll(): number {
    return Math.min(Infinity, ...this.#applied.values());
  }

  /** Whether all `workerCount` workers have joined and applied `offset`. */
  haveAll(workerCount: number, offset: number): boolean {
    return this.#applied.size >= workerCount && this.appliedByAll() >= offset;
  }
}
