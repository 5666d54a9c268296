// Of a broker as a whole: Kafka's `ReplicaManager`, `LogManager`, `LogCleaner`, `FetchSessionCache`, `KafkaServer`.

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
  replicas("partitioncount", "Replicas that this node has.", () => true),
  led("leadercount", "Partitions that this node leads.", () => true),
  led(
    "underreplicatedpartitions",
    "Partitions led here that have a replica out of sync.",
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
    "Partitions led here that get other replicas.",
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
    "Producers that partitions remember.",
    ({ partitions }, put) =>
      put(
        "",
        partitions.sum(({ producerIds }) => producerIds),
      ),
  ),
  counterOfWorkers(
    "kafka_server_replicamanager_isrexpands_total",
    "Replicas that came into sync again.",
    ({ isrExpands }) => isrExpands,
  ),
  counterOfWorkers(
    "kafka_server_replicamanager_isrshrinks_total",
    "Replicas that fell out of sync.",
    ({ isrShrinks }) => isrShrinks,
  ),
  counterOfWorkers(
    "kafka_server_replicamanager_failedisrupdates_total",
    "Other in-sync sets that leaders here have proposed in vain.",
    ({ isrRefusals }) => isrRefusals,
  ),
];

type Measured = "syncs" | "metadataTimes" | "metadataSizes" | "joinTimes";

/** Over all workers. */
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
  counter(`${name}_count_total`, `How often that was measured: ${help}`, (facts, put) =>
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

/** Over the logs in one directory that are not compacted. */
const sumOfUncleanable = ({ partitions }: Facts, at: number, of: OfPartition): number =>
  partitions.sum((partition) =>
    partition.directory === at && partition.isUncleanable === 1 ? of(partition) : 0,
  );

const logManager: readonly Metric[] = [
  ofDirectory("kafka_log_logmanager_logdirectoryoffline", "Whether it has failed.", (at, facts) =>
    Number(directoriesOf(facts)[at]!.failed),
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
    "Milliseconds that a sync of a file took.",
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
    "How much of the dirtiest log was to be compacted when that was last looked for.",
    (report) => 100 * report.cleaner.dirtyRatioMax,
  ),
  largest(
    "kafka_log_logcleanermanager_time_since_last_run_ms",
    "Milliseconds since logs to compact were last looked for.",
    (report) => report.cleaner.idleMs,
  ),
  largest(
    "kafka_log_logcleaner_max_clean_time_secs",
    "Seconds that compacting a log took at most then.",
    (report) => report.cleaner.passMsMax / 1000,
  ),
  largest(
    "kafka_log_logcleaner_cleaner_recopy_percent",
    "How much the latest compaction of a log has left of it.",
    (report) => 100 * report.cleaner.keptRatio,
  ),
  ofDirectory(
    "kafka_log_logcleanermanager_uncleanable_partitions_count",
    "Partitions that are not compacted because their log is damaged.",
    (at, facts) => sumOfUncleanable(facts, at, () => 1),
  ),
  ofDirectory("kafka_log_logcleanermanager_uncleanable_bytes", "Bytes of such logs.", (at, facts) =>
    sumOfUncleanable(facts, at, ({ sizeBytes }) => sizeBytes),
  ),
];

const TRANSACTIONS = "kafka_server_addpartitionstotxnmanager";

const writes: readonly Metric[] = [
  counter(
    "kafka_server_delayedproducemetrics_expires_total",
    "Batches that were not replicated within the time that their producer had given.",
    ({ apis }, put) => put("", errorsOfProduce(apis, ErrorCode.REQUEST_TIMED_OUT)),
  ),
  ...distribution(
    `${TRANSACTIONS}_verificationtimems`,
    "Milliseconds until a coordinator had said whether partitions are part of a transaction.",
    "joinTimes",
    1 / 1000,
  ),
  counterOfWorkers(
    `${TRANSACTIONS}_verificationfailurerate_count_total`,
    "Partitions that are not part of the transaction that was to be written to them.",
    ({ joinsFailed }) => joinsFailed,
  ),
];

const ofParked = (name: string): Metric =>
  gauge(
    `kafka_server_delayedoperationpurgatory_${name}`,
    "Fetches that wait for records.",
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
    "Partitions in all of them.",
    ({ door }) => door?.fetchSessionPartitions ?? 0,
  ),
  counterOfWorkers(
    "kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total",
    "Fetch sessions that ended to make room for others.",
    ({ door }) => door?.fetchSessionEvictions ?? 0,
  ),
  counter(
    "kafka_server_delayedfetchmetrics_expires_total",
    "Fetches that were answered because there was not enough to read in time.",
    (facts, put) =>
      put(
        labels({ fetcherType: "consumer" }),
        sumOfWorkers(facts, ({ door }) => door?.expiredFetches ?? 0),
      ),
  ),
  ofParked("numdelayedoperations"),
  ofParked("purgatorysize"),
];

/** `BrokerState` of Kafka. */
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
    "Microseconds until a worker had followed a change of the metadata.",
    "metadataTimes",
  ),
  ...distribution(
    `${LISTENER}_metadatabatchsizes`,
    "Records of a change of the metadata.",
    "metadataSizes",
  ),
  gauge(
    "kafka_server_kafkaserver_brokerstate",
    "1: it starts, 3: it runs, 7: it stops.",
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
