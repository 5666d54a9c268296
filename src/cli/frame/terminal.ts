// A command's standard streams and environment, and its progress line. Tests substitute their own
// `Terminal`.

import { once } from "node:events";
import { isatty } from "node:tty";
import { ExitCode } from "./exit-codes.ts";

export type Terminal = {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Width of stdout. Infinity if lines aren't wrapped. */
  readonly columns: number;
  /** Whether a person is there to answer prompts. */
  readonly isManned: boolean;
  /** Writes to stdout. */
  write(text: string | Uint8Array): void;
  /** Writes to stderr. */
  tell(text: string): void;
  /** Prompts for one line. Returns "" at the end of input. `isSecret` turns off echo. */
  ask(question: string, options?: { readonly isSecret?: boolean }): Promise<string>;
  /** Reads all of stdin. */
  readAll(): Promise<Uint8Array>;
  /** Streams stdin. */
  input(): AsyncIterable<Uint8Array>;
  /** Whether stdout is a terminal, which interprets control characters. */
  readonly isSeen: boolean;
  /** Resolves when stdout can accept more data. */
  drained(): Promise<void>;
};

export const processTerminal: Terminal = {
  environment: process.env,
  get columns() {
    const given = Number(process.env["COLUMNS"]);
    if (Number.isInteger(given) && given > 0) return given;
    // Some terminals report a width of 0, meaning unknown.
    return (isatty(1) && process.stdout.columns) || Infinity;
  },
  get isManned() {
    return isatty(0) && isatty(2);
  },
  write: (text) => void process.stdout.write(text),
  tell: (text) => void process.stderr.write(text),
  ask: async (question, options) => {
    const { ask } = await import("./asking.ts");
    return await ask(question, options);
  },
  readAll: async () => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of process.stdin) chunks.push(chunk as Uint8Array);
    return Buffer.concat(chunks);
  },
  input: () => process.stdin,
  get isSeen() {
    return isatty(1);
  },
  drained: async () => {
    if (process.stdout.writableNeedDrain) await once(process.stdout, "drain");
  },
};

/** When stdout's reader exits, a read-only command ends and one that makes changes continues. */
export function outliveLostOutput(command: { readonly changes: boolean }): void {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") {
      if (!command.changes) process.exit(ExitCode.DONE);
      return;
    }
    process.stderr.write(`gofka: the output cannot be written: ${error.message}\n`);
    process.once("exit", () => (process.exitCode = ExitCode.FAILED));
  });
  // There is nowhere left to report this error.
  process.stderr.on("error", () => {});
}
