// Commands as people type them, run in this process, so that a test can ask a node that it has started.

import assert from "node:assert/strict";
import { runTyped } from "../../../src/cli/frame/run.ts";
import type { Terminal } from "../../../src/cli/frame/terminal.ts";

export type TerminalSetup = {
  /** Of the environment. */
  readonly set?: Readonly<Record<string, string>>;
  /** What is typed when the command asks; without it nobody sits there. */
  readonly says?: readonly string[];
  readonly columns?: number;
  /** What a pipe would bring. */
  readonly stdin?: string;
};

export type CommandResult = { readonly code: number; readonly out: string; readonly err: string };

/** A terminal that remembers what was written to it. */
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

/** Runs a line as a shell would cut it: at spaces, but not within quotes. */
export async function gofka(line: string, setup: TerminalSetup = {}): Promise<CommandResult> {
  const words = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, bare]) => quoted ?? bare!);
  const { terminal, written } = testTerminal(setup);
  const code = await runTyped(words, terminal);
  return { code, ...written() };
}

/** The same against one node. */
export function gofkaAt(bootstrapServers: string) {
  return async (line: string, setup: TerminalSetup = {}): Promise<CommandResult> =>
    await gofka(line, {
      ...setup,
      set: { GOFKA_BOOTSTRAP_SERVER: bootstrapServers, ...setup.set },
    });
}

/** What it gives as JSON; fails when the command does. */
export async function rowsOf(
  run: ReturnType<typeof gofkaAt>,
  line: string,
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const { code, out, err } = await run(`${line} --format json`);
  assert.equal(code, 0, err);
  return [JSON.parse(out)].flat() as readonly Readonly<Record<string, unknown>>[];
}
