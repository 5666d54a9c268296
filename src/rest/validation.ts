// Validates the parts of a request against their schemas. A schema is compiled on first use, so
// routes that aren't called cost nothing.

import type { Static, TProperties, TSchema } from "typebox";
import type { Validator } from "typebox/compile";
import { Compile } from "typebox/compile";
import { ApiError } from "./errors.ts";
import { strict } from "./schemas.ts";

const validators = new WeakMap<TSchema, Validator>();

/** Returns `value`, or throws an `ApiError` that names the invalid field of `part`. */
export function validate<T extends TSchema>(part: string, schema: T, value: unknown): Static<T> {
  if (!validators.has(schema)) validators.set(schema, Compile(schema));
  const validator = validators.get(schema)!;
  if (validator.Check(value)) return value as Static<T>;
  const errors = validator.Errors(value);
  const error = errors.find(({ keyword }) => keyword === "additionalProperties") ?? errors[0]!;
  const field = part + error.instancePath.replaceAll("/", ".");
  throw new ApiError(400, `${field} ${problemOf(error)}`.slice(0, 1_000));
}

function problemOf(error: ReturnType<Validator["Errors"]>[number]): string {
  if (error.keyword === "enum") return `must be one of ${error.params.allowedValues.join(", ")}`;
  if (error.keyword !== "additionalProperties") return error.message;
  return `has the unknown field "${error.params.additionalProperties[0]}"`;
}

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
function parsed(schema: TSchema, text: unknown): unknown {
  const { type, items } = schema as { type?: string; items: TSchema };
  if (type === "array") return [text].flat().map((each) => parsed(items, each));
  if (typeof text !== "string") return text;
  if (type === "integer" && /^-?\d+$/.test(text)) return Number(text);
  if (type === "boolean" && /^(?:true|false)$/.test(text)) return text === "true";
  return text;
}
