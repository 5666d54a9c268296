// A file of settings as somebody has saved it: read, decoded, and each line checked for what would silently
// be taken for something else.

import { readFileSync, statSync } from "node:fs";
import { decodeText } from "../../protocol/src/base/decode-text.ts";
import { whyRemoved } from "../config/definitions/removed.ts";
import { brokerDefinitionOf } from "../config/known-keys.ts";
import type { PropertyEntry } from "../../protocol/src/properties/server-properties.ts";
import { parseProperties } from "../../protocol/src/properties/server-properties.ts";
import type { GivenSetting } from "./given-settings.ts";

export type SettingsFile =
  | { readonly settings: readonly GivenSetting[]; readonly warnings: readonly string[] }
  | { readonly problems: readonly string[] };

/** Far more than all settings with their certificates take. */
const BYTES_MAX = 4 * 1024 * 1024;
/** From so many entries on that none of them is known means that the file is another one. */
const STRANGERS_MIN = 5;

export function readSettingsFile(path: string): SettingsFile {
  let bytes: Uint8Array;
  try {
    const { size } = statSync(path);
    if (size > BYTES_MAX)
      return {
        problems: [
          `${path} is not a settings file: it has ${size} bytes, and at most ${BYTES_MAX} are read`,
        ],
      };
    bytes = readFileSync(path);
  } catch (error) {
    return { problems: [`cannot read ${path}: ${(error as Error).message}`] };
  }
  const { text, legacyLines } = decodeText(bytes);
  const zero = text.indexOf("\0");
  if (zero >= 0) {
    const line = text.slice(0, zero).split(/\r\n|\n|\r/).length;
    const why = "the file is binary, or mixes UTF-8 and UTF-16; save it as UTF-8";
    return { problems: [`${path}: line ${line} holds a NUL character: ${why}`] };
  }
  const parsed = parseProperties(text);
  if ("problems" in parsed) return { problems: parsed.problems.map((line) => `${path}: ${line}`) };
  const { entries } = parsed;
  if (entries.length >= STRANGERS_MIN && entries.every(({ key }) => !isKnown(key))) {
    const why = `no line of it names a setting of Kafka or Gofka; the first has "${entries[0]?.key}"`;
    return { problems: [`${path} is not a settings file: ${why}`] };
  }
  const legacy = entriesAt(legacyLines, entries);
  const problems = [
    ...entries
      .filter(({ key }) => key === "")
      .map(({ line }) => `line ${line} has a value, but no setting's name before it`),
    ...legacy.filter((entry) => !isLatin1(entry)).map(unknownEncoding),
  ];
  if (problems.length > 0) return { problems: problems.map((line) => `${path}: ${line}`) };
  const warnings = [...legacy.map(readAsLatin1), ...givenTwice(entries)];
  if (entries.length === 0) warnings.push("it sets nothing: all settings have their defaults");
  return {
    settings: entries.map(({ line, key, value, rawValue }) => {
      return { key, value, rawValue, from: `${path}: line ${line}`, isNamed: true };
    }),
    warnings: warnings.map((line) => `${path}: ${line}`),
  };
}

function isKnown(key: string): boolean {
  return brokerDefinitionOf(key) !== undefined || whyRemoved(key) !== undefined;
}

/** Those that stand on any of these lines, which are in their order as the entries are. */
function entriesAt(
  lines: readonly number[],
  entries: readonly PropertyEntry[],
): readonly PropertyEntry[] {
  let next = 0;
  return entries.filter(({ line, lastLine }) => {
    while ((lines[next] ?? Infinity) < line) next++;
    return (lines[next] ?? Infinity) <= lastLine;
  });
}

// ------------------------------------------------------------------ encodings

/**
 * Kafka reads such a file as ISO-8859-1 (`Properties.load`). Letters of that are believed, but not three of
 * them in a row, which no language has that is written so; those, signs, and what only Windows has there mean
 * that the file is in yet another code page.
 */
function isLatin1({ key, value }: PropertyEntry): boolean {
  const text = key + value;
  return (
    /^[\0-\x7f\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u00ff]*$/.test(text) &&
    !/[\u00c0-\u00ff]{3}/.test(text)
  );
}

function unknownEncoding(entry: PropertyEntry): string {
  return `line ${entry.line} is in an unknown encoding, and would be read as ${shown(entry)}; save the file as UTF-8`;
}

function readAsLatin1(entry: PropertyEntry): string {
  return `line ${entry.line} is not UTF-8: read as ISO-8859-1, as Kafka does, it is ${shown(entry)}`;
}

/** Passwords are not; nor what may be one for all that is known. */
function shown({ key, value }: PropertyEntry): string {
  const type = brokerDefinitionOf(key)?.type;
  return type === undefined || type === "password" ? `the value of ${key}` : `${key}=${value}`;
}

// ------------------------------------------------------------------ repetitions

function givenTwice(entries: readonly PropertyEntry[]): readonly string[] {
  const last = new Map(entries.map((entry) => [entry.key, entry]));
  return entries.flatMap(({ key, value, line }) => {
    const holds = last.get(key);
    if (holds === undefined || holds.line === line || holds.value === value) return [];
    return [`${key} is set on line ${line} and again on line ${holds.line}: the later one counts`];
  });
}
