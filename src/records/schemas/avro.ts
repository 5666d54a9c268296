// Parses an Avro schema into a codec. The schema is interpreted, never compiled to code, so the
// reader and the writer can bound their work whatever a schema or a record claims.

import { parseExactJson } from "../../../protocol/src/base/exact-json.ts";
import { AvroReader } from "./avro-reader.ts";
import { AvroWriter } from "./avro-writer.ts";
import type { Codec, SchemaSource } from "./wire-format.ts";

const primitives = ["null", "boolean", "int", "long", "float", "double", "string"] as const;

export type AvroField = {
  readonly name: string;
  /** The name as JSON, with a colon. */
  readonly label: string;
  readonly type: AvroType;
  readonly default: unknown;
};

/** `name` is the type's full name, by which JSON can select it in a union. */
export type AvroType = { readonly name: string } & (
  | { readonly kind: (typeof primitives)[number] }
  /** `size` is set for Avro's `fixed`, and `scale` for a decimal. */
  | { readonly kind: "bytes"; readonly size: number | null; readonly scale: number | null }
  | { readonly kind: "enum"; readonly symbols: readonly string[] }
  | { readonly kind: "array" | "map"; readonly items: AvroType }
  | { readonly kind: "record"; readonly fields: readonly AvroField[] }
  | { readonly kind: "union"; readonly branches: readonly AvroType[] }
);

type Definition = Readonly<Record<string, unknown>>;

const SCALE_MAX = 1_000;

export function avroCodec(sources: readonly SchemaSource[]): Codec {
  const named = new Map<string, AvroType>();
  const type = sources.map(({ text }) => typeOf(parseExactJson(text), "", named)).at(-1)!;
  // Confluent's serializers write a top-level `bytes` without its length.
  const isRaw = type.name === "bytes";
  return {
    type: "AVRO",
    decode: (bytes) => new AvroReader(bytes, isRaw).readAll(type),
    encode: (json) => new AvroWriter(isRaw).writeAll(type, parseExactJson(json)),
  };
}

function typeOf(schema: unknown, space: string, named: Map<string, AvroType>): AvroType {
  if (Array.isArray(schema)) {
    const branches = schema.map((each) => typeOf(each, space, named));
    return { kind: "union", name: "union", branches };
  }
  const definition = (typeof schema === "string" ? { type: schema } : schema) as Definition | null;
  const name = definition?.["type"];
  if (definition === null || name === undefined) throw new Error("a type is missing");
  if (typeof name !== "string") return typeOf(name, space, named);
  const primitive = primitives.find((each) => each === name);
  if (primitive !== undefined) return { kind: primitive, name };
  if (name === "bytes") return { kind: name, name, size: null, scale: scaleOf(definition) };
  if (name === "array" || name === "map") {
    const items = typeOf(definition[name === "map" ? "values" : "items"], space, named);
    return { kind: name, name, items };
  }
  if (/^(?:record|error|enum|fixed)$/.test(name)) return define(definition, space, named);
  const known = named.get(`${space}.${name}`) ?? named.get(name);
  if (known === undefined) throw new Error(`the type "${name}" isn't defined`);
  return known;
}

function define(definition: Definition, outer: string, named: Map<string, AvroType>): AvroType {
  const { type: kind, name: own, namespace = outer, symbols, size, fields } = definition;
  if (typeof own !== "string") throw new Error("a named type has no name");
  const isFull = own.includes(".") || typeof namespace !== "string" || namespace === "";
  const name = isFull ? own : `${namespace}.${own}`;
  const keep = (type: AvroType): AvroType => named.set(name, type).get(name)!;
  if (kind === "enum" && Array.isArray(symbols)) {
    return keep({ kind, name, symbols: symbols.map(String) });
  }
  if (kind === "fixed" && Number.isInteger(size) && Number(size) >= 0) {
    return keep({ kind: "bytes", name, size: Number(size), scale: scaleOf(definition) });
  }
  if (!Array.isArray(fields)) throw new Error(`the type "${name}" is incomplete`);
  // A record can refer to itself, so it gets its name before its fields.
  const parsed: AvroField[] = [];
  const record = keep({ kind: "record", name, fields: parsed });
  const space = name.slice(0, Math.max(0, name.lastIndexOf(".")));
  for (const field of fields as readonly Definition[]) {
    const fieldName = String(field["name"]);
    const label = `${JSON.stringify(fieldName)}:`;
    const type = typeOf(field["type"], space, named);
    parsed.push({ name: fieldName, label, type, default: field["default"] });
  }
  return record;
}

function scaleOf({ logicalType, scale = 0 }: Definition): number | null {
  const isValid = Number.isInteger(scale) && Number(scale) >= 0 && Number(scale) <= SCALE_MAX;
  return logicalType === "decimal" && isValid ? Number(scale) : null;
}
