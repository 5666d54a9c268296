// Names that have series of their own. There is a bound: what comes when it is reached is summed under one name, until
// one of those that have series is gone. Whoever has series keeps them, so that they do not come and go.

/** No topic is called so; a client might be, and is summed with them. */
export const OTHERS = "(others)";

export class BoundedNames {
  readonly #max: number;
  readonly #kept = new Set<string>();
  #there: ReadonlySet<string> = new Set();

  constructor(max: number) {
    this.#max = max;
  }

  /** All that there are now. */
  follow(names: Iterable<string>): void {
    const there = new Set(names);
    for (const name of this.#kept) if (!there.has(name)) this.#kept.delete(name);
    for (const name of there) {
      if (this.#kept.size >= this.#max) break;
      this.#kept.add(name);
    }
    this.#there = there;
  }

  /** How many are summed. */
  get left(): number {
    return this.#there.size - this.#kept.size;
  }

  /** Whether it is one of those; what is gone is not. */
  isSummed(name: string): boolean {
    return this.#there.has(name) && !this.#kept.has(name);
  }

  has(name: string): boolean {
    return this.#kept.has(name);
  }

  /** What its numbers are told under. */
  of(name: string): string {
    return this.has(name) ? name : OTHERS;
  }
}
