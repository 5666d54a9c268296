// What the caches of an application may hold, all of them together. Who adds to it beyond that lets go of what it has itself.

/** Kafka Streams counts an entry with a short key as about so many bytes. */
const ENTRY_BYTES = 100;

export class CacheBudget {
  readonly #bytesMax: number;
  /** Held now, about. */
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

/** Of an entry with this value, as far as that can be told at once. */
export function entryBytes(value: unknown): number {
  if (typeof value === "number") return ENTRY_BYTES;
  if (typeof value === "string") return ENTRY_BYTES + value.length;
  return value instanceof Uint8Array ? ENTRY_BYTES + value.byteLength : ENTRY_BYTES;
}

export type CacheBudgets = {
  /** Results that wait for a commit. */
  readonly results: CacheBudget;
  /** Values that stores keep as they are. */
  readonly values: CacheBudget;
};

/** Undefined: there are no caches. */
export function cacheBudgets(bytesMax: number): CacheBudgets | undefined {
  if (bytesMax === 0) return undefined;
  return { results: new CacheBudget(bytesMax), values: new CacheBudget(bytesMax) };
}
