// Reads the records in a file: JSON lines, a JSON array, or lines of text. Whole records have the
// form that exports and `gofka consume` write.

import { partsOf } from "../../../../src/records/json-text.ts";
import type { Entry, Header, Part } from "./entries.ts";
import { jsonProblem, NULL_PART, problemOf } from "./entries.ts";

export type FileFormat = "records" | "values" | "lines";

export type Item = {
  /** "Line 3" or "Element 3". */
  readonly place: string;
  readonly text: string;
};

const FIELDS = ["key", "keyBase64", "value", "valueBase64", "headers", "partition", "timestamp"];
/** An export has these too. */
const IGNORED = ["topic", "offset"];
/** The last millisecond of the year 9999. */
const TIME_MAX_MS = 253_402_300_799_999;

/** Drops a byte order mark. Throws if the bytes aren't text. */
export function decodeFile(bytes: Uint8Array): string {
  const mark = `${bytes[0]} ${bytes[1]}`;
  const encoding = mark === "255 254" ? "utf-16le" : mark === "254 255" ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error("the file isn't UTF-8 or UTF-16 text");
  }
}

/** Leaves out blank lines. */
export function itemsOf(text: string, format: FileFormat): readonly Item[] {
  const trimmed = text.trim();
  if (format !== "lines" && /^[[{]/.test(trimmed) && jsonProblem(trimmed) === undefined) {
    const elements = trimmed.startsWith("[") ? partsOf(trimmed) : [trimmed];
    return elements.map((each, index) => ({ place: `Element ${index + 1}`, text: each }));
  }
  const lines = text
    .split(/\r?\n/)
    .map((line, index) => ({ place: `Line ${index + 1}`, text: line }));
  return lines.filter((line) => line.text.trim() !== "");
}

/** Returns the JSON text of each field, or undefined if `json` isn't an object. */
function fieldsOf(json: string): ReadonlyMap<string, string> | undefined {
  if (!json.trimStart().startsWith("{")) return undefined;
  const parts = partsOf(json);
  return new Map(
    parts.flatMap((part, index) =>
      index % 2 === 0 ? [[JSON.parse(part) as string, parts[index + 1]!]] : [],
    ),
  );
}

const unknownField = (fields: ReadonlyMap<string, string>): string | undefined =>
  [...fields.keys()].find((name) => !FIELDS.includes(name) && !IGNORED.includes(name));

/** Guesses from the first item. */
export function detectFormat(text: string): FileFormat {
  const first = itemsOf(text, "values")[0]?.text ?? "";
  if (jsonProblem(first) !== undefined) return "lines";
  const fields = fieldsOf(first);
  const hasValue = fields?.has("value") === true || fields?.has("valueBase64") === true;
  return hasValue && unknownField(fields!) === undefined ? "records" : "values";
}

function checked(part: Part): Part {
  const problem = problemOf(part);
  if (problem !== undefined) throw new Error(problem);
  return part;
}

/** A string stands for its characters, and any other JSON for its own text. */
function partOf(json = "null"): Part {
  if (json === "null") return NULL_PART;
  return checked({
    encoding: "text",
    text: json.startsWith('"') ? (JSON.parse(json) as string) : json,
  });
}

function partIn(fields: ReadonlyMap<string, string>, name: string): Part {
  const base64 = fields.get(`${name}Base64`);
  if (base64 === undefined) return partOf(fields.get(name));
  if (fields.has(name)) throw new Error(`A record can't have both ${name} and ${name}Base64.`);
  return checked({ encoding: "base64", text: partOf(base64).text });
}

/** Accepts `[{"name": "a", "value": "b"}]` and `{"a": "b"}`. */
function headersOf(json = "null"): readonly Header[] {
  if (json === "null") return [];
  const byName = fieldsOf(json);
  const headers = byName
    ? [...byName].map(([name, value]) => ({ name, value: partOf(value) }))
    : (json.startsWith("[") ? partsOf(json) : [json]).map((each) => {
        const fields = fieldsOf(each) ?? new Map<string, string>();
        return { name: partOf(fields.get("name")).text, value: partIn(fields, "value") };
      });
  if (headers.some(({ name }) => name === "")) throw new Error("A header has no name.");
  return headers;
}

function placeOf(fields: ReadonlyMap<string, string>): Pick<Entry, "partition" | "timestampMs"> {
  const read = (name: string, max: number): number | undefined => {
    const value: unknown = JSON.parse(fields.get(name) ?? "null");
    if (value === null) return undefined;
    const number = typeof value === "string" && name === "timestamp" ? Date.parse(value) : value;
    if (typeof number === "number" && Number.isInteger(number) && number >= 0 && number <= max)
      return number;
    throw new Error(`The ${name} isn't valid.`);
  };
  return { partition: read("partition", 2 ** 31 - 1), timestampMs: read("timestamp", TIME_MAX_MS) };
}

/** Throws an error whose message is a sentence. `keepsPlace` keeps partition and timestamp. */
export function entryOf({ text }: Item, format: FileFormat, keepsPlace: boolean): Entry {
  const value = checked({ encoding: format === "lines" ? "text" : "json", text });
  if (format !== "records") return { key: NULL_PART, value, headers: [] };
  const fields = fieldsOf(text);
  if (fields === undefined) throw new Error("A record must be a JSON object.");
  const unknown = unknownField(fields);
  if (unknown !== undefined) throw new Error(`A record has no field "${unknown}".`);
  return {
    key: partIn(fields, "key"),
    value: partIn(fields, "value"),
    headers: headersOf(fields.get("headers")),
    ...(keepsPlace && placeOf(fields)),
  };
}
