// Scans the data directories for what a new cluster should import: the topics and other state in
// Kafka's metadata log, topics known only from their directories, and the metadata.version that the
// directory was formatted with.

import { need } from "../../../protocol/src/base/outcome.ts";
import type { ConfigValues, TopicState } from "../../metadata/image.ts";
import { MetadataImage, ResourceType } from "../../metadata/image.ts";
import { Replay } from "../../metadata/replay.ts";
import { decodeSnapshot } from "../../metadata/snapshot-file.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { disk, tryDisk } from "../../runtime/routine.ts";
import {
  NODE_LOGS,
  partitionOfDirectory,
  readTopicId,
} from "../../storage/data-directory/partition-directory.ts";
import {
  decodeLeaderEpochs,
  LEADER_EPOCH_BYTES_MAX,
  LEADER_EPOCH_FILE,
} from "../../storage/log/leader-epochs.ts";
import type { KafkaMetadata } from "./kafka-metadata.ts";
import { KAFKA_METADATA_DIRECTORY, readKafkaMetadata } from "./kafka-metadata.ts";
import type {
  FoundCluster,
  FoundTopic,
  ImportScan,
  ImportScanRequest,
  LogDirectoryProtocol,
} from "./messages.ts";

type ImportScanOptions = ImportScanRequest & {
  readonly directories: readonly string[];
  readonly metadataDirectory: string;
};

type Logger = Pick<Outbox<LogDirectoryProtocol>, "log">;

export function* scanForImport(options: ImportScanOptions, out: Logger): Routine<ImportScan> {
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
  logMetadata(path, metadata, out);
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

function logMetadata(path: string, metadata: KafkaMetadata, out: Logger): void {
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
  const kinds = [...replay.skipped];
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

// Partitions are found by their directory names and the small files inside, so that a data
// directory written by Kafka can be opened.

type FoundDirectory = {
  /** The data directory that contains it. */
  readonly home: string;
  readonly topic: string;
  readonly index: number;
  /** From `partition.metadata`. Null if the file is missing. */
  readonly topicId: string | null;
  /** The latest leader epoch in its log, or -1 if unknown. */
  readonly latestEpoch: number;
};

function* findDirectories(
  directory: string,
  entries: readonly DirectoryEntry[],
): Routine<readonly FoundDirectory[]> {
  const found: FoundDirectory[] = [];
  for (const { name, isDirectory } of entries) {
    const named = isDirectory ? partitionOfDirectory(name) : undefined;
    if (named === undefined || NODE_LOGS.has(named.topic)) continue;
    const topicId = (yield* readTopicId(`${directory}/${name}`)) ?? null;
    const latestEpoch = yield* readLatestEpoch(`${directory}/${name}`);
    found.push({ home: directory, ...named, topicId, latestEpoch });
  }
  return found;
}

/** Reads `leader-epoch-checkpoint`. Returns -1 if it's missing or empty. */
function* readLatestEpoch(directory: string): Routine<number> {
  const path = `${directory}/${LEADER_EPOCH_FILE}`;
  const read = yield* tryDisk("read", { path, position: 0, length: LEADER_EPOCH_BYTES_MAX });
  if (!read.ok) return -1;
  const decoded = decodeLeaderEpochs(read.value);
  return decoded.ok ? (decoded.value.at(-1)?.epoch ?? -1) : -1;
}

// `kafka-storage format` writes `bootstrap.checkpoint`, which holds the metadata.version for a new
// cluster (Kafka's `BootstrapDirectory`, KIP-778).

const BOOTSTRAP_FILE = "bootstrap.checkpoint";
/** The file holds only a few features. */
const BOOTSTRAP_BYTES_MAX = 64 * 1024;

/** Returns the level of `metadata.version`, or null if the directory doesn't specify one. */
function* readFormattedLevel(
  directory: string,
  out: Pick<Outbox<LogDirectoryProtocol>, "log">,
): Routine<number | null> {
  const path = `${directory}/${BOOTSTRAP_FILE}`;
  const read = yield* tryDisk("read", { path, position: 0, length: BOOTSTRAP_BYTES_MAX });
  if (!read.ok && read.fault === "ENOENT") return null;
  // Fail on a read error instead of skipping the file, because it's used only once, when the
  // cluster is created.
  const bytes = need(read);
  if (bytes.length === 0) return null;
  const decoded = decodeSnapshot(bytes, { endOffset: 0, epoch: 0 });
  const replay = new Replay();
  const problem = decoded.ok
    ? decoded.value.map((record) => replay.next(record)).find((why) => why !== undefined)
    : decoded.detail;
  if (problem !== undefined) {
    const event = "cannot read the metadata.version that the data directory was formatted with";
    out.log("warn", event, { path, why: problem });
  }
  return replay.image.features().get("metadata.version") ?? null;
}
