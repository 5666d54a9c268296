// What every step of the DSL knows of the one before it.

import type { Serde, SerdeOf } from "../serdes.ts";
import { serdeOf, canonicalSerde } from "../serdes.ts";
import type { Plan, PlanStep } from "./plan.ts";

export type Flow<K, V> = {
  readonly plan: Plan;
  readonly step: PlanStep;
  /** Undefined: an operator has made other keys, and nobody has said how they are written. */
  readonly key: Serde<K> | undefined;
  readonly value: Serde<V> | undefined;
  /** Equal keys may lie in different partitions: an operator has changed them. */
  readonly isMarked: boolean;
  /** The sources that its records come from. */
  readonly sources: readonly string[];
};

export type Named = {
  /** Left out: one is made with a number in it. */
  readonly name?: string;
};

/** For an operator that writes keys or values to a store or a repartition topic. */
export function knownSerde<T>(
  given: SerdeOf<T> | undefined,
  what: "key" | "value",
  operator: string,
): Serde<T> {
  const serde = requiredSerde(given, what, operator);
  return what === "key" ? canonicalSerde(serde) : serde;
}

export function requiredSerde<T>(
  given: SerdeOf<T> | undefined,
  what: "key" | "value",
  operator: string,
): Serde<T> {
  const serde = serdeOf(given);
  if (serde !== undefined) return serde;
  throw new TypeError(
    `${operator} has to write ${what}s, and an operator before it has made new ones: say how, as { ${what}: text }`,
  );
}
