// DescribeTopicPartitions: v0 (KIP-966). Topics with their partitions in pages: a response holds a
// bounded number of partitions, and a cursor says where the next one goes on. Topics come sorted by
// name; a request that names none means all.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { topicNameProblem } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from "../../../../protocol/src/kafka/messages/75-describe-topic-partitions.ts";
import { onTopic } from "../../../security/need.ts";
import type { Answer } from "../common-fields.ts";
import { PartitionDescriber } from "../partition-describer.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

type Response = Answer<typeof DescribeTopicPartitionsResponse>;
type TopicResponse = Response["topics"][number];
type Cursor = { readonly topicName: string; readonly partitionIndex: number };

export const describeTopicPartitions = handler({
  request: DescribeTopicPartitionsRequest,
  response: DescribeTopicPartitionsResponse,
  versions: [0, 0],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("DESCRIBE", name),
      refused: (errorCode, { name }) => refusedTopic(name, errorCode),
      all: ({ topics }, { image }) => (topics.length === 0 ? image.topics() : undefined),
      ifNoneIsLeft: () => ({ topics: [], nextCursor: null }),
    }),
  ],

  *handle(context, request) {
    const { cursor } = request;
    const describesAll = request.topics.length === 0;
    const names = describesAll
      ? context.image.topics().map(({ name }) => name)
      : [...new Set(request.topics.map(({ name }) => name))].sort();
    const from = cursor === null ? names : names.filter((name) => name >= cursor.topicName);
    if (cursor !== null) {
      const isAmongThem = describesAll || names.includes(cursor.topicName);
      if (!isAmongThem || cursor.partitionIndex < 0) return refuseAll(request);
    }
    const limit = Math.min(
      context.config.maxRequestPartitionSizeLimit,
      request.responsePartitionLimit,
    );
    return page(context, from, cursor, Math.max(1, limit));
  },
});

/** A cursor that points nowhere: the response has no place for an error of the whole request. */
function refuseAll({ topics }: DescribeTopicPartitionsRequest): Response {
  const errorCode = ErrorCode.INVALID_REQUEST;
  return {
    topics: topics.map(({ name }) => refusedTopic(name, errorCode)),
    nextCursor: null,
  };
}

function page(
  context: RequestContext,
  names: readonly string[],
  cursor: Cursor | null,
  limit: number,
): Response {
  const describer = new PartitionDescriber(context, DescribeTopicPartitionsRequest.apiKey);
  const topics: TopicResponse[] = [];
  let left = limit;
  for (const topicName of names) {
    if (left <= 0) return { topics, nextCursor: { topicName, partitionIndex: 0 } };
    const topic = context.image.topicByName(topicName);
    if (topic === undefined) {
      const topicAuthorizedOperations = context.operationsOn("TOPIC", topicName);
      topics.push({ ...refusedTopic(topicName, whyUnknown(topicName)), topicAuthorizedOperations });
      continue;
    }
    const first = cursor?.topicName === topicName ? cursor.partitionIndex : 0;
    const partitions = topic.partitions.slice(first, first + left);
    left -= partitions.length;
    topics.push({
      errorCode: ErrorCode.NONE,
      name: topicName,
      topicId: topic.topicId,
      isInternal: topic.isInternal,
      partitions: partitions.map((state) => ({
        ...describer.describe(state),
        eligibleLeaderReplicas: state.eligibleLeaderReplicas ?? [],
        lastKnownElr: state.lastKnownElr ?? [],
      })),
      topicAuthorizedOperations: context.operationsOn("TOPIC", topicName),
    });
    const next = first + partitions.length;
    if (next < topic.partitions.length) {
      return { topics, nextCursor: { topicName, partitionIndex: next } };
    }
  }
  return { topics, nextCursor: null };
}

function whyUnknown(name: string): ErrorCode {
  return topicNameProblem(name) === undefined
    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

function refusedTopic(name: string, errorCode: ErrorCode): TopicResponse {
  return { errorCode, name, topicId: ZERO_UUID, partitions: [] };
}
