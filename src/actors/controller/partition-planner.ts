// Plans partition changes. Looks up which brokers may lead a partition and what its topic's configs
// say, and passes that to the rules in partition-change.ts.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { MetadataRecord } from "../../../protocol/src/kafka/records/metadata-record.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import { resolveTopicSettings } from "../../config/topic-config.ts";
import type {
  BrokerRegistration,
  PartitionRegistration,
  TopicState,
} from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { isInOfflineDirectory } from "../../metadata/replicas.ts";
import { requireLevel } from "./feature-levels.ts";
import type { PartitionChange, PartitionRules, PartitionUpdate } from "./partition-change.ts";
import { changePartition } from "./partition-change.ts";
import type { PlanContext } from "./plan.ts";

/** Whether the broker may lead new partitions. */
export function isUsable({ fenced, inControlledShutdown }: BrokerRegistration): boolean {
  return !fenced && !inControlledShutdown;
}

/**
 * The future state of a broker that this plan adds or removes. The image doesn't reflect it yet.
 */
export type BrokerTransition = { readonly broker: BrokerRegistration; readonly mayLead: boolean };

const relevantKeys = ["min.insync.replicas", "unclean.leader.election.enable"];

export class PartitionPlanner {
  readonly #context: PlanContext;
  readonly #transition: BrokerTransition | undefined;
  readonly #isReplicated: boolean;
  /** Cached by the topic's overrides of the few relevant keys. Most topics have none. */
  readonly #settings = new Map<string, TopicSettings>();

  constructor(context: PlanContext, transition?: BrokerTransition) {
    this.#context = context;
    this.#transition = transition;
    this.#isReplicated = requireLevel(context.image, "replicas") === undefined;
  }

  change(
    topic: TopicState,
    partition: PartitionRegistration,
    update: PartitionUpdate,
    isUncleanAllowed = this.#settingsOf(topic).uncleanLeaderElection,
  ): PartitionChange | undefined {
    return changePartition(topic.topicId, partition, update, {
      ...this.#rulesOf(topic, partition),
      isUncleanAllowed,
    });
  }

  #rulesOf(
    topic: TopicState,
    partition: PartitionRegistration,
  ): Omit<PartitionRules, "isUncleanAllowed"> {
    const { image, directories } = this.#context;
    return {
      mayLead: (brokerId) => this.#mayLead(partition, brokerId),
      isBlocked: (brokerId) => {
        const broker = this.#brokerOf(brokerId);
        return broker !== undefined && isBlocked(this.#context, partition, broker);
      },
      minInSync: this.#settingsOf(topic).minInSyncReplicas,
      // A cluster without replication may still be downgraded to a release that has no ELR.
      hasElr: this.#isReplicated || partition.replicas.length > 1,
      hasDisk: (brokerId) => {
        const broker = this.#brokerOf(brokerId);
        return broker !== undefined && hasDisk(partition, broker);
      },
      newDirectory: (brokerId) => directories.next(image, brokerId),
    };
  }

  #brokerOf(brokerId: number): BrokerRegistration | undefined {
    const changing = this.#transition?.broker;
    return changing?.brokerId === brokerId ? changing : this.#context.image.brokers().get(brokerId);
  }

  #mayLead(partition: PartitionRegistration, brokerId: number): boolean {
    const broker = this.#brokerOf(brokerId);
    if (broker === undefined || !hasDisk(partition, broker)) return false;
    return broker === this.#transition?.broker ? this.#transition.mayLead : isUsable(broker);
  }

  #settingsOf({ name }: TopicState): TopicSettings {
    const { image, config } = this.#context;
    const overrides = image.configsOf(ResourceType.TOPIC, name);
    const entries = relevantKeys.flatMap((key) => {
      const value = overrides[key];
      return value === undefined ? [] : [[key, value] as const];
    });
    const own = entries.join();
    let settings = this.#settings.get(own);
    if (settings === undefined) {
      settings = resolveTopicSettings(config, Object.fromEntries(entries));
      this.#settings.set(own, settings);
    }
    return settings;
  }
}

/**
 * Whether the broker still has this replica's disk. A broker with a new disk must not lead with an
 * empty log while others have the records. A sole replica always qualifies, because its broker
 * knows where it is.
 */
export function hasDisk(partition: PartitionRegistration, broker: BrokerRegistration): boolean {
  return partition.replicas.length === 1 || !isInOfflineDirectory(partition, broker);
}

/** Whether the disk that holds this replica is full or hanging. */
export function isBlocked(
  { isDirectoryBlocked }: PlanContext,
  { replicas, directories }: PartitionRegistration,
  { brokerId, logDirs }: BrokerRegistration,
): boolean {
  const directory = directories[replicas.indexOf(brokerId)] ?? ZERO_UUID;
  if (directory !== ZERO_UUID) return isDirectoryBlocked(brokerId, directory);
  return logDirs.length > 0 && logDirs.every((id) => isDirectoryBlocked(brokerId, id));
}

// An eligible replica has every record acknowledged under the current min.insync.replicas. That may
// stop being true when the setting changes, so the ELR is cleared in the same batch (Kafka's
// ClearElrRecord). A leaderless partition acknowledges nothing, so it keeps its ELR.

/** Returns the ELR changes that the config records in `changes` require. */
export function clearEligibleReplicas(
  context: PlanContext,
  changes: readonly MetadataRecord[],
): readonly MetadataRecord[] {
  const topics = new Set(changes.flatMap((change) => affectedTopics(context, change)));
  const planner = new PartitionPlanner(context);
  return [...topics].flatMap((topic) =>
    topic.partitions.flatMap((partition): MetadataRecord[] => {
      if (!partition.eligibleLeaderReplicas?.length) return [];
      const record = planner.change(topic, partition, { clearsElr: true });
      return record === undefined ? [] : [record];
    }),
  );
}

function affectedTopics(
  { image }: PlanContext,
  { kind, value }: MetadataRecord,
): readonly TopicState[] {
  if (kind !== "ConfigRecord" || value.name !== "min.insync.replicas") return [];
  if (value.resourceType === ResourceType.BROKER) return image.topics();
  return [image.topicByName(value.resourceName)].filter((topic) => topic !== undefined);
}
