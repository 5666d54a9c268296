// Cluster-wide dashboards: overall health, the metadata quorum, and replication.

import type { Dashboard } from "../description.ts";
import { lines, query, stat } from "../panels.ts";

export const overview: Dashboard = {
  uid: "gofka-overview",
  title: "Gofka: overview",
  variables: [],
  rows: [
    {
      title: "Health",
      panels: [
        stat("Brokers", "Brokers advertised to clients.", "max(kafka_brokers{})"),
        stat(
          "Active controllers",
          "Should be 1. Without a controller, topics and leaders can't change.",
          "sum(kafka_controller_kafkacontroller_activecontrollercount{})",
        ),
        stat(
          "Partitions offline",
          "Partitions without a leader. They can't be read or written.",
          "max(kafka_controller_kafkacontroller_offlinepartitionscount{})",
          1,
        ),
        stat(
          "Under min ISR",
          "Partitions with fewer in-sync replicas than min.insync.replicas. They reject writes with acks=all.",
          "sum(kafka_server_replicamanager_underminisrpartitioncount{})",
          1,
        ),
        stat(
          "Under-replicated",
          "Partitions with an out-of-sync replica. Another failure may make them unavailable.",
          "sum(kafka_server_replicamanager_underreplicatedpartitions{})",
          1,
        ),
        stat(
          "Unclean elections",
          "Elections since startup in which the new leader may have lacked acknowledged records.",
          "max(kafka_controller_controllerstats_uncleanleaderelections_total{})",
          1,
        ),
      ],
    },
    {
      title: "Activity",
      panels: [
        lines(
          "Records in",
          "ops",
          "Records produced per second.",
          query(
            'sum by (instance) (rate(kafka_server_brokertopicmetrics_messagesin_total{topic=""}[]))',
          ),
        ),
        lines(
          "Bytes in and out",
          "Bps",
          "Bytes produced and consumed by clients, excluding replication.",
          query('sum(rate(kafka_server_brokertopicmetrics_bytesin_total{topic=""}[]))', "in"),
          query('sum(rate(kafka_server_brokertopicmetrics_bytesout_total{topic=""}[]))', "out"),
        ),
        lines(
          "Produce latency",
          "s",
          "Time from request to response: 99th percentile and median.",
          query(
            'histogram_quantile(0.99, sum by (le) (rate(gofka_request_duration_seconds_bucket{request="Produce"}[])))',
            "p99",
          ),
          query(
            'histogram_quantile(0.5, sum by (le) (rate(gofka_request_duration_seconds_bucket{request="Produce"}[])))',
            "p50",
          ),
        ),
        lines(
          "Groups furthest behind",
          "short",
          "Records that consumer groups have not read yet.",
          query(
            "topk(10, sum by (consumergroup) (kafka_consumergroup_lag_sum{}))",
            "{{consumergroup}}",
          ),
        ),
        lines(
          "Disks",
          "percentunit",
          "Space used on the disks that hold the data directories.",
          query(
            "1 - gofka_disk_free_bytes{} / gofka_disk_size_bytes{}",
            "{{instance}} {{directory}}",
          ),
        ),
        lines(
          "Busiest thread",
          "percentunit",
          "Near 100%, the node is saturated. Add workers or nodes.",
          query("max by (instance) (rate(gofka_worker_active_seconds_total{}[]))"),
        ),
      ],
    },
  ],
};

export const quorum: Dashboard = {
  uid: "gofka-quorum",
  title: "Gofka: quorum and replication",
  variables: [],
  rows: [
    {
      title: "Metadata",
      panels: [
        lines(
          "Leader",
          "none",
          "The quorum leader according to each node. All nodes should agree.",
          query("kafka_server_raftmetrics_current_leader{}"),
        ),
        lines(
          "Term",
          "none",
          "Increases with every election.",
          query("kafka_server_raftmetrics_current_epoch{}"),
        ),
        lines(
          "Metadata lag",
          "none",
          "Metadata records that each node is behind the leader.",
          query(
            "scalar(max(kafka_server_raftmetrics_log_end_offset{})) - kafka_server_raftmetrics_log_end_offset{}",
          ),
        ),
        lines(
          "Commit latency",
          "ms",
          "Average time for a metadata change to reach a majority of voters.",
          query("max(kafka_server_raftmetrics_commit_latency_avg{})", "commit"),
        ),
        lines(
          "Changes",
          "ops",
          "Records appended to the metadata log per second.",
          query("sum(kafka_server_raftmetrics_append_records_rate{})", "records"),
        ),
      ],
    },
    {
      title: "Replication",
      panels: [
        lines(
          "Follower lag",
          "short",
          "Lag in records of the partition that is furthest behind, per leader node.",
          query("gofka_follower_lag_records{}"),
        ),
        lines(
          "Traffic between nodes",
          "Bps",
          "Bytes received from other nodes, for replication and the quorum.",
          query(
            'sum by (instance, lane) (rate(gofka_peer_bytes_total{direction="in"}[]))',
            "{{instance}} {{lane}}",
          ),
        ),
        lines(
          "In-sync sets",
          "ops",
          "Rate at which replicas leave and rejoin the ISR.",
          query("sum(rate(kafka_server_replicamanager_isrshrinks_total{}[]))", "shrinks"),
          query("sum(rate(kafka_server_replicamanager_isrexpands_total{}[]))", "expands"),
        ),
      ],
    },
  ],
};
