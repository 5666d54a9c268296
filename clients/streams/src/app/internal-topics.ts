// The application's internal topics, changelogs and repartition topics, with Java's names and
// configs.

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

/** Added to a store's retention, because the brokers' clocks may differ from stream time. */
const MORE_RETENTION_MS = 24 * 60 * 60 * 1_000;

const repartitionConfigs = {
  "cleanup.policy": "delete",
  "retention.ms": "-1",
  "segment.bytes": "52428800",
  "message.timestamp.type": "CreateTime",
};

export type InternalTopic = Required<Pick<TopicPlan, "name" | "partitions" | "configs">>;

/** `given` holds the user's configs for all internal topics. */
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
  // Downstream of a pattern that matches no topic yet, the partition count is unknown.
  return [...repartitions, ...changelogs].filter(({ partitions }) => partitions > 0);
}

export function internalTopicNamesOf(topology: Topology, applicationId: string): string[] {
  const changelogs = [...topology.stores.values()]
    .filter((store) => hasChangelog(topology, store))
    .map(({ name }) => changelogOf(applicationId, name));
  return [...changelogs, ...repartitionTopicsOf({ topology, applicationId })];
}

/** False if the store has no changelog or is restored from its source topic. */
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

const configsApi = { request: DescribeConfigsRequest, response: DescribeConfigsResponse };
/** Resource type in DescribeConfigs. */
const TOPIC = 2;
const POLICY = "cleanup.policy";
const RETENTION = "retention.ms";

/**
 * Warns about internal topics that delete records too early. They may have been created by hand, or
 * when the windows were shorter. Runs in the background, and does nothing if the application may
 * not read configs.
 */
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
        `topic ${resourceName} deletes records after ${keptMs(configs)} ms, but the application needs them longer; set ${settings.join(" and ")} for this topic`,
      );
    }
  });
}

/** Effective retention, or Infinity if records are never deleted by age. */
function keptMs({
  [POLICY]: policy = "delete",
  [RETENTION]: retention = "-1",
}: Readonly<Record<string, string>>): number {
  const isDeleted = policy.includes("delete") && Number(retention) >= 0;
  return isDeleted ? Number(retention) : Infinity;
}
