// Runs `gofka start` and returns the exit code. stdout gets only the ready line; hints, errors and
// the log go to stderr.

import { createRequire } from "node:module";
import { isatty } from "node:tty";
import type { BrokerSettings } from "../config/broker-config.ts";
import type { RunningNode } from "../start/start-node.ts";
import { StartRefused } from "../base/start-refused.ts";
import { bootstrapAddress } from "../../protocol/src/base/bootstrap-address.ts";
import { startNode } from "../start/start-node.ts";
import type { WorkerPool } from "../runtime/threads/worker-pool.ts";
import { shrinkHeapAfterStart } from "../runtime/threads/memory-after-start.ts";
import type { Arguments, StartArguments } from "./arguments.ts";
import { usage } from "./arguments.ts";
import { Shutdown } from "./signals.ts";
import type { StartSettings } from "./settings/start-settings.ts";
import { startSettings } from "./settings/start-settings.ts";
import { defaultWorkers } from "./begin.ts";

/** Cap on error lines. A file that isn't a settings file would produce one per line. */
const LINES_MAX = 20;
/** Default of `--bootstrap-server`. */
const DEFAULT_SERVER = "127.0.0.1:9092";
/** Part of the five seconds within which a node promises to exit. */
const STOP_WITHIN_MS = 4_000;

export async function runCommand(parsed: Arguments, ahead?: WorkerPool): Promise<number> {
  switch (parsed.command) {
    case "help":
      process.stdout.write(usage);
      return 0;
    case "version":
      process.stdout.write(`gofka ${version()}\n`);
      return 0;
    case "invalid":
      return reportError([parsed.problem]);
    case "start":
      return await start(parsed, ahead);
  }
}

async function start(args: StartArguments, ahead?: WorkerPool): Promise<number> {
  const found = startSettings(args, process.env);
  if (args.check !== null) return await check(args, found);
  const { resolved } = found;
  if ("problems" in resolved) {
    await ahead?.end();
    return reportError(resolved.problems);
  }
  const { settings: config, warnings } = resolved;
  reportError(warnings.map((line) => `warning: ${line}`));
  const shutdown = new Shutdown(STOP_WITHIN_MS);
  if (!args.untilStdinCloses) return await run(args, config, shutdown, ahead);
  shutdown.withStdin();
  try {
    return await run(args, config, shutdown, ahead);
  } finally {
    // An open stdin would keep the process alive.
    process.stdin.destroy();
  }
}

/** Loads the checks on demand to keep a normal start fast. */
async function check(args: StartArguments, found: StartSettings): Promise<number> {
  const { checkStart } = await import("./check/command.ts");
  const { text, problems } = await checkStart(args, found);
  process.stdout.write(text);
  return problems.length === 0 ? 0 : reportError(problems);
}

async function run(
  args: StartArguments,
  config: BrokerSettings,
  shutdown: Shutdown,
  ahead?: WorkerPool,
): Promise<number> {
  let node: RunningNode;
  const workers = args.workers ?? defaultWorkers();
  try {
    node = await startNode({
      config,
      workers,
      inMemory: false,
      log: { level: args.logLevel },
      ahead,
      cancel: shutdown.beforeReady,
      onFailed: () => shutdown.failed(),
    });
  } catch (error) {
    if (shutdown.beforeReady.aborted) return 0;
    if (error instanceof StartRefused) return reportError(error.message.split("\n"));
    throw error;
  }
  shutdown.ready();
  shrinkHeapAfterStart();
  const address = bootstrapAddress(node.address);
  // `gofka dev` looks for this line once a node of its cluster is ready.
  if (node.consoleUrl !== null) process.stderr.write(`Console: ${node.consoleUrl}\n`);
  process.stdout.write(`Gofka ${version()} ready at ${address}${await quorumOf(node, config)}\n`);
  if (isatty(2)) process.stderr.write(hint(address, config.logDirectory));
  // The cause of a failure has already been logged.
  if ((await shutdown.requested) === "failed") return 1;
  await node.stop(STOP_WITHIN_MS);
  return 0;
}

/** Suffix of the ready line in a cluster: this node's role and the current leader. */
async function quorumOf(node: RunningNode, { nodeId, quorum }: BrokerSettings): Promise<string> {
  if (quorum.listen === null) return "";
  const { leaderId, term, leaderSinceMs, voters } = await node.query("describeQuorum", {});
  const since = new Date(leaderSinceMs).toISOString();
  const leader =
    leaderId < 0 ? "no node leads" : `node ${leaderId} leads in term ${term} since ${since}`;
  const votes = voters.some((voter) => voter.nodeId === nodeId);
  return ` (node ${nodeId} ${votes ? "of" : "with"} ${voters.length} voters; ${leader})`;
}

function reportError(lines: readonly string[]): number {
  for (const line of lines.slice(0, LINES_MAX)) process.stderr.write(`gofka: ${line}\n`);
  if (lines.length > LINES_MAX) {
    process.stderr.write(`gofka: and ${lines.length - LINES_MAX} more errors\n`);
  }
  return 1;
}

/**
 * Suggests commands to try next. A source checkout has no `gofka` binary, so it uses the npm
 * script.
 */
function hint(address: string, directory: string): string {
  const gofka = import.meta.url.endsWith(".ts") ? "npm run -s gofka --" : "npx gofka";
  const at = address === DEFAULT_SERVER ? "" : ` -b ${address}`;
  return `
  Data directory: ${directory}. Press Ctrl-C to stop. Try this in another shell:

    echo hello | ${gofka} produce greetings${at}
    ${gofka} consume greetings${at}

`;
}

function version(): string {
  // Resolve by package name, because the bundled file is in a different directory.
  const manifest = createRequire(import.meta.url)("gofka/package.json") as { version: string };
  return manifest.version;
}
