// The version and mode that a declaration is compiled for, and what they imply for a field: whether
// it's present, its fallback and its minimum size.

import type { AnyField, Shape, Spec } from "../schema.ts";

/** The type that an int64 decodes to, unless it's declared exact. */
export type IntegerMode = "number" | "bigint";

export type Target = {
  /** Message name. */
  readonly name: string;
  readonly version: number;
  readonly flexible: boolean;
  readonly mode: IntegerMode;
};

export function isField(element: Shape | AnyField): element is AnyField {
  return "spec" in element && typeof (element as AnyField).from === "function";
}

export function isHere(spec: Spec, { version, flexible }: Target): boolean {
  if (spec.tag >= 0 && !flexible) return false;
  return spec.since <= version && version <= spec.last;
}

export function isNullable(spec: Spec, { version }: Target): boolean {
  return spec.nullableSince <= version;
}

export function isBigInt(spec: Spec, { mode }: Target): boolean {
  return spec.exact || mode === "bigint";
}

/** Returns the value that applications see if the version lacks the field or its tag is omitted. */
export function fallbackOf(spec: Spec, target: Target): unknown {
  if (spec.wire === "int64" && isBigInt(spec, target)) return BigInt(spec.fallback as number);
  if (spec.wire !== "struct" || spec.fallback === null) return spec.fallback;
  const fields = Object.entries(spec.element as Shape);
  return Object.freeze(
    Object.fromEntries(fields.map(([key, field]) => [key, fallbackOf(field.spec, target)])),
  );
}

/** Sizes of the fixed-size types, in bytes. */
const fixedBytes: Readonly<Partial<Record<Spec["wire"], number>>> = {
  boolean: 1,
  int8: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  float64: 8,
  uuid: 16,
};

export function fixedBytesOf(spec: Spec): number | undefined {
  return fixedBytes[spec.wire];
}

/** Returns an element's minimum size, used to validate an array's count before reading it. */
export function elementBytesMin(element: Shape | AnyField, target: Target): number {
  const least = isField(element) ? bytesMin(element.spec, target) : shapeBytesMin(element, target);
  // A zero-byte element would make any count valid.
  return Math.max(1, least);
}

function shapeBytesMin(shape: Shape, target: Target): number {
  let least = target.flexible ? 1 : 0;
  for (const { spec } of Object.values(shape)) {
    if (spec.tag < 0 && isHere(spec, target)) least += bytesMin(spec, target);
  }
  return least;
}

function bytesMin(spec: Spec, target: Target): number {
  const fixed = fixedBytesOf(spec);
  if (fixed !== undefined) return fixed;
  if (spec.wire === "struct") {
    return isNullable(spec, target) ? 1 : shapeBytesMin(spec.element as Shape, target);
  }
  if (target.flexible && !spec.inflexible) return 1;
  return spec.wire === "string" ? 2 : 4;
}
