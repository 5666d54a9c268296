// Commands for single-node worlds: run one seed, run many, or search for the planted bugs.

import { plantedBugs } from "../bugs/single-node.ts";
import type { WorldConfig } from "../worlds/single/config.ts";
import { runSeed, transactionalConfigOf } from "../worlds/single/run.ts";
import type { RunResult } from "../worlds/single/run.ts";
import { bugNamed, numberOf, rerunHint, seedRangeOf } from "./options.ts";
import type { CommandPorts, Flags } from "./options.ts";

const ZOO_SEEDS = 1_000;

/** Returns the exit code. */
export function singleNodeCommand(flags: Flags, ports: CommandPorts): number {
  if (flags.zoo === true) return runZoo(flags, ports);
  if (flags.seed !== undefined) return runOne(numberOf(flags, "seed", 1), flags, ports);
  return runMany(flags, ports);
}

function runOne(seed: number, flags: Flags, ports: CommandPorts): number {
  const startedMs = ports.nowMs();
  const bug = bugNamed(plantedBugs, flags.bug);
  const result = runSeed(seed, {
    ...configFor(flags, seed),
    ...(bug === undefined ? {} : { bug }),
    ...(flags.verbose === true ? { onLine: ports.print } : {}),
  });
  if (result.violation !== undefined) printFailure(result, flags, ports);
  ports.print(`${summary(result)} (${((ports.nowMs() - startedMs) / 1000).toFixed(2)} s)`);
  return result.violation === undefined ? 0 : 1;
}

function runMany(flags: Flags, ports: CommandPorts): number {
  const { nowMs, print } = ports;
  const { from, seeds, minutes } = seedRangeOf(flags);
  const startedMs = nowMs();
  let done = 0;
  let events = 0;
  let broken = 0;
  for (let seed = from; seed < from + seeds && nowMs() - startedMs < minutes * 60_000; seed++) {
    const result = runSeed(seed, configFor(flags, seed));
    done += 1;
    events += result.events;
    if (flags.verbose === true) print(summary(result));
    if (result.violation === undefined) continue;
    broken += 1;
    if (flags["keep-going"] !== true) {
      printFailure(result, flags, ports);
      return 1;
    }
    const { invariant, detail } = result.violation;
    print(`seed ${seed} broke the invariant "${invariant}": ${detail.split("\n")[0]}`);
  }
  const seconds = (nowMs() - startedMs) / 1000;
  const outcome = broken === 0 ? "no broken invariant" : `${broken} broke an invariant`;
  print(`${done} seeds starting at ${from}, ${outcome}; ${events} events, ${seconds.toFixed(1)} s`);
  return broken === 0 ? 0 : 1;
}

function runZoo(flags: Flags, { print }: CommandPorts): number {
  const only = bugNamed(plantedBugs, flags.bug);
  const bugs = only === undefined ? plantedBugs : [only];
  const from = numberOf(flags, "from", 1);
  const seeds = numberOf(flags, "seeds", ZOO_SEEDS);
  let missed = 0;
  for (const bug of bugs) {
    let found: RunResult | undefined;
    for (let seed = from; seed < from + seeds && found === undefined; seed++) {
      const result = runSeed(seed, { ...configFor(flags, seed), bug });
      if (result.violation !== undefined) found = result;
    }
    if (found === undefined) missed += 1;
    const by = found === undefined ? `not within ${seeds} seeds` : `seed ${found.seed}`;
    print(`${bug.name.padEnd(32)} ${by.padEnd(12)} ${found?.violation?.invariant ?? ""}`);
  }
  print(`${bugs.length} planted bugs, ${bugs.length - missed} found`);
  return missed === 0 ? 0 : 1;
}

function configFor(flags: Flags, seed: number): { config?: WorldConfig } {
  return flags.transactions === true ? { config: transactionalConfigOf(seed) } : {};
}

function printFailure(result: RunResult, flags: Flags, { print, command }: CommandPorts): void {
  const { seed, config, violation, lines, hash, events } = result;
  print(lines.join("\n"));
  print(`\nconfig of seed ${seed}: ${JSON.stringify(config, null, 2)}`);
  print(`\nseed ${seed} broke the invariant "${violation?.invariant}"`);
  print(`  ${violation?.detail}`);
  print(`  at ${violation?.atMs.toFixed(3)} ms, event ${events}, trace hash ${hash}`);
  print(rerunHint(command, flags, seed));
}

function summary(result: RunResult): string {
  const { seed, hash, events, virtualMs, records, answers, faults, transactions } = result;
  const faultCounts = [...faults].map(([name, count]) => `${name} ${count}`).join(", ");
  const time = (virtualMs / 1000).toFixed(1);
  const work = `${records} records, ${answers} responses`;
  const outcomes = transactions === "" ? "" : `; transactions: ${transactions}`;
  return `seed ${seed}: ${hash}, ${events} events in ${time} virtual s, ${work}${outcomes}; ${faultCounts || "no faults"}`;
}
