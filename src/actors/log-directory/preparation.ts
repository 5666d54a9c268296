// Validates the data directories before anything else is opened. They must all belong to this node
// and one cluster, have distinct ids, and hold no partition twice.
//
// The first directory holds the node's identity, and one may hold the metadata log. The node can't
// start without those. Any other unreadable directory is skipped, and its partitions are offline.

import type { Fault } from "../../../protocol/src/base/outcome.ts";
import { failure, FaultRaised } from "../../../protocol/src/base/outcome.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import { isOnlyVoter } from "../../config/quorum.ts";
import type { Outbox } from "../../runtime/actor.ts";
import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { attempt, disk, tryDisk } from "../../runtime/routine.ts";
import type { CleanShutdown } from "../../storage/data-directory/shutdown-marks.ts";
import {
  CLEAN_SHUTDOWN_FILE,
  DOUBTFUL_EPOCH,
  readBootMark,
  readCleanShutdown,
} from "../../storage/data-directory/shutdown-marks.ts";
import type { MetaProperties } from "../../storage/data-directory/meta-properties.ts";
import {
  decodeMetaProperties,
  encodeMetaProperties,
  META_PROPERTIES_BYTES_MAX,
  META_PROPERTIES_FILE,
} from "../../storage/data-directory/meta-properties.ts";
import {
  partitionOfDirectory,
  readTopicId,
} from "../../storage/data-directory/partition-directory.ts";
import { replaceFile } from "../../storage/disk-steps.ts";
import { KAFKA_METADATA_DIRECTORY } from "./kafka-metadata.ts";
import type {
  DirectoryFacts,
  LogDirectoryFacts,
  LogDirectoryProtocol,
  NewIdentity,
} from "./messages.ts";

const METADATA_LOG = "gofka-metadata-0";

const CLUSTER_ID_REQUIRED =
  "a node that joins a cluster needs the id of that cluster: set gofka.cluster.id (gofka cluster status " +
  "and kafka-cluster.sh cluster-id print it)";

type OpenedDirectory = {
  readonly path: string;
  readonly entries: readonly DirectoryEntry[];
  /** Null if the directory is new. */
  readonly properties: MetaProperties | null;
};
/** The state of a directory that is unreadable, or was left by a power failure. */
const doubtful = {
  cleanStart: false,
  hasAllWritten: false,
  brokerEpoch: DOUBTFUL_EPOCH,
} as const;

type Inspection = OpenedDirectory | { readonly path: string; readonly failure: string };

export function identityOf(config: BrokerSettings): NewIdentity {
  const { clusterId, isNamed, begins, listen } = config.quorum;
  const { nodeId } = config;
  return {
    nodeId,
    clusterId,
    isNamed,
    begins,
    hasOthers: listen !== null,
    isOnlyVoter: isOnlyVoter(config),
  };
}

export class Preparation {
  readonly #directories: readonly string[];
  readonly #metadataDirectory: string;
  readonly #out: Pick<Outbox<LogDirectoryProtocol>, "log">;
  readonly #newId: () => string;

  constructor(
    directories: readonly string[],
    metadataDirectory: string,
    out: Pick<Outbox<LogDirectoryProtocol>, "log">,
    newId: () => string,
  ) {
    this.#directories = directories;
    this.#metadataDirectory = metadataDirectory;
    this.#out = out;
    this.#newId = newId;
  }

  *run(identity: NewIdentity): Routine<DirectoryFacts> {
    const inspected: Inspection[] = [];
    for (const path of this.#directories) inspected.push(yield* this.#inspect(path));
    const found = inspected.filter((each) => "entries" in each);
    this.#refuseForeign(found, identity);
    this.#refuseLostMetadata(found);
    if (identity.isOnlyVoter) this.#refuseEmptyMountPoint(found);
    if (!identity.hasOthers) yield* refuseDuplicatePartitions(found);
    const known = found.find(({ properties }) => properties !== null)?.properties?.clusterId;
    const clusterId = known ?? identity.clusterId ?? this.#newId();
    const directories: LogDirectoryFacts[] = [];
    for (const each of inspected) {
      if ("entries" in each)
        directories.push(yield* this.#prepare(each, identity.nodeId, clusterId));
      else directories.push({ ...each, ...doubtful, directoryId: "" });
    }
    const cleanStart = directories.every((each) => each.cleanStart);
    const hasAllWritten = directories.every((each) => each.hasAllWritten);
    const { directoryId } = directories[0]!;
    return { clusterId, directoryId, cleanStart, hasAllWritten, directories };
  }

  *#inspect(path: string): Routine<Inspection> {
    const inspected = yield* attempt(readDirectory(path));
    if (inspected.ok) return inspected.value;
    const isNeeded = path === this.#directories[0] || path === this.#metadataDirectory;
    if (isNeeded || inspected.fault === "refused") throw refusal(inspected.detail);
    const { fault, detail } = inspected;
    this.#out.log("error", "data directory is offline", { directory: path, fault, detail });
    return { path, failure: detail };
  }

  /** Rejects directories of another node or cluster, and those that aren't data directories. */
  #refuseForeign(
    found: readonly OpenedDirectory[],
    { nodeId, clusterId, isNamed, begins }: NewIdentity,
  ) {
    const ids = new Map<string, string>();
    for (const { path, entries, properties } of found) {
      if (properties === null) {
        const foreign = firstForeignName(entries);
        if (foreign !== undefined) {
          throw refusal(
            `${path} is not a Kafka data directory: it holds "${foreign}" and no ` +
              `${META_PROPERTIES_FILE}; choose an empty directory`,
          );
        }
        continue;
      }
      if (properties.nodeId !== nodeId) {
        throw refusal(
          `${path} belongs to node ${properties.nodeId}, but this node is ${nodeId}; ` +
            `set node.id=${properties.nodeId} or choose another directory`,
        );
      }
      if (isNamed && properties.clusterId !== clusterId) {
        throw refusal(
          `${path} belongs to cluster ${properties.clusterId}, and gofka.cluster.id is ` +
            `${clusterId}; choose another directory`,
        );
      }
      const twin = properties.directoryId === "" ? undefined : ids.get(properties.directoryId);
      if (twin !== undefined) {
        throw refusal(
          `${path} and ${twin} have the same directory.id: one is a copy of the other; ` +
            "remove one of them from log.dirs",
        );
      }
      ids.set(properties.directoryId, path);
    }
    const [one, ...others] = found.filter(({ properties }) => properties !== null);
    if (one === undefined && !begins) throw refusal(CLUSTER_ID_REQUIRED);
    const other = others.find((each) => each.properties?.clusterId !== one?.properties?.clusterId);
    if (one === undefined || other === undefined) return;
    throw refusal(
      `${one.path} belongs to cluster ${one.properties?.clusterId} and ${other.path} to cluster ` +
        `${other.properties?.clusterId}; remove one of them from log.dirs`,
    );
  }

  /**
   * If its metadata log is in the wrong directory, the node would start a new cluster without
   * topics.
   */
  #refuseLostMetadata(found: readonly OpenedDirectory[]): void {
    const holds = ({ entries }: OpenedDirectory): boolean =>
      entries.some(({ name }) => name === METADATA_LOG);
    const holder = found.find(holds);
    const isElsewhere = !this.#directories.includes(this.#metadataDirectory);
    if (holder === undefined || isElsewhere) return;
    if (found.some((each) => each.path === this.#metadataDirectory && holds(each))) return;
    throw refusal(
      `the metadata log is in ${holder.path} but is expected in ${this.#metadataDirectory}: ` +
        `name ${holder.path} first in log.dirs, or set metadata.log.dir to it`,
    );
  }

  /**
   * A single node would create a new cluster, without its configs and ACLs, and with half of its
   * partitions empty.
   */
  #refuseEmptyMountPoint(found: readonly OpenedDirectory[]): void {
    const first = found.find(({ path }) => path === this.#metadataDirectory);
    const used = found.find(({ properties, entries }) => {
      const names = entries.map(({ name }) => name);
      const isKafkas = names.includes(KAFKA_METADATA_DIRECTORY);
      return properties !== null && !isKafkas && names.some((name) => partitionOfDirectory(name));
    });
    if (first?.properties !== null || used === undefined) return;
    throw refusal(
      `${first.path} should hold the metadata log but is empty, and ${used.path} has partitions; mount its ` +
        `disk, or if that is lost, name ${used.path} first in log.dirs to import the topics found there`,
    );
  }

  *#prepare(found: OpenedDirectory, nodeId: number, clusterId: string): Routine<LogDirectoryFacts> {
    const { path } = found;
    const prepared = yield* attempt(this.#claim(found, nodeId, clusterId));
    if (prepared.ok) {
      const { directoryId, stop } = prepared.value;
      const cleanStart = stop !== null;
      const left = stop === null ? yield* readBootMark(path) : { ...stop, hasAllWritten: true };
      this.#out.log("info", "opened the data directory", {
        directory: path,
        clusterId,
        cleanStart,
      });
      return { path, directoryId, ...doubtful, ...left, cleanStart, failure: null };
    }
    const isNeeded = path === this.#directories[0] || path === this.#metadataDirectory;
    if (isNeeded) throw new FaultRaised(prepared);
    const { fault, detail } = prepared;
    this.#out.log("error", "data directory is offline", { directory: path, fault, detail });
    const directoryId = found.properties?.directoryId ?? "";
    return { path, directoryId, ...doubtful, failure: detail };
  }

  /** Creates or completes meta.properties, and removes the clean shutdown mark for this run. */
  *#claim({ path, entries, properties }: OpenedDirectory, nodeId: number, clusterId: string) {
    let directoryId = properties?.directoryId ?? "";
    if (directoryId === "") {
      directoryId = this.#newId();
      const own = { ...(properties ?? { clusterId, nodeId }), directoryId };
      yield* replaceFile(`${path}/${META_PROPERTIES_FILE}`, encodeMetaProperties(own));
    }
    if (!entries.some(({ name }) => name === CLEAN_SHUTDOWN_FILE)) yield* this.#syncAncestors(path);
    return { directoryId, stop: yield* takeCleanMark(path, entries) };
  }

  /**
   * Syncs the directory and its ancestors. The previous process may have died during its first
   * start and left names that are only in the page cache, and later data must not be lost with
   * them. We may lack permission to open the ancestors.
   */
  *#syncAncestors(directory: string): Routine<void> {
    yield* disk("syncDirectory", { path: directory });
    const parent = parentOf(directory);
    for (let path = parent; ; path = parentOf(path)) {
      const synced = yield* tryDisk("syncDirectory", { path });
      if (!synced.ok && path === parent) {
        const { fault, detail } = synced;
        const event =
          "cannot sync the parent of the data directory: a power cut now may lose the directory";
        this.#out.log("warn", event, { fault, detail });
      }
      if (path === "/" || path === "." || path === parentOf(path)) return;
    }
  }
}

function* readDirectory(path: string): Routine<OpenedDirectory> {
  yield* disk("makeDirectory", { path });
  const listed = yield* tryDisk("list", { path });
  if (!listed.ok) throw unreadable(path, listed);
  const entries = listed.value;
  const file = `${path}/${META_PROPERTIES_FILE}`;
  if (!entries.some(({ name }) => name === META_PROPERTIES_FILE)) {
    return { path, entries, properties: null };
  }
  const length = META_PROPERTIES_BYTES_MAX;
  const decoded = decodeMetaProperties(yield* disk("read", { path: file, position: 0, length }));
  if (!decoded.ok) throw refusal(`${file} cannot be used: ${decoded.detail}`);
  return { path, entries, properties: decoded.value };
}

/**
 * Rejects a partition that is in two directories of a single node. An administrator has copied it
 * and has to choose (Kafka stops too).
 */
function* refuseDuplicatePartitions(found: readonly OpenedDirectory[]): Routine<void> {
  const holders = new Map<string, string>();
  for (const { path, entries } of found) {
    for (const { name, isDirectory } of entries) {
      if (!isDirectory || partitionOfDirectory(name) === undefined) continue;
      const holder = holders.get(name);
      if (holder === undefined) {
        holders.set(name, path);
        continue;
      }
      const topicId = yield* readTopicId(`${path}/${name}`);
      if (topicId === undefined || topicId !== (yield* readTopicId(`${holder}/${name}`))) continue;
      throw refusal(
        `partition ${name} exists in both ${holder} and ${path}; remove or move away the one that is ` +
          "not up to date",
      );
    }
  }
}

/**
 * Reads and removes the clean shutdown mark before this run's first write. Returns null if there
 * isn't one.
 */
function* takeCleanMark(
  directory: string,
  entries: readonly DirectoryEntry[],
): Routine<CleanShutdown | null> {
  if (!entries.some(({ name }) => name === CLEAN_SHUTDOWN_FILE)) return null;
  const path = `${directory}/${CLEAN_SHUTDOWN_FILE}`;
  const stop = yield* readCleanShutdown(path);
  yield* disk("unlink", { path });
  yield* disk("syncDirectory", { path: directory });
  return stop;
}

function parentOf(directory: string): string {
  const [, parent] = /^(.*)\/[^/]+\/*$/.exec(directory) ?? [];
  return parent === "" ? "/" : (parent ?? ".");
}

function unreadable(path: string, { fault, detail }: Fault): FaultRaised {
  return new FaultRaised(failure(fault, `cannot read the data directory ${path}: ${detail}`));
}

function refusal(sentence: string): FaultRaised {
  return new FaultRaised(failure("refused", sentence));
}

/** Names that Kafka, Gofka or the file system may put next to the partition directories. */
const KNOWN_NAMES =
  /^(\.lock.*|\.kafka_cleanshutdown|gofka-boot|bootstrap\.checkpoint|lost\+found|.*-checkpoint(-\d+)?|.*\.tmp|.*-(delete|future|stray))$/;

/** The first name that doesn't belong in a Kafka data directory. */
function firstForeignName(entries: readonly DirectoryEntry[]): string | undefined {
  const foreign = entries.find(
    ({ name, isDirectory }) =>
      !KNOWN_NAMES.test(name) && !(isDirectory && partitionOfDirectory(name) !== undefined),
  );
  return foreign?.name;
}
