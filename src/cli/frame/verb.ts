// What a command of `gofka` is made of, as data: what it takes, what it gives, and what it runs. Help,
// completion, the reference in docs/ and the checks of what was typed all follow from it.

import type { Call } from "./call.ts";

/** One option. Without `value` it takes none. */
export type OptionSpec = {
  readonly what: string;
  /** What stands for its value on the help page: `N`, `FILE`, `KEY=VALUE`. */
  readonly value?: string;
  /** The only values that it takes. */
  readonly among?: readonly string[];
  /** It may be given several times. */
  readonly isMany?: true;
  /** What a shell offers for its value. */
  readonly names?: Named;
};

export type Options = Readonly<Record<`--${string}`, OptionSpec>>;

/** What exists in the cluster, or on the disk, and can be completed. */
export type Named = "topics" | "groups" | "files";

/** What a field of the answer is; a text alone is `{ what }`. */
export type FieldSpec = {
  readonly what: string;
  /** `--format text` leaves it out. */
  readonly isWide?: true;
  /** `--format text` leaves it out where it is null, 0 or empty in all rows. */
  readonly isRare?: true;
  /** It holds rows of its own. */
  readonly of?: Fields;
  /** How people read it; programs get bytes, and times as ISO 8601. */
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
  /** One line, as in "gofka topics list: shows the topics". */
  readonly what: string;
  /** What stands behind the command: `TOPIC...` (one or more), `[GROUP]` (one or none), `TOPIC COUNT`. */
  readonly takes?: string;
  /** What a shell offers for it. */
  readonly names?: Named;
  readonly options?: Options;
  /** The fields of each row that it gives, in their order. */
  readonly gives?: F;
  /** There is one row, and in JSON it is not in a list. */
  readonly isOne?: true;
  /** It changes something, so it goes on when nobody reads its output any more. */
  readonly changes?: true;
  /** It asks before it begins, or does so with this option alone: `--yes` answers. */
  readonly asksFirst?: true | `--${string}`;
  /** It has nothing to do with a cluster that runs: no `--bootstrap-server` and the like. */
  readonly isLocal?: true;
  /** What more there is to know; paragraphs of plain text. */
  readonly more?: string;
  /** Lines to copy, without `gofka`. */
  readonly examples?: readonly string[];
  /** Answers with the exit code if it is not 0 (exit-codes.ts). */
  run(call: Call<F>): Promise<number | void>;
};

/** Gives a command the type of its own fields. */
export function verb<const F extends Fields>(command: Verb<F>): Verb<F> {
  return command;
}

export function fieldOf(field: string | FieldSpec): FieldSpec {
  return typeof field === "string" ? { what: field } : field;
}
