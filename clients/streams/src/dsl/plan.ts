// What was asked for by the DSL, step by step, before it becomes a topology: only then is it known which tables need a
// store.

import type { StreamRecord } from "../processor.ts";
import type { Serde, SerdeOf } from "../serdes.ts";
import { canonicalSerde, serdeOf } from "../serdes.ts";
import { Topology } from "../topology/topology.ts";
import type { Stream } from "./stream.ts";

export type PlanStep = {
  readonly name: string;
  /** Those that it gets records from. */
  readonly parents: readonly PlanStep[];
  /** Its results may have another key than the record that they came from. */
  readonly changesKey?: boolean;
  /** Records without a key are of use to it, so topics before it have to keep them. */
  readonly usesNullKeys?: boolean;
  /** Of windowed tables: for how long after its end a window takes records. */
  readonly graceMs?: number;
  write(topology: Topology): void;
};

type PlanOptions = {
  /** For tables, which streams are made into, and which become streams again. */
  readonly streamOf: <K, V>(flow: Flow<K, V>) => Stream<K, V>;
  /** Topics and stores that say the same are one. */
  readonly isOptimized: boolean;
};

export class Plan {
  readonly names = new Names();
  readonly streamOf: PlanOptions["streamOf"];
  readonly isOptimized: boolean;
  readonly #steps: PlanStep[] = [];
  /** What several operators have in common, by whatever tells it apart. */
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

  /** What was made of this step under that name, or what is made now. */
  shared<T>(step: PlanStep | undefined, name: string, make: () => T): T {
    const ofStep = this.#shared.get(step) ?? new Map<string, unknown>();
    this.#shared.set(step, ofStep);
    if (!ofStep.has(name)) ofStep.set(name, make());
    // Whoever asks by this name has made it.
    return ofStep.get(name) as T;
  }

  /** For what comes together. */
  checkSameBuilder(other: Plan): void {
    if (other === this) return;
    throw new TypeError(
      "streams and tables that come together have to be made by the same StreamsBuilder",
    );
  }

  /** For joins: equal keys of all of them have to lie in partitions of the same number. */
  copartition(...sources: readonly (readonly string[])[]): void {
    this.#copartitioned.push([...new Set(sources.flat())]);
  }

  /** For aggregations: equal keys of all these sources should lie in partitions of the same number. */
  noteMerged(sources: readonly string[]): void {
    this.#merged.push([...new Set(sources)]);
  }

  /** Something behind this step has a use for records without a key. Known when steps are written. */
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

  /** Steps are written in the order in which they were asked for: records go to them in that order, too. */
  build(): Topology {
    const topology = new Topology();
    for (const step of this.#steps) if (step.usesNullKeys === true) this.#markBefore(step);
    for (const step of this.#steps) step.write(topology);
    topology.addLegacyNames(this.names.legacy);
    for (const sources of this.#copartitioned) topology.addCopartitioned(sources);
    // Which topics a pattern matches is known only at the start.
    for (const sources of this.#merged) topology.addMerged(sources);
    return topology;
  }
}

// Names of operators, stores and internal topics, numbered as in Kafka Streams: one counter for all. An application finds
// its state again as long as no operator is added before it.
//
// Gofka 0.1.0 counted differently in a few places. A second counter follows it, so that state under its names is found.

export class Names {
  /** Legacy name for each generated name. */
  readonly legacy = new Map<string, string>();
  #count = 0;
  #legacyCount = 0;

  /** `KSTREAM-FILTER-0000000003`. Takes a number even if the operator has a name, so that the next ones keep theirs. */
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

  /** A store that has a name takes no number. */
  store(prefix: string, given?: string): string {
    return given ?? this.operator(`${prefix}STATE-STORE-`);
  }

  /** The number of a generated name behind another prefix. */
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

// What every step of the DSL knows of the one before it.

export type Flow<K, V> = {
  readonly plan: Plan;
  readonly step: PlanStep;
  /** Undefined: an operator has made other keys, and nobody has said how they are written. */
  readonly key: Serde<K> | undefined;
  readonly value: Serde<V> | undefined;
  /** Equal keys may lie in different partitions: an operator has changed them. */
  readonly needsRepartition: boolean;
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

// Functions on their way into the graph, which knows no types: those of the chain have been checked by then, but for
// programs in JavaScript.

export type Untyped<F> = F extends (record: never) => infer R ? (record: StreamRecord) => R : never;

/** `call`: how the method is called, `filter(test)`. */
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
    throw new TypeError(`${name} has to be a function: the call is ${call}`);
  }
}
