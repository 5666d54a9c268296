// Draws the plan of a cluster world from a seed: its nodes and settings, its faults, and its
// clients' operations. A plan is plain data, so it can be shrunk and saved (scenario.ts).
//
// Each seed enables only some kinds of faults. A world with every fault at once rarely makes enough
// progress to find new bugs.

import { Prng } from "../../../../src/base/prng.ts";
import { drawSecurity } from "./security.ts";
import type { StreamsDraw } from "../../workload/streams/config.ts";
import { drawStreams } from "../../workload/streams/config.ts";
import type { TransactionDraw } from "../../workload/transactions/config.ts";
import { drawTransactions } from "../../workload/transactions/config.ts";

export const clusterFaults = [
  "kill", // written data survives, synced or not
  "powerCut", // unsynced data may be lost or torn
  "wipe", // the node returns with an empty disk
  "restart", // clean stop and start
  "pause", // like SIGSTOP
  "cutBoth", // blocks traffic to and from some other nodes
  "cutFrom", // blocks outgoing traffic
  "cutTo", // blocks incoming traffic
  "tear", // streams break, and in-flight messages still arrive
  "slowDisk",
  "diskError", // one EIO
  "clockJump", // moves the wall clock
] as const;

/**
 * Faults for `--disks` worlds. A lossy fault happens only if the cluster can survive losing that
 * disk.
 */
export const diskFaults = [
  "backup", // copies the disk of a stopped or running node
  "restore", // lossy: restores the backup, with other nodes up or down
  "replaceDirectory", // lossy: one directory comes back empty
  "fullDisk",
  "hangDisk",
  "failDirectory", // EIO until the node restarts
  "readOnlyDirectory", // EROFS until the node restarts
  "unmountDirectory", // lossy: starts on an empty mount point, then remounts
  "dropDirectory", // lossy: log.dirs omits the second directory for a while
  "vanishDirectory", // lossy: deletes the second directory while the node runs
  "foreignDirectory", // log.dirs includes another node's disk for a while
] as const;
export type DiskFaultName = (typeof diskFaults)[number];
export type ClusterFaultName = (typeof clusterFaults)[number] | DiskFaultName;

export function isDiskFault(kind: ClusterFaultName): kind is DiskFaultName {
  return (diskFaults as readonly string[]).includes(kind);
}

/** Disk activity that a fault waits for, up to a time limit, in order to hit the worst moment. */
export type Moment = "now" | "sync" | "rename" | "vote" | "transaction";

export type ClusterFault = {
  readonly kind: ClusterFaultName;
  readonly atMs: number;
  readonly node: number;
  /** Duration of the fault. */
  readonly forMs: number;
  readonly moment: Moment;
  /** The other nodes involved in a cut or a tear. */
  readonly others: readonly number[];
  /** Size of a clock jump or duration of a slow sync, in milliseconds. */
  readonly amount: number;
};

export type ClusterOperation = {
  readonly kind: "create" | "delete" | "produce";
  /** Earliest start time. The operation also waits for the client's previous one. */
  readonly atMs: number;
  readonly client: number;
  readonly topic: number;
};

/** Replication settings for the records topic and the offsets topic. */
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
  /**
   * Election timeout of each node. The more they differ, the longer two nodes can both believe that
   * they lead.
   */
  readonly electionMs: readonly number[];
  /** Clock speed of each node. 1 is exact. */
  readonly ticking: readonly number[];
  /** Additional broker settings. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Runs the metadata on a dedicated worker. */
  readonly hasAside?: boolean;
  /** Default: one replica per partition. */
  readonly replication?: Replication;
  /** Adds a client that checks end offsets and commits (workload/cluster-witness.ts). */
  readonly hasWitness?: boolean;
  readonly transactions?: TransactionDraw;
  readonly streams?: StreamsDraw;
  /** Number of data directories per node. Default: 1. */
  readonly directories?: number;
  /** Clients log in, and nodes use certificates (security.ts). */
  readonly isSecured?: boolean;
  /** Backpressure threshold of bulk streams. Older scenarios omit it. */
  readonly bulkHighWaterBytes?: number;
};

export type ClusterPlan = {
  readonly config: ClusterConfig;
  readonly faults: readonly ClusterFault[];
  readonly operations: readonly ClusterOperation[];
};

/** Overrides for the values that the seed would draw. */
export type ClusterOverrides = Partial<ClusterConfig> & {
  /** Mean time between faults of each kind. Omitted kinds never happen. */
  readonly means?: Partial<Record<ClusterFaultName, number>>;
  readonly topics?: number;
  readonly administrators?: number;
  readonly producers?: number;
};

/**
 * Most worlds are short. Several short worlds find more bugs than one long one, because each has
 * different settings and runs all final checks. A few are long enough for slow bugs.
 */
const LENGTHS_MS = [5_000, 5_000, 5_000, 10_000, 10_000, 25_000];
const NODES_MAX = 5;
const FAULTS_MAX = 200;
export const REPLICAS = 3;
const PRODUCERS_MAX = 2;

/**
 * Draws the default kind of cluster: with or without replication, and with transactions in one of
 * four.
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

/**
 * Draws a cluster with three replicas and one or two disks per node, which get lost, fill up, hang
 * and fail.
 */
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

/** Draws a cluster that always has transactions. */
export function drawTransactionalCluster(seed: number): ClusterPlan {
  const transactions = drawTransactions(new Prng(seed, "cluster transactions"));
  return withTransactions(drawReplicatedCluster(seed), transactions);
}

/**
 * Draws a cluster with a streams application, on one node or three. Its faults never lose
 * acknowledged records.
 */
export function drawStreamsCluster(seed: number): ClusterPlan {
  const prng = new Prng(seed, "cluster streams");
  const streams = drawStreams(prng);
  const faults = ["kill", "restart", "pause", "cutBoth", "cutFrom", "tear"] as const;
  const means = Object.fromEntries(
    faults.filter(() => prng.chance(0.4)).map((kind) => [kind, prng.pick([2_500, 8_000])]),
  );
  return drawCluster(seed, { ...streamsWorld, nodes: prng.pick([1, 1, 1, 3]), means, streams });
}

/** No other clients, and the brokers accept short session timeouts. */
export const streamsWorld: ClusterOverrides = {
  workers: 1,
  faultyMs: 6_000,
  topics: 1,
  administrators: 0,
  producers: 0,
  snapshotBytes: 20_000_000,
  settings: { "group.min.session.timeout.ms": "500" },
};

/** Moves half of the faults that wait for a moment to a disk operation for a transaction. */
function withTransactions(plan: ClusterPlan, transactions: TransactionDraw): ClusterPlan {
  const prng = new Prng(plan.config.seed, "cluster transactions at bad moments");
  const faults = plan.faults.map((fault) => {
    const isBad = fault.moment !== "now" && prng.chance(0.5);
    return isBad ? { ...fault, moment: "transaction" as const } : fault;
  });
  return { ...plan, faults, config: { ...plan.config, transactions } };
}

export function drawCluster(seed: number, given: ClusterOverrides = {}): ClusterPlan {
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

/** Two in three clusters with at least three nodes use three replicas. */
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
  // Fewer topic names cause more conflicts between clients.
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
