// Parses the JSON that `gofka produce` reads: whole records as `gofka consume` prints them, or plain
// values.

import { isRawNumber, parseExactJson } from "../../../protocol/src/base/exact-json.ts";
import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import type { Header } from "../../records/json-line.ts";
import { exportedTimeOf } from "../frame/times.ts";

/** The sender fills in the partition and timestamp if they are undefined. */
export type RecordToSend = {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly Header[];
  readonly partition: number | undefined;
  readonly timestampMs: number | undefined;
};

const encoder = new TextEncoder();

/** An object with one of these fields is a record rather than a value. */
const recordFields = ["key", "keyBase64", "value", "valueBase64", "payload", "headers"];
const known = [
  ...["key", "keyBase64", "value", "valueBase64", "headers", "partition", "timestamp"],
  // Accepted so that consumed records can be piped back in, but ignored.
  ...["topic", "offset"],
];

export type JsonOptions = {
  /** Treat every JSON value as a record's value, even if it looks like a whole record. */
  readonly areValues?: boolean;
  /** Extracts the key from a value. Returns undefined if the field is missing. */
  readonly keyIn?: ((value: unknown) => unknown) | undefined;
};

/** Parses a record, or returns an error message. */
export function fromJson(text: string, options: JsonOptions = {}): RecordToSend | string {
  let parsed: unknown;
  try {
    parsed = parseExactJson(text);
  } catch (error) {
    return `invalid JSON: ${(error as Error).message}`;
  }
  if (options.areValues !== true && isObject(parsed) && looksLikeRecord(parsed)) {
    return recordIn(parsed);
  }
  return valueAsRecord(parsed, options.keyIn);
}

type JsonObject = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is JsonObject {
  return (
    typeof value === "object" && value !== null && !Array.isArray(value) && !isRawNumber(value)
  );
}

/** An object without a key, value or headers is itself a value, as in most exports. */
function looksLikeRecord(fields: JsonObject): boolean {
  const names = Object.keys(fields);
  return (
    names.some((name) => recordFields.includes(name)) ||
    // Catch typos such as "valeu".
    names.every((name) => known.includes(name) || nearestName(name, known) !== undefined)
  );
}

function valueAsRecord(value: unknown, keyIn: JsonOptions["keyIn"]): RecordToSend | string {
  const key = keyIn?.(value);
  if (keyIn !== undefined && key === undefined) return "missing the field named by --key";
  return {
    ...{ key: bytesOf(key), value: bytesOf(value), headers: [] },
    ...{ partition: undefined, timestampMs: undefined },
  };
}

function recordIn(fields: JsonObject): RecordToSend | string {
  const unknown = Object.keys(fields).find((name) => !known.includes(name));
  if (unknown !== undefined) return unknownField(unknown);
  const partition = plainNumber(fields["partition"]);
  const timestamp = plainNumber(fields["timestamp"]);
  const key = bytesIn(fields, "key");
  const value = bytesIn(fields, "value");
  const headers = headersIn(fields["headers"]);
  for (const problem of [key, value, headers]) if (typeof problem === "string") return problem;
  if (partition !== undefined && !(Number.isInteger(partition) && Number(partition) >= 0)) {
    return "partition must be a non-negative integer";
  }
  const timestampMs =
    typeof timestamp === "string" ? (exportedTimeOf(timestamp) ?? NaN) : timestamp;
  if (timestampMs !== undefined && !Number.isSafeInteger(timestampMs)) {
    return "timestamp must be milliseconds or a time such as 2027-01-31T12:00:00Z";
  }
  return {
    key: key as Uint8Array | null,
    value: value as Uint8Array | null,
    headers: headers as readonly Header[],
    partition: partition as number | undefined,
    timestampMs: timestampMs as number | undefined,
  };
}

/** Accepts integers written as 2.0 or 1.7e12. */
function plainNumber(value: unknown): unknown {
  return isRawNumber(value) ? Number(value.rawJSON) : value;
}

function unknownField(name: string): string {
  const others: Readonly<Record<string, string>> = { payload: "value", ts: "timestamp" };
  const nearest = others[name] ?? nearestName(name, known);
  const hint = nearest === undefined ? "" : `; did you mean "${nearest}"?`;
  const whole = "use --format values to write whole objects as values";
  return `unknown record field ${JSON.stringify(name)}${hint} (${whole})`;
}

/** Encodes non-strings as JSON, preserving the digits of numbers. */
function bytesOf(value: unknown): Uint8Array | null {
  if (value === undefined || value === null) return null;
  return encoder.encode(typeof value === "string" ? value : JSON.stringify(value));
}

function bytesIn(fields: JsonObject, name: string): Uint8Array | null | string {
  const value = fields[name];
  const coded = fields[`${name}Base64`];
  if (coded === undefined) return bytesOf(value);
  if (value !== undefined) return `can't have both ${name} and ${name}Base64`;
  if (typeof coded !== "string" || !/^[A-Za-z0-9+/]*={0,2}$/.test(coded)) {
    return `${name}Base64 is not valid base64`;
  }
  return Buffer.from(coded, "base64");
}

/** Accepts `[{"name": "a", "value": "b"}]`, or `{"a": "b"}` if names are unique. */
function headersIn(raw: unknown): readonly Header[] | string {
  if (raw === undefined || raw === null) return [];
  if (typeof raw !== "object") return "headers must be an array or an object";
  const listed = Array.isArray(raw)
    ? (raw as readonly unknown[])
    : Object.entries(raw).map(([name, value]) => ({ name, value: value as unknown }));
  const headers: Header[] = [];
  for (const each of listed) {
    const header = (typeof each === "object" ? each : null) as Readonly<
      Record<string, unknown>
    > | null;
    const key = header?.["name"];
    if (header === null || typeof key !== "string") return "a header has no name";
    const value = bytesIn(header, "value");
    if (typeof value === "string") return `header ${key}: ${value}`;
    headers.push({ key, value });
  }
  return headers;
}
