// Applies metadata updates to this worker: first to its partitions and coordinators, then to the
// front door, and only then does it confirm them to the controller. So a client that learns of a
// topic can already reach its partitions.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import type { Properties } from "../../config/sources.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import { coordinatorsFlushPolicy, resolveTopicSettings } from "../../config/topic-config.ts";
import type { MetadataImage, PartitionRegistration, TopicState } from "../../metadata/image.ts";
import { ResourceType } from "../../metadata/image.ts";
import { minInSyncOf } from "../../metadata/replicas.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import { frontDoorRef } from "../front-door/messages.ts";
import type { Role } from "../partition/messages.ts";
import { placePartition } from "../partition/messages.ts";
import { internalLinkRef } from "../internal-link/messages.ts";
import { replicatorRef } from "../replication/messages.ts";
import { transactionLinkRef } from "../transaction-link/messages.ts";
import type { Cleaner } from "./cleaner.ts";
import type { BrokerContext, ImageUpdate } from "./context.ts";
import { knownBrokers } from "./context.ts";
import type { GroupCoordinators, TransactionCoordinators } from "./coordinators.ts";
import type { DataDirectories } from "./directories.ts";
import type { BrokerMetrics } from "./metrics.ts";
import type { Assignment, LocalPartition, Partitions } from "./partitions.ts";
import type { ReplicaReports } from "./replica-reports.ts";

/** The front door only stores the update. If that takes this long, waiting longer won't help. */
const FRONT_DOOR_TIMEOUT_MS = 30_000;
const TOPIC_SETTINGS_CACHED_MAX = 1_000;

/** Ids of the topics that an update may affect. Undefined means all topics. */
type Affected = ReadonlySet<string> | undefined;

type Parts = {
  readonly context: BrokerContext;
  readonly directories: DataDirectories;
  readonly partitions: Partitions;
  readonly reports: ReplicaReports;
  readonly groups: GroupCoordinators;
  readonly transactions: TransactionCoordinators;
  readonly cleaner: Cleaner;
  readonly metrics: BrokerMetrics;
};

export class ImageFollower {
  readonly #parts: Parts;
  #pending: ImageUpdate[] = [];
  /** The brokers last sent to the replicator and the transaction link, as JSON. */
  #sentBrokers = "";
  #fencedBrokers: readonly number[] = [];
  /** Most topics have identical settings, so those are resolved once per broker config. */
  readonly #topicSettings = new Map<string, TopicSettings>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /**
   * Updates that arrive meanwhile are applied together, so a topic that was created and deleted is
   * never opened.
   */
  enqueue(update: ImageUpdate): void {
    const { isDraining, updateQueue } = this.#parts.context;
    if (isDraining) return;
    if (this.#pending.push(update) === 1) updateQueue.enter(() => this.#applyPending());
  }

  *#applyPending(): Routine<void> {
    const { context, directories, reports, metrics } = this.#parts;
    const { environment, out } = context;
    const updates = this.#pending;
    this.#pending = [];
    const isFirst = context.image === undefined;
    const startedMs = environment.monotonicMs();
    reports.reportMoved(yield* this.#apply(updates));
    metrics.updatesApplied(updates, environment.monotonicMs() - startedMs);
    if (isFirst && out.workerIndex === 0) out.run(directories.retireStrays());
  }

  /** Returns the partitions that are new on this worker. */
  *#apply(updates: readonly ImageUpdate[]): Routine<readonly LocalPartition[]> {
    const { context, partitions, reports, groups, transactions, metrics } = this.#parts;
    const topicsBefore = context.image?.topics() ?? [];
    const affected = union(updates.map((update) => this.#advanceImage(update)));
    const image = context.image!;
    const assignments = this.#assignmentsIn(image, affected);
    const removed = [...partitions.values()].filter(
      ({ topicId, key }) => (affected?.has(topicId) ?? true) && !assignments.has(key),
    );
    const removedKeys = removed.map(({ key }) => key);

    // The replicator needs a leader's address before a partition asks to follow that leader.
    this.#sendBrokers(image);
    for (const [key, assignment] of assignments) {
      metrics.roleAssigned(partitions.get(key)?.role, assignment.role);
      partitions.reconfigure(key, assignment);
    }
    // Stop coordinators before removing their partitions, so that they can finish their writes.
    const following = [...assignments.keys()].filter(
      (key) => partitions.get(key)?.role.leads === false,
    );
    yield* groups.stop([...removedKeys, ...following]);
    yield* transactions.stopOutdated(removedKeys);
    yield* partitions.remove(removed);

    const missing = [...assignments].filter(([key]) => partitions.get(key) === undefined);
    const added = yield* partitions.place(missing.map(([, assignment]) => assignment));
    yield* reports.reportMissingLogs(added);
    yield* partitions.open(added);

    groups.start(assignments.keys());
    transactions.start(assignments.keys());
    transactions.sendLeaders(image);
    if (affected === undefined || affected.size > 0) groups.sendTopics(image);
    if (updates.some(configuresGroups)) groups.sendOverrides(image);
    if (updates.some(changesFeatures)) transactions.sendConfig(image);
    groups.sendDeletedTopics(image, topicsBefore);

    for (const update of updates) yield* this.#updateFrontDoor(update);
    const { out } = context;
    out.tell(controllerRef(), "workerApplied", {
      workerIndex: out.workerIndex,
      offset: image.lastOffset,
    });
    return added;
  }

  // ------------------------------------------------------------ the image and configs

  #advanceImage(update: ImageUpdate): Affected {
    const { context, groups, transactions, cleaner } = this.#parts;
    const image = context.updateImage(update);
    const affected = topicsAffectedBy(update, image);
    if (affected !== undefined) return affected;
    context.refreshConfig(image);
    this.#topicSettings.clear();
    groups.sendConfig();
    transactions.sendConfig(image);
    cleaner.startTimer();
    return undefined;
  }

  /** Returns the replicas of the affected topics that belong on this worker, by partition key. */
  #assignmentsIn(image: MetadataImage, affected: Affected): ReadonlyMap<string, Assignment> {
    const { settings, out } = this.#parts.context;
    const { nodeId } = settings;
    const assignments = new Map<string, Assignment>();
    const topics =
      affected === undefined
        ? image.topics()
        : [...affected].flatMap((topicId) => image.topicById(topicId) ?? []);
    for (const topic of topics) {
      for (const registration of topic.partitions) {
        const { partitionId: index, replicas, directories } = registration;
        const key = `${topic.topicId}-${index}`;
        if (!replicas.includes(nodeId)) continue;
        if (placePartition(key, out.workerCount) !== out.workerIndex) continue;
        const overrides = image.configsOf(ResourceType.TOPIC, topic.name);
        const config = this.#settingsOf(topic, overrides, replicas.length);
        const directoryId = directories[replicas.indexOf(nodeId)] ?? ZERO_UUID;
        const role = roleOf(registration, nodeId, config);
        assignments.set(key, { topic, index, directoryId, config, role });
      }
    }
    return assignments;
  }

  #settingsOf({ isInternal }: TopicState, overrides: Properties, replicas: number): TopicSettings {
    const key = `${replicas} ${isInternal} ${JSON.stringify(overrides)}`;
    let settings = this.#topicSettings.get(key);
    if (settings !== undefined) return settings;
    settings = resolveTopicSettings(this.#parts.context.config, overrides, replicas);
    if (isInternal) {
      settings = { ...settings, flushPolicy: coordinatorsFlushPolicy(overrides, replicas) };
    }
    if (this.#topicSettings.size >= TOPIC_SETTINGS_CACHED_MAX) this.#topicSettings.clear();
    this.#topicSettings.set(key, settings);
    return settings;
  }

  // ------------------------------------------------------------ the other actors of this worker

  /**
   * Sends the registered brokers to the actors that dial other nodes. A lone node sends nothing.
   */
  #sendBrokers(image: MetadataImage): void {
    if (image.brokers().size < 2 && this.#sentBrokers === "") return;
    const { out, config } = this.#parts.context;
    const link = transactionLinkRef(out.workerIndex);
    // Other nodes take over from a fenced broker, so transactions can stop waiting for its replies.
    const fenced = [...image.brokers().values()]
      .filter((broker) => broker.fenced)
      .map(({ brokerId }) => brokerId);
    const nodeIds = fenced.filter((nodeId) => !this.#fencedBrokers.includes(nodeId));
    this.#fencedBrokers = fenced;
    if (nodeIds.length > 0) out.tell(link, "brokersFenced", { nodeIds });

    const brokers = knownBrokers(image, config);
    const json = JSON.stringify(brokers);
    if (json === this.#sentBrokers) return;
    this.#sentBrokers = json;
    out.tell(replicatorRef(out.workerIndex), "brokersKnown", { brokers });
    out.tell(link, "brokersKnown", { brokers });
    out.tell(internalLinkRef(out.workerIndex), "brokersKnown", { brokers });
  }

  *#updateFrontDoor(update: ImageUpdate): Routine<void> {
    const { out } = this.#parts.context;
    const frontDoor = frontDoorRef(out.workerIndex);
    const reply =
      update.image === undefined
        ? yield* ask(frontDoor, "metadataChanged", update, FRONT_DOOR_TIMEOUT_MS)
        : yield* ask(frontDoor, "metadataReplaced", update, FRONT_DOOR_TIMEOUT_MS);
    if (reply.ok) return;
    const message = "cannot apply new metadata: a worker may answer clients with old metadata";
    out.log("error", message, { fault: reply.fault, detail: reply.detail });
  }
}

/** A whole new image, or a change to a broker config, can affect every topic. */
function topicsAffectedBy({ delta }: ImageUpdate, image: MetadataImage): Affected {
  if (delta === undefined) return undefined;
  const topicIds = new Set<string>();
  for (const record of delta.records) {
    switch (record.kind) {
      case "TopicRecord":
      case "PartitionRecord":
      case "PartitionChangeRecord":
      case "RemoveTopicRecord":
        topicIds.add(record.value.topicId);
        break;
      case "ConfigRecord": {
        if (record.value.resourceType === ResourceType.BROKER) return undefined;
        const topic = image.topicByName(record.value.resourceName);
        if (topic !== undefined) topicIds.add(topic.topicId);
        break;
      }
      default:
    }
  }
  return topicIds;
}

function union(all: readonly Affected[]): Affected {
  const topicIds = new Set<string>();
  for (const affected of all) {
    if (affected === undefined) return undefined;
    for (const topicId of affected) topicIds.add(topicId);
  }
  return topicIds;
}

function configuresGroups({ delta }: ImageUpdate): boolean {
  if (delta === undefined) return true;
  return delta.records.some(
    ({ kind, value }) => kind === "ConfigRecord" && value.resourceType === ResourceType.GROUP,
  );
}

function changesFeatures({ delta }: ImageUpdate): boolean {
  return delta === undefined || delta.records.some(({ kind }) => kind === "FeatureLevelRecord");
}

function roleOf(registration: PartitionRegistration, nodeId: number, config: TopicSettings): Role {
  const { leader, leaderEpoch, partitionEpoch, replicas, isr } = registration;
  if (leader !== nodeId) {
    return { leads: false, leaderEpoch, leaderId: leader, isInSync: isr.includes(nodeId) };
  }
  const minInSync = minInSyncOf(registration, config.minInSyncReplicas);
  return { leads: true, leaderEpoch, partitionEpoch, replicas, isr, minInSync };
}
