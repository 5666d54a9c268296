// Reads a password from a file, from stdin or from a prompt, but never from an argument.

import type { Call } from "../frame/call.ts";
import { usageError } from "../frame/errors.ts";
import type { Terminal } from "../frame/terminal.ts";
import type { Options } from "../frame/verb.ts";
import { readText } from "./input-file.ts";

export const passwordOption = {
  "--password-file": {
    description: "read the password from this file's first line; - for stdin (default: prompt)",
    value: "FILE",
    names: "files",
  },
} as const satisfies Options;

export async function secretIn(file: string, terminal: Terminal): Promise<string> {
  const [line = ""] = (await readText(file, terminal)).split(/\r\n|\r|\n/);
  if (line === "") throw usageError(`the first line of ${file} is empty`);
  return line;
}

export async function passwordFor(
  user: string,
  { args, terminal }: Pick<Call, "args" | "terminal">,
): Promise<string> {
  const file = args.text("--password-file");
  if (file !== undefined) return await secretIn(file, terminal);
  if (!terminal.isInteractive) {
    throw usageError("--password-file is required when not running interactively");
  }
  const typed = await terminal.ask(`Password for ${user}: `, { isSecret: true });
  if (typed === "") throw usageError("the password is empty; nothing was changed");
  const again = await terminal.ask("Confirm password: ", { isSecret: true });
  if (again !== typed) throw usageError("the passwords don't match; nothing was changed");
  return typed;
}
