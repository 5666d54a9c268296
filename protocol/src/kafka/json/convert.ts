// Converts message values to and from JSON, in the format of Kafka's generated JsonConverter
// classes: one version's fields by name, bytes as base64, and tagged fields omitted at their
// default. Kafka prints records as "", whereas this prints their bytes.
//
// Unlike Kafka's converters, it rejects names that the version doesn't have, since most are typos.

import type { AnyField, Message, Shape, Spec, UnknownTag } from "../schema.ts";
import type { Target } from "../schema/target.ts";
import { fallbackOf, isField, isHere, isNullable } from "../schema/target.ts";
import { JsonError } from "./json-error.ts";
import type { Json, JsonObject } from "./text.ts";
import { doubleJson, integerJson, isJsonObject, isRawNumber, isWhole } from "./text.ts";

export type Value = Record<string, unknown>;

type ShownJson = {
  /** Includes unknown tagged fields, as `unknownTags: [{tag, bytes}]`. */
  readonly unknownTags?: boolean;
  /** Formats record batches. Default: base64. */
  readonly batches?: (bytes: Uint8Array) => Json;
};

export type JsonCodec = {
  readonly toJson: (value: Value, shown?: ShownJson) => JsonObject;
  /** Returns a complete value, with defaults for omitted fields. Throws a JsonError. */
  readonly fromJson: (json: Json) => Value;
};

type Out = (value: never, shown: ShownJson) => Json;
type In = (json: Json) => unknown;
type Field = {
  readonly name: string;
  readonly isHere: boolean;
  readonly isTagged: boolean;
  readonly isNullable: boolean;
  readonly fallback: unknown;
  readonly isDefault: (value: unknown) => boolean;
  readonly out: Out;
  readonly in: In;
};

const plainly: ShownJson = {};

/**
 * Returns the JSON codec for the values of `message.exactly(version)`, where every int64 is a
 * bigint.
 */
export function exactJson(message: Message<Shape>, version: number): JsonCodec {
  const flexible = version >= message.flexibleFrom;
  return jsonCodec(message.shape, { name: message.name, version, flexible, mode: "bigint" });
}

export function jsonCodec(shape: Shape, target: Target): JsonCodec {
  const fields = Object.entries(shape).map(([name, { spec }]) => fieldOf(name, spec, target));
  return {
    toJson: (value, shown = plainly) => structOut(fields, value, shown),
    fromJson: (json) => structIn(fields, target, json),
  };
}

function fieldOf(name: string, spec: Spec, target: Target): Field {
  return {
    name,
    isHere: isHere(spec, target),
    isTagged: spec.tag >= 0,
    isNullable: isNullable(spec, target),
    fallback: fallbackOf(spec, target),
    isDefault: defaultTest(spec, target),
    ...convertersOf(spec, target),
  };
}

function structOut(fields: readonly Field[], value: Value, shown: ShownJson): JsonObject {
  const json: Record<string, Json> = {};
  for (const field of fields) {
    if (!field.isHere) continue;
    const given = value[field.name];
    if (field.isTagged && field.isDefault(given)) continue;
    json[field.name] = given === null ? null : field.out(given as never, shown);
  }
  const tags = value["unknownTags"] as readonly UnknownTag[] | undefined;
  if (shown.unknownTags === true && tags !== undefined) {
    json["unknownTags"] = tags.map(({ tag, bytes }) => ({ tag, bytes: base64(bytes) }));
  }
  return json;
}

function structIn(fields: readonly Field[], target: Target, json: Json): Value {
  if (!isJsonObject(json)) throw new JsonError("is not an object", json);
  const value: Value = {};
  let seen = 0;
  for (const field of fields) {
    const given = json[field.name];
    value[field.name] = given === undefined ? absent(field, target) : fieldIn(field, given, target);
    if (given !== undefined) seen += 1;
  }
  const tags = json["unknownTags"];
  if (tags !== undefined) {
    value["unknownTags"] = JsonError.within("unknownTags", () => tagsIn(tags, target));
    seen += 1;
  }
  if (seen !== Object.keys(json).length) refuseUnknown(fields, json);
  return value;
}

function absent({ name, isHere: here, isTagged, fallback }: Field, target: Target): unknown {
  if (!here || isTagged) return fallback;
  throw new JsonError(`is missing, but version ${target.version} requires it`).under(name);
}

function fieldIn(field: Field, json: Json, { version }: Target): unknown {
  const { name } = field;
  if (!field.isHere) throw new JsonError(`is not a field of version ${version}`).under(name);
  if (json !== null) return JsonError.within(name, () => field.in(json));
  if (!field.isNullable)
    throw new JsonError(`is null, not allowed in version ${version}`).under(name);
  return null;
}

function refuseUnknown(fields: readonly Field[], json: JsonObject): never {
  const known = new Set(fields.map(({ name }) => name));
  const unknown = Object.keys(json).find((name) => name !== "unknownTags" && !known.has(name));
  throw new JsonError("is not a field in any version").under(String(unknown));
}

function tagsIn(json: Json, target: Target): readonly UnknownTag[] {
  if (!target.flexible) throw new JsonError(`are not possible in version ${target.version}`);
  if (!Array.isArray(json)) throw new JsonError("is not an array", json);
  return (json as readonly Json[]).map((entry, i) =>
    JsonError.within(`[${i}]`, () => {
      if (!isJsonObject(entry)) throw new JsonError("is not an object", entry);
      const { tag, bytes } = entry;
      if (typeof tag !== "number") throw new JsonError("is not a number", tag).under("tag");
      return { tag, bytes: JsonError.within("bytes", () => bytesIn(bytes ?? null)) };
    }),
  );
}

function convertersOf(spec: Spec, target: Target): { out: Out; in: In } {
  switch (spec.wire) {
    case "struct":
      return structConverters(spec.element as Shape, target);
    case "array":
      return arrayConverters(spec.element as Shape | AnyField, target);
    case "bytes":
      return { out: spec.batches ? batchesOut : base64, in: bytesIn };
    case "int64":
      if (spec.exact || target.mode === "bigint") return { out: integerJson, in: bigintIn };
      return spec.mayBeWide ? { out: wideOut, in: wideIn } : { out: same, in: numberIn };
    case "float64":
      return { out: doubleJson, in: doubleIn };
    case "boolean":
      return { out: same, in: booleanIn };
    case "string":
    case "uuid":
      return { out: same, in: stringIn };
    default:
      return { out: same, in: numberIn };
  }
}

function structConverters(shape: Shape, target: Target): { out: Out; in: In } {
  const { toJson, fromJson } = jsonCodec(shape, target);
  return { out: (value: Value, shown) => toJson(value, shown), in: fromJson };
}

function arrayConverters(element: Shape | AnyField, target: Target): { out: Out; in: In } {
  const { out, in: read } = isField(element)
    ? convertersOf(element.spec, target)
    : structConverters(element, target);
  return {
    out: (values: readonly never[], shown) => values.map((value) => out(value, shown)),
    in: (json) => {
      if (!Array.isArray(json)) throw new JsonError("is not an array", json);
      return (json as readonly Json[]).map((item, i) =>
        JsonError.within(`[${i}]`, () => read(item)),
      );
    },
  };
}

function same(value: never): Json {
  return value;
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("base64");
}

function batchesOut(bytes: Uint8Array, { batches }: ShownJson): Json {
  return batches === undefined ? base64(bytes) : batches(bytes);
}

const base64Text = /^[A-Za-z0-9+/]*={0,2}$/;

function bytesIn(json: Json): Uint8Array {
  if (typeof json !== "string" || json.length % 4 !== 0 || !base64Text.test(json)) {
    throw new JsonError("is not base64", json);
  }
  const { buffer, byteOffset, byteLength } = Buffer.from(json, "base64");
  return new Uint8Array(buffer, byteOffset, byteLength);
}

function bigintIn(json: Json): bigint {
  if (typeof json === "number" && Number.isSafeInteger(json)) return BigInt(json);
  if (isRawNumber(json) && isWhole(json)) return BigInt(json.rawJSON);
  throw new JsonError("is not an integer", json);
}

function wideOut(value: unknown): Json {
  return typeof value === "bigint" ? integerJson(value) : (value as number);
}

function wideIn(json: Json): number | bigint {
  return typeof json === "number" ? numberIn(json) : bigintIn(json);
}

function numberIn(json: Json): number {
  if (typeof json === "number" && Number.isInteger(json)) return json;
  throw new JsonError("is not an integer of that size", json);
}

function doubleIn(json: Json): number {
  if (typeof json === "number") return json;
  if (isRawNumber(json)) return Number(json.rawJSON);
  if (json === "NaN" || json === "Infinity" || json === "-Infinity") return Number(json);
  throw new JsonError("is not a number", json);
}

function booleanIn(json: Json): boolean {
  if (typeof json !== "boolean") throw new JsonError("is neither true nor false", json);
  return json;
}

function stringIn(json: Json): string {
  if (typeof json !== "string") throw new JsonError("is not a string", json);
  return json;
}

type Test = (value: unknown) => boolean;

/**
 * Returns a test for whether a value is the field's default, matching how the encoder decides to omit
 * a tagged field (schema/encoder.ts). A struct that holds unknown tags is never the default.
 */
function defaultTest(spec: Spec, target: Target): Test {
  if (spec.fallback === null) return (value) => value === null;
  switch (spec.wire) {
    case "array":
    case "bytes":
      return (value) => value !== null && (value as { length: number }).length === 0;
    case "struct":
      return structTest(spec.element as Shape, target);
    default: {
      const fallback = fallbackOf(spec, target);
      return (value) => value === fallback;
    }
  }
}

function structTest(shape: Shape, target: Target): Test {
  const tests = Object.entries(shape).map(
    ([name, { spec }]) => [name, defaultTest(spec, target)] as const,
  );
  return (value) => {
    if (value === null) return false;
    const struct = value as Record<string, unknown> & { unknownTags?: readonly UnknownTag[] };
    if (struct.unknownTags !== undefined && struct.unknownTags.length > 0) return false;
    return tests.every(([name, isDefault]) => isDefault(struct[name]));
  };
}
