// Finds a command in the table in nouns.ts, runs it and returns its exit code.

import { isStartRefused } from "../../base/start-refused.ts";
import { nearestName } from "../../../protocol/src/base/nearest-name.ts";
import { startupFinished } from "../../runtime/threads/compile-cache.ts";
import type { Noun } from "../nouns.ts";
import { nouns, others, singles, withVerbJoined } from "../nouns.ts";
import { wantsHelp } from "../options.ts";
import type { Closable } from "./call.ts";
import { makeCall } from "./call.ts";
import { CommandError, ExitCode, explainError, usageError } from "./errors.ts";
import type { Args } from "./given.ts";
import { parseCommandArgs } from "./given.ts";
import type { Terminal } from "./terminal.ts";
import { outliveLostOutput, processTerminal } from "./terminal.ts";
import type { Verb } from "./verb.ts";
import { visibleLines } from "./text.ts";

export async function runTyped(
  words: readonly string[],
  terminal: Terminal = processTerminal,
): Promise<number> {
  const running = { changes: false };
  if (terminal === processTerminal) outliveLostOutput(running);
  try {
    if (words[0] === "__complete") {
      const { candidatesFor } = await import("./complete.ts");
      const found = await candidatesFor(words.slice(1), terminal);
      terminal.write(found.map((each) => `${each}\n`).join(""));
      return ExitCode.OK;
    }
    const found = await find(withVerbJoined(words));
    if (found === "help") {
      const { helpFor } = await import("./help.ts");
      terminal.write(await helpFor(withVerbJoined(words)));
      return ExitCode.OK;
    }
    running.changes = found.command.changes === true;
    return await run(found, terminal);
  } catch (error) {
    const failure = await commandErrorOf(error);
    terminal.writeError(`gofka: ${visibleLines(failure.message)}\n`);
    return failure.exitCode;
  }
}

type ResolvedCommand = {
  readonly called: string;
  readonly command: Verb;
  readonly typed: readonly string[];
};

function asksForHelp(word: string | undefined): boolean {
  return word === "--help" || word === "-h" || word === "help";
}

async function find(words: readonly string[]): Promise<ResolvedCommand | "help"> {
  const [first = "help", second, ...rest] = words;
  if (asksForHelp(first)) return "help";
  // Everything after `--` is a positional argument.
  const options = words.slice(0, words.includes("--") ? words.indexOf("--") : words.length);
  const isHelp = wantsHelp(options);
  const single = Object.hasOwn(singles, first) ? singles[first] : undefined;
  if (single !== undefined) {
    if (isHelp) return "help";
    const { command } = await single.load();
    return { called: `gofka ${first}`, command, typed: words.slice(1) };
  }
  const noun = Object.hasOwn(nouns, first) ? nouns[first] : undefined;
  if (noun === undefined) throw unknownFirst(first);
  if (isHelp || second === undefined || asksForHelp(second)) return "help";
  const load = Object.hasOwn(noun.verbs, second) ? noun.verbs[second] : undefined;
  if (load === undefined) throw unknownVerb(first, noun, second);
  const { command } = await load();
  return { called: `gofka ${first} ${second}`, command, typed: rest };
}

function unknownFirst(first: string): CommandError {
  const known = [...Object.keys(nouns), ...Object.keys(singles), ...Object.keys(others)];
  const nearest = nearestName(first, known);
  const hint =
    nearest === undefined
      ? "run 'gofka --help' for a list of commands"
      : `did you mean gofka ${nearest}?`;
  return usageError(`unknown command "${first}"; ${hint}`);
}

function unknownVerb(first: string, { verbs, own }: Noun, second: string): CommandError {
  const known = [...Object.keys(verbs), ...(own?.verbs ?? [])];
  const nearest = nearestName(second, known);
  const hint =
    nearest === undefined
      ? `gofka ${first} supports ${known.join(", ")}`
      : `did you mean gofka ${first} ${nearest}?`;
  return usageError(`unknown command "gofka ${first} ${second}"; ${hint}`);
}

async function run(
  { called, command, typed }: ResolvedCommand,
  terminal: Terminal,
): Promise<number> {
  const args = parseCommandArgs(called, command, typed, terminal.environment);
  await checkWritable(command, args);
  const closables: Closable[] = [];
  try {
    return (await command.run(makeCall(command, args, terminal, closables))) ?? ExitCode.OK;
  } finally {
    for (const closable of closables.toReversed()) closable.close();
    // Save the code that V8 has compiled, so the next command starts faster.
    startupFinished.publish(undefined);
  }
}

async function checkWritable({ isLocal, changes, writesWith }: Verb, args: Args): Promise<void> {
  const writes = writesWith === undefined ? changes === true : args.has(writesWith);
  if (!writes || isLocal === true || args.has("--dry-run")) return;
  const { chosenProfile } = await import("../profiles/choice.ts");
  const profile = chosenProfile(args);
  if (profile?.isReadOnly !== true) return;
  throw usageError(`profile "${profile.name}" is read-only; nothing was changed`);
}

async function commandErrorOf(error: unknown): Promise<CommandError> {
  if (error instanceof CommandError) return error;
  if (isStartRefused(error)) return new CommandError(error.message);
  const { ClientError } = await import("../../../clients/node/src/client-error.ts");
  if (!(error instanceof ClientError)) throw error;
  return explainError(error);
}
