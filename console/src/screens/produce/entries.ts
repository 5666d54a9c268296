// Encodes records for the API's produce route. The request is assembled as text, because parsing a
// user's JSON would round its large numbers.

import { compact } from "../../../../src/records/json-text.ts";

export type Encoding = "text" | "json" | "hex" | "base64" | "schema" | "null";

/** A key, a value, or a header's value. */
export type Part = {
  readonly encoding: Encoding;
  readonly text: string;
  /** A schema's id, or a subject. */
  readonly schema?: string;
  /** The bytes in base64 of a record that's sent again. Editing the part removes them. */
  readonly original?: string;
};

export type Header = { readonly name: string; readonly value: Part };

export type Entry = {
  readonly key: Part;
  readonly value: Part;
  readonly headers: readonly Header[];
  readonly partition?: number | undefined;
  readonly timestampMs?: number | undefined;
};

export const NULL_PART: Part = { encoding: "null", text: "" };

const withoutSpaces = (text: string): string => text.replaceAll(/\s/g, "");
const hexDigits = (text: string): string => withoutSpaces(text).replace(/^0x/i, "");

/** Returns a sentence if the text isn't JSON. */
export function jsonProblem(text: string): string | undefined {
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return `This isn't valid JSON: ${(error as Error).message}`;
  }
}

/** Returns a sentence if the part can't be encoded. */
export function problemOf({ encoding, text, original }: Part): string | undefined {
  if (original !== undefined || encoding === "null") return undefined;
  if (encoding === "hex") {
    const digits = hexDigits(text);
    return digits.length % 2 === 0 && !/[^\da-f]/i.test(digits)
      ? undefined
      : "Enter pairs of hex digits, such as 00 ff.";
  }
  if (encoding === "base64") {
    const digits = withoutSpaces(text).replace(/==?$/, "");
    return digits.length % 4 !== 1 && !/[^A-Za-z\d+/]/.test(digits)
      ? undefined
      : "This isn't valid base64.";
  }
  if (!text.isWellFormed()) return "This isn't valid Unicode.";
  return encoding === "text" ? undefined : jsonProblem(text);
}

function base64Of({ encoding, text, original }: Part): string | null {
  if (original !== undefined) return original;
  if (encoding === "null") return null;
  if (encoding === "base64") return withoutSpaces(text);
  const bytes =
    encoding === "hex"
      ? (hexDigits(text).match(/../g) ?? []).map((pair) => parseInt(pair, 16))
      : new TextEncoder().encode(text);
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

function partJson(part: Part): string {
  const { encoding, text, schema = "", original } = part;
  if (original !== undefined || encoding === "hex" || encoding === "base64") {
    return JSON.stringify({ type: "BINARY", data: base64Of(part) });
  }
  if (encoding === "null") return "null";
  if (encoding !== "schema") {
    return JSON.stringify({ type: "STRING", data: encoding === "json" ? compact(text) : text });
  }
  const source = /^\d{1,9}$/.test(schema)
    ? `"schema_id":${Number(schema)}`
    : `"subject":${JSON.stringify(schema)}`;
  return `{${source},"data":${text}}`;
}

/** Every part must be free of problems. */
export function entryJson(
  id: number,
  { key, value, headers, partition, timestampMs }: Entry,
): string {
  const rest = JSON.stringify({
    id: `${id}`,
    partition_id: partition,
    timestamp: timestampMs === undefined ? undefined : new Date(timestampMs).toISOString(),
    headers: headers.map(({ name, value }) => ({ name, value: base64Of(value) })),
  });
  return `{"key":${partJson(key)},"value":${partJson(value)},${rest.slice(1)}`;
}
