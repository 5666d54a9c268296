// The real Log port: pino, one structured line per event, always to stderr because stdout is for the
// ready line alone. Every thread writes for itself and at once: what a dying thread has to say is
// what one needs most, and nothing may wait for another thread to print it.
//
// Runs on: worker thread, main thread.

import { isatty } from "node:tty";
import type { Logger, LogLevel } from "../ports.ts";

const STDERR = 2;
const UNWRITTEN_CHARACTERS_MAX = 1024 * 1024;
/** Of 100 ms each, for a pipe that is full. */
const WAITS_MAX = 3;

export type LogOptions = {
  readonly level: LogLevel | "silent";
  /** Coloured lines for people instead of JSON; left out: when stderr is a terminal. */
  readonly pretty?: boolean;
};

/** `bindings` are part of every line: which worker, which node. */
export async function createLog(
  options: LogOptions,
  bindings: Readonly<Record<string, unknown>> = {},
): Promise<Logger> {
  if (options.level === "silent") return { write: () => {} };
  // By default, which alone is the same whether it has been bundled or not.
  const { default: pino } = await import("pino");
  const settings = {
    level: options.level,
    base: bindings,
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
  };
  const logger = pino(settings, await openStream(options.pretty ?? isatty(STDERR)));
  return { write: (level, event, fields) => logger[level](fields, event) };
}

/** Synchronous: no line is lost at the end of a thread or process. */
async function openStream(pretty: boolean): Promise<{ write(line: string): unknown }> {
  const stderr = await openStderr();
  if (!pretty) return stderr;
  const { default: pinoPretty } = await import("pino-pretty");
  const format = pinoPretty.prettyFactory({
    colorize: isatty(STDERR),
    translateTime: "SYS:HH:MM:ss.l",
    singleLine: true,
  });
  return { write: (line) => stderr.write(format(line)) };
}

/**
 * A log that cannot be written (its disk is full, its reader or terminal has gone) is no reason to end. Lines
 * wait for the next one that can be written; beyond a bound they are lost.
 */
async function openStderr() {
  const { default: pino } = await import("pino");
  let waits = WAITS_MAX;
  const stream = pino.destination({
    dest: STDERR,
    sync: true,
    maxLength: UNWRITTEN_CHARACTERS_MAX,
    // The thread stands still while it waits, so it does not wait for a reader that reads nothing.
    retryEAGAIN: () => waits-- > 0,
  });
  stream.on("write", (bytes) => {
    if (Number(bytes) > 0) waits = WAITS_MAX;
  });
  stream.on("error", () => {});
  return stream;
}
