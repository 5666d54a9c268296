// Limits the number of time series. Up to a limit, each topic, group or client gets its own series.
// The rest are summed under `(others)` until a slot frees up. A name keeps its series for as long
// as it exists, so series don't flap.

/** Not a valid topic name. A client with this name is summed with the others. */
export const OTHERS = "(others)";

export class BoundedNames {
  readonly #max: number;
  readonly #kept = new Set<string>();
  #there: ReadonlySet<string> = new Set();

  constructor(max: number) {
    this.#max = max;
  }

  /** Updates the set of names that exist. */
  follow(names: Iterable<string>): void {
    const there = new Set(names);
    for (const name of this.#kept) if (!there.has(name)) this.#kept.delete(name);
    for (const name of there) {
      if (this.#kept.size >= this.#max) break;
      this.#kept.add(name);
    }
    this.#there = there;
  }

  /** Number of names that are summed. */
  get left(): number {
    return this.#there.size - this.#kept.size;
  }

  /** Returns false for names that no longer exist. */
  isSummed(name: string): boolean {
    return this.#there.has(name) && !this.#kept.has(name);
  }

  has(name: string): boolean {
    return this.#kept.has(name);
  }

  /** Returns the label value to report the name under. */
  of(name: string): string {
    return this.has(name) ? name : OTHERS;
  }
}

// ------------------------------------------------------------ counters for the summed names
//
// The `(others)` counter must never decrease, even when a name disappears or gets its own series.
// Prometheus would treat a decrease as a reset and compute a wrong rate.

type Row = Readonly<Record<string, number>>;

export class GrowingCounts<Counts extends Row> {
  readonly #known = new Map<string, { readonly counts: Counts; readonly atMs: number }>();
  /** Increase since the previous reading. */
  readonly #grown = new Map<string, Counts>();
  #others: Counts | undefined;
  /**
   * Total over all names, including those that no longer exist. Undefined if nothing was counted.
   */
  sum: Counts | undefined;

  /** Adds a new reading. */
  follow(counted: ReadonlyMap<string, Counts>, nowMs: number): void {
    this.#grown.clear();
    for (const name of this.#known.keys()) if (!counted.has(name)) this.#known.delete(name);
    for (const [name, counts] of counted) {
      const before = this.#known.get(name)?.counts;
      if (before !== undefined && isSame(counts, before)) continue;
      this.#known.set(name, { counts, atMs: nowMs });
      // Counts go down when a worker restarts.
      const grown = combined(counts, before, (now, then) => Math.max(0, now - then));
      this.#grown.set(name, grown);
      this.sum = combined(grown, this.sum, (one, other) => one + other);
    }
  }

  /** Returns the names whose counts have changed since `ms`. */
  since(ms: number): readonly string[] {
    return [...this.#known].flatMap(([name, { atMs }]) => (atMs >= ms ? [name] : []));
  }

  /** Call once per reading. Returns undefined if the summed names have never counted anything. */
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
