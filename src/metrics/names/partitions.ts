// Per-replica metrics, under the names of Kafka's `kafka.cluster` and `kafka.log`, and of
// kafka-exporter. The kafka-exporter metrics appear once per partition, on its leader.

import type { PartitionRow } from "../../actors/meter/rows.ts";
import { OTHERS } from "../cardinality.ts";
import type { Facts } from "../facts.ts";
import type { Metric } from "../metric.ts";
import { gauge, labels } from "../metric.ts";
import type { OfPartition } from "../partitions.ts";

const ofOthers = labels({ partition: OTHERS, topic: OTHERS });

/** A metric that is also summed for the topics without their own series. */
const ofEach = (name: string, help: string, ofPartition: OfPartition): Metric =>
  gauge(
    name,
    help,
    ({ partitions }, put) => {
      if (partitions.hasOthers) put(ofOthers, partitions.sumOfOthers(ofPartition));
    },
    { ofPartition },
  );

/** A metric that is omitted for the topics without their own series. */
const ofSingle = (name: string, help: string, ofPartition: OfPartition): Metric =>
  gauge(name, help, () => {}, { ofPartition });

const ofLed = (name: string, help: string, of: OfPartition): Metric =>
  ofSingle(name, help, (partition) => (partition.isLeader === 1 ? of(partition) : NaN));

/** A flag that only the leader sets to 1. */
const whetherLed = (name: string, help: string, holds: (row: PartitionRow) => boolean): Metric =>
  ofSingle(name, help, (row) => Number(row.isLeader === 1 && holds(row)));

/** Like Kafka, excludes the replicas that a reassignment is adding (`OngoingReassignmentState`). */
const factorOf = ({ replicas, addingReplicas }: PartitionRow): number => replicas - addingReplicas;

export const isUnderReplicated = (row: PartitionRow): boolean => row.inSync < factorOf(row);
export const isUnderMinIsr = ({ inSync, minInSync }: PartitionRow): boolean => inSync < minInSync;
export const isAtMinIsr = ({ inSync, minInSync }: PartitionRow): boolean => inSync === minInSync;

const cluster: readonly Metric[] = [
  whetherLed(
    "kafka_cluster_partition_atminisr",
    "Whether exactly min.insync.replicas replicas are in sync. 0 on followers.",
    isAtMinIsr,
  ),
  ofSingle(
    "kafka_cluster_partition_insyncreplicascount",
    "In-sync replicas. 0 on followers.",
    ({ isLeader, inSync }) => isLeader * inSync,
  ),
  ofSingle(
    "kafka_cluster_partition_laststableoffsetlag",
    "Records that read_committed consumers have to wait for.",
    ({ highWatermark, lastStableOffset }) => highWatermark - lastStableOffset,
  ),
  ofSingle(
    "kafka_cluster_partition_replicascount",
    "Replica count. 0 on followers.",
    (row) => row.isLeader * factorOf(row),
  ),
  whetherLed(
    "kafka_cluster_partition_underminisr",
    "Whether fewer than min.insync.replicas replicas are in sync, so acks=all is rejected.",
    isUnderMinIsr,
  ),
  whetherLed(
    "kafka_cluster_partition_underreplicated",
    "Whether any replica is out of sync.",
    isUnderReplicated,
  ),
];

/** The metadata log is reported as a partition, as in Kafka. */
const METADATA = labels({ partition: 0, topic: "__cluster_metadata" });

const withMetadata = (
  metric: Metric,
  of: (raft: NonNullable<Facts["raft"]>) => number,
): Metric => ({
  ...metric,
  write: (facts, put) => {
    if (facts.raft !== null) put(METADATA, of(facts.raft));
    metric.write(facts, put);
  },
});

const logs: readonly Metric[] = [
  withMetadata(
    ofSingle(
      "kafka_log_log_logendoffset",
      "Offset of the next record to be written.",
      (replica) => {
        return replica.logEndOffset;
      },
    ),
    ({ logEndOffset }) => logEndOffset,
  ),
  withMetadata(
    ofSingle("kafka_log_log_logstartoffset", "Earliest available offset.", (replica) => {
      return replica.logStartOffset;
    }),
    ({ logStartOffset }) => logStartOffset,
  ),
  withMetadata(
    ofEach("kafka_log_log_numlogsegments", "Segments in the log.", ({ segments }) => segments),
    ({ segments }) => segments,
  ),
  gauge(
    "kafka_log_log_retentionsizein_percent",
    "Log size as a percentage of retention.bytes. Has topic and partition labels, unlike with Kafka's usual exporter rules.",
    () => {},
    {
      ofPartition: ({ sizeBytes, retentionBytes }) =>
        retentionBytes > 0 ? (100 * sizeBytes) / retentionBytes : NaN,
      when: "for topics with retention.bytes",
    },
  ),
  withMetadata(
    ofEach("kafka_log_log_size", "Log size in bytes.", ({ sizeBytes }) => sizeBytes),
    ({ logBytes }) => logBytes,
  ),
];

const exporter: readonly Metric[] = [
  ofLed(
    "kafka_topic_partition_current_offset",
    "High watermark: the offset up to which consumers can read.",
    ({ highWatermark }) => highWatermark,
  ),
  ofLed("kafka_topic_partition_oldest_offset", "Earliest available offset.", (replica) => {
    return replica.logStartOffset;
  }),
  ofLed("kafka_topic_partition_in_sync_replica", "In-sync replicas.", ({ inSync }) => inSync),
  ofLed("kafka_topic_partition_leader", "Node ID of the leader.", ({ leader }) => leader),
  ofLed(
    "kafka_topic_partition_leader_is_preferred",
    "Whether the preferred replica is the leader.",
    ({ isPreferredLeader }) => isPreferredLeader,
  ),
  ofLed("kafka_topic_partition_replicas", "Replica count.", ({ replicas }) => replicas),
  ofLed(
    "kafka_topic_partition_under_replicated_partition",
    "Whether any replica is out of sync.",
    ({ inSync, replicas }) => Number(inSync < replicas),
  ),
  gauge(
    "kafka_topic_partitions",
    "Partition count of the topic. Reported by the leader of partition 0.",
    ({ partitions }, put) =>
      partitions.eachExported(({ topic, partition, isLeader, partitionsOfTopic }) => {
        if (partition === 0 && isLeader === 1) put(labels({ topic }), partitionsOfTopic);
      }),
  ),
];

export const partitionMetrics: readonly Metric[] = [...cluster, ...logs, ...exporter];
