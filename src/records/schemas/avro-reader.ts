// Converts one Avro value to JSON text. Longs and decimals keep every digit, a union is just its
// value, and bytes become one character each, as in Avro's own JSON.

import type { AvroType } from "./avro.ts";

export const DEPTH_MAX = 200;
const DECIMAL_BYTES_MAX = 1_000;
/** Elements such as null take no bytes, so a tiny record can claim billions of them. */
const VALUES_PER_BYTE = 16;
const VALUES_MIN = 10_000;
const VALUES_MAX = 2_000_000;
const LENGTH_MAX = 64 * 1024 * 1024;

export class AvroReader {
  readonly #bytes: Buffer;
  readonly #isRaw: boolean;
  #at = 0;
  #valuesLeft: number;
  #json = "";

  /** `isRaw`: the input is one `bytes` value without a length. */
  constructor(bytes: Buffer, isRaw: boolean) {
    this.#bytes = bytes;
    this.#isRaw = isRaw;
    this.#valuesLeft = Math.min(VALUES_MAX, VALUES_MIN + bytes.length * VALUES_PER_BYTE);
  }

  readAll(type: AvroType): string {
    this.#read(type, 0);
    if (this.#at < this.#bytes.length) throw new Error("there are bytes after the value");
    return this.#json;
  }

  #read(type: AvroType, depth: number): void {
    if (depth > DEPTH_MAX) throw new Error(`it's nested more than ${DEPTH_MAX} levels deep`);
    if (--this.#valuesLeft < 0 || this.#json.length > LENGTH_MAX) {
      throw new Error("it has too many values to decode");
    }
    switch (type.kind) {
      case "union":
        return this.#read(this.#chosen(type.branches), depth + 1);
      case "array":
      case "map":
        return this.#blocks(type.items, type.kind === "map", depth);
      case "record": {
        let separator = "";
        this.#json += "{";
        for (const field of type.fields) {
          this.#json += separator + field.label;
          this.#read(field.type, depth + 1);
          separator = ",";
        }
        this.#json += "}";
        return;
      }
      default:
        this.#json += this.#scalar(type);
    }
  }

  #scalar(type: AvroType): string {
    switch (type.kind) {
      case "boolean":
        return String(this.#chosen([false, true], this.#bytes[this.#skip(1)]));
      case "int":
      case "long":
        return String(this.#long());
      case "float":
        return floatText(this.#bytes.readFloatLE(this.#skip(4)));
      case "double":
        return numberText(this.#bytes.readDoubleLE(this.#skip(8)));
      case "string":
        return JSON.stringify(this.#text("utf8"));
      case "enum":
        return JSON.stringify(this.#chosen(type.symbols));
      case "bytes": {
        const size = this.#isRaw ? this.#bytes.length : type.size;
        if (type.scale === null) return JSON.stringify(this.#text("latin1", size));
        return decimalText(this.#text("hex", size), type.scale);
      }
      default:
        return "null";
    }
  }

  #blocks(items: AvroType, isMap: boolean, depth: number): void {
    let separator = "";
    this.#json += isMap ? "{" : "[";
    for (let count = Number(this.#long()); count !== 0; count = Number(this.#long())) {
      // A negative count is followed by the block's size.
      if (count < 0) this.#long();
      for (let left = Math.abs(count); left > 0; left--) {
        this.#json += isMap ? `${separator}${JSON.stringify(this.#text("utf8"))}:` : separator;
        this.#read(items, depth + 1);
        separator = ",";
      }
    }
    this.#json += isMap ? "}" : "]";
  }

  #chosen<T>(options: readonly T[], index = Number(this.#long())): T {
    const option = options[index];
    if (option === undefined) throw new Error(`the index ${index} is out of range`);
    return option;
  }

  #text(encoding: BufferEncoding, size: number | null = null): string {
    const start = this.#skip(size ?? Number(this.#long()));
    return this.#bytes.toString(encoding, start, this.#at);
  }

  /** Reads a zigzag varint. Seven bytes fit a double; longer ones need a bigint. */
  #long(): number | bigint {
    let value = 0;
    for (let factor = 1; factor < 2 ** 49; factor *= 128) {
      const byte = this.#bytes[this.#skip(1)]!;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
    let big = BigInt(value);
    for (let shift = 49n; shift < 64n; shift += 7n) {
      const byte = this.#bytes[this.#skip(1)]!;
      big |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return (big >> 1n) ^ -(big & 1n);
    }
    throw new Error("a number is longer than 64 bits");
  }

  /** Returns the position before the skipped bytes. */
  #skip(count: number): number {
    if (count < 0 || count > this.#bytes.length - this.#at) throw new Error("it's cut short");
    this.#at += count;
    return this.#at - count;
  }
}

/** JSON has no NaN or Infinity, so they become strings. */
function numberText(value: number): string {
  return Number.isFinite(value) ? String(value) : `"${value}"`;
}

/** Prints 0.1 instead of 0.10000000149011612. Nine digits identify any float. */
function floatText(value: number): string {
  const short = Number(value.toPrecision(7));
  return numberText(Math.fround(short) === value ? short : Number(value.toPrecision(9)));
}

function decimalText(hex: string, scale: number): string {
  if (hex.length > DECIMAL_BYTES_MAX * 2) throw new Error("a decimal is too long");
  const unscaled = BigInt.asIntN(hex.length * 4, BigInt(`0x0${hex}`));
  if (scale === 0) return String(unscaled);
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, "0");
  return `${unscaled < 0n ? "-" : ""}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}
