// The client process that transactional workloads run in. Single-node and cluster worlds both
// provide one.

import type { Prng } from "../../../../src/base/prng.ts";
import type { Cluster } from "../../../../clients/node/src/cluster.ts";
import type { Verdict } from "../../core/verdict.ts";

export type TransactionalClient = {
  readonly name: string;
  readonly cluster: Cluster;
  readonly prng: Prng;
  readonly verdict: Verdict;
  nowMs(): number;
  /** Runs the callback after the delay, unless the process has ended. */
  after(delayMs: number, run: () => void): void;
};
