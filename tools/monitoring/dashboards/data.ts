// Dashboards for topics and consumer groups.

import type { Dashboard } from "../description.ts";
import { lines, query } from "../panels.ts";

export const topic: Dashboard = {
  uid: "gofka-topic",
  title: "Gofka: topic",
  variables: [{ name: "topic", from: "kafka_topic_partitions" }],
  rows: [
    {
      title: "Records",
      panels: [
        lines(
          "Records in",
          "ops",
          "Records produced per second.",
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_messagesin_total{topic=~"$topic"}[]))',
            "{{topic}}",
          ),
        ),
        lines(
          "Bytes in and out",
          "Bps",
          "Bytes produced and consumed by clients.",
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_bytesin_total{topic=~"$topic"}[]))',
            "{{topic}} in",
          ),
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_bytesout_total{topic=~"$topic"}[]))',
            "{{topic}} out",
          ),
        ),
        lines(
          "By partition",
          "ops",
          "Records per second in each partition. An outlier means that the keys are skewed.",
          query(
            'sum by (topic, partition) (rate(kafka_topic_partition_current_offset{topic=~"$topic"}[]))',
            "{{topic}} {{partition}}",
          ),
        ),
      ],
    },
    {
      title: "Partitions",
      panels: [
        lines(
          "Size",
          "bytes",
          "Size of each partition's largest replica.",
          query(
            'max by (topic, partition) (kafka_log_log_size{topic=~"$topic"})',
            "{{topic}} {{partition}}",
          ),
        ),
        lines(
          "Records retained",
          "short",
          "Difference between the latest and the earliest offsets.",
          query(
            'sum by (topic) (kafka_topic_partition_current_offset{topic=~"$topic"} - kafka_topic_partition_oldest_offset{topic=~"$topic"})',
            "{{topic}}",
          ),
        ),
        lines(
          "Replicas in sync",
          "none",
          "The lowest in-sync and total replica counts of any partition.",
          query(
            'min by (topic) (kafka_topic_partition_in_sync_replica{topic=~"$topic"})',
            "{{topic}} in sync",
          ),
          query(
            'min by (topic) (kafka_topic_partition_replicas{topic=~"$topic"})',
            "{{topic}} all",
          ),
        ),
        lines(
          "Non-preferred leaders",
          "none",
          "Partitions whose leader moved while a node was down. They move back when leaders are rebalanced.",
          query(
            'sum by (topic) (1 - kafka_topic_partition_leader_is_preferred{topic=~"$topic"})',
            "{{topic}}",
          ),
        ),
      ],
    },
  ],
};

const ofGroup = 'consumergroup=~"$group"';

export const group: Dashboard = {
  uid: "gofka-group",
  title: "Gofka: consumer group",
  variables: [{ name: "group", from: "kafka_consumergroup_lag_sum" }],
  rows: [
    {
      title: "Progress",
      panels: [
        lines(
          "Lag",
          "short",
          "Records that the group has not read yet.",
          query(
            `sum by (consumergroup, topic) (kafka_consumergroup_lag_sum{${ofGroup}})`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
        lines(
          "Lag in time",
          "s",
          "Time that the group needs to read its backlog at its current rate. Empty if the group isn't reading.",
          query(
            `sum by (consumergroup, topic) (kafka_consumergroup_lag_sum{${ofGroup}}) / (sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum{${ofGroup}}[])) > 0)`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
        lines(
          "Lag by partition",
          "short",
          "An outlier points to a slow consumer, a record that can't be processed, or skewed keys.",
          query(
            `max by (consumergroup, topic, partition) (kafka_consumergroup_lag{${ofGroup}})`,
            "{{topic}} {{partition}}",
          ),
        ),
        lines(
          "Consumption rate",
          "ops",
          "Records committed by the group per second.",
          query(
            `sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum{${ofGroup}}[]))`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
      ],
    },
  ],
};
