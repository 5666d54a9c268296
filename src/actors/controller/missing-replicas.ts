// Grows topics to their replication factor as nodes join. A topic created with the default factor
// gets at most one replica per node, and the rest later. Internal topics take their factor from
// their settings. For other topics, the target is stored in the metadata until it's reached,
// because a factor that a client chose explicitly must not change.

import type { BrokerSettings } from "../../config/broker-config.ts";
import { brokerText } from "../../config/sources.ts";
import type { MetadataImage, TopicState } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { isReassigned, towards, withMoreReplicas } from "../../metadata/reassignment.ts";
import {
  OFFSETS_TOPIC,
  SHARE_STATE_TOPIC,
  TRANSACTIONS_TOPIC,
} from "../../metadata/topic-names.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { requireLevel } from "./feature-levels.ts";
import { isUsable, PartitionPlanner } from "./partition-planner.ts";
import type { PlanContext } from "./plan.ts";

const factorKeys: ReadonlyMap<string, string> = new Map([
  [OFFSETS_TOPIC, "offsets.topic.replication.factor"],
  [TRANSACTIONS_TOPIC, "transaction.state.log.replication.factor"],
  [SHARE_STATE_TOPIC, "share.coordinator.state.topic.replication.factor"],
]);
const WANTED_FACTOR = "replication.factor";

export function defaultFactor(config: BrokerSettings, name: string): number {
  const key = factorKeys.get(name);
  return key === undefined ? config.defaultReplicationFactor : Number(brokerText(config, key));
}

/** Stores the target factor of a new topic that starts with fewer replicas. */
export function wantMoreReplicas(
  { config }: PlanContext,
  { name, topicId }: Pick<TopicState, "name" | "topicId">,
  replicas: number,
): readonly MetadataRecord[] {
  const factor = defaultFactor(config, name);
  return replicas < factor && !factorKeys.has(name)
    ? [targetFactorRecord(topicId, String(factor))]
    : [];
}

/** Removes the topic's target factor, so it keeps its current replicas. */
export function wantNoMoreReplicas(
  image: MetadataImage,
  topicId: string,
): readonly MetadataRecord[] {
  return wantedFactor(image, topicId) === undefined ? [] : [targetFactorRecord(topicId, null)];
}

/** Adds as many missing replicas as the current nodes allow. */
export function missingReplicas(context: PlanContext): readonly MetadataRecord[] {
  const { image, config } = context;
  if (requireLevel(image, "replicas") !== undefined) return [];
  const internal = [...factorKeys.keys()].flatMap((name) => {
    const topic = image.topicByName(name);
    return topic === undefined ? [] : grown(context, topic, defaultFactor(config, name));
  });
  const usable = [...image.brokers().values()].filter(isUsable).length;
  const others = image.configuredResources(ResourceType.TOPIC_TARGET).flatMap((topicId) => {
    const topic = image.topicById(topicId);
    if (topic === undefined) return wantNoMoreReplicas(image, topicId);
    const factor = wantedFactor(image, topicId)!;
    const done = usable >= factor ? wantNoMoreReplicas(image, topicId) : [];
    return [...grown(context, topic, factor), ...done];
  });
  return [...internal, ...others];
}

function wantedFactor(image: MetadataImage, topicId: string): number | undefined {
  const text = image.configsOf(ResourceType.TOPIC_TARGET, topicId)[WANTED_FACTOR];
  return text === undefined ? undefined : Number(text);
}

function targetFactorRecord(topicId: string, value: string | null): MetadataRecord {
  const config = {
    resourceType: ResourceType.TOPIC_TARGET,
    resourceName: topicId,
    name: WANTED_FACTOR,
    value,
  };
  return { kind: "ConfigRecord", value: config };
}

function grown(context: PlanContext, topic: TopicState, factor: number): readonly MetadataRecord[] {
  const places = [...context.image.brokers().values()].filter(isUsable);
  const planner = new PartitionPlanner(context);
  const replicas = topic.partitions.map((partition) => partition.replicas);
  const targets = withMoreReplicas(replicas, places, factor);
  return topic.partitions.flatMap((partition, at): MetadataRecord[] => {
    const target = targets[at]!;
    // Skip a partition that an administrator is moving.
    const isMoved = isReassigned(partition) && partition.removingReplicas.length > 0;
    if (target.length === partition.replicas.length || isMoved) return [];
    const record = planner.change(topic, partition, { assignment: towards(partition, target) });
    return record === undefined ? [] : [record];
  });
}
