// `kafka.admin()`: the admin methods that follow kafkajs's names and shapes, except that offsets
// and timestamps are numbers. The remaining methods are in own-calls.ts.

import type { ClientError } from "../client-error.ts";
import type { AclEntry, AclFilter } from "./acls.ts";
import * as acls from "./acls.ts";
import { acceptAll } from "./answers.ts";
import { checkArguments, checkDeleteFilters } from "./argument-rules.ts";
import { describeCluster } from "./cluster-state.ts";
import type { ConfigResourceType as ResourceName, DescribedConfig } from "./configs.ts";
import { alterConfigs, ConfigResourceType, describeConfigs } from "./configs.ts";
import type { DescribedGroup } from "./describe-groups.ts";
import { describeGroups } from "./describe-groups.ts";
import { fetchGroupOffsets, setGroupOffsets } from "./group-offsets.ts";
import { deleteGroups, listGroups } from "./groups.ts";
import type { OffsetAt } from "./offsets.ts";
import { deleteRecords, listOffsets } from "./offsets.ts";
import type {
  ConfigEntry,
  NewTopic,
  PartitionOffset,
  ResourceToDescribe,
  SeekEntry,
  TopicMetadata,
  TopicOffset,
} from "./kafkajs-shapes.ts";
import { OwnAdminCalls } from "./own-calls.ts";
import type { OngoingReassignment } from "./partitions.ts";
import { alterPartitionReassignments, listPartitionReassignments } from "./partitions.ts";
import type { TopicPartition } from "./requests.ts";
import { createPartitions, createTopics, deleteTopics, describeTopics } from "./topics.ts";

const types = Object.keys(ConfigResourceType) as ResourceName[];

function typeOf(code: number): ResourceName {
  const type = types.find((each) => ConfigResourceType[each] === code);
  if (type !== undefined) return type;
  throw new TypeError(`unknown resource type ${code}: use one of ConfigResourceTypes`);
}

function entryOf({ name, value, source }: Pick<DescribedConfig, "name" | "value" | "source">) {
  return { configName: name, configValue: value, configSource: source };
}

/** Manages topics, groups, configs, security and the cluster. Create one with `kafka.admin()`. */
export class KafkaAdmin extends OwnAdminCalls {
  // ------------------------------------------------------------ topics

  /** Returns the names of all topics, in no particular order. */
  async listTopics(): Promise<string[]> {
    return (await describeTopics(await this.requests(), null)).map(({ name }) => name);
  }

  /**
   * Creates topics. Returns false if any of them already existed. `validateOnly` checks the request
   * without applying it.
   */
  async createTopics(options: {
    readonly topics: readonly NewTopic[];
    readonly validateOnly?: boolean;
  }): Promise<boolean> {
    checkArguments("createTopics", options);
    const { topics, validateOnly = false } = options;
    const plans = topics.map((topic) => ({
      topic: topic.topic,
      partitions: topic.numPartitions,
      replicationFactor: topic.replicationFactor,
      assignment: topic.replicaAssignment
        ?.toSorted((a, b) => a.partition - b.partition)
        .map(({ replicas }) => replicas),
      configs: Object.fromEntries(
        (topic.configEntries ?? []).map((each) => [each.name, each.value]),
      ),
    }));
    const created = await createTopics(await this.requests(), plans, { validateOnly });
    const isThere = ({ error }: { readonly error: ClientError | null }): boolean =>
      error?.code === "TOPIC_ALREADY_EXISTS";
    acceptAll(created.filter((each) => !isThere(each)));
    return !created.some(isThere);
  }

  /** Deletes topics and all their records. */
  async deleteTopics(options: { readonly topics: readonly string[] }): Promise<void> {
    checkArguments("deleteTopics", options);
    const { topics } = options;
    acceptAll(await deleteTopics(await this.requests(), topics));
  }

  /**
   * Adds partitions to topics. `count` is the new total, and `assignments` lists the replicas of
   * each new partition.
   */
  async createPartitions(options: {
    readonly topicPartitions: readonly {
      readonly topic: string;
      readonly count: number;
      readonly assignments?: readonly (readonly number[])[];
    }[];
    readonly validateOnly?: boolean;
  }): Promise<boolean> {
    checkArguments("createPartitions", options);
    const { topicPartitions, validateOnly = false } = options;
    const plans = topicPartitions.map(({ topic, count, assignments }) => ({
      ...{ topic, count, assignment: assignments },
    }));
    acceptAll(await createPartitions(await this.requests(), plans, { validateOnly }));
    return true;
  }

  /** Returns the partitions, leaders and replicas of topics. Default: all topics. */
  async fetchTopicMetadata(options: { readonly topics?: readonly string[] } = {}): Promise<{
    readonly topics: readonly TopicMetadata[];
  }> {
    checkArguments("fetchTopicMetadata", options);
    const { topics } = options;
    const found = await describeTopics(await this.requests(), topics ?? null);
    acceptAll(found);
    return {
      topics: found.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partition, leader, replicas, isr, offlineReplicas }) => ({
          ...{ partitionId: partition, leader, replicas, isr, offlineReplicas },
        })),
      })),
    };
  }

  /** Returns the start and end offset of each partition of a topic. */
  async fetchTopicOffsets(topic: string): Promise<readonly TopicOffset[]> {
    checkArguments("fetchTopicOffsets", { topic });
    const [low, high] = [
      await this.#offsetsAt(topic, "earliest"),
      await this.#offsetsAt(topic, "latest"),
    ];
    return high.map(({ partition, offset }, at) => {
      return { partition, offset, high: offset, low: low[at]!.offset };
    });
  }

  /**
   * Returns each partition's first offset at or after `timestamp` (milliseconds since 1970).
   * Returns the end offset if there's no such record, or no `timestamp`.
   */
  async fetchTopicOffsetsByTimestamp(
    topic: string,
    timestamp?: number,
  ): Promise<readonly PartitionOffset[]> {
    checkArguments("fetchTopicOffsetsByTimestamp", { topic, timestamp });
    const ends = await this.#offsetsAt(topic, "latest");
    if (timestamp === undefined) return ends;
    const found = await this.#offsetsAt(topic, timestamp);
    return found.map((each, at) => (each.offset < 0 ? ends[at]! : each));
  }

  async #offsetsAt(topic: string, at: OffsetAt): Promise<readonly PartitionOffset[]> {
    const requests = await this.requests();
    const found = await listOffsets(
      requests,
      (await this.#partitionsOf(topic)).map((each) => ({ ...each, at })),
    );
    acceptAll(found);
    return found.map(({ partition, offset }) => ({ partition, offset }));
  }

  async #partitionsOf(topic: string): Promise<readonly TopicPartition[]> {
    const found = await describeTopics(await this.requests(), [topic]);
    acceptAll(found);
    return found.flatMap(({ partitions }) =>
      partitions.map(({ partition }) => ({ topic, partition })),
    );
  }

  /** Deletes the records before the given offsets. Offset -1 deletes all current records. */
  async deleteTopicRecords(options: {
    readonly topic: string;
    readonly partitions: readonly SeekEntry[];
  }): Promise<void> {
    checkArguments("deleteTopicRecords", options);
    const { topic, partitions } = options;
    const wanted = partitions.map(({ partition, offset }) => {
      return { topic, partition, offset: Number(offset) };
    });
    acceptAll(await deleteRecords(await this.requests(), wanted));
  }

  // ------------------------------------------------------------ groups

  /** Lists all groups. Rejects if any broker fails to respond. */
  async listGroups(): Promise<{
    readonly groups: readonly { readonly groupId: string; readonly protocolType: string }[];
  }> {
    const { groups, errors } = await listGroups(await this.requests());
    for (const error of errors.values()) throw error;
    return { groups };
  }

  /** Describes groups of any type. Errors are reported per group. */
  async describeGroups(
    groupIds: readonly string[],
  ): Promise<{ readonly groups: readonly DescribedGroup[] }> {
    checkArguments("describeGroups", { groupIds });
    return { groups: await describeGroups(await this.requests(), groupIds) };
  }

  /** Deletes groups and their committed offsets. The groups must have no members. */
  async deleteGroups(groupIds: readonly string[]): Promise<void> {
    checkArguments("deleteGroups", { groupIds });
    acceptAll(await deleteGroups(await this.requests(), groupIds));
  }

  /** Returns a group's committed offsets. Default: all topics for which it has any. */
  async fetchOffsets(options: {
    readonly groupId: string;
    readonly topics?: readonly string[];
  }): Promise<
    readonly {
      readonly topic: string;
      readonly partitions: readonly (PartitionOffset & { readonly metadata: string })[];
    }[]
  > {
    checkArguments("fetchOffsets", options);
    const { groupId, topics } = options;
    const [group] = await fetchGroupOffsets(await this.requests(), [groupId]);
    acceptAll(group === undefined ? [] : [group]);
    const offsets = group?.offsets ?? [];
    const names = topics ?? [...new Set(offsets.map(({ topic }) => topic))];
    return names.map((name) => ({
      topic: name,
      partitions: offsets
        .filter(({ topic }) => topic === name)
        .map(({ partition, offset, metadata }) => ({ partition, offset, metadata }))
        .sort((a, b) => a.partition - b.partition),
    }));
  }

  /** Sets a group's committed offsets. The group must have no members. */
  async setOffsets(options: {
    readonly groupId: string;
    readonly topic: string;
    readonly partitions: readonly SeekEntry[];
  }): Promise<void> {
    checkArguments("setOffsets", options);
    const { groupId, topic, partitions } = options;
    const offsets = partitions.map(({ partition, offset }) => {
      return { topic, partition, offset: Number(offset) };
    });
    acceptAll(await setGroupOffsets(await this.requests(), groupId, offsets));
  }

  /**
   * Moves a group's offsets to the end of a topic, or to its start with `earliest`. The group must
   * have no members.
   */
  async resetOffsets(options: {
    readonly groupId: string;
    readonly topic: string;
    readonly earliest?: boolean;
  }): Promise<void> {
    checkArguments("resetOffsets", options);
    const { groupId, topic, earliest = false } = options;
    const partitions = await this.#offsetsAt(topic, earliest ? "earliest" : "latest");
    await this.setOffsets({ groupId, topic, partitions });
  }

  // ------------------------------------------------------------ cluster and configs

  /** Returns the brokers, the cluster id, and the controller's node id (null if unknown). */
  async describeCluster(): Promise<{
    readonly brokers: readonly {
      readonly nodeId: number;
      readonly host: string;
      readonly port: number;
    }[];
    readonly controller: number | null;
    readonly clusterId: string;
  }> {
    const { controller, ...cluster } = await describeCluster(await this.requests());
    return { ...cluster, controller: controller < 0 ? null : controller };
  }

  /**
   * Returns the configs of topics, brokers or groups. `includeSynonyms` adds every source of each
   * value.
   */
  async describeConfigs(options: {
    readonly resources: readonly ResourceToDescribe[];
    readonly includeSynonyms?: boolean;
  }): Promise<{
    readonly resources: readonly {
      readonly resourceType: number;
      readonly resourceName: string;
      readonly configEntries: readonly ConfigEntry[];
    }[];
  }> {
    checkArguments("describeConfigs", options);
    const { resources, includeSynonyms = false } = options;
    const wanted = resources.map(({ type, name, configNames }) => ({
      ...{ type: typeOf(type), name },
      ...(configNames === undefined || configNames.length === 0 ? {} : { keys: configNames }),
    }));
    const described = await describeConfigs(await this.requests(), wanted, { includeSynonyms });
    acceptAll(described);
    return {
      resources: described.map(({ type, name, configs }) => ({
        resourceType: ConfigResourceType[type],
        resourceName: name,
        configEntries: configs.map((config) => ({
          ...entryOf(config),
          ...{ isDefault: config.source === "default", isSensitive: config.isSensitive },
          readOnly: config.isReadOnly,
          configSynonyms: config.synonyms.map(entryOf),
        })),
      })),
    };
  }

  /**
   * Changes configs. A `null` value restores the default. Unlike kafkajs, it leaves the other
   * configs unchanged.
   */
  async alterConfigs(options: {
    readonly resources: readonly {
      readonly type: number;
      readonly name: string;
      readonly configEntries: readonly { readonly name: string; readonly value: string | null }[];
    }[];
    readonly validateOnly?: boolean;
  }): Promise<void> {
    checkArguments("alterConfigs", options);
    const { resources, validateOnly = false } = options;
    const changes = resources.map(({ type, name, configEntries }) => ({
      ...{ type: typeOf(type), name },
      configs: configEntries.map((entry) => ({
        ...{ name: entry.name, value: entry.value },
        operation: entry.value === null ? ("delete" as const) : ("set" as const),
      })),
    }));
    acceptAll(await alterConfigs(await this.requests(), changes, { validateOnly }));
  }

  // ------------------------------------------------------------ ACLs and reassignments

  /** Creates ACLs. Resolves to true, or rejects if any of them fails. */
  async createAcls(options: { readonly acl: readonly AclEntry[] }): Promise<boolean> {
    checkArguments("createAcls", options);
    const { acl } = options;
    const errors = await acls.createAcls(await this.requests(), acl);
    acceptAll(errors.map((error) => ({ error })));
    return true;
  }

  /** Returns the ACLs that match a filter. Default: all ACLs. */
  async describeAcls(filter: AclFilter = {}): Promise<readonly AclEntry[]> {
    checkArguments("describeAcls", filter);
    return await acls.describeAcls(await this.requests(), filter);
  }

  /** Deletes the ACLs that match any of the filters, and returns them. */
  async deleteAcls(options: {
    readonly filters: readonly AclFilter[];
  }): Promise<readonly AclEntry[]> {
    checkArguments("deleteAcls", options);
    const { filters } = options;
    checkDeleteFilters(filters);
    const results = await acls.deleteAcls(await this.requests(), filters);
    acceptAll(results);
    return results.flatMap(({ deleted }) => deleted);
  }

  /**
   * Starts moving partitions to other brokers, without waiting for the move to finish. `replicas:
   * null` cancels a reassignment.
   */
  async alterPartitionReassignments(options: {
    readonly topics: readonly {
      readonly topic: string;
      readonly partitionAssignment: readonly {
        readonly partition: number;
        readonly replicas: readonly number[] | null;
      }[];
    }[];
  }): Promise<void> {
    checkArguments("alterPartitionReassignments", options);
    const { topics } = options;
    const moves = topics.flatMap(({ topic, partitionAssignment }) =>
      partitionAssignment.map((each) => ({ topic, ...each })),
    );
    acceptAll(await alterPartitionReassignments(await this.requests(), moves));
  }

  /** Returns the reassignments in progress. Default: all partitions. */
  async listPartitionReassignments(
    options: {
      readonly topics?: readonly {
        readonly topic: string;
        readonly partitions: readonly number[];
      }[];
    } = {},
  ): Promise<readonly OngoingReassignment[]> {
    checkArguments("listPartitionReassignments", options);
    const { topics } = options;
    const wanted = topics?.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    );
    return await listPartitionReassignments(await this.requests(), wanted ?? null);
  }
}
