// Commands for cluster worlds: run one seed or many, search for the planted bugs, replay a scenario, or run
// one cluster for days.

import { runForHours } from "../worlds/cluster/days.ts";
import type { ClusterResult } from "../worlds/cluster/run.ts";
import {
  drawDisksCluster,
  drawStreamsCluster,
  drawTransactionalCluster,
} from "../worlds/cluster/plan.ts";
import type { ClusterPlan } from "../worlds/cluster/plan.ts";
import { planOf, runCluster, runPlan } from "../worlds/cluster/run.ts";
import { clusterBugs } from "../bugs/cluster.ts";
import type { ClusterBug } from "../bugs/planted-bug.ts";
import { diskBugs } from "../bugs/disks.ts";
import { streamsBugs } from "../bugs/streams.ts";
import { readScenario, scenarioText, shrinkPlan } from "../worlds/cluster/scenario.ts";
import { bugNamed, numberOf, rerunHint, seedRangeOf, UsageError } from "./options.ts";
import type { CommandPorts, Flags } from "./options.ts";

const SAVE_EVERY_MS = 10_000;

const allBugs: readonly ClusterBug[] = [...clusterBugs, ...streamsBugs];

/** Progress of a run of many seeds. `--resume` saves it, continues at `next`, and adds to its counts. */
type Tally = {
  first: number;
  next: number;
  seeds: number;
  events: number;
  faults: number;
  changes: number;
  records: number;
  commits: number;
  seconds: number;
  cpuSeconds: number;
  readonly broken: number[];
};

/** Returns the exit code. */
export function clusterCommand(flags: Flags, ports: CommandPorts): number {
  if (flags.scenario !== undefined) return replay(flags.scenario, flags, ports);
  if (flags.days !== undefined) return runDays(numberOf(flags, "days", 1), ports);
  if (flags.zoo === true) return runZoo(flags, ports);
  if (flags.seed !== undefined) return runOne(numberOf(flags, "seed", 1), flags, ports);
  return runMany(flags, ports);
}

function chosenPlan(flags: Flags, seed: number, bug?: ClusterBug): ClusterPlan {
  const { transactions, streams, disks } = flags;
  if (disks === true && bug === undefined) return drawDisksCluster(seed);
  if (streams === true && bug === undefined) return drawStreamsCluster(seed);
  return transactions === true ? drawTransactionalCluster(seed) : planOf(seed, bug);
}

function printResult(result: ClusterResult, flags: Flags, { print, command }: CommandPorts): void {
  const { plan, violation, events, hash, faults, changes, records, commits } = result;
  if (violation !== undefined) {
    for (const line of result.lines) print(line);
    print(`config: ${JSON.stringify(plan.config)}`);
    const { invariant, detail, atMs } = violation;
    const { seed } = plan.config;
    print(`seed ${seed} broke the invariant "${invariant}": ${detail}\n  at ${atMs} ms`);
    print(rerunHint(command, flags, seed));
  }
  const work = `${changes} changes, ${records} records, ${faults} faults, ${commits} committed`;
  print(`seed ${plan.config.seed}: ${hash}, ${events} events; ${work}`);
}

function runOne(seed: number, flags: Flags, ports: CommandPorts): number {
  const bug = bugNamed(allBugs, flags.bug);
  const plan = chosenPlan(flags, seed, bug);
  const onLine = flags.verbose === true ? ports.print : undefined;
  const result = runPlan(plan, bug, onLine);
  printResult(result, flags, ports);
  const { violation } = result;
  if (violation === undefined) return 0;
  if (flags.shrink !== undefined) {
    const small = shrinkPlan(
      plan,
      violation.invariant,
      (each) => runPlan(each, bug).violation,
      ports.print,
    );
    const found = runPlan(small, bug).violation!;
    ports.write(
      flags.shrink,
      scenarioText({ bug: bug?.name, breaks: found.invariant, plan: small }),
    );
  }
  return 1;
}

function replay(path: string, flags: Flags, ports: CommandPorts): number {
  const text = ports.read(path);
  if (text === undefined) throw new UsageError(`scenario file "${path}" doesn't exist`);
  const scenario = readScenario(text);
  const bug = bugNamed(allBugs, flags.bug ?? scenario.bug);
  const onLine = flags.verbose === true ? ports.print : undefined;
  const result = runPlan(scenario.plan, bug, onLine);
  printResult(result, flags, ports);
  return result.violation === undefined ? 0 : 1;
}

function runDays(days: number, { print }: CommandPorts): number {
  const { violation, hours, events, records, deaths, expired, compacted } = runForHours(days * 24);
  const work = `${records} records, ${deaths} node crashes, ${events} events`;
  print(
    `${hours} virtual hours: ${work}; records expired in ${expired} of them, compaction freed space in ${compacted}`,
  );
  if (violation === undefined) return 0;
  print(`the cluster broke the invariant "${violation.invariant}": ${violation.detail}`);
  return 1;
}

function runZoo(flags: Flags, { print }: CommandPorts): number {
  const { from, seeds } = seedRangeOf(flags);
  const only = bugNamed(allBugs, flags.bug);
  const all = flags.streams === true ? streamsBugs : flags.disks === true ? diskBugs : allBugs;
  const bugs = only === undefined ? all : [only];
  let missed = 0;
  for (const bug of bugs) {
    let found: ClusterResult | undefined;
    for (let seed = from; seed < from + seeds && found === undefined; seed++) {
      const result = runCluster(seed, bug);
      if (result.violation !== undefined) found = result;
    }
    if (found === undefined) missed += 1;
    const by = found === undefined ? `not in ${seeds} seeds` : `seed ${found.plan.config.seed}`;
    print(`${bug.name.padEnd(36)} ${by.padEnd(16)} ${found?.violation?.invariant ?? ""}`);
  }
  print(`${bugs.length} planted cluster bugs, ${bugs.length - missed} found`);
  return missed === 0 ? 0 : 1;
}

function runMany(flags: Flags, ports: CommandPorts): number {
  const range = seedRangeOf(flags);
  const saved = flags.resume === undefined ? undefined : ports.read(flags.resume);
  const tally = saved === undefined ? newTally(range.from) : (JSON.parse(saved) as Tally);
  const startedMs = ports.nowMs();
  const before = { seconds: tally.seconds, cpuSeconds: tally.cpuSeconds };
  const startedCpuMs = ports.cpuMs();
  const untilMs = startedMs + range.minutes * 60_000;
  let savedMs = startedMs;
  const save = (): void => {
    tally.seconds = before.seconds + (ports.nowMs() - startedMs) / 1000;
    tally.cpuSeconds = before.cpuSeconds + (ports.cpuMs() - startedCpuMs) / 1000;
    if (flags.resume !== undefined) ports.write(flags.resume, `${JSON.stringify(tally)}\n`);
    savedMs = ports.nowMs();
  };
  for (let left = range.seeds; left > 0 && ports.nowMs() < untilMs; left--) {
    const result = runPlan(chosenPlan(flags, tally.next));
    add(tally, result);
    if (flags.verbose === true) printResult(result, flags, ports);
    if (ports.nowMs() - savedMs > SAVE_EVERY_MS) save();
    if (result.violation === undefined) continue;
    if (flags["keep-going"] !== true) {
      printResult(result, flags, ports);
      break;
    }
    const { invariant, detail } = result.violation;
    const what = `broke the invariant "${invariant}": ${detail.split("\n")[0]}`;
    ports.print(`cluster seed ${tally.next - 1} ${what}`);
  }
  save();
  ports.print(summary(tally));
  return tally.broken.length === 0 ? 0 : 1;
}

function newTally(first: number): Tally {
  const none = { seeds: 0, events: 0, faults: 0, changes: 0, records: 0, commits: 0 };
  return { first, next: first, ...none, seconds: 0, cpuSeconds: 0, broken: [] };
}

function add(tally: Tally, result: ClusterResult): void {
  if (result.violation !== undefined) tally.broken.push(tally.next);
  tally.next += 1;
  tally.seeds += 1;
  for (const each of ["events", "faults", "changes", "records", "commits"] as const) {
    tally[each] += result[each];
  }
}

function summary(tally: Tally): string {
  const { first, seeds, broken, seconds, cpuSeconds, events } = tally;
  const { changes, records, faults, commits } = tally;
  const outcome = broken.length === 0 ? "no broken invariant" : `failing seeds: ${broken.join()}`;
  const work = `${changes} changes, ${records} acknowledged records, ${faults} faults, ${commits} committed offsets`;
  const each = `${Math.round(events / seeds)} events per seed`;
  const rate = `${Math.round(events / cpuSeconds)} events per second, ${((seeds / cpuSeconds) * 3600).toFixed(0)} seeds per hour`;
  const spent = `${cpuSeconds.toFixed(0)} s of CPU in ${seconds.toFixed(0)} s`;
  return `${seeds} clusters starting at ${first}, ${outcome}; ${work}; ${events} events, ${each}, ${spent}; per core: ${rate}`;
}
