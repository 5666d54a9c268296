// Of topics, and of the groups that read them.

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
          "Records a second that clients write.",
          query(
            'sum by (topic) (rate(kafka_server_brokertopicmetrics_messagesin_total{topic=~"$topic"}[]))',
            "{{topic}}",
          ),
        ),
        lines(
          "Bytes in and out",
          "Bps",
          "Records as clients write and read them.",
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
          "Records a second in each partition. One that stands out has most of the keys.",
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
          "Of each partition, on the node where it is largest.",
          query(
            'max by (topic, partition) (kafka_log_log_size{topic=~"$topic"})',
            "{{topic}} {{partition}}",
          ),
        ),
        lines(
          "Records kept",
          "short",
          "Offsets between the first record that is there and the last.",
          query(
            'sum by (topic) (kafka_topic_partition_current_offset{topic=~"$topic"} - kafka_topic_partition_oldest_offset{topic=~"$topic"})',
            "{{topic}}",
          ),
        ),
        lines(
          "Replicas in sync",
          "none",
          "The fewest of any partition, and how many there are.",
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
          "Not led by the first replica",
          "none",
          "Such partitions are led elsewhere since a node was away, until leaders are balanced again.",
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
      title: "How far behind?",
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
          "How long the group would need for its lag as fast as it reads now. No line: it reads nothing.",
          query(
            `sum by (consumergroup, topic) (kafka_consumergroup_lag_sum{${ofGroup}}) / (sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum{${ofGroup}}[])) > 0)`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
        lines(
          "Lag by partition",
          "short",
          "One that stands out has a slow consumer, a record that cannot be dealt with, or most of the keys.",
          query(
            `max by (consumergroup, topic, partition) (kafka_consumergroup_lag{${ofGroup}})`,
            "{{topic}} {{partition}}",
          ),
        ),
        lines(
          "Read",
          "ops",
          "Records a second that the group commits.",
          query(
            `sum by (consumergroup, topic) (rate(kafka_consumergroup_current_offset_sum{${ofGroup}}[]))`,
            "{{consumergroup}} {{topic}}",
          ),
        ),
      ],
    },
  ],
};
