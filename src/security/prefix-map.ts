// Values by prefix, and all those whose prefixes a text begins with. A look-up costs as much as there are
// different lengths of prefixes, however many prefixes there are.

export class PrefixMap<T> {
  readonly #values = new Map<string, T>();
  /** Ascending, each once. */
  readonly #lengths: number[] = [];
  /** Prefixes of each length. */
  readonly #counts = new Map<number, number>();

  get size(): number {
    return this.#values.size;
  }

  get(prefix: string): T | undefined {
    return this.#values.get(prefix);
  }

  keys(): IterableIterator<string> {
    return this.#values.keys();
  }

  set(prefix: string, value: T): void {
    if (!this.#values.has(prefix)) {
      const { length } = prefix;
      const count = this.#counts.get(length) ?? 0;
      this.#counts.set(length, count + 1);
      if (count === 0) {
        const at = this.#lengths.findIndex((each) => each > length);
        this.#lengths.splice(at < 0 ? this.#lengths.length : at, 0, length);
      }
    }
    this.#values.set(prefix, value);
  }

  delete(prefix: string): void {
    if (!this.#values.delete(prefix)) return;
    const { length } = prefix;
    const count = this.#counts.get(length)! - 1;
    this.#counts.set(length, count);
    if (count > 0) return;
    this.#counts.delete(length);
    this.#lengths.splice(this.#lengths.indexOf(length), 1);
  }

  /** Adds to `found` what belongs to prefixes of the text. */
  collect(text: string, found: T[]): void {
    for (const length of this.#lengths) {
      if (length > text.length) return;
      const value = this.#values.get(text.slice(0, length));
      if (value !== undefined) found.push(value);
    }
  }
}
