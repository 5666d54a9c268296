// Parses config values with Kafka's rules and error messages (`ConfigDef.parseType` and its
// validators), and provides typed access to validated values.

import { assert, unreachable } from "../../protocol/src/base/assert.ts";
import type { Bounds, ConfigDefinition } from "./definition.ts";

/** Null if the key is unset and has no default. 64-bit numbers are clamped to safe integers. */
export type ConfigValue = boolean | number | string | readonly string[] | null;

export type Checked = { readonly value: ConfigValue } | { readonly problem: string };

const integerBits = { short: 16n, int: 32n, long: 64n } as const;

const utf8 = new TextEncoder();
/**
 * The longest value that old DescribeConfigs versions can return (`ConfigurationControlManager`).
 */
const VALUE_BYTES_MAX = 32_767;

/** Parses and validates a value. Returns the value or an error message. */
export function parseConfigValue(definition: ConfigDefinition, text: string): Checked {
  // A UTF-16 code unit takes at most three bytes in UTF-8.
  if (text.length * 3 > VALUE_BYTES_MAX && utf8.encode(text).byteLength > VALUE_BYTES_MAX) {
    const problem = `a value may take ${VALUE_BYTES_MAX} bytes of UTF-8 at most, and this one (${text.length} characters) is longer`;
    return { problem: refusal(definition, `${text.slice(0, 20)}...`, problem) };
  }
  const parsed = parseType(definition, text);
  if ("problem" in parsed) return { problem: refusal(definition, text, parsed.problem) };
  const gap = Array.isArray(parsed.value) ? gapInList(definition, parsed.value) : undefined;
  if (gap !== undefined) return { problem: gap };
  const out = outOfBounds(definition, parsed.value);
  if (out === undefined) return parsed;
  return { problem: refusal(definition, out.shown, out.problem) };
}

function refusal({ name, type }: ConfigDefinition, value: string, problem: string): string {
  const shown = type === "password" ? "[hidden]" : value;
  return `Invalid value ${shown} for configuration ${name}: ${problem}`;
}

function parseType(definition: ConfigDefinition, text: string): Checked {
  const { type } = definition;
  const trimmed = text.trim();
  switch (type) {
    case "boolean": {
      const lower = trimmed.toLowerCase();
      if (lower === "true") return { value: true };
      if (lower === "false") return { value: false };
      return { problem: "Expected value to be either true or false" };
    }
    case "short":
    case "int":
    case "long":
      return parseInteger(trimmed, type);
    case "double":
      // Java's syntax, except for NaN, which can't serve as a limit.
      if (/^[+-]?((\d+\.?\d*|\.\d+)([eE][+-]?\d+)?[dDfF]?|Infinity)$/.test(trimmed))
        return { value: Number(trimmed.replace(/[dDfF]$/, "")) };
      return { problem: "Not a number of type DOUBLE" };
    case "list":
      return { value: trimmed === "" ? [] : trimmed.split(/\s*,\s*/) };
    case "class":
      if (trimmed === "") return { problem: "Class  could not be found." };
      return { value: trimmed };
    case "string":
    case "password":
      return { value: trimmed };
    default:
      return unreachable(type);
  }
}

function parseInteger(trimmed: string, type: keyof typeof integerBits): Checked {
  const problem = `Not a number of type ${type.toUpperCase()}`;
  if (!/^[+-]?\d{1,32}$/.test(trimmed)) return { problem };
  // Fast path: short numbers are exact without BigInt.
  if (trimmed.length < 10 && type !== "short") return { value: Number(trimmed) || 0 };
  const value = BigInt(trimmed.replace("+", ""));
  if (BigInt.asIntN(Number(integerBits[type]), value) !== value) return { problem };
  const clamped = Math.max(
    Number.MIN_SAFE_INTEGER,
    Math.min(Number.MAX_SAFE_INTEGER, Number(value)),
  );
  return { value: clamped };
}

type OutOfBounds = { readonly shown: string; readonly problem: string };

function outOfBounds(definition: ConfigDefinition, value: ConfigValue): OutOfBounds | undefined {
  const { bounds } = definition;
  if (typeof value === "number") {
    const problem = numberProblem(bounds, value);
    return problem === undefined ? undefined : { shown: String(value), problem };
  }
  if (Array.isArray(value)) return listProblem(definition, value);
  if (typeof value !== "string") return undefined;
  if (bounds.nonEmpty && value === "") return { shown: "", problem: "String must be non-empty" };
  const problem = oneOfProblem(bounds, value) ?? bounds.check?.(value);
  return problem === undefined ? undefined : { shown: value, problem };
}

function numberProblem(bounds: Bounds, value: number): string | undefined {
  const { atLeast, atMost, orEqual } = bounds;
  if (value === orEqual) return undefined;
  const low = atLeast !== undefined && value < atLeast;
  const high = atMost !== undefined && value > atMost;
  if (!low && !high) return undefined;
  if (orEqual !== undefined) {
    return `Value must be between ${atLeast} and ${atMost} or equal to ${orEqual}`;
  }
  return low ? `Value must be at least ${atLeast}` : `Value must be no more than ${atMost}`;
}

function oneOfProblem({ oneOf, anyCase }: Bounds, value: string): string | undefined {
  if (oneOf === undefined) return undefined;
  const wanted = anyCase ? value.toUpperCase() : value;
  if (oneOf.some((option) => (anyCase ? option.toUpperCase() : option) === wanted))
    return undefined;
  const hint = anyCase ? "String must be one of (case insensitive)" : "String must be one of";
  return `${hint}: ${oneOf.join(", ")}`;
}

/** Rejects an empty list where items are required, and a list with an empty item. */
function gapInList(
  { name, bounds }: ConfigDefinition,
  items: readonly string[],
): string | undefined {
  if (bounds.nonEmpty && items.length === 0) {
    const valid =
      bounds.oneOf === undefined ? "any non-empty value" : `[${bounds.oneOf.join(", ")}]`;
    return `Configuration '${name}' must not be empty. Valid values include: ${valid}`;
  }
  const options = bounds.oneOf;
  const first = options === undefined ? "" : items.find((item) => !options.includes(item));
  if (bounds.replicaList || first !== "" || !items.includes("")) return undefined;
  return `Configuration '${name}' values must not be empty.`;
}

function listProblem({ name, bounds }: ConfigDefinition, items: string[]): OutOfBounds | undefined {
  if (bounds.replicaList && !isReplicaList(items)) {
    return {
      shown: `[${items.join(", ")}]`,
      problem:
        `${name} must be the literal '*' or a list of replicas in the following format: ` +
        "[partitionId]:[brokerId],[partitionId]:[brokerId],...",
    };
  }
  for (const item of items) {
    const problem = oneOfProblem(bounds, item);
    if (problem !== undefined) return { shown: item, problem };
  }
  return undefined;
}

function isReplicaList(items: readonly string[]): boolean {
  if (items.length === 1 && items[0] === "*") return true;
  return items.every((item) => /^\d+:\d+$/.test(item));
}

// ------------------------------------------------------------------ typed reading

/** Typed access to keys whose values have already been validated. */
export class ConfigReader {
  readonly #textOf: (name: string) => string | null;
  readonly #definitionOf: (name: string) => ConfigDefinition | undefined;

  constructor(
    definitionOf: (name: string) => ConfigDefinition | undefined,
    textOf: (name: string) => string | null,
  ) {
    this.#definitionOf = definitionOf;
    this.#textOf = textOf;
  }

  value(name: string): ConfigValue {
    const definition = this.#definitionOf(name);
    assert(definition !== undefined, `no such configuration key: ${name}`);
    const text = this.#textOf(name);
    if (text === null) return null;
    const checked = parseConfigValue(definition, text);
    assert("value" in checked, `${name} must be validated before it's read`);
    return checked.value;
  }

  number(name: string): number {
    const value = this.value(name);
    assert(typeof value === "number", `${name} is not a number`);
    return value;
  }

  numberOrNull(name: string): number | null {
    const value = this.value(name);
    assert(value === null || typeof value === "number", `${name} is not a number`);
    return value;
  }

  boolean(name: string): boolean {
    const value = this.value(name);
    assert(typeof value === "boolean", `${name} is not a boolean`);
    return value;
  }

  string(name: string): string {
    const value = this.value(name);
    assert(typeof value === "string", `${name} is not a string`);
    return value;
  }

  stringOrNull(name: string): string | null {
    const value = this.value(name);
    assert(value === null || typeof value === "string", `${name} is not a string`);
    return value;
  }

  list(name: string): readonly string[] {
    const value = this.value(name);
    if (value === null) return [];
    assert(Array.isArray(value), `${name} is not a list`);
    return value;
  }
}
