// What was asked for by the DSL, step by step, before it becomes a topology: only then is it known which tables need a
// store.

import { Topology } from "../topology/topology.ts";
import { Names } from "./names.ts";
import type { Stream } from "./stream.ts";
import type { Flow } from "./surroundings.ts";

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

export type PlanOptions = {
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
  mustBeOf(other: Plan): void {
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
    for (const [name, legacy] of this.names.legacy) topology.legacyNames.set(name, legacy);
    topology.copartitioned.push(...this.#copartitioned);
    // Which topics a pattern matches is known only at the start.
    topology.merged.push(...this.#merged);
    return topology;
  }
}
