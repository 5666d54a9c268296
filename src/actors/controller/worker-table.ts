// How far each worker of the node has followed the metadata image. A worker counts from when it has said
// that it is there; one that died counts no more once its successor says so and starts from nothing.

const nothing = -1;

export class WorkerTable {
  readonly #applied = new Map<number, number>();

  has(workerIndex: number): boolean {
    return this.#applied.has(workerIndex);
  }

  workers(): readonly number[] {
    return [...this.#applied.keys()];
  }

  /** It has no image yet, or none any more. */
  joined(workerIndex: number): void {
    this.#applied.set(workerIndex, nothing);
  }

  applied(workerIndex: number, offset: number): void {
    this.#applied.set(workerIndex, Math.max(offset, this.#applied.get(workerIndex) ?? nothing));
  }

  /** What every worker there has applied. Nobody there: everything. */
  appliedByAll(): number {
    return Math.min(Infinity, ...this.#applied.values());
  }

  /** Whether workers 0 to `workerCount` - 1 are all there and have applied `offset`. */
  haveAll(workerCount: number, offset: number): boolean {
    return this.#applied.size >= workerCount && this.appliedByAll() >= offset;
  }
}
