// Offsets to commit are asked of the group for those partitions that there are; the others are answered here.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { CommitArgs, PartitionErrors, Refused } from "../../group/messages.ts";
import { isRefused } from "../../group/messages.ts";
import { topicOf } from "../lookup.ts";
import type { RequestContext } from "../request-context.ts";

type Topic = {
  readonly name: string;
  readonly topicId?: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly committedOffset: bigint;
    readonly committedLeaderEpoch: number;
    readonly committedMetadata: string | null;
  }[];
};
type PartitionAnswer = {
  readonly partitionIndex: number;
  readonly errorCode: ErrorCode;
  /** The group was asked for it. */
  readonly isKnown: boolean;
};

/** `commit` is asked unless there is none of what the client names. An answer for each partition, in its order. */
export function* commitKnown<T extends Topic>(
  { image }: RequestContext,
  topics: readonly T[],
  byId: boolean,
  commit: (known: CommitArgs["topics"]) => Routine<PartitionErrors | Refused>,
): Routine<{ topic: T; partitions: PartitionAnswer[] }[]> {
  const named = topics.filter(({ partitions }) => partitions.length > 0);
  const looked = named.map((topic) => {
    const { name, topicId = ZERO_UUID } = topic;
    const state = topicOf(image, name, topicId, byId);
    const unknown =
      state === undefined && byId
        ? ErrorCode.UNKNOWN_TOPIC_ID
        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    // As of now: the topic may have more partitions when the group has answered.
    const there = new Set(
      topic.partitions
        .map(({ partitionIndex }) => partitionIndex)
        .filter((index) => state?.partitions[index] !== undefined),
    );
    return {
      topic,
      unknown,
      there,
      name: state?.name ?? name,
      topicId: state?.topicId ?? topicId,
    };
  });
  const known = looked.map(({ topic, name, topicId, there }) => ({
    name,
    topicId,
    partitions: topic.partitions
      .filter(({ partitionIndex }) => there.has(partitionIndex))
      .map((partition) => ({
        partitionIndex: partition.partitionIndex,
        offset: partition.committedOffset,
        leaderEpoch: partition.committedLeaderEpoch,
        metadata: partition.committedMetadata ?? "",
      })),
  }));
  const asked = known.filter(({ partitions }) => partitions.length > 0);
  const isNothingLeft = asked.length === 0 && topics.length > 0;
  const reply = isNothingLeft ? { errorCodes: [] } : yield* commit(asked);
  let at = 0;
  return looked.map(({ topic, unknown, there }) => ({
    topic,
    partitions: topic.partitions.map(({ partitionIndex }) => {
      if (!there.has(partitionIndex)) return { partitionIndex, errorCode: unknown, isKnown: false };
      const errorCode = isRefused(reply) ? reply.refused : reply.errorCodes[at++]!;
      return { partitionIndex, errorCode, isKnown: true };
    }),
  }));
}
