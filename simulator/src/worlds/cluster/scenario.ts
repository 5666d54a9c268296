// Scenarios: small plans that broke an invariant, or break one with a planted bug. This file reads
// and writes them, and shrinks a failing plan into one. simulator/test/scenarios.test.ts replays
// the saved scenarios.

import type { ClusterConfig, ClusterPlan } from "./plan.ts";
import type { Violation } from "../../core/verdict.ts";

export type Scenario = {
  /**
   * Planted bug that makes the scenario fail. If undefined, it reproduced a real bug and must now
   * pass.
   */
  readonly bug?: string | undefined;
  readonly breaks: string;
  readonly plan: ClusterPlan;
};

export function readScenario(text: string): Scenario {
  const { bug, breaks, config, faults, operations } = JSON.parse(text);
  return { bug, breaks, plan: { config, faults, operations } };
}

/** Formats a scenario as JSON, with one line per fault or operation. */
export function scenarioText({ bug, breaks, plan }: Scenario): string {
  const lines = (items: readonly unknown[]): string =>
    items.length === 0
      ? "[]"
      : `[\n${items.map((item) => `    ${JSON.stringify(item)}`).join(",\n")}\n  ]`;
  const fields = [
    ...(bug === undefined ? [] : [`  "bug": ${JSON.stringify(bug)}`]),
    `  "breaks": ${JSON.stringify(breaks)}`,
    `  "config": ${JSON.stringify(plan.config)}`,
    `  "faults": ${lines(plan.faults)}`,
    `  "operations": ${lines(plan.operations)}`,
  ];
  return `{\n${fields.join(",\n")}\n}\n`;
}

// Shrinking keeps every simplification that still breaks the same invariant: fewer faults,
// operations, nodes and workers, a calmer network, a shorter run. It removes halves first, then
// single items (delta debugging, Zeller & Hildebrandt 2002).

const RUNS_MAX = 600;

export function shrinkPlan(
  plan: ClusterPlan,
  invariant: string,
  run: (plan: ClusterPlan) => Violation | undefined,
  print: (line: string) => void = () => {},
): ClusterPlan {
  let best = plan;
  let runs = 0;
  const fails = (candidate: ClusterPlan): boolean => {
    if (runs >= RUNS_MAX) return false;
    runs += 1;
    return run(candidate)?.invariant === invariant;
  };
  const take = (candidate: ClusterPlan): boolean => {
    const isSmaller = fails(candidate);
    if (isSmaller) best = candidate;
    return isSmaller;
  };
  for (let before = ""; before !== JSON.stringify(best);) {
    before = JSON.stringify(best);
    for (const change of simpler(best.config))
      take({ ...best, config: { ...best.config, ...change } });
    for (const nodes of [1, 2, 3, 4]) {
      if (nodes < best.config.nodes && take(withNodes(best, nodes))) break;
    }
    reduce(best.faults, (faults) => take({ ...best, faults }));
    reduce(best.operations, (operations) => take({ ...best, operations }));
    const { faults, operations, config } = best;
    const lastMs = Math.max(0, ...[...faults, ...operations].map(({ atMs }) => atMs));
    for (const faultyMs of [lastMs + 1, lastMs + 1_000]) {
      if (faultyMs < config.faultyMs && take({ ...best, config: { ...config, faultyMs } })) break;
    }
    print(
      `${best.faults.length} faults, ${best.operations.length} operations, ${best.config.nodes} nodes after ${runs} runs`,
    );
  }
  return best;
}

/** Removes as many items as possible, in ever smaller chunks. */
function reduce<T>(items: readonly T[], take: (items: readonly T[]) => boolean): void {
  let left = items;
  for (
    let size = Math.ceil(left.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let at = left.length - 1; at >= 0; at -= size) {
      const from = Math.max(0, at - size + 1);
      const without = [...left.slice(0, from), ...left.slice(at + 1)];
      if (without.length < left.length && take(without)) left = without;
    }
  }
}

function simpler(config: ClusterConfig): Partial<ClusterConfig>[] {
  const calm: Partial<ClusterConfig> = {
    workers: 1,
    stragglersPerMille: 0,
    latencyMs: 0.5,
    syncMs: 1,
    ticking: config.ticking.map(() => 1),
    electionMs: config.electionMs.map(() => 1_000),
    snapshotBytes: 20_000_000,
    segmentBytes: 1_000_000,
  };
  const names = Object.keys(calm) as (keyof ClusterConfig)[];
  return names
    .filter((name) => JSON.stringify(config[name]) !== JSON.stringify(calm[name]))
    .map((name) => ({ [name]: calm[name] }));
}

function withNodes(plan: ClusterPlan, nodes: number): ClusterPlan {
  const faults = plan.faults
    .filter(({ node }) => node <= nodes)
    .map((fault) => ({ ...fault, others: fault.others.filter((other) => other <= nodes) }));
  const operations = plan.operations.filter(
    ({ kind, topic }) => kind !== "produce" || topic < nodes,
  );
  return { config: { ...plan.config, nodes }, faults, operations };
}
