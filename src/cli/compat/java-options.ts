// ---------------------------------------------------------------- options
//
// Kafka's tools accept `--topic orders`, `--topic=orders`, and unique prefixes like `--top orders`.

import { notUnderstood } from "../frame/exit-codes.ts";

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
    throw notUnderstood(`Cannot parse argument '${text}' of option ${name}`);
  }

  /** Collects all `key=value` values of an option. */
  pairs(name: string): Readonly<Record<string, string>> {
    const pairs = this.all(name).map((text) => {
      const equals = text.indexOf("=");
      if (equals < 1) throw notUnderstood(`--${name} takes key=value, not "${text}"`);
      return [text.slice(0, equals).trim(), text.slice(equals + 1)] as const;
    });
    return Object.fromEntries(pairs);
  }
}

export function readJavaOptions(words: readonly string[], spec: JavaSpec): JavaOptions {
  const values = new Map<string, readonly string[]>();
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (!word.startsWith("--")) throw notUnderstood(`"${word}" is no option of this tool`);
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
      throw notUnderstood(`Option ${name} requires an argument`);
    }
    if (kind === "flag" && value !== undefined) throw notUnderstood(`--${name} takes no value`);
    values.set(name, [...(values.get(name) ?? []), ...(value === undefined ? [] : [value])]);
  }
  return new JavaOptions(values);
}

function nameOf(typed: string, spec: JavaSpec): string {
  if (Object.hasOwn(spec, typed)) return typed;
  const begun = typed === "" ? [] : Object.keys(spec).filter((name) => name.startsWith(typed));
  const [only] = begun;
  if (only === undefined) throw notUnderstood(`${typed} is not a recognized option`);
  if (begun.length > 1) throw notUnderstood(`${typed} may be ${begun.join(" or ")}`);
  return only;
}
