// Consumer group progress, under kafka-exporter's names. Each group is reported by its
// coordinator's node.

import { gofkaVersion } from "../../../protocol/src/base/version.ts";
import type { Metric } from "../metric.ts";
import { gauge, labels } from "../metric.ts";

const when = { when: "for groups that have committed offsets" };

export const groupMetrics: readonly Metric[] = [
  gauge(
    "kafka_exporter_build_info",
    "Always 1. Dashboards use it to discover clusters.",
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
    "Records that the group has not read yet. Omitted while the partition's leader isn't responding.",
    ({ progress }, put) => {
      for (const { labels: of, lag } of progress) if (lag >= 0) put(of, lag);
    },
    when,
  ),
  gauge(
    "kafka_consumergroup_current_offset_sum",
    "Sum of the group's committed offsets for a topic.",
    ({ progressSummed }, put) => {
      for (const { labels: of, committedOffset } of progressSummed) put(of, committedOffset);
    },
    when,
  ),
  gauge(
    "kafka_consumergroup_lag_sum",
    "Sum of the group's lag for a topic.",
    ({ progressSummed }, put) => {
      for (const { labels: of, lag } of progressSummed) put(of, lag);
    },
    when,
  ),
];
