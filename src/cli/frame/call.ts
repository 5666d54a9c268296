// The context that a command runs with: its arguments, its output and its connection. Results go to
// stdout in the requested format; everything else goes to stderr.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import type { ClientError } from "../../../clients/node/src/client-error.ts";
import type { Row } from "./output.ts";
import { csvOf, jsonOf, textOfRows, yamlOf } from "./output.ts";
import { ExitCode, hintFor } from "./errors.ts";
import type { Format, Args } from "./given.ts";
import type { Terminal } from "./terminal.ts";
import { Progress } from "./terminal.ts";
import type { Fields, RowOf, Value, Verb } from "./verb.ts";
import { visibleLines } from "./text.ts";

export type Call<F extends Fields = Fields> = {
  readonly args: Args;
  readonly format: Format;
  readonly terminal: Terminal;
  /** Prints the whole result. Call it once. */
  readonly show: (rows: readonly RowOf<F>[]) => void;
  /** Prints the next part of a streamed result. In JSON, each part is one line. */
  readonly showNext: (rows: readonly RowOf<F>[]) => void;
  /** Prints a status line to stderr. */
  readonly say: (line: string) => void;
  /** Sets the progress text, which appears once the command has run for a second. */
  readonly progress: (what: string) => void;
  /** Describes a destructive action. Throws unless the user confirms it or passed `--yes`. */
  readonly confirm: (what: string) => Promise<void>;
  /** Connects on the first call. */
  readonly requests: () => Promise<AdminRequests>;
};

/** A resource that is closed when the command ends. */
export type Closable = { close(): void };

export function makeCall(
  command: Verb,
  args: Args,
  terminal: Terminal,
  closables: Closable[],
): Call {
  const format = (args.text("--format") ?? "text") as Format;
  const fields = command.gives ?? {};
  let connected: Promise<AdminRequests> | undefined;
  let progress: Progress | undefined;
  let isBegun = false;
  const form = { fields, format, isOne: command.isOne === true, columns: terminal.columns };
  return {
    args,
    format,
    terminal,
    show: (rows) => terminal.write(formOf(rows, form)),
    showNext: (rows) => {
      terminal.write(formOf(rows, { ...form, isStream: true, isBegun }));
      isBegun = true;
    },
    say: (line) => terminal.writeError(`${visibleLines(line)}\n`),
    progress: (what) => {
      if (progress === undefined) closables.push((progress = new Progress(terminal)));
      progress.update(what);
    },
    confirm: async (what) => {
      const { confirm } = await import("./prompt.ts");
      await confirm(terminal, args, what);
    },
    requests: async () => {
      connected ??= import("./connect.ts").then(async ({ connect }) => {
        const requests = await connect(args);
        closables.push(requests.cluster);
        return requests;
      });
      try {
        return await connected;
      } catch (error) {
        // Don't cache the failure: `cluster wait` retries.
        connected = undefined;
        throw error;
      }
    },
  };
}

type Form = {
  readonly fields: Fields;
  readonly format: Format;
  readonly isOne: boolean;
  readonly columns: number;
  readonly isStream?: boolean;
  /** Earlier parts of this stream have been printed, so the CSV header is omitted. */
  readonly isBegun?: boolean;
};

export function formOf(
  rows: readonly Row[],
  { fields, format, isOne, columns, isStream = false, isBegun = false }: Form,
): string {
  const value = isOne ? (rows[0] ?? null) : rows;
  switch (format) {
    case "json":
      return `${jsonOf(value, isStream ? 0 : 2)}\n`;
    case "yaml":
      return `${isStream ? "---\n" : ""}${yamlOf(value)}`;
    case "csv":
      return csvOf(fields, rows, { hasHeads: !isBegun });
    case "text":
    case "wide":
      return textOfRows(fields, rows, { isWide: format === "wide", columns });
  }
}

/** The last field of every command that makes several changes. */
export const errorField = {
  error: {
    description: "Kafka error name and message; null on success",
    isRare: true,
  },
} as const satisfies Fields;

type Change<F extends Fields> = {
  readonly [K in Exclude<keyof F, "error">]: Value;
} & { readonly error: ClientError | null };

/** Prints one row per change, with the error of each that failed. Returns the exit code. */
export function showChanges<F extends Fields>(
  call: Pick<Call<F>, "show" | "say">,
  changes: readonly Change<F>[],
): number {
  call.show(
    changes.map((each) => ({ ...each, error: each.error?.message ?? null }) as unknown as RowOf<F>),
  );
  const errors = changes.flatMap(({ error }) => (error === null ? [] : [error]));
  const hints = new Set(errors.flatMap((error) => hintFor(error) ?? []));
  for (const hint of hints) call.say(`gofka: ${hint}`);
  return errors.length === 0 ? ExitCode.OK : ExitCode.FAILED;
}
