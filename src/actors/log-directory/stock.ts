// Scans the data directories for what a new cluster should import: the topics and other state in
// Kafka's metadata log, topics known only from their directories, and the metadata.version that the
// directory was formatted with.

import type { ConfigValues, TopicState } from "../../metadata/image.ts";
import { MetadataImage, ResourceType } from "../../metadata/image.ts";
import type { Replay } from "../../metadata/replay.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk } from "../../runtime/routine.ts";
import { readFormattedLevel } from "./bootstrap-file.ts";
import type { FoundDirectory } from "./found-topics.ts";
import { findDirectories } from "./found-topics.ts";
import type { KafkaMetadata } from "./kafka-metadata.ts";
import { KAFKA_METADATA_DIRECTORY, readKafkaMetadata } from "./kafka-metadata.ts";
import type {
  FoundCluster,
  FoundTopic,
  LogDirectoryProtocol,
  Stock,
  StockRequest,
} from "./messages.ts";

export type StockOptions = StockRequest & {
  readonly directories: readonly string[];
  readonly metadataDirectory: string;
};

type Logger = Pick<Outbox<LogDirectoryProtocol>, "log">;

export function* takeStock(options: StockOptions, out: Logger): Routine<Stock> {
  const { metadataDirectory, nodeId } = options;
  const formatted = yield* readFormattedLevel(metadataDirectory, out);
  const unwritten = formatted === null ? null : clusterOf(new MetadataImage(), nodeId, formatted);
  if (!options.isAlone) return { topics: [], cluster: unwritten };
  const directories: FoundDirectory[] = [];
  for (const path of options.directories) {
    const entries = yield* disk("list", { path });
    directories.push(...(yield* findDirectories(path, entries)));
  }
  const path = `${metadataDirectory}/${KAFKA_METADATA_DIRECTORY}`;
  const metadata = yield* readKafkaMetadata(path);
  tell(path, metadata, out);
  if (metadata.state !== "read") {
    return { topics: topicsOf(byTopic(directories)), cluster: unwritten };
  }

  const { replay } = metadata;
  const deleted = directories.filter((found) => isOfDeleted(found, replay));
  if (deleted.length > 0) {
    out.log("warn", "did not import partition directories of topics that were deleted in Kafka", {
      directories: deleted.map(({ topic, index }) => `${topic}-${index}`),
    });
  }
  const byName = byTopic(directories.filter((found) => !isOfDeleted(found, replay)));
  const topics: FoundTopic[] = [];
  for (const topic of replay.image.topics()) {
    const found = byName.get(topic.name) ?? [];
    byName.delete(topic.name);
    const configs = replay.image.configsOf(ResourceType.TOPIC, topic.name);
    const known = knownTopic(topic, configs, found, nodeId, out);
    if (known !== undefined) topics.push(known);
  }
  // The remaining directories aren't in Kafka's metadata.
  topics.push(...topicsOf(byName));
  return { topics, cluster: clusterOf(replay.image, nodeId, formatted) };
}

function tell(path: string, metadata: KafkaMetadata, out: Logger): void {
  if (metadata.state === "absent") return;
  if (metadata.state === "unusable") {
    const { why } = metadata;
    const event =
      "cannot read Kafka's metadata log: topics are imported from their directories, without their configs";
    return out.log("warn", event, { path, why });
  }
  const { replay, endOffset, notes } = metadata;
  for (const note of notes)
    out.log("warn", "found a problem in Kafka's metadata log", { path, note });
  const kinds = [...replay.passedOver];
  if (kinds.length > 0) {
    out.log("warn", "did not import some kinds of records from Kafka's metadata log", {
      path,
      kinds,
    });
  }
  const { topicCount: topics } = replay.image;
  out.log("info", "read Kafka's metadata log", { path, endOffset, topics });
}

function isOfDeleted({ topicId }: FoundDirectory, { removedTopics }: Replay): boolean {
  return topicId !== null && removedTopics.has(topicId);
}

function byTopic(directories: readonly FoundDirectory[]): Map<string, FoundDirectory[]> {
  const byName = new Map<string, FoundDirectory[]>();
  for (const found of directories) {
    const same = byName.get(found.topic);
    if (same === undefined) byName.set(found.topic, [found]);
    else same.push(found);
  }
  return byName;
}

/** Returns undefined if none of the topic's partitions belongs on this node. */
function knownTopic(
  { name, topicId, partitions }: TopicState,
  configs: ConfigValues,
  directories: readonly FoundDirectory[],
  nodeId: number,
  out: Logger,
): FoundTopic | undefined {
  // A directory without a topic id was created just before a crash, and belongs to the topic with
  // that name.
  const own = directories.filter((found) => found.topicId === null || found.topicId === topicId);
  const here = new Set(own.map(({ index }) => index));
  const elsewhere = partitions.filter(
    ({ partitionId, replicas }) => !here.has(partitionId) && !replicas.includes(nodeId),
  );
  if (elsewhere.length === partitions.length) {
    out.log("warn", "did not import a topic: it has no replica on this node", { name });
    return undefined;
  }
  if (elsewhere.length > 0) {
    const fields = { name, partitions: elsewhere.length };
    out.log(
      "warn",
      "imported a topic with empty partitions: they have no replica on this node",
      fields,
    );
  }
  return {
    name,
    topicId,
    partitionCount: greatest(own, ({ index }) => index + 1, partitions.length),
    latestLeaderEpoch: Math.max(
      greatest(partitions, ({ leaderEpoch }) => leaderEpoch, -1),
      greatest(own, ({ latestEpoch }) => latestEpoch, -1),
    ),
    configs,
  };
}

/** Topics known only from their directories. */
function topicsOf(byName: ReadonlyMap<string, readonly FoundDirectory[]>): readonly FoundTopic[] {
  return [...byName].map(([name, own]) => ({
    name,
    topicId: own.find(({ topicId }) => topicId !== null)?.topicId ?? null,
    partitionCount: greatest(own, ({ index }) => index + 1, 0),
    latestLeaderEpoch: greatest(own, ({ latestEpoch }) => latestEpoch, -1),
    configs: null,
  }));
}

function greatest<T>(items: readonly T[], of: (item: T) => number, least: number): number {
  return items.reduce((most, item) => Math.max(most, of(item)), least);
}

function clusterOf(image: MetadataImage, nodeId: number, formatted: number | null): FoundCluster {
  return {
    metadataVersion: image.features().get("metadata.version") ?? formatted,
    nextProducerId: image.nextProducerId,
    ownConfigs: image.configsOf(ResourceType.BROKER, String(nodeId)),
    allBrokersConfigs: image.configsOf(ResourceType.BROKER, ""),
    acls: [...image.acls.values()],
    scramUsers: [...image.scram.values()],
    quotas: [...image.quotas.records()],
    tokens: [...image.tokens.values()],
  };
}
