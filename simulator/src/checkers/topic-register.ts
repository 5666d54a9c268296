// Checks that the creations and deletions of one topic are linearizable: each took effect at some
// point between its request and its response (Herlihy & Wing, 1990). An operation without a
// response may take effect at any later time, or never.

/** `done`: it succeeded. `refused`: the topic already existed, or didn't exist. */
export type TopicOperation = {
  readonly operation: "create" | "delete";
  readonly outcome: "done" | "refused" | "unknown";
  readonly fromMs: number;
  /** Infinity while the outcome is unknown. */
  readonly toMs: number;
};

/**
 * Returns undefined if the operations are linearizable. Otherwise returns them sorted by start
 * time.
 */
export function withoutOrder(
  operations: readonly TopicOperation[],
  isThereAtEnd: boolean,
): readonly TopicOperation[] | undefined {
  const sorted = [...operations].sort((a, b) => a.fromMs - b.fromMs);
  const tried = new Set<string>();
  const isOrdered = (left: readonly TopicOperation[], isThere: boolean): boolean => {
    const certain = left.filter(({ outcome }) => outcome !== "unknown");
    if (certain.length === 0 && reaches(left, isThere, isThereAtEnd)) return true;
    const key = `${isThere} ${left.map((each) => sorted.indexOf(each)).join()}`;
    if (tried.has(key)) return false;
    tried.add(key);
    // An operation that finished before another one started must come first.
    const firstAnswerMs = Math.min(...certain.map(({ toMs }) => toMs));
    return left.some((next) => {
      if (next.fromMs > firstAnswerMs) return false;
      const after = effectOf(next, isThere);
      return (
        after !== undefined &&
        isOrdered(
          left.filter((each) => each !== next),
          after,
        )
      );
    });
  };
  return isOrdered(sorted, false) ? undefined : sorted;
}

/** Returns whether the topic exists afterward, or undefined if the outcome is impossible. */
function effectOf({ operation, outcome }: TopicOperation, isThere: boolean): boolean | undefined {
  const wanted = operation === "create";
  if (outcome === "unknown") return wanted;
  if (outcome === "refused") return isThere === wanted ? isThere : undefined;
  return isThere === wanted ? undefined : wanted;
}

/** True if the operations with unknown outcomes could lead to the wanted state. */
function reaches(left: readonly TopicOperation[], isThere: boolean, wanted: boolean): boolean {
  if (isThere === wanted) return true;
  return left.some(({ operation }) => (operation === "create") === wanted);
}
