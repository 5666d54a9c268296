// What has been worked out for a text, kept for the next time. A full memo is emptied: whoever sends ever new
// texts makes it useless, and not large.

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
    // An empty map makes itself a new table all the same.
    if (this.#known.size > 0) this.#known.clear();
  }
}
