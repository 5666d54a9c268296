// What happens in a world of several nodes, drawn from a seed and written out as plain data: which nodes
// with which settings, what goes wrong when, and what clients ask for when. A plan can be made smaller
// by leaving things out (shrink.ts) and kept as a file.
//
// Which kinds of faults there are at all is drawn anew for every seed: a world where everything may go
// wrong at once seldom gets far enough to go wrong in a new way.

import { Prng } from "../../../../src/base/prng.ts";
import { drawSecurity } from "./security.ts";
import type { StreamsDraw } from "../../workload/streams/config.ts";
import { drawStreams } from "../../workload/streams/config.ts";
import type { TransactionDraw } from "../../workload/transactions/config.ts";
import { drawTransactions } from "../../workload/transactions/config.ts";

export const clusterFaults = [
  "kill", // the process is killed: what it had written stays, synced or not
  "powerCut", // what was not synced may be gone, in part or torn
  "wipe", // comes back without its disk
  "restart", // an orderly stop and start
  "pause", // stands still, as by SIGSTOP, and does not know
  "cutBoth", // nothing passes between it and some others
  "cutFrom", // nothing it says arrives
  "cutTo", // it hears nothing
  "tear", // streams break, what was on its way arrives beside what comes on the new one
  "slowDisk",
  "diskError", // EIO, once
  "clockJump", // of the wall clock
] as const;

/** Drawn in worlds about disks only. A lossy one happens when the cluster can do without that disk. */
export const diskFaults = [
  "backup", // a copy is made, of the stopped node or as a snapshot
  "restore", // lossy: directories are set back to the copy, with other nodes up or down
  "replaceDirectory", // lossy: one of the directories comes back empty
  "fullDisk",
  "hangDisk",
  "failDirectory", // EIO until the node has been restarted
  "readOnlyDirectory", // EROFS until the node has been restarted
  "unmountDirectory", // lossy: the node starts on an empty mount point, and later on the disk again
  "dropDirectory", // lossy: the second directory is left out of log.dirs for a while
  "vanishDirectory", // lossy: the second directory is deleted under the running node
  "foreignDirectory", // a disk of another node is in log.dirs for a while
] as const;
export type DiskFaultName = (typeof diskFaults)[number];
export type ClusterFaultName = (typeof clusterFaults)[number] | DiskFaultName;

export function isDiskFault(kind: ClusterFaultName): kind is DiskFaultName {
  return (diskFaults as readonly string[]).includes(kind);
}

/** Waited for, up to a bound, before it happens: the worst moments are those in between. */
export type Moment = "now" | "sync" | "rename" | "vote" | "transaction";

export type ClusterFault = {
  readonly kind: ClusterFaultName;
  readonly atMs: number;
  readonly node: number;
  /** Until it starts again, goes on, is mended. */
  readonly forMs: number;
  readonly moment: Moment;
  /** The other nodes that a cut or a tear is about. */
  readonly others: readonly number[];
  /** Milliseconds of a jump or of a sync. */
  readonly amount: number;
};

export type ClusterOperation = {
  readonly kind: "create" | "delete" | "produce";
  /** Not before, and not before the client's last one is over. */
  readonly atMs: number;
  readonly client: number;
  readonly topic: number;
};

/** Of the records topic, and perhaps of the cluster's own. */
export type Replication = {
  readonly replicas: number;
  readonly minInSync: number;
  readonly flushPolicy: "auto" | "group";
  readonly offsetsReplicas: number;
  readonly lagTimeMaxMs: number;
};

export type ClusterConfig = {
  readonly seed: number;
  readonly nodes: number;
  readonly workers: number;
  readonly faultyMs: number;
  readonly snapshotBytes: number;
  readonly segmentBytes: number;
  readonly latencyMs: number;
  readonly stragglersPerMille: number;
  readonly syncMs: number;
  /** Of each node; the more they differ, the longer two of them may take themselves for leaders. */
  readonly electionMs: readonly number[];
  /** How fast each node's clock is. */
  readonly ticking: readonly number[];
  /** Beside those that every world has. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Whether the metadata has a worker of its own. */
  readonly hasAside?: boolean;
  /** Without it partitions have one replica each. */
  readonly replication?: Replication;
  /** A client watches where partitions end, and commits (cluster-witness.ts). */
  readonly hasWitness?: boolean;
  readonly transactions?: TransactionDraw;
  readonly streams?: StreamsDraw;
  /** Data directories of each node; without it one. */
  readonly directories?: number;
  /** Clients log in, and nodes show certificates (secured.ts). */
  readonly isSecured?: boolean;
  /** When a stream of the bulk lane is full. Scenarios of before have none. */
  readonly bulkHighWaterBytes?: number;
};

export type ClusterPlan = {
  readonly config: ClusterConfig;
  readonly faults: readonly ClusterFault[];
  readonly operations: readonly ClusterOperation[];
};

/** What is not as the seed would have it. */
export type ClusterOdds = Partial<ClusterConfig> & {
  /** Mean times between two faults of a kind; of those not named there is none. */
  readonly means?: Partial<Record<ClusterFaultName, number>>;
  readonly topics?: number;
  readonly administrators?: number;
  readonly producers?: number;
};

/**
 * Most worlds are short: in the same time several of them find more than a long one, since each begins with other
 * settings and ends with all that is checked at the end. Some live long enough for what takes long.
 */
const LENGTHS_MS = [5_000, 5_000, 5_000, 10_000, 10_000, 25_000];
const NODES_MAX = 5;
const FAULTS_MAX = 200;
export const REPLICAS = 3;
/** Of records, there are as many topics as nodes, and nobody deletes one. */
const PRODUCERS_MAX = 2;

/**
 * A cluster as the seed has it: with replicas or without, one in four with clients that use transactions. Whoever
 * wants a certain one says what is in it.
 */
export function drawAnyCluster(seed: number): ClusterPlan {
  const hasTransactions = new Prng(seed, "cluster has transactions").chance(0.25);
  return hasTransactions ? drawTransactionalCluster(seed) : drawReplicatedCluster(seed);
}

function drawReplicatedCluster(seed: number): ClusterPlan {
  const drawn = drawCluster(seed, { faultyMs: new Prng(seed, "cluster length").pick(LENGTHS_MS) });
  const plan = drawSecurity(seed)
    ? { ...drawn, config: { ...drawn.config, isSecured: true } }
    : drawn;
  const replication = drawReplication(seed, plan.config);
  if (replication === undefined) return plan;
  return { ...plan, config: { ...plan.config, replication, hasWitness: true } };
}

/** Three replicas on nodes with one or two disks, which get lost, fill up, hang and fail. */
export function drawDisksCluster(seed: number): ClusterPlan {
  const prng = new Prng(seed, "cluster disks");
  const means: Partial<Record<ClusterFaultName, number>> = { backup: 3_000 };
  for (const kind of diskFaults) if (prng.chance(0.35)) means[kind] = prng.pick([2_500, 8_000]);
  for (const kind of ["wipe", "kill", "powerCut", "restart", "cutBoth", "pause"] as const) {
    if (prng.chance(0.3)) means[kind] = prng.pick([5_000, 15_000]);
  }
  const drawn = drawCluster(seed, {
    nodes: prng.pick([3, 3, 3, 5]),
    faultyMs: prng.pick([10_000, 10_000, 25_000]),
    producers: prng.between(1, PRODUCERS_MAX),
    means,
  });
  const replication: Replication = {
    replicas: REPLICAS,
    minInSync: 2,
    flushPolicy: prng.pick(["auto", "group"] as const),
    offsetsReplicas: REPLICAS,
    lagTimeMaxMs: prng.pick([1_000, 5_000, 30_000]),
  };
  const directories = prng.pick([1, 2, 2]);
  return { ...drawn, config: { ...drawn.config, directories, replication, hasWitness: true } };
}

/** The same, always with transactions. */
export function drawTransactionalCluster(seed: number): ClusterPlan {
  const transactions = drawTransactions(new Prng(seed, "cluster transactions"));
  return withTransactions(drawReplicatedCluster(seed), transactions);
}

/** An application of streams, on one node or on three with replicas: nothing that was acknowledged may be lost. */
export function drawStreamsCluster(seed: number): ClusterPlan {
  const prng = new Prng(seed, "cluster streams");
  const streams = drawStreams(prng);
  const faults = ["kill", "restart", "pause", "cutBoth", "cutFrom", "tear"] as const;
  const means = Object.fromEntries(
    faults.filter(() => prng.chance(0.4)).map((kind) => [kind, prng.pick([2_500, 8_000])]),
  );
  return drawCluster(seed, { ...streamsWorld, nodes: prng.pick([1, 1, 1, 3]), means, streams });
}

/** Nobody else is there, and the brokers take short sessions. */
export const streamsWorld: ClusterOdds = {
  workers: 1,
  faultyMs: 6_000,
  topics: 1,
  administrators: 0,
  producers: 0,
  snapshotBytes: 20_000_000,
  settings: { "group.min.session.timeout.ms": "500" },
};

/** Half of the deaths come as something is written down about a transaction. */
function withTransactions(plan: ClusterPlan, transactions: TransactionDraw): ClusterPlan {
  const prng = new Prng(plan.config.seed, "cluster transactions at bad moments");
  const faults = plan.faults.map((fault) => {
    const isBad = fault.moment !== "now" && prng.chance(0.5);
    return isBad ? { ...fault, moment: "transaction" as const } : fault;
  });
  return { ...plan, faults, config: { ...plan.config, transactions } };
}

export function drawCluster(seed: number, given: ClusterOdds = {}): ClusterPlan {
  const { means: givenMeans, topics, administrators, producers, ...fixed } = given;
  const config = { ...drawConfig(seed), ...fixed };
  const prng = new Prng(seed, "cluster faults");
  const means = drawMeans(prng);
  return {
    config,
    faults: drawFaults(config, givenMeans ?? means, prng),
    operations: drawOperations(config, { topics, administrators, producers }),
  };
}

function drawConfig(seed: number): ClusterConfig {
  const prng = new Prng(seed, "cluster config");
  const each = <T>(of: readonly T[]): T[] => Array.from({ length: NODES_MAX }, () => prng.pick(of));
  const drifts = prng.chance(0.3);
  return {
    seed,
    nodes: prng.pick([1, 2, 3, 3, 3, 3, 4, 5, 5]),
    workers: prng.between(1, 2),
    faultyMs: 25_000,
    snapshotBytes: prng.pick([300, 2_000, 20_000_000]),
    segmentBytes: prng.pick([2_000, 20_000, 1_000_000]),
    latencyMs: prng.pick([0.1, 0.5, 2, 10]),
    stragglersPerMille: prng.pick([0, 2, 50]),
    syncMs: prng.pick([0.2, 1, 1, 10]),
    electionMs: each([300, 1000, 1000, 3000]),
    ticking: drifts ? each([0.8, 0.95, 1, 1.05, 1.25]) : each([1]),
    bulkHighWaterBytes: prng.pick([200, 2_000, 4_000_000]),
    hasAside: prng.chance(0.5),
  };
}

/** Two in three of the clusters that are large enough have partitions with three replicas. */
function drawReplication(seed: number, { nodes }: ClusterConfig): Replication | undefined {
  const prng = new Prng(seed, "cluster replicas");
  if (nodes < REPLICAS || prng.chance(0.33)) return undefined;
  return {
    replicas: REPLICAS,
    minInSync: 2,
    flushPolicy: prng.pick(["auto", "group"] as const),
    offsetsReplicas: prng.pick([1, REPLICAS]),
    lagTimeMaxMs: prng.pick([1_000, 5_000, 30_000]),
  };
}

function drawMeans(prng: Prng): Partial<Record<ClusterFaultName, number>> {
  const means: Partial<Record<ClusterFaultName, number>> = {};
  for (const name of clusterFaults) {
    const mean = prng.pick([800, 2_500, 8_000]);
    if (prng.chance(0.35)) means[name] = name === "wipe" ? 15_000 : mean;
  }
  return means;
}

function drawFaults(
  config: ClusterConfig,
  means: Partial<Record<ClusterFaultName, number>>,
  prng: Prng,
): ClusterFault[] {
  const faults: ClusterFault[] = [];
  for (const kind of [...clusterFaults, ...diskFaults]) {
    const meanMs = means[kind] ?? 0;
    if (meanMs === 0) continue;
    let atMs = prng.float() * meanMs;
    while (atMs < config.faultyMs && faults.length < FAULTS_MAX) {
      faults.push(drawFault(config, kind, Math.round(atMs), prng));
      atMs += meanMs * (0.1 + 1.8 * prng.float());
    }
  }
  return faults.sort((a, b) => a.atMs - b.atMs);
}

function drawFault(
  { nodes }: ClusterConfig,
  kind: ClusterFaultName,
  atMs: number,
  prng: Prng,
): ClusterFault {
  const node = prng.between(1, nodes);
  const rest = Array.from({ length: nodes }, (_, at) => at + 1).filter((other) => other !== node);
  const others = prng.chance(0.4) ? rest : rest.filter(() => prng.chance(0.5));
  const isDeath = kind === "kill" || kind === "powerCut" || kind === "wipe";
  return {
    kind,
    atMs,
    node,
    forMs: prng.pick([1, 200, 2_000, 5_000]) + prng.below(1_000),
    moment: isDeath ? prng.pick(["now", "sync", "rename", "vote"] as const) : "now",
    others,
    amount: kind === "clockJump" ? prng.between(-3_600_000, 3_600_000) : prng.between(20, 400),
  };
}

function drawOperations(
  { seed, faultyMs, nodes }: ClusterConfig,
  given: { readonly [K in "topics" | "administrators" | "producers"]: number | undefined },
): ClusterOperation[] {
  const prng = new Prng(seed, "cluster operations");
  const operations: ClusterOperation[] = [];
  const administrators = prng.between(1, 3);
  // The fewer names, the more they get in each other's way.
  const names = prng.between(1, 6);
  const topics = given.topics ?? names;
  const count = given.administrators ?? administrators;
  for (let client = 0; client < count; client++) {
    for (let atMs = prng.below(300); atMs < faultyMs; atMs += prng.below(350)) {
      const kind = prng.chance(0.6) ? "create" : "delete";
      operations.push({ kind, atMs, client, topic: prng.below(topics) });
    }
  }
  const producers = given.producers ?? prng.between(0, PRODUCERS_MAX);
  for (let client = count; client < count + producers; client++) {
    for (let atMs = prng.below(300); atMs < faultyMs; atMs += prng.below(400)) {
      operations.push({ kind: "produce", atMs, client, topic: prng.below(nodes) });
    }
  }
  return operations.sort((a, b) => a.atMs - b.atMs);
}
