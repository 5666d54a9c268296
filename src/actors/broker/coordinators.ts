// Starts and stops the coordinators of this worker: a group coordinator for each partition of
// `__consumer_offsets` that it leads, and a transaction coordinator for each partition of
// `__transaction_state`. A coordinator has the same key as its partition.

import { levelOf, TRANSACTION_VERSION } from "../../metadata/features.ts";
import type { MetadataImage, TopicState } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from "../../metadata/topic-names.ts";
import type { ActorRef } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { askAll, askEffect } from "../../runtime/routine.ts";
import type { GroupCoordinatorProtocol, GroupOverrides } from "../group-coordinator/messages.ts";
import { groupCoordinatorKind, spawnableGroupCoordinator } from "../group-coordinator/messages.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { CoordinatorConfig, TransactionCoordinatorProtocol } from "../transaction/messages.ts";
import {
  spawnableTransactionCoordinator,
  transactionCoordinatorKind,
} from "../transaction/messages.ts";
import type { BrokerContext } from "./context.ts";
import type { LocalPartition, Partitions } from "./partitions.ts";

const RESIGN_TIMEOUT_MS = 30_000;

function canCoordinate(
  partition: LocalPartition | undefined,
  { topicId }: TopicState,
): partition is LocalPartition {
  if (partition?.topicId !== topicId) return false;
  return partition.isOpen && !partition.isLeaving && partition.role.leads;
}

export class GroupCoordinators {
  readonly #context: BrokerContext;
  readonly #partitions: Partitions;
  readonly #keys = new Set<string>();

  constructor(context: BrokerContext, partitions: Partitions) {
    this.#context = context;
    this.#partitions = partitions;
  }

  get keys(): ReadonlySet<string> {
    return this.#keys;
  }

  /** Starts a coordinator for each of these partitions that needs one. */
  start(keys: Iterable<string>): void {
    const { image, isDraining, out } = this.#context;
    const topic = image?.topicByName(OFFSETS_TOPIC);
    if (image === undefined || topic === undefined || isDraining) return;
    const config = this.#context.config.group;
    const overrides = groupOverrides(image);
    for (const key of keys) {
      const partition = this.#partitions.get(key);
      if (!canCoordinate(partition, topic) || this.#keys.has(key)) continue;
      const { topicId, index } = partition;
      this.#keys.add(key);
      out.spawn(spawnableGroupCoordinator, key, { topicId, index, config, overrides });
    }
  }

  *stop(keys: readonly string[]): Routine<void> {
    const refs = keys.filter((key) => this.#keys.has(key)).map(groupRef);
    yield* askAll(refs.map((ref) => askEffect(ref, "resign", {}, RESIGN_TIMEOUT_MS)));
    for (const ref of refs) {
      this.#context.out.stopActor(ref);
      this.#keys.delete(ref.key);
    }
  }

  drain(): void {
    for (const key of this.#keys) this.#context.out.tell(groupRef(key), "drain", {});
  }

  sendConfig(): void {
    const config = this.#context.config.group;
    for (const key of this.#keys) this.#context.out.tell(groupRef(key), "configure", { config });
  }

  /** Sends the configs of individual groups. */
  sendOverrides(image: MetadataImage): void {
    const { out } = this.#context;
    const overrides = groupOverrides(image);
    for (const key of this.#keys) out.tell(groupRef(key), "configureGroups", { overrides });
  }

  /** Sends the topics whose partitions can be assigned to group members. */
  sendTopics(image: MetadataImage): void {
    if (this.#keys.size === 0) return;
    const listed = image.topics().map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitionCount: partitions.length,
    }));
    const topics = { version: image.lastOffset, topics: listed };
    for (const key of this.#keys)
      this.#context.out.tell(groupRef(key), "topicsChanged", { topics });
  }

  /** Offsets committed for a deleted topic must not apply to a new topic with the same name. */
  sendDeletedTopics(image: MetadataImage, before: readonly TopicState[]): void {
    if (this.#keys.size === 0 || before === image.topics()) return;
    const topics = before
      .filter(({ topicId }) => image.topicById(topicId) === undefined)
      .map(({ name, topicId }) => ({ name, topicId }));
    if (topics.length === 0) return;
    for (const key of this.#keys)
      this.#context.out.tell(groupRef(key), "topicsDeleted", { topics });
  }
}

function groupRef(key: string): ActorRef<GroupCoordinatorProtocol> {
  return refTo(groupCoordinatorKind, key);
}

function groupOverrides(image: MetadataImage): GroupOverrides {
  const names = image.configuredResources(ResourceType.GROUP);
  return Object.fromEntries(names.map((name) => [name, image.configsOf(ResourceType.GROUP, name)]));
}

export class TransactionCoordinators {
  readonly #context: BrokerContext;
  readonly #partitions: Partitions;
  /**
   * The leader epoch of each coordinator, by key. Its markers carry the epoch, so a new epoch needs
   * a new actor.
   */
  readonly #epochs = new Map<string, number>();
  #sentLeaders = "";

  constructor(context: BrokerContext, partitions: Partitions) {
    this.#context = context;
    this.#partitions = partitions;
  }

  /** Starts a coordinator for each of these partitions that needs one. */
  start(keys: Iterable<string>): void {
    const { image, isDraining, out } = this.#context;
    const topic = image?.topicByName(TRANSACTIONS_TOPIC);
    if (image === undefined || topic === undefined || isDraining) return;
    const config = this.#configOf(image);
    for (const key of keys) {
      const partition = this.#partitions.get(key);
      if (!canCoordinate(partition, topic) || this.#epochs.has(key)) continue;
      const { topicId, index } = partition;
      const { leaderEpoch } = partition.role;
      this.#epochs.set(key, leaderEpoch);
      out.spawn(spawnableTransactionCoordinator, key, { topicId, index, leaderEpoch, ...config });
    }
  }

  /**
   * Stops the coordinators whose partition is about to be removed, or has a new leader or leader
   * epoch.
   */
  *stopOutdated(removedKeys: readonly string[]): Routine<void> {
    if (this.#epochs.size === 0) return;
    const removed = new Set(removedKeys);
    const refs = [...this.#epochs]
      .filter(([key, epoch]) => {
        const role = this.#partitions.get(key)?.role;
        return removed.has(key) || role?.leads !== true || role.leaderEpoch !== epoch;
      })
      .map(([key]) => transactionRef(key));
    yield* askAll(refs.map((ref) => askEffect(ref, "resign", {}, RESIGN_TIMEOUT_MS)));
    for (const ref of refs) {
      this.#context.out.stopActor(ref);
      this.#epochs.delete(ref.key);
    }
  }

  drain(): void {
    for (const key of this.#epochs.keys()) this.#context.out.tell(transactionRef(key), "drain", {});
  }

  /** Call this when the broker's config or the cluster's features have changed. */
  sendConfig(image: MetadataImage): void {
    if (this.#epochs.size === 0) return;
    const { out } = this.#context;
    const config = this.#configOf(image);
    for (const key of this.#epochs.keys()) out.tell(transactionRef(key), "configure", config);
  }

  #configOf(image: MetadataImage): CoordinatorConfig {
    const clusterVersion = levelOf(image, TRANSACTION_VERSION);
    return { config: this.#context.config.transaction, clusterVersion };
  }

  /**
   * Sends the location of every transaction coordinator to this worker's transaction link, if any
   * has moved.
   */
  sendLeaders(image: MetadataImage): void {
    const topic = image.topicByName(TRANSACTIONS_TOPIC);
    if (topic === undefined) return;
    const { topicId } = topic;
    const leaders = topic.partitions.map(({ leader }) => leader);
    const summary = `${topicId} ${leaders.join(" ")}`;
    if (summary === this.#sentLeaders) return;
    this.#sentLeaders = summary;
    const { out } = this.#context;
    out.tell(transactionLinkRef(out.workerIndex), "coordinatorsMoved", { topicId, leaders });
  }
}

function transactionRef(key: string): ActorRef<TransactionCoordinatorProtocol> {
  return refTo(transactionCoordinatorKind, key);
}
