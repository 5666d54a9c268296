// The topics that an application makes for itself, with Java's names and settings: what its stores are restored from,
// and what brings equal keys together again.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from "../../../../protocol/src/kafka/messages/32-describe-configs.ts";
import type { TopicPlan } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { StoreDefinition } from "../state/store-definition.ts";
import type { Topology } from "../topology/topology.ts";
import type { PartitionCounts } from "./task-plan.ts";
import {
  changelogOf,
  fullNameOf,
  repartitionTopicsOf,
  sourceTopicsOf,
  storesOf,
} from "./task-plan.ts";

/** Rows are needed for so much longer than the store says, since the brokers' clocks are others. */
const MORE_RETENTION_MS = 24 * 60 * 60 * 1_000;

const repartitionConfigs = {
  "cleanup.policy": "delete",
  "retention.ms": "-1",
  "segment.bytes": "52428800",
  "message.timestamp.type": "CreateTime",
};

export type InternalTopic = Required<Pick<TopicPlan, "name" | "partitions" | "configs">>;

/** `given`: settings that the application wants for all of them. */
export function internalTopicsOf(
  topology: Topology,
  applicationId: string,
  counts: PartitionCounts,
  given: Readonly<Record<string, string>> = {},
): InternalTopic[] {
  const repartitions = [...topology.repartitionTopics.keys()].map((topic) => ({
    name: fullNameOf(topology, applicationId, topic),
    partitions: counts.get(topic)!,
    configs: { ...repartitionConfigs, ...given },
  }));
  const changelogs = topology.subtopologies().flatMap(({ nodes, isGlobal }) => {
    if (isGlobal) return [];
    const sources = sourceTopicsOf(topology, nodes);
    const partitions = Math.max(0, ...sources.map((topic) => counts.get(topic) ?? 0));
    return storesOf(topology, nodes)
      .filter((store) => hasChangelog(topology, store))
      .map((store) => ({
        name: changelogOf(applicationId, store.name),
        partitions,
        configs: { ...changelogConfigs(store), ...given },
      }));
  });
  // Behind a pattern that no topic matches yet, the number of partitions is still open.
  return [...repartitions, ...changelogs].filter(({ partitions }) => partitions > 0);
}

export function internalTopicNamesOf(topology: Topology, applicationId: string): string[] {
  const changelogs = [...topology.stores.values()]
    .filter((store) => hasChangelog(topology, store))
    .map(({ name }) => changelogOf(applicationId, name));
  return [...changelogs, ...repartitionTopicsOf({ topology, applicationId })];
}

/** One of its own: a table may be restored from the topic that it is made of. */
export function hasChangelog(topology: Topology, { name, changelog }: StoreDefinition): boolean {
  return changelog !== undefined && !topology.sourceChangelogs.has(name);
}

function changelogConfigs({ changelog }: StoreDefinition): Record<string, string> {
  const { cleanupPolicy = "compact", retentionMs, settings } = changelog ?? {};
  return {
    "cleanup.policy": cleanupPolicy,
    "message.timestamp.type": "CreateTime",
    ...(retentionMs !== undefined && { "retention.ms": String(retentionMs + MORE_RETENTION_MS) }),
    ...settings,
  };
}

// Whether the cluster keeps the application's topics for as long as the application needs them: somebody else may have made
// them, or its windows may have been shorter then.

const configsApi = { request: DescribeConfigsRequest, response: DescribeConfigsResponse };
/** On the wire. */
const TOPIC = 2;
const POLICY = "cleanup.policy";
const RETENTION = "retention.ms";

/** Nobody waits for it, and an application that may not read configs does without. */
export function checkRetention(
  cluster: Cluster,
  topics: readonly InternalTopic[],
  warn: (message: string) => void,
): void {
  if (topics.length === 0) return;
  const configurationKeys = [POLICY, RETENTION];
  const resources = topics.map(({ name: resourceName }) => {
    return { resourceType: TOPIC, resourceName, configurationKeys };
  });
  cluster.callAny(configsApi, { resources }, (outcome) => {
    if (!outcome.ok) return;
    for (const { errorCode, resourceName, configs: found } of outcome.value.results) {
      const wanted = topics.find(({ name }) => name === resourceName)?.configs;
      if (errorCode !== ErrorCode.NONE || wanted === undefined) continue;
      const configs = Object.fromEntries(found.map(({ name, value }) => [name, value ?? ""]));
      if (keptMs(configs) >= keptMs(wanted)) continue;
      const settings = [POLICY, RETENTION].flatMap((name) =>
        wanted[name] === undefined ? [] : `${name}=${wanted[name]}`,
      );
      warn(
        `the cluster deletes records of ${resourceName} after ${keptMs(configs)} ms, and the application needs them for longer: set ${settings.join(" and ")} for this topic`,
      );
    }
  });
}

/** Infinity: for ever. */
function keptMs({
  [POLICY]: policy = "delete",
  [RETENTION]: retention = "-1",
}: Readonly<Record<string, string>>): number {
  const isDeleted = policy.includes("delete") && Number(retention) >= 0;
  return isDeleted ? Number(retention) : Infinity;
}
