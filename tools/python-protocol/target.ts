// The version range that a struct is rendered for, and helpers that depend on it: which fields exist, in
// which versions, and which can be packed together.

import type { Shape, Spec } from "../../protocol/src/kafka/schema.ts";
import type { ModuleSource } from "./module-source.ts";
import { snakeCase } from "./names.ts";
import { fixedOf } from "./types.ts";

/** Context for rendering a struct as a class. */
export type Target = {
  readonly source: ModuleSource;
  readonly min: number;
  readonly max: number;
  readonly flexibleFrom: number;
};
export type FieldOf = { readonly key: string; readonly name: string; readonly spec: Spec };

/** Fields that exist in at least one version, with their Python names. */
export function fieldsOf(shape: Shape, { min, max }: Target): readonly FieldOf[] {
  return Object.entries(shape)
    .map(([key, { spec }]) => ({ key, name: snakeCase(key), spec }))
    .filter(({ spec }) => spec.since <= max && spec.last >= min);
}

/** Python condition for the versions that have the field, or undefined if all do. */
export function presence(spec: Spec, { min, max, flexibleFrom }: Target): string | undefined {
  const since = spec.tag < 0 ? spec.since : Math.max(spec.since, flexibleFrom);
  const tests: string[] = [];
  if (since > min) tests.push(`version >= ${since}`);
  if (spec.last < max) tests.push(`version <= ${spec.last}`);
  return tests.length === 0 ? undefined : tests.join(" and ");
}

/** Python expression that is true for flexible versions. */
export function flexible({ min, max, flexibleFrom }: Target): "True" | "False" | "f" {
  if (flexibleFrom <= min) return "True";
  return flexibleFrom > max ? "False" : "f";
}

/** Whether the field is a struct that is always present, and so never None. */
export function isSolid(spec: Spec): boolean {
  return (
    spec.wire === "struct" &&
    spec.tag < 0 &&
    spec.fallback !== null &&
    spec.nullableSince === Infinity
  );
}

/** Returns a run of fixed-size fields with the same versions, or a single other field. */
export function runAt(target: Target, fields: readonly FieldOf[], at: number): readonly FieldOf[] {
  const condition = presence(fields[at]!.spec, target);
  let end = at;
  while (
    end < fields.length &&
    fixedOf(fields[end]!.spec) !== undefined &&
    presence(fields[end]!.spec, target) === condition
  ) {
    end++;
  }
  return fields.slice(at, Math.max(end, at + 1));
}
