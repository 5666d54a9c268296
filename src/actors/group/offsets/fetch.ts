// OffsetFetch: what the group has committed. What it has not is told as offset -1, which is no error,
// and so is a group that nobody knows (`OffsetMetadataManager.fetchOffsets`). Who asks for stable offsets is
// told to come again for partitions that a transaction has an offset for.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { FetchedPartition, FetchOffsetsArgs, FetchOffsetsReply } from "../messages.ts";
import type { StoredOffset } from "./offset-store.ts";
import type { OffsetStore } from "./offset-store.ts";

export function fetchOffsets(
  offsets: OffsetStore,
  { topics, requireStable }: Pick<FetchOffsetsArgs, "topics" | "requireStable">,
): FetchOffsetsReply {
  const isUnstable = (topic: string, index: number): boolean =>
    requireStable && offsets.transactions.has(topic, index);
  if (topics === null) return { topics: everything(offsets, isUnstable) };
  return {
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      partitions: partitions.map((index) =>
        isUnstable(name, index)
          ? unstable(index)
          : fetched(index, ofSameTopic(offsets.get(name, index), topicId)),
      ),
    })),
  };
}

/** A topic of the same name that is gone may have been another one. */
function ofSameTopic(stored: StoredOffset | undefined, topicId: string): StoredOffset | undefined {
  if (stored === undefined || topicId === ZERO_UUID || stored.topicId === ZERO_UUID) return stored;
  return stored.topicId === topicId ? stored : undefined;
}

function everything(
  offsets: OffsetStore,
  isUnstable: (topic: string, index: number) => boolean,
): FetchOffsetsReply["topics"] {
  return [...offsets.topics].map(([name, partitions]) => ({
    name,
    partitions: [...partitions].map(([index, stored]) =>
      isUnstable(name, index) ? unstable(index) : fetched(index, stored),
    ),
  }));
}

function unstable(index: number): FetchedPartition {
  return { ...fetched(index, undefined), errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT };
}

function fetched(partitionIndex: number, stored: StoredOffset | undefined): FetchedPartition {
  return {
    partitionIndex,
    offset: stored?.offset ?? -1n,
    leaderEpoch: stored?.leaderEpoch ?? -1,
    metadata: stored?.metadata ?? "",
    errorCode: ErrorCode.NONE,
  };
}
