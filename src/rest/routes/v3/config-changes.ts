// Config values and changes as requests contain them.

import Type from "typebox";
import type { Static } from "typebox";
import { ApiError } from "../../errors.ts";
import { Name, nullable, oneOf, strict } from "../../schemas.ts";

/** The limit of Kafka's strings. */
const VALUE_BYTES_MAX = 32_767;

/** Confluent converts numbers and booleans to text. A number beyond 2^53 would lose digits. */
export const ConfigValue = Type.Optional(
  Type.Union([
    Type.String(),
    Type.Number({ minimum: Number.MIN_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER }),
    Type.Boolean(),
    Type.Null(),
  ]),
);

export const ConfigChanges = Type.Array(
  strict({
    name: Name,
    value: ConfigValue,
    operation: Type.Optional(nullable(oneOf(["SET", "DELETE"], { description: "Default: SET." }))),
  }),
  { maxItems: 1_000 },
);
export type ConfigChanges = Static<typeof ConfigChanges>;

export function configText(name: string, value: ConfigChanges[number]["value"]): string {
  if (value === undefined || value === null) {
    throw new ApiError(400, `config "${name}" needs a value; to reset it, use DELETE`, 40002);
  }
  const text = String(value);
  if (Buffer.byteLength(text) <= VALUE_BYTES_MAX) return text;
  throw new ApiError(400, `the value of config "${name}" exceeds ${VALUE_BYTES_MAX} bytes`, 40002);
}

/** Converts changes to the entries of `alterConfigs`. */
export function entriesOf(changes: ConfigChanges) {
  return changes.map(({ name, value, operation }) => ({
    name,
    value: operation === "DELETE" ? null : configText(name, value),
  }));
}
