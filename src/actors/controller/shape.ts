// Declares the shape of a message between nodes once, and derives both its type and its runtime
// check. A missing field must not crash this node, whether another release sent it or anything else
// that reaches the port.

/**
 * The notation:
 *
 * - `string?`, `[item, "?"]`: may be null.
 * - `boolean?`, `[item, "left out?"]`: may be missing, because older releases don't send it.
 * - `a|b`: one of two strings.
 * - `number`: a safe integer. `decimal`: any finite number.
 *
 * All items of a list have the same shape. Extra fields are allowed.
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

/** The type of the values that fit a shape. */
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
