// Serdes: the interface and the built-in ones.

import { checkGiven, oneOf } from "../../node/src/api/given-options.ts";
import type { NumberOf } from "./json-numbers.ts";
import { readJson, writeJson } from "./json-numbers.ts";

/** Converts keys or values to bytes and back. Neither function is ever called with `null`. */
export interface Serde<T> {
  /** Returns the bytes for a value. */
  serialize(value: T): Uint8Array;
  /** Returns the value for these bytes. Throws if they're invalid. */
  deserialize(bytes: Uint8Array): T;
  /**
   * Returns true if the value is immutable, no other value has the same bytes, and serializing it
   * can't fail. Stores may then cache it and serialize it later. Default: false for all values.
   */
  isPlain?(value: T): boolean;
  /** Returns the bytes that determine a key's partition. Default: the serialized key. */
  partitionBytes?(value: T): Uint8Array;
}

/** Not a property of the serde: a program's `{ ...json(), serialize }` would inherit it, and lose its own function. */
const canonicalSerdes = new WeakMap<object, Serde<unknown>>();

/**
 * Returns the variant in which equal values have equal bytes, as needed for hashes and for keys of
 * stores and repartition topics.
 */
export function canonicalSerde<T>(serde: Serde<T>): Serde<T> {
  return (canonicalSerdes.get(serde) as Serde<T> | undefined) ?? serde;
}

/** Serde that passes raw bytes through. */
export const bytes: Serde<Uint8Array> = {
  serialize: (value) => value,
  deserialize: (value) => value,
};

/** Serde for UTF-8 strings. */
export const text: Serde<string> = {
  serialize: (value) => Buffer.from(value),
  deserialize: textOf,
  isPlain: (value) => typeof value === "string" && value.isWellFormed(),
};

function textOf(read: Uint8Array): string {
  return Buffer.from(read.buffer, read.byteOffset, read.byteLength).toString();
}

/** The serde that `json()` returns. */
export interface JsonSerde<T> extends Serde<T> {
  /** For type checking only: makes serdes of different types incompatible. */
  readonly typed: (value: T) => T;
}

/** Like `JsonSerde<unknown>`, but a distinct type to the compiler. */
export interface JsonOfAnything extends Serde<unknown> {
  readonly typed: (value: unknown) => unknown;
}

/**
 * A serde for a function's results. Accepts `json()` without a type argument, and doesn't widen the
 * results to `unknown`.
 */
export type SerdeOf<T> = Serde<T> | JsonOfAnything;

/** The cast is safe: the public signatures have checked the types. */
export function serdeOf<T>(given: SerdeOf<T> | undefined): Serde<T> | undefined {
  return given as Serde<T> | undefined;
}

/** Options of `json()`. */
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

/** Serde for 8-byte big-endian integers, like Java's `Long`. Throws outside ±(2^53 - 1). */
export const int64: Serde<number> = {
  serialize(value) {
    if (!Number.isSafeInteger(value)) throw new RangeError(`${value} isn't an integer below 2^53`);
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

/** Serde for 8-byte big-endian floats, like Java's `Double`. */
export const float64: Serde<number> = {
  serialize(value) {
    const written = Buffer.allocUnsafe(8);
    written.writeDoubleBE(value);
    return written;
  },
  deserialize: (read) => viewOf(read, 8, "a float64").getFloat64(0),
  // A Map treats 0 and -0 as one key, but their bytes differ.
  isPlain: (value) => typeof value === "number" && value !== 0,
};

function viewOf(read: Uint8Array, length: number, what: string): DataView {
  if (read.byteLength !== length) {
    throw new RangeError(`${what} has ${length} bytes, not ${read.byteLength}`);
  }
  return new DataView(read.buffer, read.byteOffset, length);
}
