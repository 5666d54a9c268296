// Runs commands in the test's own process, with a fake terminal.

import assert from "node:assert/strict";
import { runTyped } from "../../../src/cli/frame/run.ts";
import type { Terminal } from "../../../src/cli/frame/terminal.ts";

export type TerminalSetup = {
  /** Environment variables. */
  readonly set?: Readonly<Record<string, string>>;
  /** Answers to prompts. Without them, the terminal isn't interactive. */
  readonly says?: readonly string[];
  readonly columns?: number;
  /** Piped input. */
  readonly stdin?: string;
};

export type CommandResult = { readonly code: number; readonly out: string; readonly err: string };

/** A terminal that records its output. */
export function testTerminal({
  set = {},
  says,
  columns = Infinity,
  stdin = "",
}: TerminalSetup = {}) {
  const answers = [...(says ?? [])];
  let out = "";
  let err = "";
  const decoder = new TextDecoder();
  const terminal: Terminal = {
    environment: set,
    columns,
    isInteractive: says !== undefined,
    write: (text) => void (out += typeof text === "string" ? text : decoder.decode(text)),
    writeError: (text) => void (err += text),
    ask: async (question) => {
      err += question;
      return answers.shift() ?? "";
    },
    readAll: async () => new TextEncoder().encode(stdin),
    input: () => ReadableStream.from([new TextEncoder().encode(stdin)]),
    isStdoutTty: false,
    drained: async () => {},
  };
  return { terminal, written: () => ({ out, err }) };
}

/** Runs a command line, splitting it at spaces except inside single quotes. */
export async function gofka(line: string, setup: TerminalSetup = {}): Promise<CommandResult> {
  const words = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, bare]) => quoted ?? bare!);
  const { terminal, written } = testTerminal(setup);
  const code = await runTyped(words, terminal);
  return { code, ...written() };
}

/** Returns a runner for the given cluster. */
export function gofkaAt(bootstrapServers: string) {
  return async (line: string, setup: TerminalSetup = {}): Promise<CommandResult> =>
    await gofka(line, {
      ...setup,
      set: { GOFKA_BOOTSTRAP_SERVER: bootstrapServers, ...setup.set },
    });
}

/** Runs a command with `--format json` and returns its rows. Fails if the command does. */
export async function rowsOf(
  run: ReturnType<typeof gofkaAt>,
  line: string,
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const { code, out, err } = await run(`${line} --format json`);
  assert.equal(code, 0, err);
  return [JSON.parse(out)].flat() as readonly Readonly<Record<string, unknown>>[];
}
