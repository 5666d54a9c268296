// The metadata image is the state that the committed metadata records add up to. The controller,
// every broker actor and every front door each hold one and apply the same records to it, so a
// front door can answer Metadata requests on its own.
//
// An image is updated in place and never shared between actors. The topics, partitions and brokers
// that it returns are read-only. A partition or broker object never changes: an update replaces it
// with a new one.

import { assert } from "../../protocol/src/base/assert.ts";
import type { MetadataRecord } from "../../protocol/src/kafka/records/metadata-record.ts";
import { AclImage, ScramImage, TokenImage } from "./security-images.ts";
import { QuotaImage } from "./client-quotas.ts";
import { isInternalTopic, mayCollide, unifiedTopicName } from "./topic-names.ts";

/** Committed records in order, up to and including `lastOffset`. */
export type MetadataDelta = {
  readonly records: readonly MetadataRecord[];
  readonly lastOffset: number;
};

/** The records that rebuild a whole image from scratch. Can be sent between workers as is. */
export type MetadataSnapshot = {
  readonly records: readonly MetadataRecord[];
  readonly lastOffset: number;
};

type RecordOf<K extends MetadataRecord["kind"]> = Extract<MetadataRecord, { kind: K }>["value"];

export type BrokerRegistration = Omit<RecordOf<"RegisterBrokerRecord">, "isMigratingZkBroker">;

export type PartitionRegistration = Omit<RecordOf<"PartitionRecord">, "topicId">;

export type TopicState = {
  readonly name: string;
  readonly topicId: string;
  readonly isInternal: boolean;
  /** Indexed by partition id, without gaps. */
  readonly partitions: readonly PartitionRegistration[];
};

/**
 * `ConfigResource.Type`. `TOPIC_TARGET` is Gofka's own and hidden from clients. It holds the
 * controller's targets for a topic, keyed by topic id. Earlier releases store and ignore it.
 */
export const ResourceType = {
  TOPIC: 2,
  BROKER: 4,
  GROUP: 32,
  CLIENT_METRICS: 16,
  TOPIC_TARGET: 127,
} as const;

export type ConfigValues = Readonly<Record<string, string>>;

type MutableTopic = TopicState & { partitions: PartitionRegistration[] };

const noConfigs: ConfigValues = Object.freeze({});

function unknownTopic(topicId: string): string {
  return `topic ${topicId} is not known`;
}

/**
 * A leader change bumps the leader epoch, and any change bumps the partition epoch
 * (PartitionRegistration.merge).
 */
export function changedPartition(
  old: PartitionRegistration,
  change: RecordOf<"PartitionChangeRecord">,
): PartitionRegistration {
  const leaderChanged = change.leader !== -2;
  return {
    partitionId: old.partitionId,
    replicas: change.replicas ?? old.replicas,
    isr: change.isr ?? old.isr,
    removingReplicas: change.removingReplicas ?? old.removingReplicas,
    addingReplicas: change.addingReplicas ?? old.addingReplicas,
    leader: leaderChanged ? change.leader : old.leader,
    leaderRecoveryState:
      change.leaderRecoveryState === -1 ? old.leaderRecoveryState : change.leaderRecoveryState,
    leaderEpoch: leaderChanged ? old.leaderEpoch + 1 : old.leaderEpoch,
    partitionEpoch: old.partitionEpoch + 1,
    directories: change.directories ?? old.directories,
    eligibleLeaderReplicas: change.eligibleLeaderReplicas ?? old.eligibleLeaderReplicas,
    lastKnownElr: change.lastKnownElr ?? old.lastKnownElr,
  };
}

export class MetadataImage {
  /** The offset of the last applied record, or -1. */
  lastOffset = -1;
  /** The first id of the next block of producer ids. */
  nextProducerId = 0;
  readonly acls = new AclImage();
  readonly scram = new ScramImage();
  readonly tokens = new TokenImage();
  readonly quotas = new QuotaImage();
  readonly #producerIds = { brokerId: -1, brokerEpoch: -1 };
  readonly #topicsByName = new Map<string, MutableTopic>();
  readonly #topicsById = new Map<string, MutableTopic>();
  /** Unified name -> names, for names that contain `.` or `_`. */
  readonly #collisions = new Map<string, Set<string>>();
  readonly #brokers = new Map<number, BrokerRegistration>();
  readonly #features = new Map<string, number>();
  /** `<type>/<name>` -> key -> value. */
  readonly #configs = new Map<string, { type: number; name: string; values: ConfigValues }>();
  #partitionCount = 0;
  #sortedTopics: readonly TopicState[] | undefined;

  static from(snapshot: MetadataSnapshot): MetadataImage {
    const image = new MetadataImage();
    image.advance(snapshot);
    return image;
  }

  // ------------------------------------------------------------------ lookups

  topicByName(name: string): TopicState | undefined {
    return this.#topicsByName.get(name);
  }

  topicById(topicId: string): TopicState | undefined {
    return this.#topicsById.get(topicId);
  }

  /** All topics, sorted by name. Returns the same array until a topic is created or deleted. */
  topics(): readonly TopicState[] {
    this.#sortedTopics ??= [...this.#topicsByName.values()].sort((a, b) =>
      a.name < b.name ? -1 : a.name > b.name ? 1 : 0,
    );
    return this.#sortedTopics;
  }

  get topicCount(): number {
    return this.#topicsByName.size;
  }

  get partitionCount(): number {
    return this.#partitionCount;
  }

  /** A differently named topic whose metric names would collide with this one's. */
  collidingTopic(name: string): string | undefined {
    const names = this.#collisions.get(unifiedTopicName(name));
    return names === undefined ? undefined : [...names].find((other) => other !== name);
  }

  brokers(): ReadonlyMap<number, BrokerRegistration> {
    return this.#brokers;
  }

  /** Finalized feature levels. Features at level 0 are omitted. */
  features(): ReadonlyMap<string, number> {
    return this.#features;
  }

  /** The dynamic configs of one resource. The broker name "" holds the cluster defaults. */
  configsOf(type: number, name: string): ConfigValues {
    return this.#configs.get(`${type}/${name}`)?.values ?? noConfigs;
  }

  /** Names of the resources of a type that have at least one config, sorted. */
  configuredResources(type: number): readonly string[] {
    return [...this.#configs.values()]
      .filter((resource) => resource.type === type)
      .map((resource) => resource.name)
      .sort();
  }

  // ------------------------------------------------------------------ applying records

  /** Applies a delta, or a snapshot onto an empty image. */
  advance(change: MetadataDelta | MetadataSnapshot): void {
    for (const record of change.records) this.apply(record);
    this.lastOffset = change.lastOffset;
  }

  /**
   * Returns the reason that a record can't be applied, if any. Call this first when replaying an
   * untrusted log.
   */
  problemOf(record: MetadataRecord): string | undefined {
    switch (record.kind) {
      case "TopicRecord": {
        const { name, topicId } = record.value;
        const isKnown = this.#topicsByName.has(name) || this.#topicsById.has(topicId);
        return isKnown ? `topic ${name} is created twice` : undefined;
      }
      case "PartitionRecord": {
        const { topicId, partitionId } = record.value;
        const count = this.#topicsById.get(topicId)?.partitions.length;
        if (count === undefined) return unknownTopic(topicId);
        const isNext = partitionId >= 0 && partitionId <= count;
        return isNext ? undefined : `partition ${partitionId} comes after ${count} of its topic`;
      }
      case "PartitionChangeRecord": {
        const { topicId, partitionId } = record.value;
        const topic = this.#topicsById.get(topicId);
        if (topic === undefined) return unknownTopic(topicId);
        const isThere = topic.partitions[partitionId] !== undefined;
        return isThere ? undefined : `a change to partition ${partitionId}, which doesn't exist`;
      }
      case "RemoveTopicRecord": {
        const { topicId } = record.value;
        return this.#topicsById.has(topicId) ? undefined : unknownTopic(topicId);
      }
      case "BrokerRegistrationChangeRecord":
        return this.#unknownBrokerProblem(record.value.brokerId);
      case "FenceBrokerRecord":
      case "UnfenceBrokerRecord":
        return this.#unknownBrokerProblem(record.value.id);
      default:
        return undefined;
    }
  }

  #unknownBrokerProblem(brokerId: number): string | undefined {
    return this.#brokers.has(brokerId) ? undefined : `broker ${brokerId} is not registered`;
  }

  /** Applies one committed record. Kinds that the image doesn't track are ignored. */
  apply(record: MetadataRecord): void {
    const problem = this.problemOf(record);
    assert(problem === undefined, `invalid metadata record: ${problem}`);
    switch (record.kind) {
      case "TopicRecord":
        return this.#addTopic(record.value);
      case "PartitionRecord":
        return this.#putPartition(record.value);
      case "PartitionChangeRecord":
        return this.#changePartition(record.value);
      case "RemoveTopicRecord":
        return this.#removeTopic(record.value.topicId);
      case "ConfigRecord":
        return this.#setConfig(record.value);
      case "FeatureLevelRecord":
        if (record.value.featureLevel === 0) this.#features.delete(record.value.name);
        else this.#features.set(record.value.name, record.value.featureLevel);
        return;
      case "RegisterBrokerRecord": {
        const { isMigratingZkBroker: _, ...broker } = record.value;
        this.#brokers.set(broker.brokerId, broker);
        return;
      }
      case "UnregisterBrokerRecord":
        this.#brokers.delete(record.value.brokerId);
        return;
      case "BrokerRegistrationChangeRecord":
        return this.#changeBroker(record.value);
      case "FenceBrokerRecord":
        return this.#setFenced(record.value.id, true);
      case "UnfenceBrokerRecord":
        return this.#setFenced(record.value.id, false);
      case "AccessControlEntryRecord":
        return this.acls.add(record.value);
      case "RemoveAccessControlEntryRecord":
        return this.acls.remove(record.value.id);
      case "UserScramCredentialRecord":
        return this.scram.set(record.value);
      case "RemoveUserScramCredentialRecord":
        return this.scram.remove(record.value.name, record.value.mechanism);
      case "DelegationTokenRecord":
        return this.tokens.set(record.value);
      case "RemoveDelegationTokenRecord":
        return this.tokens.remove(record.value.tokenId);
      case "ClientQuotaRecord":
        return this.quotas.apply(record.value);
      case "ProducerIdsRecord":
        this.#producerIds.brokerId = record.value.brokerId;
        this.#producerIds.brokerEpoch = record.value.brokerEpoch;
        this.nextProducerId = record.value.nextProducerId;
        return;
      default:
        return;
    }
  }

  #topicOf(topicId: string): MutableTopic {
    return this.#topicsById.get(topicId)!;
  }

  #addTopic({ name, topicId }: RecordOf<"TopicRecord">): void {
    const topic: MutableTopic = {
      name,
      topicId,
      isInternal: isInternalTopic(name),
      partitions: [],
    };
    this.#topicsByName.set(name, topic);
    this.#topicsById.set(topicId, topic);
    this.#sortedTopics = undefined;
    if (!mayCollide(name)) return;
    const unified = unifiedTopicName(name);
    const names = this.#collisions.get(unified);
    if (names === undefined) this.#collisions.set(unified, new Set([name]));
    else names.add(name);
  }

  #removeTopic(topicId: string): void {
    const topic = this.#topicOf(topicId);
    this.#topicsById.delete(topicId);
    this.#topicsByName.delete(topic.name);
    this.#configs.delete(`${ResourceType.TOPIC}/${topic.name}`);
    this.#configs.delete(`${ResourceType.TOPIC_TARGET}/${topicId}`);
    this.#partitionCount -= topic.partitions.length;
    this.#sortedTopics = undefined;
    const unified = unifiedTopicName(topic.name);
    const names = this.#collisions.get(unified);
    names?.delete(topic.name);
    if (names?.size === 0) this.#collisions.delete(unified);
  }

  #putPartition(record: RecordOf<"PartitionRecord">): void {
    const { topicId, ...partition } = record;
    const { partitions } = this.#topicOf(topicId);
    if (partition.partitionId === partitions.length) this.#partitionCount++;
    partitions[partition.partitionId] = partition;
  }

  #changePartition(change: RecordOf<"PartitionChangeRecord">): void {
    const { partitions } = this.#topicOf(change.topicId);
    partitions[change.partitionId] = changedPartition(partitions[change.partitionId]!, change);
  }

  #setConfig({ resourceType, resourceName, name, value }: RecordOf<"ConfigRecord">): void {
    const key = `${resourceType}/${resourceName}`;
    const { [name]: _, ...others } = this.#configs.get(key)?.values ?? noConfigs;
    const values = value === null ? others : { ...others, [name]: value };
    if (Object.keys(values).length === 0) this.#configs.delete(key);
    else this.#configs.set(key, { type: resourceType, name: resourceName, values });
  }

  #setFenced(brokerId: number, fenced: boolean): void {
    const old = this.#brokers.get(brokerId)!;
    this.#brokers.set(brokerId, { ...old, fenced });
  }

  #changeBroker(change: RecordOf<"BrokerRegistrationChangeRecord">): void {
    const old = this.#brokers.get(change.brokerId)!;
    this.#brokers.set(change.brokerId, {
      ...old,
      fenced: change.fenced === 0 ? old.fenced : change.fenced === 1,
      inControlledShutdown: change.inControlledShutdown === 1 || old.inControlledShutdown,
      logDirs: change.logDirs.length === 0 ? old.logDirs : change.logDirs,
      cordonedLogDirs: change.cordonedLogDirs ?? old.cordonedLogDirs,
    });
  }

  // ------------------------------------------------------------------ snapshots

  /** The records that rebuild this image, in an order that `apply` accepts. */
  snapshot(): MetadataSnapshot {
    const records: MetadataRecord[] = [];
    for (const [name, featureLevel] of this.#features) {
      records.push({ kind: "FeatureLevelRecord", value: { name, featureLevel } });
    }
    for (const broker of this.#brokers.values()) {
      records.push({
        kind: "RegisterBrokerRecord",
        value: { ...broker, isMigratingZkBroker: false },
      });
    }
    for (const { name, topicId, partitions } of this.#topicsByName.values()) {
      records.push({ kind: "TopicRecord", value: { name, topicId } });
      for (const partition of partitions) {
        records.push({ kind: "PartitionRecord", value: { ...partition, topicId } });
      }
    }
    for (const { type, name: resourceName, values } of this.#configs.values()) {
      for (const [name, value] of Object.entries(values)) {
        const config = { resourceType: type, resourceName, name, value };
        records.push({ kind: "ConfigRecord", value: config });
      }
    }
    for (const value of this.acls.values()) {
      records.push({ kind: "AccessControlEntryRecord", value });
    }
    for (const value of this.scram.values()) {
      records.push({ kind: "UserScramCredentialRecord", value });
    }
    for (const value of this.tokens.values()) {
      records.push({ kind: "DelegationTokenRecord", value });
    }
    for (const value of this.quotas.records()) {
      records.push({ kind: "ClientQuotaRecord", value });
    }
    if (this.nextProducerId > 0) {
      const value = { ...this.#producerIds, nextProducerId: this.nextProducerId };
      records.push({ kind: "ProducerIdsRecord", value });
    }
    return { records, lastOffset: this.lastOffset };
  }
}
