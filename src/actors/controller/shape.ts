// What a message between nodes has to look like, written down once: its type follows from that, and so does
// the check of what another node sends. One of another release, or whoever speaks on its port, must not be
// able to end this node by a field that is missing.

/**
 * `?`: or null. `boolean?`, `left out?`: missing in what earlier releases send. `a|b`: one of two words. `number`: a whole
 * one; `decimal`: any but infinite ones. A list has one shape for all its items; what is not named may be anything.
 */
export type Shape =
  | "string"
  | "number"
  | "decimal"
  | "boolean"
  | "string?"
  | "boolean?"
  | `${string}|${string}`
  | readonly [Shape]
  | readonly [Shape, "?" | "left out?"]
  | Fields;
export type Fields = { readonly [field: string]: Shape };

/** What has such a shape. */
export type ValueOf<S> = S extends keyof Plain
  ? Plain[S]
  : S extends `${infer One}|${infer Other}`
    ? One | Other
    : S extends readonly [infer Item]
      ? readonly ValueOf<Item>[]
      : S extends readonly [infer Item, infer Unless]
        ? readonly ValueOf<Item>[] | (Unless extends "?" ? null : undefined)
        : { readonly [Field in keyof S]: ValueOf<S[Field]> };

type Plain = {
  readonly string: string;
  readonly number: number;
  readonly decimal: number;
  readonly boolean: boolean;
  readonly "string?": string | null;
  readonly "boolean?": boolean | undefined;
};

export function fits(value: unknown, shape: Shape): boolean {
  if (typeof shape === "string") {
    if (shape === "string?") return value === null || typeof value === "string";
    if (shape === "boolean?") return value === undefined || typeof value === "boolean";
    if (shape === "decimal") return Number.isFinite(value);
    if (shape === "number") return Number.isSafeInteger(value);
    if (shape.includes("|")) return typeof value === "string" && shape.split("|").includes(value);
    return typeof value === shape;
  }
  if (Array.isArray(shape)) {
    const [item, unless] = shape as readonly [Shape, ("?" | "left out?")?];
    if (value === null) return unless === "?";
    if (value === undefined) return unless === "left out?";
    return Array.isArray(value) && value.every((each) => fits(each, item));
  }
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(shape).every(([field, inner]) =>
    fits((value as Readonly<Record<string, unknown>>)[field], inner as Shape),
  );
}
