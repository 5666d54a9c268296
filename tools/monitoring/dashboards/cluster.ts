// Of the cluster as a whole: whether anything is wrong, and how its nodes agree.

import type { Dashboard } from "../description.ts";
import { lines, query, stat } from "../panels.ts";

export const overview: Dashboard = {
  uid: "gofka-overview",
  title: "Gofka: overview",
  variables: [],
  rows: [
    {
      title: "Is anything wrong?",
      panels: [
        stat("Brokers", "Those that clients are sent to.", "max(kafka_brokers{})"),
        stat(
          "Active controllers",
          "One decides about topics and leaders. With none nothing can be changed.",
          "sum(kafka_controller_kafkacontroller_activecontrollercount{})",
        ),
        stat(
          "Partitions offline",
          "Nobody leads them: they can be neither read nor written.",
          "max(kafka_controller_kafkacontroller_offlinepartitionscount{})",
          1,
        ),
        stat(
          "Too few replicas",
          "Partitions with fewer replicas in sync than min.insync.replicas wants: acks=all is refused.",
          "sum(kafka_server_replicamanager_underminisrpartitioncount{})",
          1,
        ),
        stat(
          "Replicas missing",
          "Partitions with a replica that is not in sync: one failure more may be one too many.",
          "sum(kafka_server_replicamanager_underreplicatedpartitions{})",
          1,
        ),
        stat(
          "Unclean elections",
          "Leaders that may lack acknowledged records, since the nodes began.",
          "max(kafka_controller_controllerstats_uncleanleaderelections_total{})",
          1,
        ),
      ],
    },
    {
      title: "What is it doing?",
      panels: [
        lines(
          "Records in",
          "ops",
          "Records a second that clients write.",
          query(
            'sum by (instance) (rate(kafka_server_brokertopicmetrics_messagesin_total{topic=""}[]))',
          ),
        ),
        lines(
          "Bytes in and out",
          "Bps",
          "Records as clients write and read them, without replication.",
          query('sum(rate(kafka_server_brokertopicmetrics_bytesin_total{topic=""}[]))', "in"),
          query('sum(rate(kafka_server_brokertopicmetrics_bytesout_total{topic=""}[]))', "out"),
        ),
        lines(
          "Produce latency",
          "s",
          "From a request to its answer, for one request in a hundred and in the median.",
          query(
            'histogram_quantile(0.99, sum by (le) (rate(gofka_request_duration_seconds_bucket{request="Produce"}[])))',
            "99 %",
          ),
          query(
            'histogram_quantile(0.5, sum by (le) (rate(gofka_request_duration_seconds_bucket{request="Produce"}[])))',
            "50 %",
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
          "How full the disks are that data directories lie on.",
          query(
            "1 - gofka_disk_free_bytes{} / gofka_disk_size_bytes{}",
            "{{instance}} {{directory}}",
          ),
        ),
        lines(
          "Busiest thread",
          "percentunit",
          "Near 1 a node can do no more: it needs more workers, or the cluster more nodes.",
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
          "The node that leads, as each node knows it. They should agree.",
          query("kafka_server_raftmetrics_current_leader{}"),
        ),
        lines(
          "Term",
          "none",
          "Goes up with every election.",
          query("kafka_server_raftmetrics_current_epoch{}"),
        ),
        lines(
          "Log behind the leader's",
          "none",
          "Records of the metadata log that a node lacks.",
          query(
            "scalar(max(kafka_server_raftmetrics_log_end_offset{})) - kafka_server_raftmetrics_log_end_offset{}",
          ),
        ),
        lines(
          "Until committed",
          "ms",
          "How long a change of the metadata takes until a majority has it, on average.",
          query("max(kafka_server_raftmetrics_commit_latency_avg{})", "commit"),
        ),
        lines(
          "Changes",
          "ops",
          "Records a second that leaders have written to the metadata log.",
          query("sum(kafka_server_raftmetrics_append_records_rate{})", "records"),
        ),
      ],
    },
    {
      title: "Replication",
      panels: [
        lines(
          "Records that followers lack",
          "short",
          "Of the partition that is furthest behind, by its leader.",
          query("gofka_follower_lag_records{}"),
        ),
        lines(
          "Between nodes",
          "Bps",
          "Bytes that a node gets from others: records, and what the quorum says.",
          query(
            'sum by (instance, lane) (rate(gofka_peer_bytes_total{direction="in"}[]))',
            "{{instance}} {{lane}}",
          ),
        ),
        lines(
          "In-sync sets",
          "ops",
          "How often replicas fall out of sync, and come back.",
          query("sum(rate(kafka_server_replicamanager_isrshrinks_total{}[]))", "out"),
          query("sum(rate(kafka_server_replicamanager_isrexpands_total{}[]))", "back"),
        ),
      ],
    },
  ],
};
