// The declaration of an emulated Kafka tool, and the option syntax and table layout that they
// share.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { ClientError } from "../../../clients/node/src/client-error.ts";
import { usageError } from "../frame/errors.ts";
import type { Terminal } from "../frame/terminal.ts";

export type ToolCall = {
  readonly options: JavaOptions;
  /** Client properties from files and from the command line. */
  readonly properties: Readonly<Record<string, string>>;
  readonly requests: AdminRequests;
  readonly terminal: Terminal;
};

export type Tool = {
  readonly options: JavaSpec;
  /** Formats an error that Kafka's tool prints to stdout. Without it, errors go to stderr. */
  readonly formatError?: (reason: string) => string;
  /** Exit code on errors. Default: 1. */
  readonly failsWith?: number;
  /** The tool runs until its output is closed. */
  readonly isEndless?: true;
  run(call: ToolCall): Promise<number | void>;
};

/** Strips the error name, which Java shows as an exception class instead. */
export function sentenceOf({ message, code }: ClientError): string {
  return message.startsWith(`${code}: `) ? message.slice(code.length + 2) : message;
}

// ---------------------------------------------------------------- options
//
// Kafka's tools accept `--topic orders`, `--topic=orders`, and unique prefixes like `--top orders`.

/** `maybe` means that the value is optional. */
export type JavaSpec = Readonly<Record<string, "value" | "flag" | "maybe">>;

export class JavaOptions {
  private readonly values: ReadonlyMap<string, readonly string[]>;

  constructor(values: ReadonlyMap<string, readonly string[]>) {
    this.values = values;
  }

  has(name: string): boolean {
    return this.values.has(name);
  }

  /** Returns the option's last value. */
  text(name: string): string | undefined {
    return this.values.get(name)?.at(-1);
  }

  all(name: string): readonly string[] {
    return this.values.get(name) ?? [];
  }

  number(name: string): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^-?\d{1,16}$/.test(text)) return Number(text);
    throw usageError(`Cannot parse argument '${text}' of option ${name}`);
  }

  /** Collects all `key=value` values of an option. */
  pairs(name: string): Readonly<Record<string, string>> {
    const pairs = this.all(name).map((text) => {
      const equals = text.indexOf("=");
      if (equals < 1) throw usageError(`--${name} must be key=value, got "${text}"`);
      return [text.slice(0, equals).trim(), text.slice(equals + 1)] as const;
    });
    return Object.fromEntries(pairs);
  }
}

export function readJavaOptions(words: readonly string[], spec: JavaSpec): JavaOptions {
  const values = new Map<string, readonly string[]>();
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (!word.startsWith("--")) throw usageError(`"${word}" is not a recognized option`);
    const equals = word.indexOf("=");
    const typed = word.slice(2, equals < 0 ? undefined : equals);
    const name = nameOf(typed, spec);
    const kind = spec[name]!;
    let value = equals < 0 ? undefined : word.slice(equals + 1);
    const next = words[at + 1];
    if (value === undefined && kind !== "flag" && next !== undefined && !next.startsWith("--")) {
      value = next;
      at += 1;
    }
    if (kind === "value" && value === undefined) {
      throw usageError(`Option ${name} requires an argument`);
    }
    if (kind === "flag" && value !== undefined) throw usageError(`--${name} doesn't take a value`);
    values.set(name, [...(values.get(name) ?? []), ...(value === undefined ? [] : [value])]);
  }
  return new JavaOptions(values);
}

function nameOf(typed: string, spec: JavaSpec): string {
  if (Object.hasOwn(spec, typed)) return typed;
  const begun = typed === "" ? [] : Object.keys(spec).filter((name) => name.startsWith(typed));
  const [only] = begun;
  if (only === undefined) throw usageError(`${typed} is not a recognized option`);
  if (begun.length > 1) throw usageError(`${typed} is ambiguous; it may be ${begun.join(" or ")}`);
  return only;
}

// ---------------------------------------------------------------- tables
//
// Each column is as wide as its longest cell, and at least `least`. A `least` of 0 means no
// padding.

type Column = { readonly head: string; readonly least: number };

export function javaTable(
  columns: readonly Column[],
  rows: readonly (readonly string[])[],
): readonly string[] {
  const widths = columns.map(({ least }, at) =>
    least === 0 ? 0 : Math.max(least, ...rows.map((row) => row[at]!.length)),
  );
  return [columns.map(({ head }) => head), ...rows].map((row) =>
    row.map((cell, at) => cell.padEnd(widths[at]!)).join(" "),
  );
}
