// Draws a world's transactional workload from the seed.

import type { Prng } from "../../../../src/base/prng.ts";
import type { TransactionProtocol } from "./producer.ts";

export type TransactionDraw = {
  /** `asTold` follows the cluster's `transaction.version` at the start of each transaction. */
  readonly protocol: TransactionProtocol | "asTold";
  /** Mean time between changes of `transaction.version`. 0 means never. */
  readonly versionMs: number;
  readonly partitions: number;
  /** Number of clients that transfer money, and of clients that copy the transfers. */
  readonly movers: number;
  readonly copiers: number;
  readonly timeoutMs: number;
  readonly attemptsMax: number;
  /** Mean time between a process's transactions. */
  readonly pauseMs: number;
  readonly abortPerMille: number;
  /** Transactions per thousand that are left open for the coordinator to abort. */
  readonly abandonPerMille: number;
  readonly latePerMille: number;
  /** Mean time until a process is replaced and becomes a zombie. 0 means never. */
  readonly zombieMs: number;
  readonly isCompacted: boolean;
};

export function drawTransactions(prng: Prng): TransactionDraw {
  // A quarter of all worlds switch protocols while they run.
  const changes = prng.stream("transaction.version");
  const versionMs = changes.below(4) === 0 ? changes.pick([300, 3_000]) : 0;
  const draw = drawWork(prng);
  return versionMs === 0 ? draw : { ...draw, versionMs, protocol: "asTold" };
}

function drawWork(prng: Prng): TransactionDraw {
  return {
    versionMs: 0,
    protocol: prng.pick(["new", "new", "old"]),
    partitions: prng.between(2, 4),
    movers: prng.between(1, 3),
    copiers: prng.between(0, 2),
    timeoutMs: prng.pick([1_000, 3_000, 10_000]),
    attemptsMax: prng.pick([3, 10, 30]),
    pauseMs: prng.pick([5, 30, 100]),
    abortPerMille: prng.pick([0, 100, 400]),
    abandonPerMille: prng.pick([0, 0, 50]),
    latePerMille: prng.pick([0, 20, 100]),
    zombieMs: prng.pick([0, 1_000, 4_000]),
    isCompacted: prng.below(4) === 0,
  };
}

/** Returns undefined for two in three worlds. */
export function drawTransactionsOrNone(prng: Prng): TransactionDraw | undefined {
  return prng.below(3) === 0 ? drawTransactions(prng) : undefined;
}

/**
 * Returns broker settings with intervals short enough that each timer fires within a few seconds.
 */
export function drawTransactionBroker(prng: Prng): Record<string, string> {
  return {
    "transaction.state.log.num.partitions": String(prng.pick([1, 1, 3])),
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": String(prng.pick([100, 1_000])),
    // Every record has a unique key, so a small key map would barely let compaction progress.
    "log.cleaner.dedupe.buffer.size": "1000000",
  };
}
