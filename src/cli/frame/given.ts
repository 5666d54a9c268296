// Parses a command's arguments and validates them against its declaration.

import type { TimeUnit } from "../../../protocol/src/base/time-units.ts";
import { unitsMs } from "../../../protocol/src/base/time-units.ts";
import type { OptionKinds, Range, ReadWord } from "../options.ts";
import { notOneOf, parseInteger, parsePair, readWords } from "../options.ts";
import { usageError } from "./errors.ts";
import type { Options, OptionSpec, Verb } from "./verb.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

export const formats = ["text", "wide", "json", "yaml", "csv"] as const;
export type Format = (typeof formats)[number];

/** Options of every command that connects to a cluster. */
export const clusterOptions = {
  "--bootstrap-server": {
    description: "comma-separated brokers to connect to (default 127.0.0.1:9092)",
    value: "HOST:PORT",
  },
  "--command-config": {
    description: "Kafka client properties file with TLS, login and broker settings",
    value: "FILE",
    names: "files",
  },
  "--profile": {
    description: "connect with the settings that 'gofka profile create' has saved",
    value: "NAME",
    names: "profiles",
  },
  "--timeout": {
    description: "request timeout, in seconds or with a unit like 500ms or 2m (default 30)",
    value: "SECONDS",
  },
} as const satisfies Options;

export const formatOption = {
  "--format": {
    description: "output format (default text)",
    value: "FORMAT",
    among: formats,
  },
} as const satisfies Options;

export const yesOption = {
  "--yes": { description: "skip the confirmation prompt" },
} as const satisfies Options;

/** Environment variables that apply when the option isn't on the command line. */
export const variables: Readonly<Record<string, string>> = {
  "--bootstrap-server": "GOFKA_BOOTSTRAP_SERVER",
  "--command-config": "GOFKA_COMMAND_CONFIG",
  "--profile": "GOFKA_PROFILE",
  "--timeout": "GOFKA_TIMEOUT",
  "--format": "GOFKA_FORMAT",
};

export const shortNames: Readonly<Record<string, string>> = {
  "-b": "--bootstrap-server",
  "-y": "--yes",
};

/** Formats an option for help pages: `-b, --bootstrap-server HOST:PORT`. */
export function optionText(name: string, { value }: OptionSpec): string {
  const short = Object.keys(shortNames).find((each) => shortNames[each] === name);
  return `${short === undefined ? "" : `${short}, `}${name}${value === undefined ? "" : ` ${value}`}`;
}

/**
 * Returns an option's environment variable. Variables apply only to the common options, not to a
 * command's own option of the same name.
 */
export function variableOf(command: Verb, name: string): string | undefined {
  const isCommon = name === "--format" ? command.gives !== undefined : command.isLocal !== true;
  return isCommon ? variables[name] : undefined;
}

/** Returns a command's own options plus the common ones, which its own can replace. */
export function optionsOf(command: Verb): Options {
  return {
    ...command.options,
    ...(command.confirms !== undefined ? yesOption : {}),
    ...(command.gives === undefined ? {} : formatOption),
    ...(command.isLocal === true ? {} : clusterOptions),
    ...command.options,
  };
}

export class Args {
  /** Full command name, such as `gofka topics create`. */
  readonly called: string;
  readonly words: readonly string[];
  readonly environment: Environment;
  private readonly values: ReadonlyMap<string, readonly (string | null)[]>;
  /** For options that came from the environment: the variable's name. */
  private readonly variables: ReadonlyMap<string, string>;

  constructor(
    called: string,
    words: readonly string[],
    values: ReadonlyMap<string, readonly (string | null)[]>,
    variables: ReadonlyMap<string, string>,
    environment: Environment,
  ) {
    this.environment = environment;
    this.called = called;
    this.words = words;
    this.values = values;
    this.variables = variables;
  }

  /** Whether the option is on the command line rather than in the environment. */
  isTyped(name: `--${string}`): boolean {
    return this.values.has(name) && !this.variables.has(name);
  }

  /** Name to use in error messages: the option, or the variable that supplied it. */
  nameOf(name: `--${string}`): string {
    return this.variables.get(name) ?? name;
  }

  has(name: `--${string}`): boolean {
    return this.values.has(name);
  }

  /** Returns the option's last value. */
  text(name: `--${string}`): string | undefined {
    return this.values.get(name)?.at(-1) ?? undefined;
  }

  all(name: `--${string}`): readonly string[] {
    return (this.values.get(name) ?? []).filter((value) => value !== null);
  }

  number(name: `--${string}`, range?: Range): number | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : integerOf(this.nameOf(name), text, range);
  }

  /** Parses a duration of at most one day. A bare number means seconds. */
  durationMs(name: `--${string}`): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const [, count, unit = "s"] = /^(\d+)(ms|s|m|h|d)?$/.exec(text) ?? [];
    const ms = Number(count) * unitsMs[unit as TimeUnit];
    if (ms > 0 && ms <= unitsMs.d) return ms;
    throw usageError(
      `${this.nameOf(name)} must be seconds or a duration like 500ms or 2m, from 1ms to 1d; got "${text}"`,
    );
  }

  /** Parses every value of a `KEY=VALUE` option. */
  pairs(name: `--${string}`): readonly (readonly [key: string, value: string])[] {
    return this.all(name).map((text) => orThrow(parsePair(name, text)));
  }
}

export function integerOf(name: string, text: string, range?: Range): number {
  return orThrow(parseInteger(name, text, range));
}

/** Turns the error message of a parser in options.ts into a usage error. */
function orThrow<T extends number | object>(parsed: T | string): T {
  if (typeof parsed === "string") throw usageError(parsed);
  return parsed;
}

export function parseCommandArgs(
  called: string,
  command: Verb,
  typed: readonly string[],
  environment: Environment,
): Args {
  const options = optionsOf(command);
  const kinds: Record<string, OptionKinds[string]> = {};
  for (const [name, { value }] of Object.entries(options)) {
    kinds[name] = value === undefined ? "flag" : "value";
  }
  for (const [short, name] of Object.entries(shortNames)) {
    if (kinds[name] !== undefined) kinds[short] = kinds[name];
  }
  const read = orThrow(readWords(typed, kinds, `${called} --help`));
  const values = valuesOf(read, options);
  const used = new Map<string, string>();
  for (const name of Object.keys(variables)) {
    const variable = variableOf(command, name) ?? "";
    const value = environment[variable];
    if (value === undefined || value === "" || values.has(name)) continue;
    const spec = (options as Readonly<Record<string, OptionSpec>>)[name];
    if (spec === undefined) continue;
    checkValue(variable, value, spec);
    values.set(name, [value]);
    used.set(name, variable);
  }
  const words = read.filter(({ name }) => name === null).map(({ value }) => value ?? "");
  checkWords(called, command.takes ?? "", words);
  return new Args(called, words, values, used, environment);
}

function valuesOf(read: readonly ReadWord[], options: Options): Map<string, (string | null)[]> {
  const values = new Map<string, (string | null)[]>();
  for (const { name: typedName, value } of read) {
    if (typedName === null) continue;
    const name = shortNames[typedName] ?? typedName;
    const spec = (options as Readonly<Record<string, OptionSpec>>)[name]!;
    const before = values.get(name) ?? [];
    if (before.length > 0 && spec.value !== undefined && spec.isMany !== true) {
      throw usageError(`${name} can only be used once, got "${before[0]}" and "${value}"`);
    }
    if (value !== null) checkValue(name, value, spec);
    values.set(name, [...before, value]);
  }
  return values;
}

function checkValue(name: string, value: string, { among }: OptionSpec): void {
  if (among === undefined || among.includes(value)) return;
  throw usageError(notOneOf(name, among, value));
}

/** Checks the number of positional arguments against the usage string in `takes`. */
function checkWords(called: string, takes: string, words: readonly string[]): void {
  const wanted = takes.split(" ").filter((each) => each !== "");
  const least = wanted.filter((each) => !each.startsWith("[")).length;
  const isOpen = wanted.some((each) => each.includes("..."));
  if (words.length < least) {
    throw usageError(`missing argument ${wanted[words.length]}; usage: ${called} ${takes}`);
  }
  if (!isOpen && words.length > wanted.length) {
    const extra = words[wanted.length];
    const hint = takes === "" ? "takes no arguments" : `takes only ${takes}`;
    throw usageError(`unexpected argument "${extra}"; ${called} ${hint}`);
  }
  const empty = words.indexOf("");
  if (empty >= 0) throw usageError(`argument ${empty + 1} of ${called} must not be empty`);
}
