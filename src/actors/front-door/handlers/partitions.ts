// Handlers that send one query to each requested partition: ListOffsets, OffsetForLeaderEpoch,
// DeleteRecords and DescribeProducers.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../../../protocol/src/kafka/messages/02-list-offsets.ts";
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from "../../../../protocol/src/kafka/messages/21-delete-records.ts";
import {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from "../../../../protocol/src/kafka/messages/23-offset-for-leader-epoch.ts";
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from "../../../../protocol/src/kafka/messages/61-describe-producers.ts";
import { timestampOf } from "../../../../protocol/src/kafka/record-batch.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { topicNameProblem } from "../../../metadata/topic-names.ts";
import { anyOf, onCluster, onTopic } from "../../../security/authorizer.ts";
import { deadlineOf } from "../ask-controller.ts";
import { askEach, isIsolationLevel, mergedTopics, READ_COMMITTED } from "../ask-partition.ts";
import type { RequestContext } from "../request-context.ts";
import { errorText } from "../responses.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ ListOffsets
//
// Returns each partition's offset for a timestamp.
// - v2: isolation level
// - v4: leader epochs
// - v7-v9, v11: special timestamps -3 to -6; the partition checks which version allows which
// - v10: timeout

const LEADER_EPOCH_FROM_VERSION = 4;
const TIMEOUT_FROM_VERSION = 10;

export const listOffsets = handler({
  request: ListOffsetsRequest,
  response: ListOffsetsResponse,
  versions: [1, 11],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("DESCRIBE", name),
      refused: (errorCode, { name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => failedOffset(partitionIndex, errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    const { apiVersion: version, config } = context;
    const readCommitted = request.isolationLevel === READ_COMMITTED;
    const twice = namedTwice(request.topics);

    if (!isIsolationLevel(request.isolationLevel)) {
      // Kafka fails the whole request in this case.
      const topics = request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) =>
          failedOffset(partitionIndex, ErrorCode.UNKNOWN_SERVER_ERROR),
        ),
      }));
      return { topics };
    }

    const asked = mergedTopics(request.topics, ({ partitionIndex }) => partitionIndex);
    const topics = yield* askEach(context, "listOffset", asked, {
      timeoutMs:
        version >= TIMEOUT_FROM_VERSION ? deadlineOf(request.timeoutMs) : config.requestTimeoutMs,
      indexOf: ({ partitionIndex }) => partitionIndex,
      leaderEpochOf: ({ currentLeaderEpoch }) => currentLeaderEpoch,
      args: ({ timestamp, currentLeaderEpoch }) => ({
        timestamp: timestampOf(timestamp),
        readCommitted,
        currentLeaderEpoch,
        version,
      }),
      answered: ({ partitionIndex }, reply) => ({
        partitionIndex,
        ...reply,
        leaderEpoch: version >= LEADER_EPOCH_FROM_VERSION ? reply.leaderEpoch : -1,
      }),
      failed: ({ partitionIndex }, errorCode) => failedOffset(partitionIndex, errorCode),
    });
    // Results for a duplicated partition would be ambiguous.
    for (const { name, partitions } of twice.size === 0 ? [] : topics) {
      for (const [place, { partitionIndex }] of partitions.entries()) {
        if (!twice.has(`${name}-${partitionIndex}`)) continue;
        partitions[place] = failedOffset(partitionIndex, ErrorCode.INVALID_REQUEST);
      }
    }
    return { topics };
  },
});

function failedOffset(partitionIndex: number, errorCode: ErrorCode) {
  return { partitionIndex, errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 };
}

function namedTwice(topics: ListOffsetsRequest["topics"]): ReadonlySet<string> {
  const named = new Set<string>();
  const twice = new Set<string>();
  for (const { name, partitions } of topics) {
    for (const { partitionIndex } of partitions) {
      const key = `${name}-${partitionIndex}`;
      if (named.has(key)) twice.add(key);
      named.add(key);
    }
  }
  return twice;
}

// ------------------------------------------------------------ OffsetForLeaderEpoch
//
// Returns where a leader epoch ended, so clients can detect log truncation (KIP-320).
// - v2: current leader epoch
// - v3: replica id, which is -1 for a consumer and -2 for a tool
// - v4: flexible

export const offsetForLeaderEpoch = handler({
  request: OffsetForLeaderEpochRequest,
  response: OffsetForLeaderEpochResponse,
  versions: [2, 4],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: (asked) => anyOf(onTopic("DESCRIBE", asked.topic), onCluster("CLUSTER_ACTION")),
      refused: (errorCode, asked) => ({
        topic: asked.topic,
        partitions: asked.partitions.map(({ partition }) => failedEpoch(partition, errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    const asked = request.topics.map(({ topic, partitions }) => ({ name: topic, partitions }));
    const topics = yield* askEach(context, "offsetForLeaderEpoch", asked, {
      timeoutMs: context.config.requestTimeoutMs,
      indexOf: ({ partition }) => partition,
      leaderEpochOf: ({ currentLeaderEpoch }) => currentLeaderEpoch,
      args: ({ leaderEpoch, currentLeaderEpoch }) => ({ leaderEpoch, currentLeaderEpoch }),
      answered: ({ partition }, { errorCode, leaderEpoch, endOffset }) => ({
        errorCode,
        partition,
        leaderEpoch,
        endOffset,
      }),
      failed: ({ partition }, errorCode) => failedEpoch(partition, errorCode),
    });
    return {
      topics: topics.map(({ name, partitions }) => ({ topic: name, partitions })),
    };
  },
});

function failedEpoch(partition: number, errorCode: ErrorCode) {
  return { errorCode, partition, leaderEpoch: -1, endOffset: -1 };
}

// ------------------------------------------------------------ DeleteRecords
//
// Deletes all records before an offset. -1 means the high watermark.
// - v2: flexible

export const deleteRecords = handler({
  request: DeleteRecordsRequest,
  response: DeleteRecordsResponse,
  versions: [0, 2],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("DELETE", name),
      refused: (errorCode, { name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) =>
          failedDeletion(partitionIndex, errorCode),
        ),
      }),
    }),
  ],

  *handle(context, request) {
    const asked = mergedTopics(request.topics, ({ partitionIndex }) => partitionIndex);
    const topics = yield* askEach(context, "deleteRecords", asked, {
      timeoutMs: deadlineOf(request.timeoutMs),
      indexOf: ({ partitionIndex }) => partitionIndex,
      args: ({ offset }) => ({ offset }),
      answered: ({ partitionIndex }, { lowWatermark, errorCode }) => ({
        partitionIndex,
        lowWatermark,
        errorCode,
      }),
      failed: ({ partitionIndex }, errorCode) => failedDeletion(partitionIndex, errorCode),
    });
    return { topics };
  },
});

function failedDeletion(partitionIndex: number, errorCode: ErrorCode) {
  return { partitionIndex, lowWatermark: -1, errorCode };
}

// ------------------------------------------------------------ DescribeProducers
//
// Lists a partition's idempotent producers (KIP-664).

export const describeProducers = handler({
  request: DescribeProducersRequest,
  response: DescribeProducersResponse,
  versions: [0, 0],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => onTopic("READ", name),
      refused: (errorCode, { name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((index) => failedProducers(index, errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    const asked = request.topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes,
    }));
    const topics = yield* askEach(context, "describeProducers", asked, {
      timeoutMs: context.config.requestTimeoutMs,
      indexOf: (partitionIndex) => partitionIndex,
      ofAnyReplica: true,
      args: () => ({}),
      answered: (partitionIndex, { errorCode, producers }) => ({
        partitionIndex,
        errorCode,
        errorMessage: null,
        activeProducers: producers.map((producer) => ({
          producerId: producer.producerId,
          producerEpoch: producer.producerEpoch,
          lastSequence: producer.lastSequence,
          lastTimestamp: producer.lastTimestampMs,
          coordinatorEpoch: producer.coordinatorEpoch,
          currentTxnStartOffset: producer.currentTransactionStartOffset,
        })),
      }),
      failed: failedProducers,
    });
    return { topics: topics.map((topic) => withErrorMessages(context, topic)) };
  },
});

type ProducersTopic = Draft<typeof DescribeProducersResponse>["topics"][number];
type ProducersPartition = ProducersTopic["partitions"][number];

function failedProducers(
  partitionIndex: number,
  errorCode: ErrorCode,
  errorMessage?: string,
): ProducersPartition {
  return {
    partitionIndex,
    errorCode,
    errorMessage: errorMessage ?? null,
    activeProducers: [],
  };
}

/** Like Kafka, adds an error message for an unknown topic or an invalid name. */
function withErrorMessages({ image }: RequestContext, topic: ProducersTopic): ProducersTopic {
  const { name, partitions } = topic;
  if (image.topicByName(name) !== undefined) return topic;
  const problem = topicNameProblem(name);
  const [code, text] =
    problem === undefined
      ? ([
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "This server does not host this topic-partition.",
        ] as const)
      : ([ErrorCode.INVALID_TOPIC_EXCEPTION, errorText(problem)] as const);
  return {
    name,
    partitions: partitions.map(({ partitionIndex }) => failedProducers(partitionIndex, code, text)),
  };
}
