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

// What was counted by names of which only some have series of their own. The others are told as one counter that only grows,
// whoever of them gets series or is gone: one that falls would be taken for one that begins anew, and its rate be wrong.

type Row = Readonly<Record<string, number>>;

export class GrowingCounts<Counts extends Row> {
  readonly #known = new Map<string, { readonly counts: Counts; readonly atMs: number }>();
  /** Since the reading before. */
  readonly #grown = new Map<string, Counts>();
  #others: Counts | undefined;
  /** By all together, those included that nobody counts any more. Undefined: nothing was. */
  sum: Counts | undefined;

  /** A new reading. */
  follow(counted: ReadonlyMap<string, Counts>, nowMs: number): void {
    this.#grown.clear();
    for (const name of this.#known.keys()) if (!counted.has(name)) this.#known.delete(name);
    for (const [name, counts] of counted) {
      const before = this.#known.get(name)?.counts;
      if (before !== undefined && isSame(counts, before)) continue;
      this.#known.set(name, { counts, atMs: nowMs });
      // There is less than before when a worker was started anew.
      const grown = combined(counts, before, (now, then) => Math.max(0, now - then));
      this.#grown.set(name, grown);
      this.sum = combined(grown, this.sum, (one, other) => one + other);
    }
  }

  /** Who has counted anything since then. */
  since(ms: number): readonly string[] {
    return [...this.#known].flatMap(([name, { atMs }]) => (atMs >= ms ? [name] : []));
  }

  /** To be asked once for each reading. Undefined: they have never counted anything. */
  sumOfOthers(isOther: (name: string) => boolean): Counts | undefined {
    for (const [name, grown] of this.#grown) {
      if (isOther(name)) this.#others = combined(grown, this.#others, (one, other) => one + other);
    }
    return this.#others;
  }
}

function isSame(one: Row, other: Row): boolean {
  for (const name in one) if (one[name] !== other[name]) return false;
  return true;
}

function combined<Counts extends Row>(
  one: Counts,
  other: Counts | undefined,
  combine: (one: number, other: number) => number,
): Counts {
  const all: Record<string, number> = {};
  for (const name in one) all[name] = combine(one[name]!, other?.[name] ?? 0);
  return all as Counts;
}
