// How a world uses transactions, drawn from its seed.

import type { Prng } from "../../../../src/base/prng.ts";
import type { TransactionProtocol } from "./producer.ts";

export type TransactionDraw = {
  /** `asTold`: what the cluster has at the beginning of each transaction. */
  readonly protocol: TransactionProtocol | "asTold";
  /** Mean time between two changes of `transaction.version`; 0: it stays. */
  readonly versionMs: number;
  readonly partitions: number;
  /** Who move money, and who copy what was moved. */
  readonly movers: number;
  readonly copiers: number;
  readonly timeoutMs: number;
  readonly attemptsMax: number;
  /** Mean time between two transactions of a process. */
  readonly pauseMs: number;
  readonly abortPerMille: number;
  /** Neither committed nor aborted: the coordinator has to. */
  readonly abandonPerMille: number;
  readonly latePerMille: number;
  /** Mean time until another process takes the place of one; 0: never. */
  readonly zombieMs: number;
  readonly isCompacted: boolean;
};

export function drawTransactions(prng: Prng): TransactionDraw {
  // One world in four changes the protocol as it goes on.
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

/** One world in three has any. */
export function drawTransactionsOrNone(prng: Prng): TransactionDraw | undefined {
  return prng.below(3) === 0 ? drawTransactions(prng) : undefined;
}

/** The coordinator's own rhythms, quick enough that each is met within a few seconds. */
export function drawTransactionBroker(prng: Prng): Record<string, string> {
  return {
    "transaction.state.log.num.partitions": String(prng.pick([1, 1, 3])),
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": String(prng.pick([100, 1_000])),
    // Every record has a key of its own: with a map of a few dozen keys a pass would hardly get any further.
    "log.cleaner.dedupe.buffer.size": "1000000",
  };
}
