// Interactive prompts. Loaded on demand, because most commands never ask anything.

import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { CommandError, usageError } from "./errors.ts";
import type { Args } from "./given.ts";
import type { Terminal } from "./terminal.ts";
import { visibleLines } from "./text.ts";

/** Reads one line from the terminal. Returns "" on Ctrl-D; Ctrl-C ends the process as usual. */
export function ask(question: string, { isSecret = false } = {}): Promise<string> {
  const silence = new Writable({ write: (_chunk, _encoding, done) => done() });
  const output = isSecret ? silence : process.stderr;
  // Turn off echo before printing the question, so a fast typist's password is never shown.
  const lines = createInterface({ input: process.stdin, output, terminal: true, prompt: "" });
  process.stderr.write(question);
  return new Promise((resolve) => {
    const end = (line: string): void => {
      lines.removeAllListeners("close");
      lines.close();
      if (isSecret) process.stderr.write("\n");
      resolve(line);
    };
    lines.once("line", end);
    lines.once("close", () => end(""));
    lines.once("SIGINT", () => {
      lines.close();
      process.stderr.write("\n");
      process.kill(process.pid, "SIGINT");
    });
  });
}

/** Asks before an irreversible action. Throws unless the user agrees or passed `--yes`. */
export async function confirm(terminal: Terminal, args: Args, what: string): Promise<void> {
  if (args.has("--yes")) return;
  terminal.writeError(`${visibleLines(what)}\n`);
  if (!terminal.isInteractive) {
    throw usageError("--yes is required when not running interactively; nothing was changed");
  }
  const said = await terminal.ask("Continue? [y/N] ");
  if (!/^y(?:es)?$/i.test(said.trim())) throw new CommandError("canceled; nothing was changed");
}
