// A client process that uses transactions, as both worlds have them.

import type { Prng } from "../../../../src/base/prng.ts";
import type { Cluster } from "../../../../clients/node/src/cluster.ts";
import type { Verdict } from "../../core/verdict.ts";

export type TransactionalClient = {
  readonly name: string;
  readonly cluster: Cluster;
  readonly prng: Prng;
  readonly verdict: Verdict;
  nowMs(): number;
  /** Runs it unless the process is gone by then. */
  after(delayMs: number, run: () => void): void;
};
