// Broker-wide metrics: Kafka's `ReplicaManager`, `LogManager`, `LogCleaner`, `FetchSessionCache`
// and `KafkaServer`.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { Histogram } from "../../base/histogram.ts";
import { numbersOf } from "../../actors/meter/rows.ts";
import type { PartitionRow } from "../../actors/meter/rows.ts";
import type { Facts, Worker } from "../facts.ts";
import type { Metric } from "../metric.ts";
import { counter, gauge, labels } from "../metric.ts";
import type { OfPartition } from "../partitions.ts";
import { isAtMinIsr, isUnderMinIsr, isUnderReplicated } from "./partitions.ts";
import { errorsOfProduce, putQuantiles } from "./requests.ts";

type Holds = (replica: PartitionRow) => boolean;

const replicas = (name: string, help: string, holds: Holds): Metric =>
  gauge(`kafka_server_replicamanager_${name}`, help, ({ partitions }, put) =>
    put("", partitions.count(holds)),
  );

const led = (name: string, help: string, holds: Holds): Metric =>
  replicas(name, help, (replica) => replica.isLeader === 1 && holds(replica));

export const sumOfWorkers = ({ workers }: Facts, of: (report: Worker["report"]) => number) =>
  workers.reduce((sum, { report }) => sum + of(report), 0);

const summed =
  (declare: typeof counter) =>
  (name: string, help: string, of: (report: Worker["report"]) => number): Metric =>
    declare(name, help, (facts, put) => put("", sumOfWorkers(facts, of)));
const gaugeOfWorkers = summed(gauge);
const counterOfWorkers = summed(counter);

const replicaManager: readonly Metric[] = [
  replicas("partitioncount", "Replicas on this node.", () => true),
  led("leadercount", "Partitions that this node leads.", () => true),
  led(
    "underreplicatedpartitions",
    "Partitions led here that have an out-of-sync replica.",
    isUnderReplicated,
  ),
  led(
    "underminisrpartitioncount",
    "Partitions led here with too few replicas in sync for acks=all.",
    isUnderMinIsr,
  ),
  led(
    "atminisrpartitioncount",
    "Partitions led here with just enough replicas in sync for acks=all.",
    isAtMinIsr,
  ),
  led(
    "reassigningpartitions",
    "Partitions led here that are being reassigned.",
    ({ isReassigned }) => isReassigned === 1,
  ),
  replicas("offlinereplicacount", "Replicas whose log is not open.", ({ isOpen }) => isOpen === 0),
  replicas(
    "partitionswithlatetransactionscount",
    "Partitions with a transaction that should have ended five minutes ago.",
    ({ hasLateTransaction }) => hasLateTransaction === 1,
  ),
  gauge(
    "kafka_server_replicamanager_produceridcount",
    "Producer IDs tracked by all partitions.",
    ({ partitions }, put) =>
      put(
        "",
        partitions.sum(({ producerIds }) => producerIds),
      ),
  ),
  counterOfWorkers(
    "kafka_server_replicamanager_isrexpands_total",
    "Replicas that rejoined an in-sync set.",
    ({ isrExpands }) => isrExpands,
  ),
  counterOfWorkers(
    "kafka_server_replicamanager_isrshrinks_total",
    "Replicas that dropped out of an in-sync set.",
    ({ isrShrinks }) => isrShrinks,
  ),
  counterOfWorkers(
    "kafka_server_replicamanager_failedisrupdates_total",
    "In-sync set changes proposed by this node that failed.",
    ({ isrRefusals }) => isrRefusals,
  ),
];

type Measured = "syncs" | "metadataTimes" | "metadataSizes" | "joinTimes";

/** Merges the histogram across all workers. */
function measured({ workers }: Facts, what: Measured): Histogram {
  const none = new Histogram(numbersOf(new Uint8Array(0)));
  return workers.reduce(
    (sum, { report }) => sum.plus(new Histogram(numbersOf(report[what]))),
    none,
  );
}

const distribution = (name: string, help: string, what: Measured, scale = 1): readonly Metric[] => [
  gauge(name, help, (facts, put) =>
    putQuantiles(facts, put, what, measured(facts, what), { scale }),
  ),
  counter(`${name}_count_total`, `Number of samples for: ${help}`, (facts, put) =>
    put("", measured(facts, what).count),
  ),
];

type Directory = Worker["report"]["directories"][number];

export function directoriesOf({ workers }: Facts): readonly Directory[] {
  return workers.flatMap(({ report }) => report.directories);
}

const ofDirectory = (name: string, help: string, of: (at: number, facts: Facts) => number) =>
  gauge(name, help, (facts, put) =>
    directoriesOf(facts).forEach(({ path }, at) =>
      put(labels({ logDirectory: path }), of(at, facts)),
    ),
  );

/** Sums over the uncleanable logs in one directory. */
const sumOfUncleanable = ({ partitions }: Facts, at: number, of: OfPartition): number =>
  partitions.sum((partition) =>
    partition.directory === at && partition.isUncleanable === 1 ? of(partition) : 0,
  );

const logManager: readonly Metric[] = [
  ofDirectory(
    "kafka_log_logmanager_logdirectoryoffline",
    "Whether the data directory has failed.",
    (at, facts) => Number(directoriesOf(facts)[at]!.failed),
  ),
  gauge(
    "kafka_log_logmanager_offlinelogdirectorycount",
    "Data directories that have failed, or that have replicas and are missing.",
    (facts, put) => {
      const failed = directoriesOf(facts).filter((directory) => directory.failed).length;
      put("", Math.max(failed, facts.controller?.missingDirectories ?? 0));
    },
  ),
  ...distribution(
    "kafka_log_logflushstats_logflushrateandtimems",
    "File sync time in milliseconds.",
    "syncs",
    1 / 1000,
  ),
];

const largest = (name: string, help: string, of: (worker: Worker["report"]) => number): Metric =>
  gauge(name, help, ({ workers }, put) =>
    put("", Math.max(0, ...workers.map(({ report }) => of(report)))),
  );

const cleaner: readonly Metric[] = [
  largest(
    "kafka_log_logcleanermanager_max_dirty_percent",
    "Uncompacted percentage of the dirtiest log at the last scan.",
    (report) => 100 * report.cleaner.dirtyRatioMax,
  ),
  largest(
    "kafka_log_logcleanermanager_time_since_last_run_ms",
    "Milliseconds since the last scan for logs to compact.",
    (report) => report.cleaner.idleMs,
  ),
  largest(
    "kafka_log_logcleaner_max_clean_time_secs",
    "Longest compaction of the last run, in seconds.",
    (report) => report.cleaner.passMsMax / 1000,
  ),
  largest(
    "kafka_log_logcleaner_cleaner_recopy_percent",
    "Percentage of the log that the latest compaction kept.",
    (report) => 100 * report.cleaner.keptRatio,
  ),
  ofDirectory(
    "kafka_log_logcleanermanager_uncleanable_partitions_count",
    "Partitions that can't be compacted because their log is corrupt.",
    (at, facts) => sumOfUncleanable(facts, at, () => 1),
  ),
  ofDirectory(
    "kafka_log_logcleanermanager_uncleanable_bytes",
    "Size of the logs that can't be compacted, in bytes.",
    (at, facts) => sumOfUncleanable(facts, at, ({ sizeBytes }) => sizeBytes),
  ),
];

const TRANSACTIONS = "kafka_server_addpartitionstotxnmanager";

const writes: readonly Metric[] = [
  counter(
    "kafka_server_delayedproducemetrics_expires_total",
    "Batches that were not replicated within the produce request's timeout.",
    ({ apis }, put) => put("", errorsOfProduce(apis, ErrorCode.REQUEST_TIMED_OUT)),
  ),
  ...distribution(
    `${TRANSACTIONS}_verificationtimems`,
    "Time to verify that a partition is in a transaction, in milliseconds.",
    "joinTimes",
    1 / 1000,
  ),
  counterOfWorkers(
    `${TRANSACTIONS}_verificationfailurerate_count_total`,
    "Partitions that failed transaction verification.",
    ({ joinsFailed }) => joinsFailed,
  ),
];

const ofParked = (name: string): Metric =>
  gauge(
    `kafka_server_delayedoperationpurgatory_${name}`,
    "Fetches waiting for records.",
    (facts, put) =>
      put(
        labels({ delayedOperation: "Fetch" }),
        sumOfWorkers(facts, ({ door }) => door?.parkedFetches ?? 0),
      ),
  );

const fetches: readonly Metric[] = [
  gaugeOfWorkers(
    "kafka_server_fetchsessioncache_numincrementalfetchsessions",
    "Fetch sessions (KIP-227).",
    ({ door }) => door?.fetchSessions ?? 0,
  ),
  gaugeOfWorkers(
    "kafka_server_fetchsessioncache_numincrementalfetchpartitionscached",
    "Partitions in all fetch sessions.",
    ({ door }) => door?.fetchSessionPartitions ?? 0,
  ),
  counterOfWorkers(
    "kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total",
    "Fetch sessions evicted to make room for new ones.",
    ({ door }) => door?.fetchSessionEvictions ?? 0,
  ),
  counter(
    "kafka_server_delayedfetchmetrics_expires_total",
    "Fetches that reached their maximum wait time before enough data arrived.",
    (facts, put) =>
      put(
        labels({ fetcherType: "consumer" }),
        sumOfWorkers(facts, ({ door }) => door?.expiredFetches ?? 0),
      ),
  ),
  ofParked("numdelayedoperations"),
  ofParked("purgatorysize"),
];

/** Kafka's `BrokerState` values. */
const states = { starting: 1, running: 3, stopping: 7 } as const;

const diskBytes = (role: string, what: "read" | "write", isThere: (facts: Facts) => boolean) =>
  gauge(
    `kafka_server_${role}_linux_disk_${what}_bytes`,
    `Bytes that the process has ${what === "read" ? "read from" : "written to"} disks.`,
    (facts, put) => {
      const { disk } = facts.around.process;
      if (disk === null || !isThere(facts)) return;
      put("", what === "read" ? disk.readBytes : disk.writtenBytes);
    },
    { when: "on Linux" },
  );
const hasController = ({ controller }: Facts): boolean => controller !== null;

const LISTENER = "kafka_server_brokermetadatalistener";

const server: readonly Metric[] = [
  ...distribution(
    `${LISTENER}_metadatabatchprocessingtimeus`,
    "Time for a worker to apply a metadata update, in microseconds.",
    "metadataTimes",
  ),
  ...distribution(
    `${LISTENER}_metadatabatchsizes`,
    "Records per metadata update.",
    "metadataSizes",
  ),
  gauge(
    "kafka_server_kafkaserver_brokerstate",
    "Broker state: 1 starting, 3 running, 7 stopping.",
    ({ report }, put) => put("", states[report.phase]),
  ),
  diskBytes("kafkaserver", "read", () => true),
  diskBytes("kafkaserver", "write", () => true),
  diskBytes("controllerserver", "read", hasController),
  diskBytes("controllerserver", "write", hasController),
];

export const brokerMetrics: readonly Metric[] = [
  ...replicaManager,
  ...logManager,
  ...cleaner,
  ...writes,
  ...fetches,
  ...server,
];
