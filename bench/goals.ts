// Defines the goals of benchmark rows and checks them. A goal applies to a median: of the pairs'
// ratios, or of the left side's own figure.
//
// If the client or the disk is the bottleneck, no broker can raise throughput. Such a row only has
// to keep up, and is judged by the broker's CPU time.

import type { Limit, Pair } from "./figures.ts";
import { figureOf, ratios, spread } from "./figures.ts";

export type Goal = {
  /** Figure name. Default: the row's main figure. */
  readonly of?: string;
  readonly measure: "ratio" | "own";
  readonly atLeast?: number;
  readonly atMost?: number;
  /** Lower bound that applies instead when the client or the disk is the bottleneck. */
  readonly atLeastIfLimitedElsewhere?: number;
};

const named = (of: string | undefined): Pick<Goal, "of"> => (of === undefined ? {} : { of });

/** Goal of at most `atMost` times the other side's figure. */
export function timesOrLess(atMost: number, of?: string): Goal {
  return { measure: "ratio", atMost, ...named(of) };
}

/** Throughput goal. Drops to 0.95 when the client or the disk is the bottleneck. */
export function throughputTimes(atLeast: number): Goal {
  const atLeastIfLimitedElsewhere = Math.min(atLeast, 0.95);
  return { measure: "ratio", atLeast, atLeastIfLimitedElsewhere };
}

/** Absolute goal that ignores the other side. */
export function orLess(atMost: number, of?: string): Goal {
  return { measure: "own", atMost, ...named(of) };
}

export type Verdict = {
  readonly goal: string;
  readonly value: number;
  readonly met: boolean;
  /** Set if the goal was lowered because of this bottleneck. */
  readonly limitedBy?: "client" | "disk";
};

function valueOf(goal: Goal, pairs: readonly Pair[]): number {
  const values =
    goal.measure === "ratio"
      ? ratios(pairs, goal.of)
      : pairs.map(({ left }) => figureOf(left, goal.of)).filter((each) => each !== undefined);
  return values.length === 0 ? Number.NaN : spread(values).median;
}

export function judge(goal: Goal, pairs: readonly Pair[], { by }: Pick<Limit, "by">): Verdict {
  const value = valueOf(goal, pairs);
  const elsewhere =
    (by === "client" || by === "disk") && goal.atLeastIfLimitedElsewhere !== undefined;
  const atLeast = elsewhere ? goal.atLeastIfLimitedElsewhere : goal.atLeast;
  const bound = atLeast === undefined ? `<= ${goal.atMost}` : `>= ${atLeast}`;
  const words = [goal.of, bound].filter((word) => word !== undefined).join(" ");
  // A missing figure (NaN) fails every goal.
  const met = atLeast === undefined ? value <= (goal.atMost ?? Number.NaN) : value >= atLeast;
  const text = `${words}${goal.measure === "ratio" ? " x" : ""}`;
  return elsewhere ? { goal: text, value, met, limitedBy: by } : { goal: text, value, met };
}
