#!/usr/bin/env node
// The simulator's entry point: `gofka-sim` in the package, `npm run sim` in the repository. This is the only
// file of the simulator that touches the real process, clock and file system.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { performance } from "node:perf_hooks";
import { parseArgs } from "node:util";
import { clusterCommand } from "./cli/cluster.ts";
import { flagDefinitions, helpText, UsageError } from "./cli/options.ts";
import type { CommandPorts, Flags } from "./cli/options.ts";
import { singleNodeCommand } from "./cli/single-node.ts";

// The package ships this file as a JavaScript bundle.
const command = import.meta.url.endsWith(".ts") ? "npm run sim --" : "gofka-sim";

const ports: CommandPorts = {
  command,
  // Bound now, because `performance.now` throws while a world runs.
  nowMs: performance.now.bind(performance),
  cpuMs: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  print: (line) => console.log(line),
  read: (path) => (existsSync(path) ? readFileSync(path, "utf8") : undefined),
  write: (path, text) => writeFileSync(path, text),
};

/** Checks the arguments here, because the errors of `parseArgs` can span several lines. */
function parseFlags(): Flags {
  const options = flagDefinitions;
  const usageError = (problem: string) => new UsageError(`${problem}; see "${command} --help"`);
  for (const token of parseArgs({ options, strict: false, tokens: true }).tokens) {
    if (token.kind === "positional") throw usageError(`unexpected argument "${token.value}"`);
    if (token.kind !== "option") continue;
    const { name, rawName, value, inlineValue } = token;
    if (!Object.hasOwn(options, name)) throw usageError(`unknown flag ${rawName}`);
    if (options[name as keyof Flags].type === "boolean") {
      if (value !== undefined) throw usageError(`${rawName} doesn't take a value`);
    } else if (value === undefined || (inlineValue !== true && value.startsWith("-"))) {
      throw usageError(`${rawName} needs a value`);
    }
  }
  return parseArgs({ options }).values;
}

function run(): number {
  const flags = parseFlags();
  if (flags.help === true) {
    ports.print(helpText(command));
    return 0;
  }
  return flags.cluster === true ? clusterCommand(flags, ports) : singleNodeCommand(flags, ports);
}

try {
  process.exitCode = run();
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`error: ${error.message}`);
  process.exitCode = 2;
}
