// Computes tab completions for `gofka __complete`, which the shell scripts call.

import type { OptionKinds } from "../options.ts";
import { logLevels } from "../options.ts";
import type { Noun } from "../nouns.ts";
import { nouns, others, singles, withVerbJoined } from "../nouns.ts";
import type { Closable } from "./call.ts";
import { makeCall } from "./call.ts";
import { optionsOf, parseCommandArgs, shortNames } from "./given.ts";
import type { Terminal } from "./terminal.ts";
import type { CompletionSource, OptionSpec, Verb } from "./verb.ts";

/** Makes the shell complete file names itself. */
export const FILES = ":files";

/** Names that are safe to insert unquoted. Any client can create a group called `$(reboot)`. */
const harmless = /^[\p{L}\p{N}_.,@%+/=:-]+$/u;
const TIMEOUT_SECONDS = "2";

/** `words` is the command line up to the cursor; the last word is the one being completed. */
export async function candidatesFor(
  words: readonly string[],
  terminal: Terminal,
): Promise<readonly string[]> {
  const typed = words.at(-1) ?? "";
  const offered = await offeredAt(withVerbJoined(words.slice(0, -1)), typed, terminal);
  if (offered[0] === FILES) return offered;
  return offered.filter((each) => each.startsWith(typed) && harmless.test(each));
}

async function offeredAt(
  before: readonly string[],
  typed: string,
  terminal: Terminal,
): Promise<readonly string[]> {
  const [first, second] = before;
  if (first === undefined) return [nouns, singles, others].flatMap((table) => Object.keys(table));
  const single = Object.hasOwn(singles, first) ? singles[first] : undefined;
  if (single !== undefined) {
    return await offeredBy((await single.load()).command, before.slice(1), typed, terminal);
  }
  if (first === "start") {
    const { startOptions } = await import("../arguments.ts");
    const command = { ...standaloneCommand(startOptions), names: "files" } as const;
    return await offeredBy(command, before.slice(1), typed, terminal);
  }
  if (first === "secure") {
    const { secureOptions } = await import("../secure/arguments.ts");
    return await offeredBy(standaloneCommand(secureOptions), before.slice(1), typed, terminal);
  }
  const noun: Noun | undefined = Object.hasOwn(nouns, first) ? nouns[first] : undefined;
  if (noun === undefined) return [];
  if (second === undefined) return [...Object.keys(noun.verbs), ...(noun.own?.verbs ?? [])];
  if (noun.own?.verbs.includes(second) === true) {
    const { clusterOptionsOf } = await import("../cluster/arguments.ts");
    const command = standaloneCommand(clusterOptionsOf(second));
    return await offeredBy(command, before.slice(2), typed, terminal);
  }
  const load = Object.hasOwn(noun.verbs, second) ? noun.verbs[second] : undefined;
  if (load === undefined) return [];
  const offered = await offeredBy((await load()).command, before.slice(2), typed, terminal);
  const longer = Object.keys(noun.verbs).filter((name) => name.startsWith(`${second} `));
  return before.length > 2 ? offered : [...offered, ...longer.map((name) => name.split(" ")[1]!)];
}

/** Describes a command that has its own parser as a `Verb`, so it can be completed like one. */
function standaloneCommand(kinds: OptionKinds): Verb {
  const options = Object.entries(kinds).map(([name, kind]): [string, OptionSpec] => [
    name,
    {
      description: "",
      ...(kind === "value" && { value: "VALUE" }),
      ...(name === "--log-level" && { among: logLevels }),
      ...(name.endsWith("dir") && { names: "files" }),
    },
  ]);
  return {
    description: "",
    isLocal: true,
    options: Object.fromEntries(options),
    run: async () => {},
  };
}

async function offeredBy(
  command: Verb,
  before: readonly string[],
  typed: string,
  terminal: Terminal,
): Promise<readonly string[]> {
  const options: Readonly<Record<string, OptionSpec>> = optionsOf(command);
  const [, name, value] = /^(--[^=]+)=(.*)$/s.exec(typed) ?? [];
  if (name !== undefined && value !== undefined && options[name]?.value !== undefined) {
    const offered = await offeredBy(command, [...before, name], value, terminal);
    return offered[0] === FILES ? offered : offered.map((each) => `${name}=${each}`);
  }
  const last = before.at(-1) ?? "";
  const spec = options[shortNames[last] ?? last];
  if (spec?.value !== undefined) {
    return spec.among ?? (await namesOf(spec.names, before.slice(0, -1), terminal));
  }
  if (typed.startsWith("-")) return [...Object.keys(options), "--help"];
  return await namesOf(command.names, before, terminal);
}

async function namesOf(
  names: CompletionSource | undefined,
  before: readonly string[],
  terminal: Terminal,
): Promise<readonly string[]> {
  if (names === undefined) return [];
  if (names === "files") return [FILES];
  const closables: Closable[] = [];
  try {
    if (names === "profiles") {
      const { ProfileFolder } = await import("../profiles/profile-folder.ts");
      return new ProfileFolder(terminal.environment).names();
    }
    const args = parseCommandArgs("gofka", asking, connectionWords(before), terminal.environment);
    const requests = await makeCall(asking, args, terminal, closables).requests();
    if (names === "topics") {
      const { topics } = await requests.metadata(null);
      const own = topics.filter(({ isInternal }) => !isInternal);
      return own.flatMap(({ name }) => name ?? []).sort();
    }
    const { listGroups } = await import("../../../clients/node/src/admin/groups.ts");
    return (await listGroups(requests)).groups.map(({ groupId }) => groupId);
  } catch {
    // An error message would garble the line that is being typed.
    return [];
  } finally {
    for (const closable of closables) closable.close();
  }
}

const asking: Verb = { description: "", run: async () => {} };

/** Picks out the connection options that have been typed so far. */
function connectionWords(before: readonly string[]): readonly string[] {
  const names = ["--bootstrap-server", "-b", "--command-config", "--profile"];
  const found = before.flatMap((word, at) => {
    if (names.includes(word)) return before.slice(at, at + 2);
    return names.some((name) => word.startsWith(`${name}=`)) ? [word] : [];
  });
  return [...found, "--timeout", TIMEOUT_SECONDS];
}
