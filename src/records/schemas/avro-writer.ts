// Encodes a JSON value as Avro. Accepts what the reader prints, and also Avro's own JSON, in which a
// union's value is wrapped in an object that names its type.

import { decimalOf, isRawNumber } from "../../../protocol/src/base/exact-json.ts";
import { DEPTH_MAX } from "./avro-reader.ts";
import type { AvroField, AvroType } from "./avro.ts";

/** Trying each branch of nested unions could otherwise take exponential time. */
const STEPS_MAX = 2_000_000;
const STEPS_PER_MISMATCH = 50;
const DIGITS_MAX = 2_000;

type JsonObject = Readonly<Record<string, unknown>>;

class Mismatch extends Error {}

export class AvroWriter {
  readonly #isRaw: boolean;
  readonly #chunks: Uint8Array[] = [];
  #stepsLeft = STEPS_MAX;

  /** `isRaw`: the output is one `bytes` value without a length. */
  constructor(isRaw: boolean) {
    this.#isRaw = isRaw;
  }

  writeAll(type: AvroType, value: unknown): Buffer {
    this.#write(type, value, "$", 0);
    return Buffer.concat(this.#chunks);
  }

  #write(type: AvroType, value: unknown, path: string, depth: number): void {
    if (depth > DEPTH_MAX) throw new Error(`it's nested more than ${DEPTH_MAX} levels deep`);
    this.#stepsLeft -= typeof value === "string" ? 1 + value.length / 64 : 1;
    if (this.#stepsLeft < 0) throw new Error("it takes too many steps to encode");
    if (type.kind === "union") return this.#union(type.branches, value, path, depth + 1);
    if (type.kind === "record" && isObject(value)) {
      return this.#record(type.fields, value, path, depth + 1);
    }
    if ("items" in type && (type.kind === "map" ? isObject(value) : Array.isArray(value))) {
      const entries = Object.entries(value as object);
      if (entries.length > 0) this.#long(entries.length);
      for (const [name, item] of entries) {
        if (type.kind === "map") this.#sized(Buffer.from(name));
        this.#write(type.items, item, `${path}[${name}]`, depth + 1);
      }
      return void this.#long(0);
    }
    if (!this.#scalar(type, value)) throw new Mismatch(`${path} must be of type ${type.name}`);
  }

  #record(fields: readonly AvroField[], value: JsonObject, path: string, depth: number): void {
    const unknown = new Set(Object.keys(value));
    this.#stepsLeft -= unknown.size + fields.length;
    for (const { name } of fields) unknown.delete(name);
    for (const name of unknown) throw new Mismatch(`${path} has the unknown field "${name}"`);
    for (const field of fields) {
      const given = Object.hasOwn(value, field.name) ? value[field.name] : field.default;
      if (given === undefined) throw new Mismatch(`${path}.${field.name} is missing`);
      this.#write(field.type, given, `${path}.${field.name}`, depth);
    }
  }

  /** Writes the branch that the value names, or else the first branch that fits. */
  #union(branches: readonly AvroType[], value: unknown, path: string, depth: number): void {
    const entries = isObject(value) ? Object.entries(value) : [];
    const [name, inner] = entries.length === 1 ? entries[0]! : [];
    this.#stepsLeft -= entries.length + branches.length;
    const attempts = [
      ...branches.filter((type) => type.name === name).map((type) => [type, inner] as const),
      ...branches
        .filter(({ kind }) => (kind === "null") === (value === null))
        .map((type) => [type, value] as const),
    ];
    const { length } = this.#chunks;
    let first: Mismatch | undefined;
    for (const [type, candidate] of attempts) {
      try {
        this.#long(branches.indexOf(type));
        return this.#write(type, candidate, path, depth);
      } catch (error) {
        if (!(error instanceof Mismatch)) throw error;
        first ??= error;
        this.#chunks.length = length;
        this.#stepsLeft -= STEPS_PER_MISMATCH;
      }
    }
    throw first ?? new Mismatch(`${path} can't be ${value === null ? "null" : "set"}`);
  }

  /** Returns false if the value doesn't fit. */
  #scalar(type: AvroType, value: unknown): boolean {
    switch (type.kind) {
      case "null":
        return value === null;
      case "boolean":
        return typeof value === "boolean" && this.#add(Uint8Array.of(Number(value)));
      case "int":
      case "long": {
        const integer = unscaledOf(value, 0);
        const bits = type.kind === "int" ? 32 : 64;
        return integer !== null && BigInt.asIntN(bits, integer) === integer && this.#long(integer);
      }
      case "float":
      case "double": {
        const isSpecial = value === "NaN" || value === "Infinity" || value === "-Infinity";
        const text = isSpecial ? value : numberTextOf(value);
        if (text === null) return false;
        const bytes = Buffer.alloc(type.kind === "float" ? 4 : 8);
        bytes[type.kind === "float" ? "writeFloatLE" : "writeDoubleLE"](Number(text));
        return this.#add(bytes);
      }
      case "string":
        return typeof value === "string" && this.#sized(Buffer.from(value));
      case "enum": {
        const index = type.symbols.indexOf(value as string);
        return index >= 0 && this.#long(index);
      }
      case "bytes": {
        const bytes = bytesOf(value, type);
        if (bytes === null || bytes.length !== (type.size ?? bytes.length)) return false;
        return type.size === null && !this.#isRaw ? this.#sized(bytes) : this.#add(bytes);
      }
      default:
        return false;
    }
  }

  #long(value: number | bigint): true {
    const bytes: number[] = [];
    let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
    for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
    return this.#add(Uint8Array.of(...bytes, Number(rest)));
  }

  #sized(bytes: Uint8Array): true {
    this.#long(bytes.length);
    return this.#add(bytes);
  }

  #add(bytes: Uint8Array): true {
    this.#chunks.push(bytes);
    return true;
  }
}

function isObject(value: unknown): value is JsonObject {
  return (
    typeof value === "object" && value !== null && !Array.isArray(value) && !isRawNumber(value)
  );
}

function numberTextOf(value: unknown): string | null {
  return isRawNumber(value) ? value.rawJSON : typeof value === "number" ? String(value) : null;
}

/** Returns `value * 10 ** scale`, or null if that isn't an integer. */
function unscaledOf(value: unknown, scale: number): bigint | null {
  const decimal = decimalOf(numberTextOf(value) ?? "");
  if (decimal === undefined) return null;
  const { sign, digits, point } = decimal;
  const length = point + scale;
  if (length < digits.length || length > DIGITS_MAX) return null;
  return BigInt(sign) * BigInt(digits.padEnd(length, "0"));
}

function bytesOf(value: unknown, { size, scale }: AvroType & { kind: "bytes" }): Buffer | null {
  if (typeof value === "string") {
    const bytes = Buffer.from(value, "latin1");
    return bytes.toString("latin1") === value ? bytes : null;
  }
  const unscaled = scale === null ? null : unscaledOf(value, scale);
  if (unscaled === null || (size ?? 0) > DIGITS_MAX) return null;
  let length = Math.max(1, size ?? 1);
  while (BigInt.asIntN(length * 8, unscaled) !== unscaled) length++;
  const hex = BigInt.asUintN(length * 8, unscaled).toString(16);
  return Buffer.from(hex.padStart(length * 2, "0"), "hex");
}
