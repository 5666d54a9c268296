// Runs a single-node world, optionally with a planted bug, and returns the result.

import { Prng } from "../../../../src/base/prng.ts";
import { forbidNondeterminism } from "../../core/determinism-guard.ts";
import { restlessGroup } from "../../workload/groups/config.ts";
import type { PlantedBug } from "../../bugs/planted-bug.ts";
import { compactedTopic, crowdOf, drawConfig, faultNames } from "./config.ts";
import type { TopicDraw, WorldConfig } from "./config.ts";
import { drawTransactionBroker, drawTransactions } from "../../workload/transactions/config.ts";
import type { TransactionDraw } from "../../workload/transactions/config.ts";
import type { Violation } from "../../core/verdict.ts";
import { World } from "./world.ts";

const PROVOKING_MS = 1_500;

export type RunResult = {
  readonly seed: number;
  readonly config: WorldConfig;
  readonly hash: string;
  readonly events: number;
  readonly virtualMs: number;
  readonly records: number;
  readonly answers: number;
  /** Summary of transaction outcomes. Empty if the world had no transactions. */
  readonly transactions: string;
  readonly faults: ReadonlyMap<string, number>;
  readonly violation: Violation | undefined;
  /** The last lines of the trace, oldest first. */
  readonly lines: readonly string[];
};

export type RunOptions = {
  readonly bug?: PlantedBug;
  readonly onLine?: (line: string) => void;
  /** Replaces the config that the seed would draw. */
  readonly config?: WorldConfig;
};

export function configOf(seed: number): WorldConfig {
  return drawConfig(seed, new Prng(seed, "swarm"));
}

/** Returns the seed's config, shortened and focused on provoking the bug. */
export function provokingConfigOf(seed: number, { provoke }: PlantedBug): WorldConfig {
  const drawn = configOf(seed);
  const calm = Object.fromEntries(faultNames.map((name) => [name, 0])) as WorldConfig["faults"];
  const {
    faults,
    unsynced = false,
    compacted = false,
    grouped,
    crowd = 0,
    broker,
    transactions,
    ...rest
  } = provoke;
  if (transactions !== undefined) {
    const { faultyMs, ...config } = transactionalConfigOf(seed, transactions);
    return { ...config, faults: { ...calm, ...faults }, faultyMs: Math.min(faultyMs, 3_000) };
  }
  const cleaning = new Prng(seed, "provoked cleaning");
  const topics = drawn.topics.map((topic) => {
    if (compacted) return compactedTopic(topic, cleaning);
    return unsynced ? unsyncedTopic(topic) : topic;
  });
  const groups = grouped === undefined ? [] : [restlessGroup(grouped, new Prng(seed, "provoked"))];
  return {
    ...drawn,
    ...rest,
    broker: { ...drawn.broker, ...broker },
    topics,
    groups,
    transactions: undefined,
    crowd: crowdOf(crowd, new Prng(seed, "provoked crowd")),
    faults: { ...calm, ...faults },
    faultyMs: grouped === undefined ? PROVOKING_MS : 2 * PROVOKING_MS,
  };
}

/** Returns the seed's config with only transactional clients. */
export function transactionalConfigOf(
  seed: number,
  given: Partial<TransactionDraw> = {},
): WorldConfig {
  const drawn = configOf(seed);
  const prng = new Prng(seed, "nothing but transactions");
  return {
    ...drawn,
    topics: drawn.topics.slice(0, 1),
    broker: { ...drawn.broker, ...drawTransactionBroker(prng) },
    transactions: { ...drawTransactions(prng), ...given },
    producers: [],
    consumers: [],
    crowd: [],
    groups: [],
    resenders: 0,
    pipeliners: 0,
    administrators: 0,
    malformedClients: 0,
  };
}

function unsyncedTopic({ configs, promise, ...topic }: TopicDraw): TopicDraw {
  return {
    ...topic,
    configs: { ...configs, "gofka.flush.policy": "os", "flush.messages": "1000000" },
    promise: { ...promise, survivesPowerCut: false },
  };
}

export function runSeed(seed: number, options: RunOptions = {}): RunResult {
  const config = options.config ?? configOf(seed);
  const mend = options.bug?.plant?.();
  const allow = forbidNondeterminism();
  const world = new World(config, options.bug);
  world.scheduler.trace.onLine = options.onLine;
  try {
    world.run();
  } catch (error) {
    const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
    world.verdict.fail("nothing throws outside of an actor", what);
  } finally {
    allow();
    mend?.();
  }
  const { scheduler, verdict, history, faults, watch } = world;
  return {
    seed,
    config,
    hash: scheduler.trace.hash(),
    events: scheduler.eventsHandled,
    virtualMs: scheduler.nowMs(),
    records: history.sends.length,
    answers: watch.answeredCount,
    transactions: world.clientPool?.transactions?.summary ?? "",
    faults: faults?.counts ?? new Map(),
    violation: verdict.violation,
    lines: verdict.violation === undefined ? [] : scheduler.trace.last(),
  };
}
