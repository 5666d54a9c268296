// All metrics, in output order.

import type { Metric } from "./metric.ts";
import { brokerMetrics } from "./names/broker.ts";
import { controllerMetrics } from "./names/controller.ts";
import { gofkaMetrics } from "./names/gofka.ts";
import { groupMetrics } from "./names/groups.ts";
import { partitionMetrics } from "./names/partitions.ts";
import { quorumMetrics } from "./names/quorum.ts";
import { requestMetrics } from "./names/requests.ts";
import { socketMetrics } from "./names/sockets.ts";
import { topicMetrics } from "./names/topics.ts";

export const metrics: readonly Metric[] = [
  ...gofkaMetrics,
  ...topicMetrics,
  ...requestMetrics,
  ...socketMetrics,
  ...brokerMetrics,
  ...controllerMetrics,
  ...quorumMetrics,
  ...groupMetrics,
  ...partitionMetrics,
];
