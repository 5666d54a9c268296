#!/usr/bin/env node
// The command `gofka`. What it runs is loaded only once it is clear that this Node can.

import module from "node:module";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { whyTooOld } from "./base/node-version.ts";

const problem = whyTooOld(process.versions.node);
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exitCode = 1;
} else {
  keepCompiledCode();
  const words = process.argv.slice(2);
  if (words[0] === "wire") {
    // Apart, because a node and the codec's declarations have no use for each other's loading time.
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

/** On this machine, with processes; all else that is done with clusters asks them over the network. */
function isForOwnCluster(verb: string | undefined): boolean {
  return /^(?:start|stop|kill|pause|resume|replicate|status)$/.test(verb ?? "");
}

/** The node itself and its version. What was typed without `start` gets a hint there. */
function isForNode([first = "--help"]: readonly string[]): boolean {
  if (first === "--help" || first === "-h") return false;
  return /^(?:start|version)$|^-|\.properties$/.test(first);
}

/**
 * A full disk behind what is printed, or a reader that has gone, ends neither a node nor what else a command
 * does. Where the output is all that was asked for, the exit code tells that it is missing.
 */
function outliveOutput({ isAllThereIs }: { isAllThereIs: boolean }): void {
  const missed = (): void => {
    if (isAllThereIs) process.once("exit", () => (process.exitCode ||= 1));
  };
  for (const stream of [process.stdout, process.stderr]) stream.on("error", missed);
}

/**
 * Node keeps what it has compiled for the next start, which saves that a quarter of its time. In the
 * user's own folder: in one that all may write to, others could put code there. Where it cannot be
 * written nothing is kept; NODE_COMPILE_CACHE and NODE_DISABLE_COMPILE_CACHE have the last word.
 */
function keepCompiledCode(): void {
  if (process.env["NODE_COMPILE_CACHE"] !== undefined) return;
  const caches = process.env["XDG_CACHE_HOME"] || cachesAtHome();
  // HOME may be empty: the folder that the process was started in is not for that.
  if (caches !== undefined && isAbsolute(caches))
    module.enableCompileCache?.(join(caches, "gofka"));
}

/** Undefined for a user without a home: services and containers have ids that the system does not know. */
function cachesAtHome(): string | undefined {
  try {
    return join(homedir(), ".cache");
  } catch {
    return undefined;
  }
}
