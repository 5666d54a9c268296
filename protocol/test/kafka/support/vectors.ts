// Loads the checked-in instances written by Kafka's own classes (test/oracle), and converts their
// JSON to our codecs' values.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { jsonCodec } from "../../../src/kafka/json/convert.ts";
import type { JsonCodec } from "../../../src/kafka/json/convert.ts";
import type { Json, JsonObject } from "../../../src/kafka/json/text.ts";
import { isRawNumber, parseJson } from "../../../src/kafka/json/text.ts";
import type { Message, Shape, Spec } from "../../../src/kafka/schema.ts";

export type Vector = {
  readonly message: string;
  readonly version: number;
  /** Set if the bytes hold tags that the JSON doesn't show. */
  readonly unknownTags?: true;
  readonly json: JsonObject;
  readonly hex: string;
};
export type Mode = "number" | "bigint";

export function loadVectors(): readonly Vector[] {
  const packed = readFileSync(join(import.meta.dirname, "../vectors.jsonl.gz"));
  const lines = gunzipSync(packed).toString("utf8").trimEnd().split("\n");
  return lines.map((line) => parseJson(line) as unknown as Vector);
}

/** Returns a field's fallback in the given mode. */
export function fallbackIn(spec: Spec, mode: Mode): unknown {
  if (spec.wire === "int64" && typeof spec.fallback === "number" && mode === "bigint") {
    return BigInt(spec.fallback);
  }
  if (spec.wire !== "struct" || spec.fallback === null) return spec.fallback;
  const fields = Object.entries(spec.element as Shape);
  return Object.fromEntries(fields.map(([key, field]) => [key, fallbackIn(field.spec, mode)]));
}

const codecs = new Map<string, JsonCodec>();

/** Returns the complete value: the JSON's fields, with fallbacks for the rest. */
export function valueOf(
  { name, shape, flexibleFrom }: Message<Shape>,
  { version, json }: Vector,
  mode: Mode,
): Record<string, unknown> {
  const key = `${name} ${version} ${mode}`;
  let codec = codecs.get(key);
  if (codec === undefined) {
    codec = jsonCodec(shape, { name, version, flexible: version >= flexibleFrom, mode });
    codecs.set(key, codec);
  }
  return codec.fromJson(json);
}

/** Returns the value without unknown tags, at any depth. */
export function withoutUnknownTags(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutUnknownTags);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  const known = Object.entries(value).filter(([key]) => key !== "unknownTags");
  return Object.fromEntries(known.map(([key, held]) => [key, withoutUnknownTags(held)]));
}

/** True if any integer needs more than 53 bits. */
export function isWide(json: Json): boolean {
  if (isRawNumber(json)) return true;
  if (typeof json !== "object" || json === null) return false;
  return Object.values(json as JsonObject).some(isWide);
}
