// Cuts what is asked into as many questions as it needs.

/** Each part weighs at most 1, or has one item alone. */
export function inParts<T>(items: readonly T[], weightOf: (item: T) => number): readonly T[][] {
  const parts: T[][] = [];
  let weight = Infinity;
  for (const item of items) {
    const more = weightOf(item);
    // Many small fractions do not add up to exactly 1.
    if (weight + more > 1 + 1e-9) {
      parts.push([]);
      weight = 0;
    }
    parts.at(-1)!.push(item);
    weight += more;
  }
  return parts;
}

/** By topic, as most requests want partitions. */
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

/** Answers by topic and partition, in the order of the items; undefined: the broker has left it out. */
export function inOrder<I extends { readonly topic: string; readonly partition: number }, A>(
  items: readonly I[],
  answers: Iterable<readonly [topic: string, partition: number, answer: A]>,
): (A | undefined)[] {
  const found = new Map<string, A>();
  for (const [topic, partition, answer] of answers) found.set(`${topic} ${partition}`, answer);
  return items.map(({ topic, partition }) => found.get(`${topic} ${partition}`));
}
