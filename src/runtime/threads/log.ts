// The real Log port: pino, with one structured line per event. Logs go to stderr, since stdout is
// reserved for the ready line. Each thread writes synchronously, because a dying thread's last
// lines matter most.
//
// Runs on: worker thread, main thread.

import { isatty } from "node:tty";
import type { Logger, LogLevel } from "../ports.ts";

const STDERR = 2;
const UNWRITTEN_CHARACTERS_MAX = 1024 * 1024;
/** Retries on a full pipe, 100 ms each. */
const WAITS_MAX = 3;

export type LogOptions = {
  readonly level: LogLevel | "silent";
  /** Write colored text instead of JSON. Default: true if stderr is a terminal. */
  readonly pretty?: boolean;
};

/** `bindings`, such as the node ID or worker index, are added to every line. */
export async function createLog(
  options: LogOptions,
  bindings: Readonly<Record<string, unknown>> = {},
): Promise<Logger> {
  if (options.level === "silent") return { write: () => {} };
  // Only the default export is the same in bundled and unbundled builds.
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

/** The stream is synchronous, so no line is lost when a thread or the process exits. */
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
 * Ignores write errors, such as a full disk or a closed pipe. Unwritten lines are buffered up to a
 * limit and sent with the next successful write.
 */
async function openStderr() {
  const { default: pino } = await import("pino");
  let waits = WAITS_MAX;
  const stream = pino.destination({
    dest: STDERR,
    sync: true,
    maxLength: UNWRITTEN_CHARACTERS_MAX,
    // Retrying blocks the thread, so give up on a reader that isn't reading.
    retryEAGAIN: () => waits-- > 0,
  });
  stream.on("write", (bytes) => {
    if (Number(bytes) > 0) waits = WAITS_MAX;
  });
  stream.on("error", () => {});
  return stream;
}
