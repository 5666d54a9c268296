#!/usr/bin/env node
// The `gofka` command. Checks the Node.js version before it loads anything else.

import module from "node:module";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { nodeVersionProblem } from "./base/node-version.ts";

const problem = nodeVersionProblem(process.versions.node);
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 1;
} else {
  keepCompiledCode();
  const words = process.argv.slice(2);
  if (words[0] === "wire") {
    // Each command is imported on demand, so that none pays for another's load time.
    const { runWire } = await import("./cli/wire/command.ts");
    process.exitCode = await runWire(words.slice(1));
  } else if (words[0] === "cluster" && isForOwnCluster(words[1])) {
    const { runCluster } = await import("./cli/cluster/command.ts");
    outliveOutput({ isAllThereIs: true });
    process.exitCode = await runCluster(words.slice(1));
  } else if (words[0] === "secure") {
    const { runSecure } = await import("./cli/secure/command.ts");
    outliveOutput({ isAllThereIs: true });
    process.exitCode = await runSecure(words.slice(1));
  } else if (words[0] === "compat") {
    const { runCompat } = await import("./cli/compat/command.ts");
    process.exitCode = await runCompat(words.slice(1));
  } else if (isForNode(words)) {
    const { begin } = await import("./cli/begin.ts");
    const { parsed, ahead } = await begin(words);
    outliveOutput({ isAllThereIs: parsed.command !== "start" || parsed.check !== null });
    const { runCommand } = await import("./cli/command.ts");
    process.exitCode = await runCommand(parsed, ahead);
  } else {
    const { runTyped } = await import("./cli/frame/run.ts");
    process.exitCode = await runTyped(words);
  }
}

/** These verbs manage local processes. The other cluster verbs work over the network. */
function isForOwnCluster(verb: string | undefined): boolean {
  return /^(?:start|stop|kill|pause|resume|replicate|status)$/.test(verb ?? "");
}

/** Matches `start` and `version`. Node options without `start` also match, and get a hint there. */
function isForNode([first = "--help"]: readonly string[]): boolean {
  if (first === "--help" || first === "-h") return false;
  return /^(?:start|version)$|^-|\.properties$/.test(first);
}

/**
 * Keeps a full disk or a closed pipe on stdout or stderr from ending the process. If the output is
 * the command's only result, the exit code becomes 1.
 */
function outliveOutput({ isAllThereIs }: { isAllThereIs: boolean }): void {
  const missed = (): void => {
    if (isAllThereIs) process.once("exit", () => (process.exitCode ||= 1));
  };
  for (const stream of [process.stdout, process.stderr]) stream.on("error", missed);
}

/**
 * Enables Node's compile cache, which cuts startup time by a quarter. It goes in the user's own
 * cache directory, because other users could plant code in a shared one. NODE_COMPILE_CACHE and
 * NODE_DISABLE_COMPILE_CACHE take precedence.
 */
function keepCompiledCode(): void {
  if (process.env["NODE_COMPILE_CACHE"] !== undefined) return;
  const caches = process.env["XDG_CACHE_HOME"] || cachesAtHome();
  // An empty HOME gives a relative path, which would put the cache in the working directory.
  if (caches !== undefined && isAbsolute(caches))
    module.enableCompileCache?.(join(caches, "gofka"));
}

/**
 * Returns undefined if the user has no home directory, as is common for services and containers.
 */
function cachesAtHome(): string | undefined {
  try {
    return join(homedir(), ".cache");
  } catch {
    return undefined;
  }
}
