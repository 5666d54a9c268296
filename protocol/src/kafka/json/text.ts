// Parses and prints JSON without losing precision. An int64 beyond 2^53, or a whole float64 that
// must keep its `.0`, is held as a raw number with its original text.

import type { RawNumber } from "../../base/exact-json.ts";
import { isRawNumber, parseExactJson, rawNumber } from "../../base/exact-json.ts";

export { isRawNumber, rawNumber };
export type { RawNumber };

export type JsonObject = { readonly [name: string]: Json };
export type Json = null | boolean | number | string | RawNumber | readonly Json[] | JsonObject;

/** True if the number is written as an integer. */
export function isWhole({ rawJSON }: RawNumber): boolean {
  return wholeNumber.test(rawJSON);
}

export function isJsonObject(json: Json | undefined): json is JsonObject {
  return typeof json === "object" && json !== null && !Array.isArray(json) && !isRawNumber(json);
}

const wholeNumber = /^-?\d+$/;

/** Protects recursive code from stack overflows. No declaration nests nearly this deep. */
const DEPTH_MAX = 64;

function checkDepth(text: string): void {
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const mark = text[at]!;
    if (mark === '"') at = endOfText(text, at);
    else if (mark === "[" || mark === "{") depth++;
    else if (mark === "]" || mark === "}") depth--;
    if (depth > DEPTH_MAX) throw new SyntaxError(`nested deeper than ${DEPTH_MAX}`);
  }
}

/** Returns the index of the unescaped quote that ends the string starting at `from`. */
function endOfText(text: string, from: number): number {
  for (let at = text.indexOf('"', from + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let escapes = 0;
    while (text[at - 1 - escapes] === "\\") escapes++;
    if (escapes % 2 === 0) return at;
  }
  return text.length;
}

/** Throws a SyntaxError if the JSON is invalid or nested too deeply. */
export function parseJson(text: string): Json {
  checkDepth(text);
  return parseExactJson(text, keepInteger) as Json;
}

/** The schema says which numbers are doubles; their notation doesn't matter. */
function keepInteger(source: string, rounded: number): Json {
  return wholeNumber.test(source) && !Number.isSafeInteger(rounded) ? rawNumber(source) : rounded;
}

export function printJson(json: Json, indent = 0): string {
  return JSON.stringify(json, null, indent);
}

export function integerJson(value: bigint): number | RawNumber {
  const near = Number(value);
  return Number.isSafeInteger(near) ? near : rawNumber(String(value));
}

/**
 * Always includes a fraction or an exponent, so that -0.0 is preserved and Java parses a double.
 */
export function doubleJson(value: number): number | RawNumber | string {
  // JSON has no NaN or Infinity, so quote them like Jackson does.
  if (!Number.isFinite(value)) return String(value);
  if (Object.is(value, -0)) return rawNumber("-0.0");
  const text = String(value);
  return wholeNumber.test(text) ? rawNumber(`${text}.0`) : value;
}
