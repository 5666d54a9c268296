// A planted bug is a known bug that the simulator must detect, which tests the checkers. It's injected from
// outside for one run, by wrapping a port or replacing a method. Production code has no hooks for it.

import type { Prng } from "../../../src/base/prng.ts";
import type { WorkerPorts } from "../../../src/runtime/ports.ts";
import type { Life } from "../core/life.ts";
import type { TransactionDraw } from "../workload/transactions/config.ts";
import type { ClusterOverrides } from "../worlds/cluster/plan.ts";
import type { FaultName } from "../worlds/single/config.ts";

type Provocation = {
  readonly faults: Partial<Record<FaultName, number>>;
  readonly workers?: number;
  /** Only the operating system's own writeback syncs files. */
  readonly unsynced?: boolean;
  /** Every topic is compacted. */
  readonly compacted?: boolean;
  /** Adds one group with three members that often join and leave. Default: no groups. */
  readonly grouped?: "classic" | "consumer";
  /** Number of identical consumers to add. */
  readonly crowd?: number;
  readonly resenders?: number;
  readonly pipeliners?: number;
  readonly administrators?: number;
  readonly broker?: Readonly<Record<string, string>>;
  /** Runs only transactional clients, with these overrides for the seed's settings. */
  readonly transactions?: Partial<TransactionDraw>;
};

type BugContext = { readonly life: Life; readonly prng: Prng };

export type PlantedBug = {
  readonly name: string;
  /** Description for test names and the tables in docs/RELIABILITY.md. */
  readonly what: string;
  /** World in which the bug shows up quickly, for tests. `--zoo` uses unmodified worlds. */
  readonly provoke: Provocation;
  /** Returns replacements for the ports of one worker incarnation. */
  readonly spoil?: (ports: WorkerPorts, context: BugContext) => Partial<WorkerPorts>;
  /** Patches production classes. Returns a function that undoes the patch. */
  readonly plant?: () => () => void;
};

export type ClusterBug = Omit<PlantedBug, "provoke"> & {
  /** Smallest seed known to find the bug (see `--zoo`). The tests start with it. */
  readonly seed: number;
  /** Cluster in which the bug shows up quickly. */
  readonly provoke: ClusterOverrides;
};
