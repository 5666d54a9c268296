// The declaration of a command: its arguments, its output fields and its code. Help, completion,
// argument validation and docs/COMMAND-LINE.md are all derived from it.

import type { Call } from "./call.ts";

/** An option. Without `value`, it is a flag. */
export type OptionSpec = {
  readonly description: string;
  /** Placeholder for the value in help: `N`, `FILE`, `KEY=VALUE`. */
  readonly value?: string;
  /** Allowed values. */
  readonly among?: readonly string[];
  /** The option can be repeated. */
  readonly isMany?: true;
  /** Source of tab completions for the value. */
  readonly names?: CompletionSource;
};

export type Options = Readonly<Record<`--${string}`, OptionSpec>>;

export type CompletionSource = "topics" | "groups" | "profiles" | "files";

/** An output field. In `Fields`, a plain string is shorthand for `{ description }`. */
export type FieldSpec = {
  readonly description: string;
  /** Hidden in `--format text`. */
  readonly isWide?: true;
  /** Hidden in `--format text` if it is null, 0 or empty in every row. */
  readonly isRare?: true;
  /** Fields of the nested rows that this field holds. */
  readonly of?: Fields;
  /** Text output shows the value as KiB, MiB and so on. Other formats keep bytes. */
  readonly unit?: "bytes";
};

export type Fields = Readonly<Record<string, string | FieldSpec>>;

export type Value =
  | string
  | number
  | bigint
  | boolean
  | null
  | readonly Value[]
  | { readonly [name: string]: Value };

export type RowOf<F extends Fields> = { readonly [K in keyof F]: Value };

export type Verb<F extends Fields = Fields> = {
  /** One-line summary in the imperative, such as "list topics". */
  readonly description: string;
  /** Positional arguments: `TOPIC...` (one or more), `[GROUP]` (optional), `TOPIC COUNT`. */
  readonly takes?: string;
  /** Source of tab completions for the positional arguments. */
  readonly names?: CompletionSource;
  readonly options?: Options;
  /** Output fields, in column order. */
  readonly gives?: F;
  /** The result is a single row, so JSON output is an object instead of an array. */
  readonly isOne?: true;
  /** The command makes changes, so it keeps running if stdout is closed. */
  readonly changes?: true;
  /** The command changes the cluster only with this option. A read-only profile rejects it. */
  readonly writesWith?: `--${string}`;
  /** The command asks for confirmation, always or only with the named option. Adds `--yes`. */
  readonly confirms?: true | `--${string}`;
  /** The command doesn't connect to a cluster, so it has no connection options. */
  readonly isLocal?: true;
  /** Extra paragraphs for the help page. */
  readonly details?: string;
  /** Example command lines, without the leading `gofka`. */
  readonly examples?: readonly string[];
  /** Returns the exit code, or nothing for 0. */
  run(call: Call<F>): Promise<number | void>;
};

/** Identity function that infers the type of the command's rows from its fields. */
export function verb<const F extends Fields>(command: Verb<F>): Verb<F> {
  return command;
}

export function fieldOf(field: string | FieldSpec): FieldSpec {
  return typeof field === "string" ? { description: field } : field;
}
