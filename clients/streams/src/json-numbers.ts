// Preserves the digits of numbers between reading and writing JSON, without changing the values
// that programs compute with.
//
//   1.10, 1e3           a plain number; its text is stored next to the object that holds it
//   9007199254740993    a JsonNumber, because the nearest plain number is a different id

import type { RawNumber } from "../../../protocol/src/base/exact-json.ts";
import { parseExactJson, rawNumber } from "../../../protocol/src/base/exact-json.ts";

/** A number with its text. Arithmetic uses the nearest plain number; `String` and `JSON.stringify` use the text. */
export class JsonNumber extends Number {
  readonly text: string;

  constructor(text: string) {
    super(text);
    this.text = text;
  }

  override toString(radix?: number): string {
    return radix === undefined ? this.text : super.toString(radix);
  }

  toJSON(): RawNumber {
    return rawNumber(this.text);
  }
}

/** Returns the same object for equal texts, so that `===`, `Map` and `Set` treat equal ids as equal. */
export type NumberOf = (text: string) => JsonNumber;

/** Texts of plain numbers, by object or array and then by property. */
const texts = new WeakMap<object, Map<string, string>>();
/** Until a text is remembered, writing needs no replacer, which is slow. */
let hasTexts = false;

function remember(holder: object, name: string, text: string): void {
  hasTexts = true;
  texts.set(holder, (texts.get(holder) ?? new Map<string, string>()).set(name, text));
}

const LONG_INTEGER = /^-?\d{16,}$/;

/** `isExact`: every number that would be printed differently becomes a JsonNumber. */
export function readJson(text: string, isExact: boolean, numberOf: NumberOf): unknown {
  return parseExactJson(text, (source, rounded, holder, name) => {
    if (String(rounded) === source) return rounded;
    if (isExact || LONG_INTEGER.test(source)) return numberOf(source);
    remember(holder, name, source);
    return rounded;
  });
}

export function writeJson(value: unknown): string {
  return hasTexts ? JSON.stringify(value, withText) : JSON.stringify(value);
}

function withText(this: object, name: string, value: unknown): unknown {
  if (typeof value !== "number") return value;
  const text = texts.get(this)?.get(name);
  return text !== undefined && Object.is(Number(text), value) ? rawNumber(text) : value;
}

/** For results such as `{ ...value }`: properties that still have their name and number keep their text. Returns `result`. */
export function withNumberTexts<T>(result: T, source: unknown): T {
  if (!hasTexts || !isObject(result) || !isObject(source)) return result;
  for (const [name, text] of texts.get(source) ?? []) {
    const isKept = Object.is(Reflect.get(result, name), Number(text));
    if (isKept && texts.get(result)?.has(name) !== true) remember(result, name, text);
  }
  return result;
}

/** Wraps a join function so that its result keeps the number texts of both inputs. */
export function keepingNumberTexts<L, R, K, V>(
  join: (left: L, right: R, key: K) => V,
): (left: L, right: R, key: K) => V {
  return (left, right, key) => {
    const result = join(left, right, key);
    if (Object.is(result, left) || Object.is(result, right)) return result;
    return withNumberTexts(withNumberTexts(result, left), right);
  };
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
