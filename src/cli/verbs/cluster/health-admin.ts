// Adapts a command's connection to the admin methods that the health checks call.

import * as clusterState from "../../../../clients/node/src/admin/cluster-state.ts";
import { describeConfigs } from "../../../../clients/node/src/admin/configs.ts";
import { describeLogDirs } from "../../../../clients/node/src/admin/log-dirs.ts";
import { AdminRequests } from "../../../../clients/node/src/admin/requests.ts";
import { describeTopics } from "../../../../clients/node/src/admin/topics.ts";
import type { HealthAdmin } from "../../../reports/health.ts";

export function healthAdmin(requests: AdminRequests): HealthAdmin {
  return {
    describeBrokers: () => clusterState.describeCluster(requests),
    describeQuorum: () => clusterState.describeQuorum(requests),
    describeFeatures: () => clusterState.describeFeatures(requests),
    pingBroker: (nodeId) => clusterState.pingBroker(requests, nodeId),
    describeTopics: () => describeTopics(requests, null),
    describeLogDirs: (filter) => describeLogDirs(requests, filter),
    describeResourceConfigs: (resources) => describeConfigs(requests, resources),
    withTimeout: (ms) =>
      healthAdmin(
        new AdminRequests(requests.cluster, { timeoutMs: Math.min(ms, requests.timeoutMs) }),
      ),
  };
}
