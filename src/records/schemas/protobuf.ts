// Parses a Protobuf schema into a codec for ProtoJSON. The encoded message is preceded by indexes
// that select its type within the schema.
//
// protobufjs generates code from a schema. It only gets `.proto` text, whose parser accepts nothing
// but identifiers as names, and it limits nesting to 100 levels.

import protobuf from "protobufjs";
import type { Field, NamespaceBase, Root, Type } from "protobufjs";
import protojson from "protobufjs/ext/protojson.js";
import { parseExactJson } from "../../../protocol/src/base/exact-json.ts";
import type { Codec, SchemaSource } from "./wire-format.ts";

/** An empty message takes two bytes, but decoding it allocates all of its fields. */
const FIELDS_MAX = 1_000_000;
/** Generating the code for a wider message would block the thread. */
const MESSAGE_FIELDS_MAX = 2_000;
const BYTES_MAX = 32 * 1024 * 1024;

/** Types that registries provide without a reference, and that protobufjs doesn't include. */
const builtIn = new Map([
  [
    "confluent/type/decimal.proto",
    "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
  ],
  [
    "google/type/date.proto",
    "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }",
  ],
  [
    "google/type/timeofday.proto",
    "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }",
  ],
  [
    "google/type/money.proto",
    "package google.type; message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }",
  ],
  [
    "google/type/latlng.proto",
    "package google.type; message LatLng { double latitude = 1; double longitude = 2; }",
  ],
]);

export function protobufCodec(sources: readonly SchemaSource[]): Codec {
  const { root, topLevel } = parseAll(sources);
  let fieldsLeft = 0;
  for (const type of typesBelow(root)) {
    if (type.fieldsArray.length > MESSAGE_FIELDS_MAX) {
      throw new Error(`${type.name} has more than ${MESSAGE_FIELDS_MAX} fields`);
    }
    countDecoding(type, () => {
      fieldsLeft -= type.fieldsArray.length + 1;
      if (fieldsLeft < 0) throw new Error("it has too many values to decode");
    });
  }
  return {
    type: "PROTOBUF",
    decode(bytes) {
      if (bytes.length > BYTES_MAX) throw new Error("it's too large to decode");
      const reader = protobuf.Reader.create(bytes);
      const type = readType(reader, topLevel);
      fieldsLeft = FIELDS_MAX;
      return JSON.stringify(withDefaults(type, protojson.toJson(type, type.decode(reader))));
    },
    encode(json, messageName) {
      const [type, indexes] = findType(topLevel, messageName) ?? [];
      if (type === undefined) throw new Error(`it has no message ${messageName ?? "type"}`);
      const writer = protobuf.Writer.create();
      const isFirst = indexes!.length === 1 && indexes![0] === 0;
      for (const number of isFirst ? [0] : [indexes!.length, ...indexes!]) writer.sint32(number);
      // ProtoJSON accepts any number as a string, which keeps 64-bit integers exact.
      const value = parseExactJson(json, (source, rounded) =>
        /^-?\d+$/.test(source) && !Number.isSafeInteger(rounded) ? source : rounded,
      );
      return type.encode(protojson.fromJson(type, value), writer).finish();
    },
  };
}

/** `topLevel` has the messages of the last source, in their order. */
function parseAll(sources: readonly SchemaSource[]): { root: Root; topLevel: readonly Type[] } {
  const root = new protobuf.Root();
  const imported = new Set(sources.map(({ name }) => name));
  let topLevel: readonly Type[] = [];
  for (const { text } of sources) {
    const before = new Set(typesBelow(root));
    const { imports = [], weakImports = [] } = protobuf.parse(text, root, { keepCase: true });
    topLevel = typesBelow(root).filter(
      (type) => !before.has(type) && !(type.parent instanceof protobuf.Type),
    );
    for (const name of [...imports, ...weakImports]) {
      if (imported.has(name)) continue;
      imported.add(name);
      const wellKnown = name.startsWith("google/protobuf/") ? protobuf.common.get(name) : null;
      if (wellKnown?.nested !== undefined) root.addJSON(wellKnown.nested);
      if (builtIn.has(name)) protobuf.parse(`syntax = "proto3"; ${builtIn.get(name)}`, root);
    }
  }
  // Custom options extend descriptor.proto, which isn't loaded and isn't needed for decoding.
  for (const field of [...root.deferred]) field.parent?.remove(field);
  root.resolveAll();
  return { root, topLevel };
}

function typesBelow({ nestedArray }: NamespaceBase): Type[] {
  return nestedArray.flatMap((each) => [
    ...(each instanceof protobuf.Type ? [each] : []),
    ...(each instanceof protobuf.Namespace ? typesBelow(each) : []),
  ]);
}

function nestedTypes({ nestedArray }: Type): readonly Type[] {
  return nestedArray.filter((each) => each instanceof protobuf.Type);
}

/** Calls `count` whenever a message of this type is decoded, including nested ones. */
function countDecoding(type: Type, count: () => void): void {
  const setup = type.setup.bind(type);
  // `setup` generates the decoder on first use.
  type.setup = () => {
    const generated = setup().decode.bind(type);
    type.decode = (...args) => {
      count();
      return generated(...args);
    };
    return type;
  };
}

/** A count of zero stands for the first message. */
function readType(reader: protobuf.Reader, topLevel: readonly Type[]): Type {
  let type = topLevel[0];
  let choices = topLevel;
  for (let left = reader.sint32(); left > 0 && type !== undefined; left--) {
    type = choices[reader.sint32()];
    choices = type === undefined ? [] : nestedTypes(type);
  }
  if (type === undefined) throw new Error("its message index is out of range");
  return type;
}

function findType(types: readonly Type[], name: string | undefined): [Type, number[]] | undefined {
  for (const [index, type] of types.entries()) {
    if (name === undefined || type.fullName.endsWith(`.${name}`)) return [type, [index]];
  }
  for (const [index, type] of types.entries()) {
    const found = findType(nestedTypes(type), name);
    if (found !== undefined) return [found[0], [index, ...found[1]]];
  }
  return undefined;
}

/** Adds the fields that ProtoJSON omits, so that a filter such as `value.paid == false` works. */
function withDefaults(type: Type, json: Record<string, unknown>): unknown {
  if (type.fullName.startsWith(".google.protobuf.")) return json;
  const entries = type.fieldsArray.map((field): [string, unknown] => {
    const { jsonName, resolvedType } = field;
    if (!Object.hasOwn(json, jsonName)) return [jsonName, defaultOf(field)];
    const value = json[jsonName] as Record<string, never>;
    if (!(resolvedType instanceof protobuf.Type)) return [jsonName, value];
    if (!field.repeated && !field.map) return [jsonName, withDefaults(resolvedType, value)];
    const items = Object.entries(value).map(([key, item]) => [
      key,
      withDefaults(resolvedType, item),
    ]);
    return [jsonName, field.map ? Object.fromEntries(items) : items.map(([, item]) => item)];
  });
  return { ...Object.fromEntries(entries), ...extensionsIn(json) };
}

function extensionsIn(json: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(json).filter(([name]) => name.startsWith("[")));
}

/** Returns undefined for a field that can be absent. */
function defaultOf(field: Field): unknown {
  const { resolvedType, type } = field;
  if (field.map) return {};
  if (field.repeated) return [];
  if (field.hasPresence || resolvedType instanceof protobuf.Type) return undefined;
  if (resolvedType instanceof protobuf.Enum) return resolvedType.valuesById[0];
  if (type === "string" || type === "bytes") return "";
  return type === "bool" ? false : type.endsWith("64") ? "0" : 0;
}
