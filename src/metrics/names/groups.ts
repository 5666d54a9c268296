// How far consumer groups are, under kafka-exporter's names. The node tells of a group that coordinates it.

import { gofkaVersion } from "../../../protocol/src/base/version.ts";
import type { Metric } from "../metric.ts";
import { gauge, labels } from "../metric.ts";

const when = { when: "for groups that have committed offsets" };

export const groupMetrics: readonly Metric[] = [
  gauge(
    "kafka_exporter_build_info",
    "1. Dashboards look for the clusters that they can show by it.",
    (_, put) => put(labels({ version: gofkaVersion }), 1),
  ),
  gauge(
    "kafka_consumergroup_members",
    "Members of the group.",
    ({ report, memory }, put) => {
      const members = new Map<string, number>();
      for (const { groupId, memberCount } of report.groups.flatMap(({ groups }) => groups)) {
        const name = memory.groups.of(groupId);
        members.set(name, memberCount + (members.get(name) ?? 0));
      }
      for (const [consumergroup, count] of members) put(labels({ consumergroup }), count);
    },
    { when: "for each group" },
  ),
  gauge(
    "kafka_consumergroup_current_offset",
    "The offset that the group has committed.",
    ({ progress }, put) => {
      for (const { labels: of, committedOffset } of progress) put(of, committedOffset);
    },
    when,
  ),
  gauge(
    "kafka_consumergroup_lag",
    "Records that the group has not read yet. Left out while the partition's leader does not answer.",
    ({ progress }, put) => {
      for (const { labels: of, lag } of progress) if (lag >= 0) put(of, lag);
    },
    when,
  ),
  gauge(
    "kafka_consumergroup_current_offset_sum",
    "The same over all partitions of a topic.",
    ({ progressSummed }, put) => {
      for (const { labels: of, committedOffset } of progressSummed) put(of, committedOffset);
    },
    when,
  ),
  gauge(
    "kafka_consumergroup_lag_sum",
    "The lag over all partitions of a topic.",
    ({ progressSummed }, put) => {
      for (const { labels: of, lag } of progressSummed) put(of, lag);
    },
    when,
  ),
];
