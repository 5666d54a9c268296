// Where a command writes to and asks. The real one is the process's; tests have their own.

import { once } from "node:events";
import { isatty } from "node:tty";
import { ExitCode } from "./exit-codes.ts";

export type Terminal = {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** How wide a line of stdout may be; Infinity: nobody wraps it. */
  readonly columns: number;
  /** Somebody sits there who can be asked. */
  readonly isManned: boolean;
  /** stdout: the answer. */
  write(text: string | Uint8Array): void;
  /** stderr: all else. */
  tell(text: string): void;
  /** One line of stdin, empty when there is none any more. `isSecret`: it is not shown. */
  ask(question: string, options?: { readonly isSecret?: boolean }): Promise<string>;
  /** All of stdin. */
  readAll(): Promise<Uint8Array>;
  /** stdin as it comes. */
  input(): AsyncIterable<Uint8Array>;
  /** stdout is a screen, which obeys control characters. */
  readonly isSeen: boolean;
  /** Resolves when stdout takes more. */
  drained(): Promise<void>;
};

export const processTerminal: Terminal = {
  environment: process.env,
  get columns() {
    const given = Number(process.env["COLUMNS"]);
    if (Number.isInteger(given) && given > 0) return given;
    // Some terminals have 0, and mean that they do not know.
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

/** A reader that has had enough ends a command that only reads. What changes something goes on. */
export function outliveLostOutput(command: { readonly changes: boolean }): void {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE") {
      if (!command.changes) process.exit(ExitCode.DONE);
      return;
    }
    process.stderr.write(`gofka: the output cannot be written: ${error.message}\n`);
    process.once("exit", () => (process.exitCode = ExitCode.FAILED));
  });
  // There is nobody left to tell.
  process.stderr.on("error", () => {});
}
