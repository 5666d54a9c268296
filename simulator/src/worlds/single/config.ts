// Draws a single-node world from a seed: its faults and their rates, its workers, clients and
// partitions, segment sizes, and network speed. Each seed enables only some faults, because a world
// with all of them rarely makes enough progress to find new bugs.

import { Prng } from "../../../../src/base/prng.ts";
import type { FetcherOptions } from "../../../../clients/node/src/fetcher.ts";
import { calmDisk } from "../../twins/disk.ts";
import type { SimDiskOptions } from "../../twins/disk.ts";
import type { GroupDraw } from "../../workload/groups/config.ts";
import { drawGroupBroker, drawGroups } from "../../workload/groups/config.ts";
import type { TopicPromise } from "../../workload/history.ts";
import type { NetworkOptions } from "../../twins/network.ts";
import type { TransactionDraw } from "../../workload/transactions/config.ts";
import {
  drawTransactionBroker,
  drawTransactionsOrNone,
} from "../../workload/transactions/config.ts";
import type { ProducerClientOptions } from "../../workload/producer.ts";

export const faultNames = [
  "kill", // written data survives, synced or not
  "powerCut", // unsynced data may be lost
  "restart", // clean stop and start
  "workerEscape", // an actor on one worker throws
  "workerCrash", // a worker thread crashes, which ends the process
  "cutWire", // blocks traffic between a client and the node
  "resetConnection",
  "clientDeath",
  "wallJump",
  "diskStall",
  "diskError", // one EIO
  "diskFull", // temporary
  "shortage", // temporarily out of file descriptors or memory
] as const;
export type FaultName = (typeof faultNames)[number];

export type TopicDraw = {
  readonly name: string;
  readonly partitions: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly promise: TopicPromise;
};

export type WorldConfig = {
  readonly seed: number;
  readonly workers: number;
  readonly topics: readonly TopicDraw[];
  readonly broker: Readonly<Record<string, string>>;
  readonly network: NetworkOptions;
  readonly disk: SimDiskOptions;
  readonly timerLatenessMs: number;
  readonly requestTimeoutMs: number;
  readonly producers: readonly ProducerClientOptions[];
  readonly consumers: readonly Required<FetcherOptions>[];
  /** Additional identical consumers, which share reads at the tail of a log. */
  readonly crowd: readonly Required<FetcherOptions>[];
  readonly resenders: number;
  /** Number of clients that pipeline hundreds of requests. */
  readonly pipeliners: number;
  readonly administrators: number;
  readonly malformedClients: number;
  readonly groups: readonly GroupDraw[];
  readonly transactions?: TransactionDraw | undefined;
  /** Mean time between faults of each kind. 0 means never. */
  readonly faults: Readonly<Record<FaultName, number>>;
  /** Duration of the phase with faults. */
  readonly faultyMs: number;
};

export function drawConfig(seed: number, prng: Prng): WorldConfig {
  const drawn = Array.from({ length: prng.between(1, 3) }, (_, index) => drawTopic(index, prng));
  // A separate random stream keeps compaction from affecting other draws.
  const cleaning = new Prng(seed, "cleaning");
  const topics = drawn.map((topic) => {
    return cleaning.below(3) === 0 ? compactedTopic(topic, cleaning) : topic;
  });
  const groupPrng = new Prng(seed, "swarm of groups");
  const groups = drawGroups(groupPrng);
  const transactionPrng = new Prng(seed, "swarm of transactions");
  const transactions = drawTransactionsOrNone(transactionPrng);
  return {
    seed,
    workers: prng.between(1, 3),
    topics,
    broker: {
      ...drawBroker(prng),
      ...drawCleaner(cleaning),
      ...drawDirectories(new Prng(seed, "directories")),
      ...drawGroupBroker(groups, groupPrng),
      ...(transactions === undefined ? {} : drawTransactionBroker(transactionPrng)),
    },
    network: {
      latencyMs: prng.pick([0.1, 0.5, 2, 10]),
      windowBytes: prng.pick([4_096, 65_536, 262_144]),
      segmentBytesMax: prng.pick([300, 1_500, 65_536]),
      stragglersPerMille: prng.pick([0, 2, 50]),
    },
    disk: {
      ...calmDisk,
      latencyMs: prng.pick([0.02, 0.05, 1]),
      syncLatencyMs: prng.pick([0.2, 1, 5, 30]),
    },
    timerLatenessMs: prng.pick([0.1, 1, 20]),
    requestTimeoutMs: prng.pick([6_000, 15_000, 40_000]),
    producers: Array.from({ length: prng.between(1, 3) }, () => drawProducer(prng)),
    consumers: Array.from({ length: prng.between(1, 3) }, () => drawConsumer(prng)),
    crowd: drawCrowd(new Prng(seed, "crowd")),
    resenders: prng.below(3),
    pipeliners: new Prng(seed, "pipelining").below(8) === 0 ? 1 : 0,
    administrators: prng.below(2),
    malformedClients: prng.below(4) === 0 ? 1 : 0,
    groups,
    transactions,
    faults: { ...drawFaults(prng), shortage: drawShortage(new Prng(seed, "shortage")) },
    faultyMs: prng.pick([1_000, 3_000, 6_000]),
  };
}

function drawTopic(index: number, prng: Prng): TopicDraw {
  const policy = prng.pick(["group", "group", "group", "each", "os", "interval:50"]);
  const survivesPowerCut = policy === "group" || policy === "each";
  const appendTime = prng.below(5) === 0;
  return {
    name: `topic${index}`,
    partitions: prng.between(1, 4),
    configs: {
      "gofka.flush.policy": policy,
      "internal.segment.bytes": String(prng.pick([1_500, 6_000, 30_000, 1_000_000])),
      "index.interval.bytes": String(prng.pick([0, 100, 1_000, 4_096])),
      "message.timestamp.type": appendTime ? "LogAppendTime" : "CreateTime",
      ...(prng.below(5) === 0 ? { "compression.type": prng.pick(["gzip", "zstd", "lz4"]) } : {}),
      ...(prng.below(6) === 0 ? { "flush.messages": String(prng.between(1, 20)) } : {}),
    },
    promise: {
      survivesPowerCut,
      survivesAfterMs: Infinity,
      appendTime,
      mayExpire: false,
    },
  };
}

/**
 * Makes the topic compacted, with settings aggressive enough that compaction runs in a short world.
 */
export function compactedTopic(topic: TopicDraw, prng: Prng): TopicDraw {
  const tombstonesStayMs = prng.pick([0, 300, 2_000, 1_000_000]);
  const configs = {
    ...topic.configs,
    "cleanup.policy": prng.pick(["compact", "compact", "compact,delete"]),
    "internal.segment.bytes": String(prng.pick([800, 1_500, 6_000])),
    "segment.ms": String(prng.pick([300, 2_000, 604_800_000])),
    "min.cleanable.dirty.ratio": String(prng.pick([0, 0.1, 0.5])),
    "delete.retention.ms": String(tombstonesStayMs),
    "file.delete.delay.ms": String(prng.pick([0, 100, 60_000])),
    ...(prng.below(4) === 0 ? { "max.compaction.lag.ms": "1000" } : {}),
  };
  return { ...topic, configs, promise: { ...topic.promise, tombstonesStayMs } };
}

function drawCleaner(prng: Prng): Record<string, string> {
  return {
    "log.cleaner.backoff.ms": String(prng.pick([20, 100, 1_000])),
    // Room for a few dozen keys, or for all of them.
    "log.cleaner.dedupe.buffer.size": String(prng.pick([1_000, 1_000_000])),
    "log.cleaner.io.buffer.size": String(prng.pick([1_000, 524_288])),
    ...(prng.below(4) === 0 ? { "log.cleaner.io.max.bytes.per.second": "400000" } : {}),
  };
}

/** Gives one in three worlds a second data directory on the same disk. */
function drawDirectories(prng: Prng): Record<string, string> {
  return prng.below(3) === 0 ? { "log.dirs": "/data,/more/data" } : {};
}

/**
 * Returns broker settings with intervals short enough that each timer fires within a few seconds.
 */
function drawBroker(prng: Prng): Record<string, string> {
  return {
    "log.retention.check.interval.ms": String(prng.pick([300, 2_000, 60_000])),
    "log.flush.offset.checkpoint.interval.ms": String(prng.pick([100, 1_000, 60_000])),
    "log.flush.start.offset.checkpoint.interval.ms": String(prng.pick([100, 1_000, 60_000])),
    "max.incremental.fetch.session.cache.slots": String(prng.pick([1, 2, 1_000])),
    "internal.metadata.log.segment.bytes": String(prng.pick([2_000, 20_000, 1_000_000])),
    "metadata.log.max.record.bytes.between.snapshots": String(
      prng.pick([1_000, 10_000, 1_000_000]),
    ),
  };
}

function drawProducer(prng: Prng): ProducerClientOptions {
  const idempotent = prng.below(4) !== 0;
  return {
    acks: idempotent ? -1 : prng.pick([-1, 0, 1]),
    idempotent,
    lingerMs: prng.pick([0, 1, 10]),
    batchBytesMax: prng.pick([200, 2_000, 100_000]),
    inFlightMax: idempotent ? prng.between(1, 5) : prng.between(1, 3),
    attemptsMax: prng.pick([3, 10, 100]),
    compression: prng.pick(["none", "none", "none", "gzip", "snappy", "lz4", "zstd"]),
    meanPauseMs: prng.pick([10, 30, 100]),
    burstMax: prng.between(1, 10),
    underWayMax: prng.pick([5, 50, 300]),
  };
}

function drawCrowd(prng: Prng): Required<FetcherOptions>[] {
  return prng.below(8) === 0 ? crowdOf(prng.between(5, 10), prng) : [];
}

export function crowdOf(count: number, prng: Prng): Required<FetcherOptions>[] {
  return Array<Required<FetcherOptions>>(count).fill(drawConsumer(prng));
}

function drawConsumer(prng: Prng): Required<FetcherOptions> {
  return {
    minBytes: prng.pick([1, 1, 1_000, 100_000]),
    // Rarely 0, because busy polling adds load without finding bugs.
    maxWaitMs: prng.below(20) === 0 ? 0 : prng.pick([20, 100, 500]),
    maxBytes: prng.pick([1, 5_000, 50_000_000]),
    partitionMaxBytes: prng.pick([1, 1_000, 1_000_000]),
    readCommitted: prng.below(4) === 0,
    sessions: prng.below(3) !== 0,
    rackId: "",
  };
}

/** Uses its own random stream, so that it doesn't affect other draws. */
function drawShortage(prng: Prng): number {
  return prng.below(4) === 0 ? prng.pick([500, 2_000]) : 0;
}

function drawFaults(prng: Prng): Record<Exclude<FaultName, "shortage">, number> {
  const faults = {} as Record<FaultName, number>;
  for (const name of faultNames) {
    if (name === "shortage") continue;
    const on = prng.below(4) === 0;
    faults[name] = on ? prng.pick([500, 2_000, 5_000]) : 0;
  }
  return faults;
}
