// Identifies a partition directory: its topic and index from the name, and its topic ID from
// `partition.metadata`.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import type { Routine } from "../../runtime/routine.ts";
import { tryDisk } from "../../runtime/routine.ts";
import { bytesOf, linesOf } from "./text-file.ts";

/** Matches `orders-7`, but not names with a `-delete`, `-future` or `-stray` suffix. */
const PARTITION_DIRECTORY = /^(?<topic>[a-zA-Z0-9._-]{1,249})-(?<index>\d{1,6})$/;
/** The only internal log that can't use the disk reserve (disk-reserve.ts). */
export const HISTORY_LOG = "gofka-history";
/** Internal logs whose directories are named like a topic's. */
export const NODE_LOGS: ReadonlySet<string> = new Set([
  "__cluster_metadata",
  "gofka-metadata",
  HISTORY_LOG,
]);

type NamedPartition = { readonly topic: string; readonly index: number };

export function partitionOfDirectory(name: string): NamedPartition | undefined {
  const groups = PARTITION_DIRECTORY.exec(name)?.groups;
  if (groups === undefined) return undefined;
  return { topic: groups["topic"] ?? "", index: Number(groups["index"]) };
}

/** Returns undefined if `partition.metadata` is missing or corrupt. */
export function* readTopicId(directory: string): Routine<string | undefined> {
  const path = `${directory}/${PARTITION_METADATA_FILE}`;
  const read = yield* tryDisk("read", { path, position: 0, length: PARTITION_METADATA_BYTES_MAX });
  const decoded = read.ok ? decodePartitionMetadata(read.value) : read;
  return decoded.ok ? decoded.value.topicId : undefined;
}

// ------------------------------------------------------------ partition.metadata
//
// Kafka's `PartitionMetadataFile` (KIP-516). A deleted topic's name can be reused, but not its ID.

export const PARTITION_METADATA_FILE = "partition.metadata";
export const PARTITION_METADATA_BYTES_MAX = 4096;

const TOPIC_ID = /^[A-Za-z0-9_-]{22}$/;

type PartitionMetadata = { readonly topicId: string };

export function encodePartitionMetadata({ topicId }: PartitionMetadata): Uint8Array {
  // Kafka writes no trailing newline.
  return bytesOf(`version: 0\ntopic_id: ${topicId}`);
}

export function decodePartitionMetadata(bytes: Uint8Array): Outcome<PartitionMetadata> {
  const [versionLine, idLine, ...rest] = linesOf(bytes);
  if (versionLine !== "version: 0" || rest.length > 0) {
    return failure("corrupt", "partition.metadata is not version 0");
  }
  const topicId = idLine?.startsWith("topic_id: ") === true ? idLine.slice(10) : "";
  if (!TOPIC_ID.test(topicId)) return failure("corrupt", "partition.metadata has no topic_id");
  return success({ topicId });
}
