// Plans partition changes. Looks up which brokers may lead a partition and what its topic's configs
// say, and passes that to the rules in partition-change.ts.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import { resolveTopicSettings } from "../../config/topic-config.ts";
import type {
  BrokerRegistration,
  PartitionRegistration,
  TopicState,
} from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { isInOfflineDirectory } from "../../metadata/offline-replicas.ts";
import type { PartitionChange, PartitionRules, Wish } from "./partition-change.ts";
import { changePartition } from "./partition-change.ts";
import type { PlanContext } from "./plan.ts";
import { requireLevel } from "./feature-levels.ts";

/** Whether the broker may lead new partitions. */
export function isUsable({ fenced, inControlledShutdown }: BrokerRegistration): boolean {
  return !fenced && !inControlledShutdown;
}

/**
 * The future state of a broker that this plan adds or removes. The image doesn't reflect it yet.
 */
export type Turn = { readonly broker: BrokerRegistration; readonly mayLead: boolean };

const concerned = ["min.insync.replicas", "unclean.leader.election.enable"];

export class PartitionPlanner {
  readonly #context: PlanContext;
  readonly #turn: Turn | undefined;
  readonly #isReplicated: boolean;
  /** Cached by the topic's overrides of the few relevant keys. Most topics have none. */
  readonly #settings = new Map<string, TopicSettings>();

  constructor(context: PlanContext, turn?: Turn) {
    this.#context = context;
    this.#turn = turn;
    this.#isReplicated = requireLevel(context.image, "replicas") === undefined;
  }

  change(
    topic: TopicState,
    partition: PartitionRegistration,
    wish: Wish,
    isUncleanAllowed = this.#settingsOf(topic).uncleanLeaderElection,
  ): PartitionChange | undefined {
    return changePartition(topic.topicId, partition, wish, {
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
    const turning = this.#turn?.broker;
    return turning?.brokerId === brokerId ? turning : this.#context.image.brokers().get(brokerId);
  }

  #mayLead(partition: PartitionRegistration, brokerId: number): boolean {
    const broker = this.#brokerOf(brokerId);
    if (broker === undefined || !hasDisk(partition, broker)) return false;
    return broker === this.#turn?.broker ? this.#turn.mayLead : isUsable(broker);
  }

  #settingsOf({ name }: TopicState): TopicSettings {
    const { image, config } = this.#context;
    const overrides = image.configsOf(ResourceType.TOPIC, name);
    const entries = concerned.flatMap((key) => {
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
