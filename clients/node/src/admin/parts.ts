// Splits items into requests, and matches responses back to the items.

/** Splits items into parts with a total weight of at most 1. A heavier item gets its own part. */
export function inParts<T>(items: readonly T[], weightOf: (item: T) => number): readonly T[][] {
  const parts: T[][] = [];
  let weight = Infinity;
  for (const item of items) {
    const more = weightOf(item);
    // Allow for floating-point error in the sum.
    if (weight + more > 1 + 1e-9) {
      parts.push([]);
      weight = 0;
    }
    parts.at(-1)!.push(item);
    weight += more;
  }
  return parts;
}

/** Groups items by topic, as most requests require. */
export function byTopic<T extends { readonly topic: string }>(
  items: readonly T[],
): ReadonlyMap<string, readonly T[]> {
  const found = new Map<string, T[]>();
  for (const item of items) {
    const known = found.get(item.topic);
    if (known === undefined) found.set(item.topic, [item]);
    else known.push(item);
  }
  return found;
}

/** Returns the response for each item in order, or undefined if the broker omitted it. */
export function inOrder<I extends { readonly topic: string; readonly partition: number }, A>(
  items: readonly I[],
  answers: Iterable<readonly [topic: string, partition: number, answer: A]>,
): (A | undefined)[] {
  const found = new Map<string, A>();
  for (const [topic, partition, answer] of answers) found.set(`${topic} ${partition}`, answer);
  return items.map(({ topic, partition }) => found.get(`${topic} ${partition}`));
}
