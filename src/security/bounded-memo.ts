// Memoizes a string function. A full memo is cleared, so a client that keeps sending new keys can't
// make it grow.

export class BoundedMemo {
  readonly #known = new Map<string, string>();
  readonly #entriesMax: number;

  constructor(entriesMax: number) {
    this.#entriesMax = entriesMax;
  }

  get(key: string, compute: (key: string) => string): string {
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    if (this.#known.size >= this.#entriesMax) this.#known.clear();
    const value = compute(key);
    this.#known.set(key, value);
    return value;
  }

  clear(): void {
    // Clearing allocates a new table even if the map is empty.
    if (this.#known.size > 0) this.#known.clear();
  }
}
