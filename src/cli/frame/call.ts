// What a command is given when it runs, and how it answers. Answers go to stdout in the format that was asked for;
// all else goes to stderr.

import type { AdminRequests } from "../../../clients/node/src/admin/requests.ts";
import { csvOf, jsonOf, yamlOf } from "./data-forms.ts";
import type { Format, Given } from "./given.ts";
import { Progress } from "./progress.ts";
import type { Row } from "./text-form.ts";
import { textOfRows } from "./text-form.ts";
import type { Fields, RowOf, Verb } from "./verb.ts";
import type { Terminal } from "./terminal.ts";
import { visibleLines } from "./visible.ts";

export type Call<F extends Fields = Fields> = {
  readonly given: Given;
  readonly format: Format;
  readonly terminal: Terminal;
  /** The whole answer; called once. */
  readonly show: (rows: readonly RowOf<F>[]) => void;
  /** One of several answers, as they come: in JSON a line each. */
  readonly showNext: (rows: readonly RowOf<F>[]) => void;
  /** For whoever sits there: a line on stderr. */
  readonly say: (line: string) => void;
  /** What is done now, told as soon as it takes longer than a second. */
  readonly progress: (what: string) => void;
  /** Says what is about to be done. Throws unless somebody agrees, or `--yes` was given. */
  readonly confirm: (what: string) => Promise<void>;
  /** Connects when it is called first. */
  readonly requests: () => Promise<AdminRequests>;
};

/** What ends with the command. */
export type Closable = { close(): void };

export function makeCall(
  command: Verb,
  given: Given,
  terminal: Terminal,
  closables: Closable[],
): Call {
  const format = (given.text("--format") ?? "text") as Format;
  const fields = command.gives ?? {};
  let connected: Promise<AdminRequests> | undefined;
  let progress: Progress | undefined;
  let isBegun = false;
  const form = { fields, format, isOne: command.isOne === true, columns: terminal.columns };
  return {
    given,
    format,
    terminal,
    show: (rows) => terminal.write(formOf(rows, form)),
    showNext: (rows) => {
      terminal.write(formOf(rows, { ...form, isStream: true, isBegun }));
      isBegun = true;
    },
    say: (line) => terminal.tell(`${visibleLines(line)}\n`),
    progress: (what) => {
      if (progress === undefined) closables.push((progress = new Progress(terminal)));
      progress.tell(what);
    },
    confirm: async (what) => {
      const { confirm } = await import("./confirm.ts");
      await confirm(terminal, given, what);
    },
    requests: async () => {
      connected ??= import("./connect.ts").then(async ({ connect }) => {
        const requests = await connect(given);
        closables.push(requests.cluster);
        return requests;
      });
      try {
        return await connected;
      } catch (error) {
        // Who waits for a cluster asks again.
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
  /** Others of the same stream came before. */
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
