// Memory budgets shared by all caches of an application. A cache that pushes the total over budget
// evicts its own entries.

/** Approximate size that Kafka Streams counts for an entry with a short key. */
const ENTRY_BYTES = 100;

export class CacheBudget {
  readonly #bytesMax: number;
  /** Approximate bytes in use. */
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
  }

  release(bytes: number): void {
    this.#bytes -= bytes;
  }

  get isOver(): boolean {
    return this.#bytes > this.#bytesMax;
  }
}

/** Estimates an entry's size without serializing the value. */
export function entryBytes(value: unknown): number {
  if (typeof value === "number") return ENTRY_BYTES;
  if (typeof value === "string") return ENTRY_BYTES + value.length;
  return value instanceof Uint8Array ? ENTRY_BYTES + value.byteLength : ENTRY_BYTES;
}

export type CacheBudgets = {
  /** For table updates that wait for a commit. */
  readonly results: CacheBudget;
  /** For deserialized values in stores. */
  readonly values: CacheBudget;
};

/** Returns undefined if caching is off. */
export function cacheBudgets(bytesMax: number): CacheBudgets | undefined {
  if (bytesMax === 0) return undefined;
  return { results: new CacheBudget(bytesMax), values: new CacheBudget(bytesMax) };
}
