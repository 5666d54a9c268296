// The plan that DSL calls add their steps to, with the name generator and the checks that all steps
// share. The topology is built at the end, because only then is it known which tables need a store.

import type { StreamRecord } from "../processor.ts";
import type { Serde, SerdeOf } from "../serdes.ts";
import { canonicalSerde, serdeOf } from "../serdes.ts";
import { Topology } from "../topology/topology.ts";
import type { Stream } from "./stream.ts";

export type PlanStep = {
  readonly name: string;
  readonly parents: readonly PlanStep[];
  /** Set if output keys may differ from input keys. */
  readonly changesKey?: boolean;
  /**
   * Set if the step handles records without a key, so upstream repartition topics must keep them.
   */
  readonly usesNullKeys?: boolean;
  /** For windowed tables: how long a window accepts records after its end. */
  readonly graceMs?: number;
  write(topology: Topology): void;
};

type PlanOptions = {
  /** Injected so that table.ts doesn't import stream.ts. */
  readonly streamOf: <K, V>(flow: Flow<K, V>) => Stream<K, V>;
  /** Merges equivalent topics and stores. */
  readonly isOptimized: boolean;
};

export class Plan {
  readonly names = new Names();
  readonly streamOf: PlanOptions["streamOf"];
  readonly isOptimized: boolean;
  readonly #steps: PlanStep[] = [];
  /** Results shared by several operators, by parent step and name. */
  readonly #shared = new Map<PlanStep | undefined, Map<string, unknown>>();
  readonly #beforeNullKeys = new Set<PlanStep>();
  readonly #copartitioned: (readonly string[])[] = [];
  readonly #merged: (readonly string[])[] = [];

  constructor({ streamOf, isOptimized }: PlanOptions) {
    this.streamOf = streamOf;
    this.isOptimized = isOptimized;
  }

  add<T extends PlanStep>(step: T): T {
    this.#steps.push(step);
    return step;
  }

  /** Returns the result cached under this step and name, creating it on first use. */
  shared<T>(step: PlanStep | undefined, name: string, make: () => T): T {
    const ofStep = this.#shared.get(step) ?? new Map<string, unknown>();
    this.#shared.set(step, ofStep);
    if (!ofStep.has(name)) ofStep.set(name, make());
    // Safe: callers use a name for one type only.
    return ofStep.get(name) as T;
  }

  /** Streams and tables can be combined only within one builder. */
  checkSameBuilder(other: Plan): void {
    if (other === this) return;
    throw new TypeError(
      "streams and tables can be combined only if they come from the same StreamsBuilder",
    );
  }

  /** Requires these sources to be co-partitioned, for a join. */
  copartition(...sources: readonly (readonly string[])[]): void {
    this.#copartitioned.push([...new Set(sources.flat())]);
  }

  /** Records sources that are aggregated together. Different partition counts cause a warning. */
  noteMerged(sources: readonly string[]): void {
    this.#merged.push([...new Set(sources)]);
  }

  /** True if a downstream step handles records without a key. Valid only during `build`. */
  keepsNullKeys(step: PlanStep): boolean {
    return this.#beforeNullKeys.has(step);
  }

  #markBefore(step: PlanStep): void {
    for (const parent of step.parents) {
      if (this.#beforeNullKeys.has(parent)) continue;
      this.#beforeNullKeys.add(parent);
      this.#markBefore(parent);
    }
  }

  /** Writes the steps in call order, which is also the order in which they receive records. */
  build(): Topology {
    const topology = new Topology();
    for (const step of this.#steps) if (step.usesNullKeys === true) this.#markBefore(step);
    for (const step of this.#steps) step.write(topology);
    topology.addLegacyNames(this.names.legacy);
    for (const sources of this.#copartitioned) topology.addCopartitioned(sources);
    // Keep even single sources: the topics that a pattern matches aren't known yet.
    for (const sources of this.#merged) topology.addMerged(sources);
    return topology;
  }
}

/**
 * Generates names for operators, stores and internal topics as Kafka Streams does, with one counter
 * for all. Adding an operator shifts all later names, and the application loses the state stored
 * under them.
 *
 * Gofka 0.1.0 counted differently in a few places. A second counter tracks its numbers, so that
 * state under its names is found.
 */
export class Names {
  /** Legacy name for each generated name. */
  readonly legacy = new Map<string, string>();
  #count = 0;
  #legacyCount = 0;

  /**
   * Returns a name such as `KSTREAM-FILTER-0000000003`. A named operator uses up a number too, so
   * naming it doesn't shift later ones.
   */
  operator(prefix: string, given?: string): string {
    const name = numbered(prefix, this.#count++);
    const legacy = numbered(prefix, this.#legacyCount++);
    if (given === undefined) this.legacy.set(name, legacy);
    return given ?? name;
  }

  /** For `suppress`, `process` and `processValues`, which take no number if they have a name. */
  operatorUnlessNamed(prefix: string, given: string | undefined): string {
    if (given === undefined) return this.operator(prefix);
    this.skipLegacy();
    return given;
  }

  /** A named store takes no number. */
  store(prefix: string, given?: string): string {
    return given ?? this.operator(`${prefix}STATE-STORE-`);
  }

  /** Reuses the number of a generated name with another prefix. */
  sibling(prefix: string, generated: string): string {
    const name = `${prefix}${generated.slice(-DIGITS)}`;
    this.legacy.set(name, `${prefix}${this.legacy.get(generated)!.slice(-DIGITS)}`);
    return name;
  }

  /** For overloads with a `Materialized` without a name, which take one more number. Gofka 0.1.0 didn't have them. */
  materialized(prefix: string): string {
    return numbered(`${prefix}STATE-STORE-`, this.#count++);
  }

  /** Only Gofka 0.1.0 took a number here. */
  skipLegacy(): void {
    this.#legacyCount += 1;
  }
}

const DIGITS = 10;

function numbered(prefix: string, number: number): string {
  return `${prefix}${String(number).padStart(DIGITS, "0")}`;
}

/** The output of a DSL step, as the next step sees it. */
export type Flow<K, V> = {
  readonly plan: Plan;
  readonly step: PlanStep;
  /** Undefined if an operator changed the keys and no serde was given. */
  readonly key: Serde<K> | undefined;
  readonly value: Serde<V> | undefined;
  /** Set if an operator may have changed the keys, so equal keys may be in different partitions. */
  readonly needsRepartition: boolean;
  /** Names of the source nodes upstream. */
  readonly sources: readonly string[];
};

export type Named = {
  /**
   * Name of the operator and of any repartition topic that it creates. Default: a generated name,
   * such as `KSTREAM-FILTER-0000000003`.
   */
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
    `${operator} needs a serde to write ${what}s, because an earlier operator changed them; pass one, such as { ${what}: text }`,
  );
}

/** A user function with its record type erased, for the untyped topology graph. */
export type Untyped<F> = F extends (record: never) => infer R ? (record: StreamRecord) => R : never;

/** Checks that `given` is a function. `call` shows the usage in errors: `filter(test)`. */
export function untyped<F>(
  call: string,
  given: F,
  name = /\((\w+)/.exec(call)?.[1] ?? call,
): Untyped<F> {
  checkFunctions(call, { [name]: given });
  return given as unknown as Untyped<F>;
}

export function checkFunctions(call: string, functions: Readonly<Record<string, unknown>>): void {
  for (const [name, given] of Object.entries(functions)) {
    if (typeof given === "function") continue;
    throw new TypeError(`${name} must be a function: the call is ${call}`);
  }
}
