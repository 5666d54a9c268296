// How keys and values become bytes and back. Whatever has these two functions is a serde; `null` never reaches them.

import { checkGiven, oneOf } from "../../node/src/api/given-options.ts";
import type { NumberOf } from "./json-numbers.ts";
import { readJson, writeJson } from "./json-numbers.ts";

export interface Serde<T> {
  serialize(value: T): Uint8Array;
  /** Throws for bytes that are no such value. */
  deserialize(bytes: Uint8Array): T;
  /**
   * True: the value cannot change, no other one has its bytes, and to serialize it cannot fail. A store may then write
   * it later. Left out: no value is like that.
   */
  isPlain?(value: T): boolean;
  /** What decides the partition, where that is not all of the key. */
  partitionBytes?(value: T): Uint8Array;
}

/** Not a property of the serde: a program's `{ ...json(), serialize }` would inherit it, and lose its own function. */
const canonicalSerdes = new WeakMap<object, Serde<unknown>>();

/** For keys of stores and repartition topics, and for hashes: equal values need equal bytes there. */
export function canonicalSerde<T>(serde: Serde<T>): Serde<T> {
  return (canonicalSerdes.get(serde) as Serde<T> | undefined) ?? serde;
}

/** Bytes as they are. */
export const bytes: Serde<Uint8Array> = {
  serialize: (value) => value,
  deserialize: (value) => value,
};

/** UTF-8. */
export const text: Serde<string> = {
  serialize: (value) => Buffer.from(value),
  deserialize: textOf,
  isPlain: (value) => typeof value === "string" && value.isWellFormed(),
};

function textOf(read: Uint8Array): string {
  return Buffer.from(read.buffer, read.byteOffset, read.byteLength).toString();
}

export interface JsonSerde<T> extends Serde<T> {
  /** Tells the compiler one type from another, and nothing else. */
  readonly typed: (value: T) => T;
}

/** As `JsonSerde<unknown>`, and not the same to the compiler. */
export interface JsonOfAnything extends Serde<unknown> {
  readonly typed: (value: unknown) => unknown;
}

/**
 * For what a function makes: where nobody says of what type `json()` is, it is of that of the function's results, and they
 * do not become `unknown`.
 */
export type SerdeOf<T> = Serde<T> | JsonOfAnything;

/** The types have been checked by then. */
export function serdeOf<T>(given: SerdeOf<T> | undefined): Serde<T> | undefined {
  return given as Serde<T> | undefined;
}

export type JsonOptions = {
  /**
   * Which numbers are read as objects that keep their text. `plain`: only integers beyond 2^53 that would be rounded.
   * `exact`: also `1.10` and all others that JavaScript prints differently. Default: `plain`.
   */
  readonly numbers?: "plain" | "exact";
};

export function jsonSerde<T>(options: JsonOptions, numberOf: NumberOf): JsonSerde<T> {
  checkGiven("json()", options, { numbers: oneOf("plain", "exact") });
  const isExact = options.numbers === "exact";
  const deserialize = (read: Uint8Array): T => readJson(textOf(read), isExact, numberOf) as T;
  const serde: JsonSerde<T> = {
    serialize: (value) => Buffer.from(writeJson(value)),
    deserialize,
    typed: (value) => value,
  };
  // 1.0 and 1 are the same key.
  canonicalSerdes.set(serde, { serialize: (key) => Buffer.from(JSON.stringify(key)), deserialize });
  return serde;
}

/** Eight bytes, as Java's `Long`. Whole numbers up to 2^53. */
export const int64: Serde<number> = {
  serialize(value) {
    if (!Number.isSafeInteger(value))
      throw new RangeError(`${value} is no whole number below 2^53`);
    const written = Buffer.allocUnsafe(8);
    written.writeInt32BE(Math.floor(value / 2 ** 32), 0);
    written.writeUInt32BE(value >>> 0, 4);
    return written;
  },
  deserialize(read) {
    const view = viewOf(read, 8, "an int64");
    const value = view.getInt32(0) * 2 ** 32 + view.getUint32(4);
    if (!Number.isSafeInteger(value)) throw new RangeError(`${view.getBigInt64(0)} is beyond 2^53`);
    return value;
  },
  isPlain: (value) => Number.isSafeInteger(value),
};

/** Eight bytes, as Java's `Double`. */
export const float64: Serde<number> = {
  serialize(value) {
    const written = Buffer.allocUnsafe(8);
    written.writeDoubleBE(value);
    return written;
  },
  deserialize: (read) => viewOf(read, 8, "a float64").getFloat64(0),
  // Two zeros are one to a map.
  isPlain: (value) => typeof value === "number" && value !== 0,
};

function viewOf(read: Uint8Array, length: number, what: string): DataView {
  if (read.byteLength !== length) {
    throw new RangeError(`${what} has ${length} bytes, not ${read.byteLength}`);
  }
  return new DataView(read.buffer, read.byteOffset, length);
}
