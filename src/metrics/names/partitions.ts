// Of the replicas that a node has, one by one: names of Kafka's `kafka.cluster` and `kafka.log`, and of kafka-exporter,
// which tells of each partition once. Here the node does that leads it.

import type { PartitionRow } from "../../actors/meter/rows.ts";
import { OTHERS } from "../cardinality.ts";
import type { Facts } from "../facts.ts";
import type { Metric } from "../metric.ts";
import { gauge, labels } from "../metric.ts";
import type { OfPartition } from "../partitions.ts";

const ofOthers = labels({ partition: OTHERS, topic: OTHERS });

/** A number that makes sense as a sum too, for topics without series of their own. */
const ofEach = (name: string, help: string, ofPartition: OfPartition): Metric =>
  gauge(
    name,
    help,
    ({ partitions }, put) => {
      if (partitions.hasOthers) put(ofOthers, partitions.sumOfOthers(ofPartition));
    },
    { ofPartition },
  );

/** Nothing of topics without series of their own. */
const ofSingle = (name: string, help: string, ofPartition: OfPartition): Metric =>
  gauge(name, help, () => {}, { ofPartition });

const ofLed = (name: string, help: string, of: OfPartition): Metric =>
  ofSingle(name, help, (partition) => (partition.isLeader === 1 ? of(partition) : NaN));

/** 1 or 0, by a leader. */
const whetherLed = (name: string, help: string, holds: (row: PartitionRow) => boolean): Metric =>
  ofSingle(name, help, (row) => Number(row.isLeader === 1 && holds(row)));

/** As long as a partition is moved, Kafka does not count what it is getting (`OngoingReassignmentState`). */
const factorOf = ({ replicas, addingReplicas }: PartitionRow): number => replicas - addingReplicas;

export const isUnderReplicated = (row: PartitionRow): boolean => row.inSync < factorOf(row);
export const isUnderMinIsr = ({ inSync, minInSync }: PartitionRow): boolean => inSync < minInSync;
export const isAtMinIsr = ({ inSync, minInSync }: PartitionRow): boolean => inSync === minInSync;

const cluster: readonly Metric[] = [
  whetherLed(
    "kafka_cluster_partition_atminisr",
    "Whether just as many replicas are in sync as min.insync.replicas wants; 0 where another node leads.",
    isAtMinIsr,
  ),
  ofSingle(
    "kafka_cluster_partition_insyncreplicascount",
    "Replicas in sync; 0 where another node leads.",
    ({ isLeader, inSync }) => isLeader * inSync,
  ),
  ofSingle(
    "kafka_cluster_partition_laststableoffsetlag",
    "Records that read_committed consumers have to wait for.",
    ({ highWatermark, lastStableOffset }) => highWatermark - lastStableOffset,
  ),
  ofSingle(
    "kafka_cluster_partition_replicascount",
    "Replicas; 0 where another node leads.",
    (row) => row.isLeader * factorOf(row),
  ),
  whetherLed(
    "kafka_cluster_partition_underminisr",
    "Whether fewer replicas are in sync than min.insync.replicas wants, so that acks=all is refused.",
    isUnderMinIsr,
  ),
  whetherLed(
    "kafka_cluster_partition_underreplicated",
    "Whether a replica is not in sync.",
    isUnderReplicated,
  ),
];

/** The metadata log counts as a partition, as in Kafka. */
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
    ofSingle("kafka_log_log_logendoffset", "The offset that the next record gets.", (replica) => {
      return replica.logEndOffset;
    }),
    ({ logEndOffset }) => logEndOffset,
  ),
  withMetadata(
    ofSingle("kafka_log_log_logstartoffset", "The first offset that is there.", (replica) => {
      return replica.logStartOffset;
    }),
    ({ logStartOffset }) => logStartOffset,
  ),
  withMetadata(
    ofEach("kafka_log_log_numlogsegments", "Segments of the log.", ({ segments }) => segments),
    ({ segments }) => segments,
  ),
  gauge(
    "kafka_log_log_retentionsizein_percent",
    "Size of the log, in percent of retention.bytes. With labels topic and partition; Kafka's usual rules make a label of each partition.",
    () => {},
    {
      ofPartition: ({ sizeBytes, retentionBytes }) =>
        retentionBytes > 0 ? (100 * sizeBytes) / retentionBytes : NaN,
      when: "for topics with retention.bytes",
    },
  ),
  withMetadata(
    ofEach("kafka_log_log_size", "Bytes of the log.", ({ sizeBytes }) => sizeBytes),
    ({ logBytes }) => logBytes,
  ),
];

const exporter: readonly Metric[] = [
  ofLed(
    "kafka_topic_partition_current_offset",
    "Up to where consumers can read.",
    ({ highWatermark }) => highWatermark,
  ),
  ofLed("kafka_topic_partition_oldest_offset", "The first offset that is there.", (replica) => {
    return replica.logStartOffset;
  }),
  ofLed("kafka_topic_partition_in_sync_replica", "Replicas in sync.", ({ inSync }) => inSync),
  ofLed("kafka_topic_partition_leader", "The node that leads.", ({ leader }) => leader),
  ofLed(
    "kafka_topic_partition_leader_is_preferred",
    "Whether the first of its replicas leads.",
    ({ isPreferredLeader }) => isPreferredLeader,
  ),
  ofLed("kafka_topic_partition_replicas", "Replicas.", ({ replicas }) => replicas),
  ofLed(
    "kafka_topic_partition_under_replicated_partition",
    "Whether a replica is not in sync.",
    ({ inSync, replicas }) => Number(inSync < replicas),
  ),
  gauge(
    "kafka_topic_partitions",
    "Partitions of the topic; told by the node that leads its first one.",
    ({ partitions }, put) =>
      partitions.eachExported(({ topic, partition, isLeader, partitionsOfTopic }) => {
        if (partition === 0 && isLeader === 1) put(labels({ topic }), partitionsOfTopic);
      }),
  ),
];

export const partitionMetrics: readonly Metric[] = [...cluster, ...logs, ...exporter];
