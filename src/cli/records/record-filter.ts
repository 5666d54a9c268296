// The filters of `gofka consume`: by key, by header, by a field of the JSON value, or in the filter
// language.

import {
  isRawNumber,
  isSameNumber,
  parseExactJson,
} from "../../../protocol/src/base/exact-json.ts";
import { Decoder } from "../../records/decoder.ts";
import { compileFilter } from "../../records/filter/filter.ts";
import { FilterError } from "../../records/filter/tokens.ts";
import { usageError } from "../frame/errors.ts";
import type { ShownRecord } from "../../records/json-line.ts";
import { textOf } from "../../records/json-line.ts";

export type RecordFilter = (record: ShownRecord) => boolean;

export async function languageFilter(source: string): Promise<RecordFilter> {
  try {
    const matches = await compileFilter(source, { key: new Decoder(), value: new Decoder() });
    return (record) => matches({ ...record, timestamp: record.timestampMs }, record.partition)!;
  } catch (error) {
    throw error instanceof FilterError ? usageError(error.message) : error;
  }
}

export function keyFilter(wanted: string): RecordFilter {
  return ({ key }) => key !== null && textOf(key) === wanted;
}

/** Accepts `NAME` or `NAME=VALUE`. */
export function headerFilter(text: string): RecordFilter {
  const equals = text.indexOf("=");
  const name = equals < 0 ? text : text.slice(0, equals);
  const wanted = equals < 0 ? undefined : text.slice(equals + 1);
  return ({ headers }) =>
    headers.some(({ key, value }) => {
      return key === name && (wanted === undefined || (value !== null && textOf(value) === wanted));
    });
}

/** Accepts `user.id`, `items[0].price=7` or `state!=done`, with an optional leading `$.` or `.`. */
export function valueFilter(text: string): RecordFilter {
  const [, path = "", sign, wanted = ""] = /^([^=!]*)(?:(!?=)(.*))?$/s.exec(text) ?? [];
  const steps = stepsOf(path.trim());
  if (steps === undefined) {
    throw usageError(`--where must be PATH, PATH=VALUE or PATH!=VALUE, got "${text}"`);
  }
  return ({ value }) => {
    const found = value === null ? undefined : fieldAt(jsonOf(value), steps);
    if (sign === undefined) return found !== undefined;
    const isThere = found !== undefined && isEqual(found, wanted);
    return sign === "=" ? isThere : !isThere;
  };
}

/** Splits `items[0].price` into `["items", "0", "price"]`. */
export function stepsOf(path: string): readonly string[] | undefined {
  const whole = path.replace(/^\$?\.?/, "");
  if (whole === "") return undefined;
  const steps = [...whole.matchAll(/\.?([^.[\]]+)|\[(\d+)\]|\["([^"]*)"\]/gy)];
  const read = steps.reduce((sum, [step]) => sum + step.length, 0);
  return read === whole.length ? steps.map(([, a, b, c]) => a ?? b ?? c ?? "") : undefined;
}

function jsonOf(value: Uint8Array): unknown {
  try {
    return parseExactJson(textOf(value) ?? "");
  } catch {
    return undefined;
  }
}

export function fieldAt(value: unknown, steps: readonly string[]): unknown {
  let found = value;
  for (const step of steps) {
    const isNested = typeof found === "object" && found !== null && !isRawNumber(found);
    if (!isNested || !Object.hasOwn(found as object, step)) return undefined;
    found = (found as Readonly<Record<string, unknown>>)[step];
  }
  return found;
}

/** Compares numbers by exact value, and everything else as text. */
function isEqual(found: unknown, wanted: string): boolean {
  if (typeof found === "string") return found === wanted;
  const text = JSON.stringify(found);
  return text === wanted || isSameNumber(text, wanted);
}
