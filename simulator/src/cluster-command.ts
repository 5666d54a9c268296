// The command line for worlds of several nodes.
//
//   npm run sim -- --cluster --seed 7 [--verbose] [--shrink FILE.json]
//   npm run sim -- --cluster --seeds 1000 [--from 1] [--minutes 10] [--resume FILE] [--keep-going]
//   npm run sim -- --cluster --transactions [...]    in which clients use transactions, too
//   npm run sim -- --cluster --streams [...]         with an application of streams
//   npm run sim -- --cluster --disks [...]           whose disks get lost, fill up, hang and fail
//   npm run sim -- --cluster --zoo [--disks] [--seeds 1000] [--bug name]
//   npm run sim -- --cluster --scenario FILE.json
//   npm run sim -- --cluster --days 7           one cluster for so long, in virtual time
//
// A resumed run goes on behind the last seed that its file tells of, and adds to its counts.

import { liveFor } from "./worlds/cluster/days.ts";
import type { ClusterResult } from "./worlds/cluster/run.ts";
import {
  drawDisksCluster,
  drawStreamsCluster,
  drawTransactionalCluster,
} from "./worlds/cluster/plan.ts";
import type { ClusterPlan } from "./worlds/cluster/plan.ts";
import { planOf, runCluster, runPlan } from "./worlds/cluster/run.ts";
import { clusterBugs } from "./bugs/cluster.ts";
import type { ClusterBug } from "./bugs/cluster.ts";
import { diskBugs } from "./bugs/disks.ts";
import { streamsBugs } from "./bugs/streams.ts";
import { readScenario, scenarioText, shrinkPlan } from "./worlds/cluster/scenario.ts";

const SAVE_EVERY_MS = 10_000;

export type ClusterWords = {
  readonly seed?: string | undefined;
  readonly bug?: string | undefined;
  readonly resume?: string | undefined;
  readonly scenario?: string | undefined;
  readonly shrink?: string | undefined;
  readonly days?: string | undefined;
  readonly zoo?: boolean | undefined;
  readonly transactions?: boolean | undefined;
  readonly streams?: boolean | undefined;
  readonly disks?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  readonly "keep-going"?: boolean | undefined;
};

export type ClusterRange = {
  readonly from: number;
  readonly seeds: number;
  readonly minutes: number;
};

export type CommandPorts = {
  readonly nowMs: () => number;
  /** Of one core; less than the time that passes where others want it as well. */
  readonly cpuMs: () => number;
  readonly print: (line: string) => void;
  readonly read: (path: string) => string | undefined;
  readonly write: (path: string, text: string) => void;
};

/** What a long run has come to; kept in its file. */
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

/** The exit code. */
export function clusterCommand(
  words: ClusterWords,
  range: ClusterRange,
  ports: CommandPorts,
): number {
  if (words.scenario !== undefined) return replay(words.scenario, words, ports);
  if (words.days !== undefined) return live(Number(words.days), ports);
  if (words.zoo === true) return zoo(words, range, ports);
  if (words.seed !== undefined) return one(Number(words.seed), words, ports);
  return many(words, range, ports);
}

const allBugs: readonly ClusterBug[] = [...clusterBugs, ...streamsBugs];

function bugOf({ bug }: ClusterWords): ClusterBug | undefined {
  const found = allBugs.find(({ name }) => name === bug);
  if (bug === undefined || found !== undefined) return found;
  const names = allBugs.map(({ name }) => name).join(", ");
  throw new RangeError(`there is no planted bug ${bug}; --bug takes ${names}`);
}

function chosenPlan(words: ClusterWords, seed: number, bug?: ClusterBug): ClusterPlan {
  const { transactions, streams, disks } = words;
  if (disks === true && bug === undefined) return drawDisksCluster(seed);
  if (streams === true && bug === undefined) return drawStreamsCluster(seed);
  return transactions === true ? drawTransactionalCluster(seed) : planOf(seed, bug);
}

function tell(result: ClusterResult, { print }: CommandPorts): void {
  const { plan, violation, events, hash, faults, changes, records, commits } = result;
  if (violation !== undefined) {
    for (const line of result.lines) print(line);
    print(`config: ${JSON.stringify(plan.config)}`);
    const { invariant, detail, atMs } = violation;
    const { seed } = plan.config;
    print(`seed ${seed} broke the invariant "${invariant}": ${detail}\n  at ${atMs} ms`);
    print(`  run it again: npm run sim -- --cluster --seed ${seed} --verbose`);
  }
  const did = `${changes} changes, ${records} records, ${faults} faults, ${commits} committed`;
  print(`seed ${plan.config.seed}: ${hash}, ${events} events; ${did}`);
}

function one(seed: number, words: ClusterWords, ports: CommandPorts): number {
  const bug = bugOf(words);
  const plan = chosenPlan(words, seed, bug);
  const onLine = words.verbose === true ? ports.print : undefined;
  const result = runPlan(plan, bug, onLine);
  tell(result, ports);
  const { violation } = result;
  if (violation === undefined) return 0;
  if (words.shrink !== undefined) {
    const small = shrinkPlan(
      plan,
      violation.invariant,
      (each) => runPlan(each, bug).violation,
      ports.print,
    );
    const found = runPlan(small, bug).violation!;
    ports.write(
      words.shrink,
      scenarioText({ bug: bug?.name, breaks: found.invariant, plan: small }),
    );
  }
  return 1;
}

function replay(path: string, words: ClusterWords, ports: CommandPorts): number {
  const scenario = readScenario(ports.read(path) ?? "");
  const bug = bugOf({ bug: words.bug ?? scenario.bug });
  const onLine = words.verbose === true ? ports.print : undefined;
  const result = runPlan(scenario.plan, bug, onLine);
  tell(result, ports);
  return result.violation === undefined ? 0 : 1;
}

function live(days: number, { print }: CommandPorts): number {
  const { violation, hours, events, records, deaths, expired, compacted } = liveFor(days * 24);
  const did = `${records} records, ${deaths} deaths of nodes, ${events} events`;
  print(
    `${hours} virtual hours: ${did}; records expired in ${expired} of them, compaction made room in ${compacted}`,
  );
  if (violation === undefined) return 0;
  print(`it broke the invariant "${violation.invariant}": ${violation.detail}`);
  return 1;
}

function zoo(words: ClusterWords, { from, seeds }: ClusterRange, { print }: CommandPorts): number {
  const only = bugOf(words);
  const all = words.streams === true ? streamsBugs : words.disks === true ? diskBugs : allBugs;
  const bugs = only === undefined ? all : [only];
  let escaped = 0;
  for (const bug of bugs) {
    let found: ClusterResult | undefined;
    for (let seed = from; seed < from + seeds && found === undefined; seed++) {
      const result = runCluster(seed, bug);
      if (result.violation !== undefined) found = result;
    }
    if (found === undefined) escaped += 1;
    const by = found === undefined ? `not in ${seeds} seeds` : `seed ${found.plan.config.seed}`;
    print(`${bug.name.padEnd(36)} ${by.padEnd(16)} ${found?.violation?.invariant ?? ""}`);
  }
  print(`${bugs.length} planted bugs of clusters, ${bugs.length - escaped} found`);
  return escaped === 0 ? 0 : 1;
}

function many(words: ClusterWords, range: ClusterRange, ports: CommandPorts): number {
  const kept = words.resume === undefined ? undefined : ports.read(words.resume);
  const tally = kept === undefined ? newTally(range.from) : (JSON.parse(kept) as Tally);
  const startedMs = ports.nowMs();
  const before = { seconds: tally.seconds, cpuSeconds: tally.cpuSeconds };
  const startedCpuMs = ports.cpuMs();
  const untilMs = startedMs + range.minutes * 60_000;
  let savedMs = startedMs;
  const save = (): void => {
    tally.seconds = before.seconds + (ports.nowMs() - startedMs) / 1000;
    tally.cpuSeconds = before.cpuSeconds + (ports.cpuMs() - startedCpuMs) / 1000;
    if (words.resume !== undefined) ports.write(words.resume, `${JSON.stringify(tally)}\n`);
    savedMs = ports.nowMs();
  };
  for (let left = range.seeds; left > 0 && ports.nowMs() < untilMs; left--) {
    const result = runPlan(chosenPlan(words, tally.next));
    add(tally, result);
    if (words.verbose === true) tell(result, ports);
    if (ports.nowMs() - savedMs > SAVE_EVERY_MS) save();
    if (result.violation === undefined) continue;
    if (words["keep-going"] !== true) {
      tell(result, ports);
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
  const told = broken.length === 0 ? "no broken invariant" : `broken by ${broken.join()}`;
  const did = `${changes} changes, ${records} acknowledged records, ${faults} faults, ${commits} committed offsets`;
  const each = `${Math.round(events / seeds)} events a seed`;
  const rate = `${Math.round(events / cpuSeconds)} events a second, ${((seeds / cpuSeconds) * 3600).toFixed(0)} seeds an hour`;
  const spent = `${cpuSeconds.toFixed(0)} s of a core in ${seconds.toFixed(0)} s`;
  return `${seeds} clusters from ${first} on, ${told}; ${did}; ${events} events, ${each}, ${spent}: a core does ${rate}`;
}
