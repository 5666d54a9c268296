// A command's standard streams and environment, and its progress line. Tests substitute their own
// `Terminal`.

import { once } from "node:events";
import { isatty } from "node:tty";
import { clearInterval, monotonicMs, setInterval } from "../../../protocol/src/base/timers.ts";
import { ExitCode } from "./errors.ts";
import { visible } from "./text.ts";

export type Terminal = {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Width of stdout. Infinity if lines aren't wrapped. */
  readonly columns: number;
  /** Whether a person is there to answer prompts. */
  readonly isInteractive: boolean;
  /** Writes to stdout. */
  write(text: string | Uint8Array): void;
  /** Writes to stderr. */
  writeError(text: string): void;
  /** Prompts for one line. Returns "" at the end of input. `isSecret` turns off echo. */
  ask(question: string, options?: { readonly isSecret?: boolean }): Promise<string>;
  /** Reads all of stdin. */
  readAll(): Promise<Uint8Array>;
  /** Streams stdin. */
  input(): AsyncIterable<Uint8Array>;
  /** Whether stdout is a terminal, which interprets control characters. */
  readonly isStdoutTty: boolean;
  /** Resolves when stdout can accept more data. */
  drained(): Promise<void>;
};

export const processTerminal: Terminal = {
  environment: process.env,
  get columns() {
    const columns = Number(process.env["COLUMNS"]);
    if (Number.isInteger(columns) && columns > 0) return columns;
    // Some terminals report a width of 0, meaning unknown.
    return (isatty(1) && process.stdout.columns) || Infinity;
  },
  get isInteractive() {
    return isatty(0) && isatty(2);
  },
  write: (text) => void process.stdout.write(text),
  writeError: (text) => void process.stderr.write(text),
  ask: async (question, options) => {
    const { ask } = await import("./prompt.ts");
    return await ask(question, options);
  },
  readAll: async () => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of process.stdin) chunks.push(chunk as Uint8Array);
    return Buffer.concat(chunks);
  },
  input: () => process.stdin,
  get isStdoutTty() {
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
      if (!command.changes) process.exit(ExitCode.OK);
      return;
    }
    process.stderr.write(`gofka: cannot write output: ${error.message}\n`);
    process.once("exit", () => (process.exitCode = ExitCode.FAILED));
  });
  // There is nowhere left to report this error.
  process.stderr.on("error", () => {});
}

const FIRST_MS = 1_000;
const REDRAW_MS = 200;
const LINE_EVERY_MS = 10_000;
/** A line that wraps can't be erased. */
const COLUMNS_MAX = 80;

/**
 * Shows progress once a command has run for a second: as one self-erasing line on a terminal, and
 * as a new line every 10 seconds elsewhere.
 */
export class Progress {
  private readonly terminal: Terminal;
  private readonly beganMs = monotonicMs();
  private readonly timer: NodeJS.Timeout;
  private what = "";
  private isDrawn = false;
  private reportedMs = -Infinity;

  constructor(terminal: Terminal) {
    this.terminal = terminal;
    this.timer = setInterval(() => this.draw(), REDRAW_MS).unref();
  }

  update(what: string): void {
    this.what = visible(what);
  }

  close(): void {
    clearInterval(this.timer);
    if (this.isDrawn) this.terminal.writeError("\r\u001b[K");
  }

  private draw(): void {
    const nowMs = monotonicMs();
    if (nowMs - this.beganMs < FIRST_MS) return;
    const { isInteractive, columns } = this.terminal;
    if (isInteractive) {
      const line = this.what.slice(0, Math.min(columns, COLUMNS_MAX) - 1);
      this.terminal.writeError(`\r\u001b[K${line}`);
      this.isDrawn = true;
    } else if (nowMs - this.reportedMs >= LINE_EVERY_MS) {
      this.terminal.writeError(`${this.what}\n`);
      this.reportedMs = nowMs;
    }
  }
}
