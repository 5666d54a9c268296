// The health checks behind `gofka cluster health` and the console's overview.

import type {
  DescribedPartition,
  DescribedTopic,
  KafkaAdmin,
  LogDirectory,
} from "../../clients/node/src/index.ts";
import { ClientError } from "../../clients/node/src/index.ts";
import { GOFKA_VERSION } from "../metadata/features.ts";
import { wantedReplicas } from "../metadata/replicas.ts";
import { reserveBytesOf } from "../storage/data-directory/disk-reserve.ts";
import { counted, namesInLine } from "./text.ts";
import { isLeaderless, NO_LEADER, voterProblems } from "./voters.ts";

export type HealthAdmin = Pick<
  KafkaAdmin,
  | "describeBrokers"
  | "describeTopics"
  | "describeQuorum"
  | "describeLogDirs"
  | "describeFeatures"
  | "describeResourceConfigs"
  | "pingBroker"
> & { withTimeout(timeoutMs: number): HealthAdmin };

export type ClusterHealth = {
  readonly brokers: number;
  readonly fenced: number;
  /** Brokers that are fenced, or gone but still have replicas. */
  readonly down: readonly number[];
  /** Brokers that aren't fenced yet, but don't respond. */
  readonly silent: readonly number[];
  readonly topics: readonly string[];
  readonly partitions: number;
  readonly offline: readonly string[];
  readonly lacking: readonly string[];
  readonly notPreferred: number;
  /** One sentence per problem. Empty if the cluster is healthy. */
  readonly problems: readonly string[];
  /** Risks that an administrator may have accepted, or that the cluster can't remove. */
  readonly warnings: readonly string[];
};

/** Options for a caller that checks repeatedly. */
export type HealthOptions = {
  /** Cached versions of the two lookups whose cost grows with the number of topics. */
  readonly topics: () => Promise<readonly DescribedTopic[]>;
  readonly shortTopics: typeof shortTopics;
  /** If false, the quorum and the disks are skipped. Each denied request would be audited. */
  readonly mayDescribeCluster: boolean;
};

type Partition = DescribedPartition & { readonly name: string };

const RESPONSE_TIMEOUT_MS = 5_000;

export async function checkClusterHealth(
  admin: HealthAdmin,
  options: HealthOptions = {
    topics: () => admin.describeTopics(),
    shortTopics,
    mayDescribeCluster: true,
  },
): Promise<ClusterHealth> {
  const brief = admin.withTimeout(RESPONSE_TIMEOUT_MS);
  const [{ brokers }, topics, quorum] = await Promise.all([
    admin.describeBrokers(),
    options.topics(),
    options.mayDescribeCluster ? quorumProblems(brief) : [],
  ]);
  const fenced = brokers.filter(({ isFenced }) => isFenced);
  const unfenced = brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId);
  const silent = await silentBrokers(brief, unfenced);
  const serving = unfenced.filter((id) => !silent.some(({ nodeId }) => nodeId === id));
  const [disks, short] = await Promise.all([
    options.mayDescribeCluster ? diskProblems(brief, serving).catch(unanswered("disks")) : [],
    options.shortTopics(brief, topics, serving[0]).then(
      (found) => aboutShortTopics(found, brokers.length),
      (error: unknown) => ({ problems: unanswered("settings")(error), warnings: [] }),
    ),
  ]);
  const { hosts, suspects, ...counts } = survey(topics);
  const gone = [...hosts].filter((id) => !brokers.some(({ nodeId }) => nodeId === id));
  const { problems: ofPartitions, ...names } = aboutPartitions(suspects, serving);
  const problems = [
    ...quorum,
    ...silent.map(({ nodeId, why }) => `broker ${nodeId} is not responding: ${why}`),
    ...fenced.map(({ nodeId }) => `broker ${nodeId} is fenced: it is down, or not ready yet`),
    ...gone
      .sort((a, b) => a - b)
      .map((nodeId) => `broker ${nodeId} is down but still has replicas`),
    ...disks,
    ...ofPartitions,
    ...short.problems,
  ];
  return {
    brokers: serving.length,
    fenced: fenced.length,
    down: [...fenced.map(({ nodeId }) => nodeId), ...gone].sort((a, b) => a - b),
    silent: silent.map(({ nodeId }) => nodeId),
    topics: topics.map(({ name }) => name),
    ...{ ...counts, ...names, problems, warnings: short.warnings },
  };
}

/** Counts the partitions, and collects the brokers that host them and those that may have a problem. */
function survey(topics: readonly DescribedTopic[]) {
  const found = {
    partitions: 0,
    notPreferred: 0,
    hosts: new Set<number>(),
    suspects: [] as Partition[],
  };
  for (const { name, partitions } of topics) {
    found.partitions += partitions.length;
    for (const each of partitions) {
      const { leader, replicas, isr, offlineReplicas } = each;
      for (const nodeId of replicas) found.hosts.add(nodeId);
      if (leader !== replicas[0]) found.notPreferred += 1;
      if (leader < 0 || isr.length < replicas.length || offlineReplicas.length > 0) {
        found.suspects.push({ ...each, name: `${name}-${each.partition}` });
      }
    }
  }
  return found;
}

/**
 * A sole replica stays leader while its directory is offline, so checking leaders isn't enough (ADR
 * 0013).
 */
function aboutPartitions(partitions: readonly Partition[], serving: readonly number[]) {
  const namesOf = (holds: (partition: Partition) => boolean): readonly string[] =>
    partitions.filter(holds).map(({ name }) => name);
  const sentence = (names: readonly string[], what: string, advice = ""): readonly string[] =>
    names.length === 0
      ? []
      : [`${counted(names.length, "partition")} ${what}: ${namesInLine(names, 5)}${advice}`];
  const leaderless = namesOf(({ leader }) => leader < 0);
  const unreadable = namesOf(({ leader, offlineReplicas }) => offlineReplicas.includes(leader));
  const lacking = namesOf(
    ({ leader, isr, replicas }) => leader >= 0 && isr.length < replicas.length,
  );
  const problems = [
    ...serving.flatMap((nodeId) =>
      sentence(
        namesOf(({ offlineReplicas }) => offlineReplicas.includes(nodeId)),
        `with an offline replica on broker ${nodeId}`,
        "; a disk on that broker has failed, isn't mounted or isn't in log.dirs",
      ),
    ),
    ...sentence(leaderless, "without a leader"),
    ...sentence(
      unreadable,
      "that can't be read or written",
      "; mount the disk, or delete the topic if the disk is lost",
    ),
    ...sentence(lacking, "with out-of-sync replicas"),
  ];
  return { offline: [...leaderless, ...unreadable], lacking, problems };
}

async function quorumProblems(admin: HealthAdmin): Promise<readonly string[]> {
  try {
    const quorum = await admin.describeQuorum();
    return quorum.leaderId < 0 ? [NO_LEADER] : voterProblems(quorum);
  } catch (error) {
    if (isLeaderless(error)) return [NO_LEADER];
    if (isRefusal(error)) return [];
    throw error;
  }
}

/** A check is skipped if the client isn't authorized or the cluster doesn't support the request. */
function isRefusal(error: unknown): boolean {
  return error instanceof ClientError && error.kind === "refused" && error.code !== "stopped";
}

const unanswered =
  (what: string) =>
  (error: unknown): readonly string[] => {
    if (!(error instanceof ClientError)) throw error;
    return isRefusal(error) ? [] : [`cannot check the brokers' ${what}: ${error.message}`];
  };

// ---------------------------------------------------------------- unresponsive brokers
//
// Brokers are probed directly: the cluster is slow to notice, and never does without a controller.

const STUCK = "it is paused, unreachable, or stuck on a disk";

async function silentBrokers(admin: HealthAdmin, nodeIds: readonly number[]) {
  const failures = await Promise.all(nodeIds.map((nodeId) => admin.pingBroker(nodeId)));
  return failures.flatMap((failure, at) =>
    failure === null
      ? []
      : { nodeId: nodeIds[at]!, why: failure.isTimeout ? STUCK : failure.detail },
  );
}

// ---------------------------------------------------------------- disks

/** Default maximum size of a batch. */
const BATCH_BYTES = 1024 * 1024;

async function diskProblems(
  admin: HealthAdmin,
  brokers: readonly number[],
): Promise<readonly string[]> {
  const directories = await admin.describeLogDirs({ brokers, topics: [] });
  // Gofka cordons a blocked directory automatically. In Apache Kafka, cordoning is deliberate.
  const isGofka =
    directories.some(({ isCordoned }) => isCordoned) &&
    (await admin.describeFeatures()).some(({ feature }) => feature === GOFKA_VERSION);
  return directories.flatMap((directory) => problemOf(directory, isGofka) ?? []);
}

function problemOf(directory: LogDirectory, isGofka: boolean): string | undefined {
  const { nodeId, path, error, usableBytes, totalBytes, isCordoned } = directory;
  if (error !== null && path === "") {
    // Other errors, such as a missing permission, don't indicate a disk problem.
    const isStuck = error.code === "timeout" || error.code === "KAFKA_STORAGE_ERROR";
    return isStuck ? `broker ${nodeId} did not report its disks; one may be hanging` : undefined;
  }
  const name = `the data directory ${path} of broker ${nodeId}`;
  if (error !== null) return `${name} is offline; repair or replace its disk and restart the node`;
  if (usableBytes !== null && usableBytes < reserveBytesOf(totalBytes ?? 0) + BATCH_BYTES) {
    return `${name} is full; run 'gofka log-dirs --broker ${nodeId}' to see what uses the space`;
  }
  return isCordoned && isGofka
    ? `${name} is not accepting records: its disk is hanging, or was full and is still low on space`
    : undefined;
}

// ---------------------------------------------------------------- topics with too few replicas

export type ShortTopic = {
  readonly name: string;
  readonly has: number;
  readonly wanted: number;
  /** The topic is replicated, but rejects `acks=all` writes when any one replica is down. */
  readonly isFragile: boolean;
};

/**
 * Finds topics with fewer replicas than `default.replication.factor` or `min.insync.replicas` call
 * for. Unreadable settings default to 1. Internal topics are skipped: they have their own settings.
 */
export async function shortTopics(
  admin: HealthAdmin,
  all: readonly DescribedTopic[],
  brokerId: number | undefined,
): Promise<readonly ShortTopic[]> {
  const topics = all.filter(({ isInternal }) => !isInternal);
  if (topics.length === 0 || brokerId === undefined) return [];
  const described = await admin.describeResourceConfigs([
    { type: "broker", name: String(brokerId), keys: ["default.replication.factor"] },
    ...topics.map(({ name }) => ({ type: "topic", name, keys: ["min.insync.replicas"] }) as const),
  ]);
  const values = new Map(
    described.map(({ type, name, configs }) => [`${type} ${name}`, configs[0]]),
  );
  const defaultFactor = Number(values.get(`broker ${brokerId}`)?.value ?? 1);
  return topics.flatMap(({ name, partitions }) => {
    const setting = values.get(`topic ${name}`);
    const minInSync = Number(setting?.value ?? 1);
    const wanted = wantedReplicas({
      defaultFactor,
      minInSync,
      isMinInSyncOwn: setting?.source === "topic",
    });
    const has = partitions.reduce(
      (least, { replicas }) => Math.min(least, replicas.length),
      wanted,
    );
    return has < wanted ? [{ name, has, wanted, isFragile: has > 1 && has <= minInSync }] : [];
  });
}

/**
 * A fragile topic is a problem if there are brokers for more replicas. The rest are warnings:
 * people choose a single replica on purpose, and `cluster wait --healthy` must still succeed for
 * them.
 */
function aboutShortTopics(topics: readonly ShortTopic[], brokers: number) {
  const sentence = (some: readonly ShortTopic[], advice: (first: ShortTopic) => string) => {
    if (some[0] === undefined) return [];
    const names = some.map(({ name, has, wanted }) => `${name} (${has} of ${wanted})`);
    return [
      `${counted(some.length, "topic")} with fewer replicas than default.replication.factor or min.insync.replicas: ${namesInLine(names, 5)}; ${advice(some[0])}`,
    ];
  };
  const growable = topics.filter(({ has }) => has < brokers);
  const grow = ({ name, wanted }: ShortTopic): string =>
    `run 'gofka partitions reassign ${name} --replicas ${Math.min(wanted, brokers)}', or accept the risk with 'gofka topics alter ${name} --set min.insync.replicas=1'`;
  return {
    problems: sentence(
      growable.filter(({ isFragile }) => isFragile),
      grow,
    ),
    warnings: [
      ...sentence(
        growable.filter(({ isFragile }) => !isFragile),
        grow,
      ),
      ...sentence(
        topics.filter(({ has }) => has >= brokers),
        () => `the cluster has only ${counted(brokers, "broker")}`,
      ),
    ],
  };
}
