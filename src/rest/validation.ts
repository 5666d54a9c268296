// Validates the parts of a request against their schemas. A schema is compiled on first use, so
// routes that aren't called cost nothing.

import type { Static, TProperties, TSchema } from "typebox";
import type { Validator } from "typebox/compile";
import { Compile } from "typebox/compile";
import { ApiError } from "./errors.ts";
import { strict } from "./schemas.ts";

/** The keywords of JSON Schema that error messages explain. */
type Rules = {
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Rules[];
  readonly items?: Rules;
  readonly properties?: Readonly<Record<string, Rules>>;
  readonly patternProperties?: Readonly<Record<string, Rules>>;
  readonly additionalProperties?: unknown;
  readonly required?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
};

type Fields = Readonly<Record<string, unknown>>;

const MESSAGE_LENGTH_MAX = 1_000;
const validators = new WeakMap<TSchema, Validator>();

function validatorOf(schema: TSchema): Validator {
  if (!validators.has(schema)) validators.set(schema, Compile(schema));
  return validators.get(schema)!;
}

/** Returns `value`, or throws an `ApiError` that names the invalid field of `part`. */
export function validate<T extends TSchema>(part: string, schema: T, value: unknown): Static<T> {
  if (!validatorOf(schema).Check(value)) {
    throw new ApiError(400, problemOf(part, schema, value).slice(0, MESSAGE_LENGTH_MAX));
  }
  if (part === "body" && hasLoneSurrogate(value)) {
    throw new ApiError(400, "body has text that isn't valid Unicode");
  }
  return value as Static<T>;
}

/** Kafka would store such text as U+FFFD, and `encodeURIComponent` throws on it. */
function hasLoneSurrogate(body: unknown): boolean {
  const left = [body];
  while (left.length > 0) {
    const value = left.pop();
    if (typeof value === "string" && !value.isWellFormed()) return true;
    if (typeof value !== "object" || value === null) continue;
    for (const each of Array.isArray(value) ? value : Object.entries(value)) left.push(each);
  }
  return false;
}

// ------------------------------------------------------------ error messages

const fits = (rules: Rules, value: unknown): boolean => validatorOf(rules).Check(value);

function typeOf(value: unknown): string {
  return value === null ? "null" : Array.isArray(value) ? "array" : typeof value;
}

/** Explains why `value` doesn't fit. Recursion follows the schema, so deep JSON can't overflow it. */
function problemOf(field: string, rules: Rules, value: unknown): string {
  if (rules.anyOf !== undefined) {
    const meant = alternativeFor(rules.anyOf, value);
    if (meant !== undefined) return problemOf(field, meant, value);
  }
  const isChoice = rules.enum !== undefined || "const" in rules;
  if (rules.type !== typeOf(value) || rules.type === "number" || isChoice) {
    return `${field} must be ${wanted(rules)}`;
  }
  const inside =
    rules.type === "object"
      ? problemInObject(field, rules, value as Fields)
      : problemInArray(field, rules.items, value);
  return inside ?? `${field} ${validatorOf(rules).Errors(value)[0]!.message}`;
}

function problemInArray(
  field: string,
  items: Rules | undefined,
  value: unknown,
): string | undefined {
  if (items === undefined || !Array.isArray(value)) return undefined;
  const at = value.findIndex((item) => !fits(items, item));
  return at < 0 ? undefined : problemOf(`${field}.${at}`, items, value[at]);
}

function problemInObject(field: string, rules: Rules, fields: Fields): string | undefined {
  const { properties = {}, patternProperties = {}, required = [] } = rules;
  for (const [name, value] of Object.entries(fields)) {
    const own = Object.hasOwn(properties, name)
      ? properties[name]
      : Object.entries(patternProperties).find(([pattern]) => new RegExp(pattern).test(name))?.[1];
    if (own !== undefined && !fits(own, value)) return problemOf(`${field}.${name}`, own, value);
    if (own === undefined && rules.additionalProperties === false) {
      return `${field} has the unknown field "${name}"`;
    }
  }
  const missing = required.find((name) => !Object.hasOwn(fields, name));
  return missing === undefined ? undefined : `${field} needs the field "${missing}"`;
}

/** Picks the alternative of a union that the client most likely meant. */
function alternativeFor(alternatives: readonly Rules[], value: unknown): Rules | undefined {
  const alike = alternatives.filter(({ type }) => type === typeOf(value));
  if (typeOf(value) !== "object") return alike.length === 1 ? alike[0] : undefined;
  const fitting = ({ properties = {} }: Rules): number =>
    Object.entries(properties).filter(([name, rules]) => fits(rules, (value as Fields)[name]))
      .length;
  return alike.toSorted((a, b) => fitting(b) - fitting(a))[0];
}

const typeNames: Readonly<Record<string, string>> = {
  string: "a string",
  integer: "an integer",
  number: "a number",
  boolean: "true or false",
  array: "an array",
  object: "an object",
  null: "null",
};

function wanted(rules: Rules): string {
  const { anyOf, type = "", minimum, maximum } = rules;
  if ("const" in rules) return JSON.stringify(rules.const);
  if (rules.enum !== undefined) return `one of ${rules.enum.join(", ")}`;
  if (anyOf !== undefined) return [...new Set(anyOf.map(wanted))].join(" or ");
  const from = minimum === undefined ? "" : ` from ${minimum}`;
  const to = maximum === undefined ? "" : ` up to ${maximum}`;
  return `${typeNames[type] ?? "valid"}${from}${to}`;
}

// ------------------------------------------------------------ parameters

/** Returns a function that parses and validates path or query parameters. */
export function parameterParser(part: string, fields: TProperties): (texts: unknown) => unknown {
  const schema = strict(fields);
  return (texts) => {
    const values = Object.entries(texts as object).map(([name, text]: [string, unknown]) => [
      name,
      Object.hasOwn(fields, name) ? parsed(fields[name]!, text) : text,
    ]);
    return validate(part, schema, Object.fromEntries(values));
  };
}

/** Text that doesn't fit the type is returned unchanged, for validation to reject. */
function parsed({ type, items }: Rules, text: unknown): unknown {
  if (type === "array") return [text].flat().map((each) => parsed(items!, each));
  if (typeof text !== "string") return text;
  if ((type === "integer" || type === "number") && /^-?\d+(?:\.\d+)?$/.test(text))
    return Number(text);
  if (type === "boolean" && /^(?:true|false)$/.test(text)) return text === "true";
  return text;
}
