// The tokenizer and value parsers that all `gofka` commands share, so the same mistake gets the
// same error everywhere. Only `gofka compat` has its own, which follows Kafka's syntax.

import { nearestName } from "../../protocol/src/base/nearest-name.ts";

/** A `flag` takes no value. `either` takes an optional one, but only after an equals sign. */
export type OptionKinds = Readonly<Record<string, "value" | "flag" | "either">>;

export type ReadWord =
  | { readonly name: string; readonly value: string | null }
  /** A positional argument. */
  | { readonly name: null; readonly value: string };

/** Old option names, which stay supported. */
const otherNames: Readonly<Record<string, string>> = { "--hosts": "--workers" };

/**
 * Returns the arguments in order, or the first error. `help` is the command that lists the options.
 */
export function readWords(
  words: readonly string[],
  kinds: OptionKinds,
  help: string,
): readonly ReadWord[] | string {
  const read: ReadWord[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? "";
    if (word === "--") {
      // Everything after `--` is a positional argument.
      return [...read, ...words.slice(at + 1).map((value) => ({ name: null, value }))];
    }
    if (!word.startsWith("-")) {
      read.push({ name: null, value: word });
      continue;
    }
    const equals = word.indexOf("=");
    const typed = equals < 0 ? word : word.slice(0, equals);
    const name = nameOf(typed, kinds);
    const raw = equals < 0 ? null : word.slice(equals + 1);
    const kind = Object.hasOwn(kinds, name) ? kinds[name] : undefined;
    if (kind === undefined) return unknownOption(name, Object.keys(kinds), help);
    if (kind === "flag" && raw !== null) return `${name} doesn't take a value`;
    if (kind !== "value" || raw !== null) {
      read.push({ name, value: raw });
      continue;
    }
    const next = words[++at];
    // The value is missing. Don't consume the next option in its place.
    if (next === undefined || Object.hasOwn(kinds, nameOf(next.split("=", 1)[0] ?? "", kinds))) {
      return `${name} requires a value`;
    }
    read.push({ name, value: next });
  }
  return read;
}

function nameOf(typed: string, kinds: OptionKinds): string {
  const name = Object.hasOwn(otherNames, typed) ? otherNames[typed] : undefined;
  return name !== undefined && Object.hasOwn(kinds, name) ? name : typed;
}

function unknownOption(name: string, known: readonly string[], help: string): string {
  const nearest = nearestName(name, known);
  return `unknown option ${name}; ${nearest === undefined ? `see ${help}` : `did you mean ${nearest}?`}`;
}

export const logLevels = ["trace", "debug", "info", "warn", "error", "fatal", "silent"] as const;
export type ShownLogLevel = (typeof logLevels)[number];

export const WORKERS_MAX = 256;
export const PORT_MAX = 65_535;

export function wantsHelp(words: readonly string[]): boolean {
  return words.includes("--help") || words.includes("-h");
}

export type Range = { readonly min?: number; readonly max?: number };

/** Parses an integer, or returns an error message. `name` is the option or argument that has it. */
export function parseInteger(
  name: string,
  text: string,
  { min = 0, max = Number.MAX_SAFE_INTEGER }: Range = {},
): number | string {
  const number = /^-?\d{1,16}$/.test(text) ? Number(text) : NaN;
  if (number >= min && number <= max) return number;
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  return `${name} must be an integer ${range}, got "${text}"`;
}

/** Parses `KEY=VALUE`, or returns an error message. */
export function parsePair(
  name: string,
  text: string,
): readonly [key: string, value: string] | string {
  const equals = text.indexOf("=");
  if (equals < 1) return `${name} must be KEY=VALUE, got "${text}"`;
  return [text.slice(0, equals).trim(), text.slice(equals + 1).trim()];
}

export function notOneOf(name: string, allowed: readonly string[], text: string): string {
  return `${name} must be one of ${allowed.join(", ")}; got "${text}"`;
}
