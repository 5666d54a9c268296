// Partitions are found by their directory names and the small files inside, so that a data
// directory written by Kafka can be opened.

import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import {
  decodeLeaderEpochs,
  LEADER_EPOCH_BYTES_MAX,
  LEADER_EPOCH_FILE,
} from "../../storage/log/leader-epochs.ts";
import {
  NODE_LOGS,
  partitionOfDirectory,
  readTopicId,
} from "../../storage/data-directory/partition-directory.ts";

/** Names that Kafka, Gofka or the file system may put next to the partition directories. */
const KNOWN_NAMES =
  /^(\.lock.*|\.kafka_cleanshutdown|gofka-boot|bootstrap\.checkpoint|lost\+found|.*-checkpoint(-\d+)?|.*\.tmp|.*-(delete|future|stray))$/;

/** The first name that doesn't belong in a Kafka data directory. */
export function firstForeignName(entries: readonly DirectoryEntry[]): string | undefined {
  const foreign = entries.find(
    ({ name, isDirectory }) =>
      !KNOWN_NAMES.test(name) && !(isDirectory && partitionOfDirectory(name) !== undefined),
  );
  return foreign?.name;
}

export type FoundDirectory = {
  /** The data directory that contains it. */
  readonly home: string;
  readonly topic: string;
  readonly index: number;
  /** From `partition.metadata`. Null if the file is missing. */
  readonly topicId: string | null;
  /** The latest leader epoch in its log, or -1 if unknown. */
  readonly latestEpoch: number;
};

export function* findDirectories(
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
