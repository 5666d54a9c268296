// Runs a cluster plan, optionally with a planted bug, and returns the result.

import { drawAnyCluster, drawCluster } from "./plan.ts";
import type { ClusterPlan } from "./plan.ts";
import { ClusterWorld } from "./world.ts";
import { forbidNondeterminism } from "../../core/determinism-guard.ts";
import type { ClusterBug } from "../../bugs/planted-bug.ts";
import type { Violation } from "../../core/verdict.ts";

export type ClusterResult = {
  readonly plan: ClusterPlan;
  readonly violation: Violation | undefined;
  readonly hash: string;
  readonly events: number;
  readonly faults: number;
  readonly changes: number;
  readonly records: number;
  readonly commits: number;
  /** The last lines of the trace, oldest first. */
  readonly lines: readonly string[];
};

export function planOf(seed: number, bug?: ClusterBug): ClusterPlan {
  return bug === undefined ? drawAnyCluster(seed) : drawCluster(seed, bug.provoke);
}

/** Runs one seed's cluster. The planted bug is removed afterward. */
export function runCluster(seed: number, bug?: ClusterBug): ClusterResult {
  return runPlan(planOf(seed, bug), bug);
}

export function runPlan(
  plan: ClusterPlan,
  bug?: ClusterBug,
  onLine?: (line: string) => void,
): ClusterResult {
  const allow = forbidNondeterminism();
  const mend = bug?.plant?.();
  const world = new ClusterWorld(plan, bug && { ...bug, provoke: { faults: {} } });
  const { scheduler, faults, verdict, clients } = world;
  scheduler.trace.onLine = onLine;
  try {
    world.run();
  } catch (error) {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    verdict.fail("nothing throws outside of an actor", what);
  } finally {
    mend?.();
    allow();
  }
  return {
    plan,
    violation: verdict.violation,
    hash: scheduler.trace.hash(),
    events: scheduler.eventsHandled,
    faults: faults.happened,
    changes: clients.changeCount,
    records: clients.acked.length,
    commits: world.watch.committedEnd,
    lines: verdict.violation === undefined ? [] : scheduler.trace.last(),
  };
}
