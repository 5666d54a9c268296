// Follows the metadata image: whatever a change means for this worker's partitions is done before the
// front door sees the change, and the controller hears of it last of all. So whoever is told that a
// topic exists can reach its partitions, and nobody reaches those of a topic that is gone.

import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import { withDynamicConfigs } from "../../config/broker-config.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import type { PartitionRegistration } from "../../metadata/image.ts";
import { MetadataImage, ResourceType } from "../../metadata/image.ts";
import { minInSyncOf } from "../../metadata/replicas.ts";
import type { Routine } from "../../runtime/routine.ts";
import { ask } from "../../runtime/routine.ts";
import { controllerRef } from "../controller/messages.ts";
import { frontDoorRef } from "../front-door/messages.ts";
import type { Role } from "../partition/messages.ts";
import { partitionRef, placePartition } from "../partition/messages.ts";
import {
  configureCoordinators,
  configureGroups,
  endCoordinators,
  startCoordinators,
  tellOfDeletedTopics,
  tellTopics,
} from "./coordinators.ts";
import { tellBrokers } from "./known-brokers.ts";
import { openPartitions, removePartitions } from "./partitions.ts";
import { SettingsOfTopics } from "./settings-of-topics.ts";
import type { BrokerState, ImageUpdate, OwnPartition } from "./state.ts";
import {
  configureTransactionCoordinators,
  endTransactionCoordinators,
  startTransactionCoordinators,
  tellCoordinatorPlaces,
} from "./transaction-coordinators.ts";

/** The front door only takes note; if it does not, something is wrong that waiting will not mend. */
const FRONT_DOOR_TIMEOUT_MS = 30_000;

/** Returns the partitions that it has opened. */
export function* followImage(
  b: BrokerState,
  updates: readonly ImageUpdate[],
): Routine<readonly OwnPartition[]> {
  const topicsBefore = b.image?.topics() ?? [];
  const touched = union(updates.map((update) => advanceImage(b, update)));
  const image = b.image!;
  const wanted = wantedPartitions(b, image, touched);
  const gone = goneFrom(b, touched, wanted);
  tellBrokers(b, image);
  reconfigure(b, wanted);
  // Whoever has lost its leadership writes nothing more; whoever is to go is to have written all it has.
  yield* endCoordinators(b, [...gone, ...followersAmong(b, wanted)]);
  yield* endTransactionCoordinators(b, gone);
  yield* removePartitions(b, gone);
  const opened = [...wanted.values()].filter(({ key }) => !b.partitions.has(key));
  yield* openPartitions(b, opened);
  startCoordinators(b, wanted.keys());
  startTransactionCoordinators(b, wanted.keys());
  tellCoordinatorPlaces(b, image);
  if (touched === undefined || touched.size > 0) tellTopics(b, image);
  if (updates.some(configuresGroups)) configureGroups(b, image);
  if (updates.some(changesFeatures)) configureTransactionCoordinators(b, image);
  tellOfDeletedTopics(b, topicsBefore);
  for (const update of updates) yield* showFrontDoor(b, update);
  const { workerIndex } = b.out;
  b.out.tell(controllerRef(), "workerApplied", { workerIndex, offset: image.lastOffset });
  return opened;
}

function configuresGroups({ delta }: ImageUpdate): boolean {
  if (delta === undefined) return true;
  return delta.records.some(
    ({ kind, value }) => kind === "ConfigRecord" && value.resourceType === ResourceType.GROUP,
  );
}

function changesFeatures({ delta }: ImageUpdate): boolean {
  return delta?.records.some(({ kind }) => kind === "FeatureLevelRecord") !== false;
}

/** Ids of the topics that the update may concern; undefined: all of them. */
type Touched = ReadonlySet<string> | undefined;

function union(all: readonly Touched[]): Touched {
  const ids = new Set<string>();
  for (const touched of all) {
    if (touched === undefined) return undefined;
    for (const id of touched) ids.add(id);
  }
  return ids;
}

function advanceImage(b: BrokerState, update: ImageUpdate): Touched {
  if (update.image !== undefined) {
    b.image = MetadataImage.from(update.image);
    refreshConfig(b, b.image);
    return undefined;
  }
  const image = (b.image ??= new MetadataImage());
  image.advance(update.delta);
  const touched = new Set<string>();
  for (const record of update.delta.records) {
    switch (record.kind) {
      case "TopicRecord":
      case "PartitionRecord":
      case "PartitionChangeRecord":
      case "RemoveTopicRecord":
        touched.add(record.value.topicId);
        break;
      case "ConfigRecord": {
        if (record.value.resourceType === ResourceType.BROKER) {
          refreshConfig(b, image);
          return undefined;
        }
        const topic = image.topicByName(record.value.resourceName);
        if (topic !== undefined) touched.add(topic.topicId);
        break;
      }
      default:
    }
  }
  return touched;
}

function refreshConfig(b: BrokerState, image: MetadataImage): void {
  b.config = withDynamicConfigs(
    b.config,
    image.configsOf(ResourceType.BROKER, String(b.settings.nodeId)),
    image.configsOf(ResourceType.BROKER, ""),
  );
  configureCoordinators(b);
  configureTransactionCoordinators(b, image);
  b.cleaner?.pause();
}

/** The partitions of the touched topics that are to live on this worker. */
function wantedPartitions(
  b: BrokerState,
  image: MetadataImage,
  touched: Touched,
): Map<string, OwnPartition> {
  const wanted = new Map<string, OwnPartition>();
  const topics =
    touched === undefined
      ? image.topics()
      : [...touched].flatMap((topicId) => image.topicById(topicId) ?? []);
  b.topicSettings = SettingsOfTopics.for(b.config, b.topicSettings);
  for (const topic of topics) {
    for (const registration of topic.partitions) {
      const { partitionId: index, replicas, directories } = registration;
      const key = `${topic.topicId}-${index}`;
      if (!replicas.includes(b.settings.nodeId)) continue;
      if (placePartition(key, b.out.workerCount) !== b.out.workerIndex) continue;
      const overrides = image.configsOf(ResourceType.TOPIC, topic.name);
      const config = b.topicSettings.of(overrides, topic, replicas.length);
      wanted.set(key, {
        key,
        topicId: topic.topicId,
        index,
        directory: `${topic.name}-${index}`,
        ref: partitionRef(topic.topicId, index),
        gauge: { partition: undefined },
        assignedTo: directories[replicas.indexOf(b.settings.nodeId)] ?? ZERO_UUID,
        home: undefined,
        config,
        role: roleOf(registration, b.settings.nodeId, config),
        isOpen: false,
        leaving: false,
      });
    }
  }
  return wanted;
}

function roleOf(
  registration: PartitionRegistration,
  nodeId: number,
  { minInSyncReplicas }: TopicSettings,
): Role {
  const { leader, leaderEpoch, partitionEpoch, replicas, isr } = registration;
  if (leader !== nodeId) {
    return { leads: false, leaderEpoch, leaderId: leader, isInSync: isr.includes(nodeId) };
  }
  const minInSync = minInSyncOf(registration, minInSyncReplicas);
  return { leads: true, leaderEpoch, partitionEpoch, replicas, isr, minInSync };
}

function goneFrom(
  b: BrokerState,
  touched: Touched,
  wanted: ReadonlyMap<string, OwnPartition>,
): OwnPartition[] {
  const concerned = (own: OwnPartition): boolean =>
    touched === undefined || touched.has(own.topicId);
  return [...b.partitions.values()].filter((own) => concerned(own) && !wanted.has(own.key));
}

function reconfigure(b: BrokerState, wanted: ReadonlyMap<string, OwnPartition>): void {
  for (const [key, { config, role, assignedTo }] of wanted) {
    const own = b.partitions.get(key);
    if (own === undefined) continue;
    own.assignedTo = assignedTo;
    const isSame = (a: object, other: object): boolean =>
      a === other || JSON.stringify(a) === JSON.stringify(other);
    if (isSame(own.config, config) && isSame(own.role, role)) continue;
    noteIsr(b, own.role, role);
    own.config = config;
    own.role = role;
    b.out.tell(own.ref, "configure", { config, role });
  }
}

function noteIsr(b: BrokerState, before: Role, after: Role): void {
  if (!before.leads || !after.leads) return;
  if (after.isr.length < before.isr.length) b.isrChanges.isrShrinks += 1;
  if (after.isr.length > before.isr.length) b.isrChanges.isrExpands += 1;
}

function followersAmong(b: BrokerState, wanted: ReadonlyMap<string, OwnPartition>): OwnPartition[] {
  return [...wanted.keys()].flatMap((key) => {
    const own = b.partitions.get(key);
    return own === undefined || own.role.leads ? [] : [own];
  });
}

function* showFrontDoor(b: BrokerState, update: ImageUpdate): Routine<void> {
  const frontDoor = frontDoorRef(b.out.workerIndex);
  const shown =
    update.image === undefined
      ? yield* ask(frontDoor, "metadataChanged", update, FRONT_DOOR_TIMEOUT_MS)
      : yield* ask(frontDoor, "metadataReplaced", update, FRONT_DOOR_TIMEOUT_MS);
  if (shown.ok) return;
  const { fault, detail } = shown;
  b.out.log("error", "cannot apply new metadata: a worker may answer clients with old metadata", {
    fault,
    detail,
  });
}
