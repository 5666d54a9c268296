// Reads a settings file in any common encoding, and rejects lines that would silently be misread.

import { readFileSync, statSync } from "node:fs";
import { decodeText } from "../../../protocol/src/base/decode-text.ts";
import { brokerDefinitionOf, whyRemoved } from "../../config/known-keys.ts";
import type { PropertyEntry } from "../../../protocol/src/properties/server-properties.ts";
import { parseProperties } from "../../../protocol/src/properties/server-properties.ts";
import type { SettingEntry } from "./resolve.ts";

export type SettingsFile =
  | { readonly settings: readonly SettingEntry[]; readonly warnings: readonly string[] }
  | { readonly problems: readonly string[] };

/** Far more than all settings need, even with inline certificates. */
const BYTES_MAX = 4 * 1024 * 1024;
/** A file with at least this many entries, all of them unknown, is probably the wrong file. */
const UNKNOWN_KEYS_MIN = 5;

export function readSettingsFile(path: string): SettingsFile {
  let bytes: Uint8Array;
  try {
    const { size } = statSync(path);
    if (size > BYTES_MAX)
      return {
        problems: [`${path} is too large for a settings file: ${size} bytes, limit ${BYTES_MAX}`],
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
    return { problems: [`${path}: line ${line} contains a NUL character: ${why}`] };
  }
  const parsed = parseProperties(text);
  if ("problems" in parsed) return { problems: parsed.problems.map((line) => `${path}: ${line}`) };
  const { entries } = parsed;
  if (entries.length >= UNKNOWN_KEYS_MIN && entries.every(({ key }) => !isKnown(key))) {
    const why = `it contains no known settings; the first key is "${entries[0]?.key}"`;
    return { problems: [`${path} is not a settings file: ${why}`] };
  }
  const legacy = entriesAt(legacyLines, entries);
  const problems = [
    ...entries
      .filter(({ key }) => key === "")
      .map(({ line }) => `line ${line} has a value but no key`),
    ...legacy.filter((entry) => !isLatin1(entry)).map(unknownEncoding),
  ];
  if (problems.length > 0) return { problems: problems.map((line) => `${path}: ${line}`) };
  const warnings = [...legacy.map(readAsLatin1), ...duplicateKeyWarnings(entries)];
  if (entries.length === 0) warnings.push("the file has no settings; using the defaults");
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

/** Returns the entries that span any of the lines. Both lists must be in line order. */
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
 * Kafka reads the file as ISO-8859-1 (`Properties.load`), so accented letters from it are accepted.
 * Symbols, Windows-only characters, or three accented letters in a row indicate another code page.
 */
function isLatin1({ key, value }: PropertyEntry): boolean {
  const text = key + value;
  return (
    /^[\0-\x7f\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u00ff]*$/.test(text) &&
    !/[\u00c0-\u00ff]{3}/.test(text)
  );
}

function unknownEncoding(entry: PropertyEntry): string {
  return `line ${entry.line} is in an unknown encoding and would be read as ${shown(entry)}; save the file as UTF-8`;
}

function readAsLatin1(entry: PropertyEntry): string {
  return `line ${entry.line} is not UTF-8; like Kafka, Gofka reads it as ISO-8859-1: ${shown(entry)}`;
}

/** Hides passwords, and the values of unknown keys, which could be passwords. */
function shown({ key, value }: PropertyEntry): string {
  const type = brokerDefinitionOf(key)?.type;
  return type === undefined || type === "password" ? `the value of ${key}` : `${key}=${value}`;
}

// ---------------------------------------------------------------- duplicate keys

function duplicateKeyWarnings(entries: readonly PropertyEntry[]): readonly string[] {
  const last = new Map(entries.map((entry) => [entry.key, entry]));
  return entries.flatMap(({ key, value, line }) => {
    const holds = last.get(key);
    if (holds === undefined || holds.line === line || holds.value === value) return [];
    return [
      `${key} is set on line ${line} and again on line ${holds.line}; the last value is used`,
    ];
  });
}
