// DescribeProducers: v0. The idempotent producers whose state a partition holds (KIP-664).

import { topicNameProblem } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeProducersRequest,
  DescribeProducersResponse,
} from "../../../../protocol/src/kafka/messages/61-describe-producers.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { onTopic } from "../../../security/need.ts";
import { askEach } from "../ask-each.ts";
import { errorText } from "../error-text.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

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
        partitions: partitionIndexes.map((index) => refused(index, errorCode)),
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
      failed: refused,
    });
    return { topics: topics.map((topic) => explained(context, topic)) };
  },
});

type Topic = Draft<typeof DescribeProducersResponse>["topics"][number];
type Partition = Topic["partitions"][number];

function refused(partitionIndex: number, errorCode: ErrorCode, errorMessage?: string): Partition {
  return {
    partitionIndex,
    errorCode,
    errorMessage: errorMessage ?? null,
    activeProducers: [],
  };
}

/** Of a topic that there is not, or cannot be, Kafka says so in words as well. */
function explained({ image }: RequestContext, topic: Topic): Topic {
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
    partitions: partitions.map(({ partitionIndex }) => refused(partitionIndex, code, text)),
  };
}
