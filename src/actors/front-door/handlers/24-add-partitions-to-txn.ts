// AddPartitionsToTxn: v0-5. Partitions that a transaction is going to write: all of them, or none.
//
// Version notes:
// - v2: PRODUCER_FENCED; before, it is INVALID_PRODUCER_EPOCH
// - v3: flexible
// - v4: for brokers: several transactions at once, and partitions that are only to be verified (KIP-890)
// - v5: TRANSACTION_ABORTABLE

import { isInternalTopic } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from "../../../../protocol/src/kafka/messages/24-add-partitions-to-txn.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { noNeed, onCluster, onTopic, onTransactionalId } from "../../../security/need.ts";
import type { RequestContext } from "../request-context.ts";
import { askCoordinator, fencedAs } from "../transactions/ask-coordinator.ts";
import { handler } from "./handler.ts";

const FENCED_FROM_VERSION = 2;
const BATCHED_FROM_VERSION = 4;
/** KIP-890: what brokers add on behalf of producers is of the second protocol. */
const BROKERS_TRANSACTION_VERSION = 2;

type Transaction = AddPartitionsToTxnRequest["transactions"][number];
type TopicResult = {
  readonly name: string;
  readonly resultsByPartition: readonly {
    readonly partitionIndex: number;
    readonly partitionErrorCode: ErrorCode;
  }[];
};

export const addPartitionsToTxn = handler({
  request: AddPartitionsToTxnRequest,
  response: AddPartitionsToTxnResponse,
  versions: [0, 5],
  access: ({ whole, sessionTopics }) => [
    whole({
      needs: ({ v3AndBelowTransactionalId: id }, { apiVersion }) =>
        apiVersion < BATCHED_FROM_VERSION
          ? onTransactionalId("WRITE", id)
          : onCluster("CLUSTER_ACTION"),
      refused: (errorCode, { v3AndBelowTopics }, { apiVersion }) =>
        apiVersion < BATCHED_FROM_VERSION
          ? { resultsByTopicV3AndBelow: v3AndBelowTopics.map((topic) => inAll(topic, errorCode)) }
          : { errorCode, resultsByTransaction: [] },
    }),
    sessionTopics({
      needs: (name, { transactions }) =>
        transactions.length > 0 ? noNeed : onTopic("WRITE", name),
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    }),
  ],

  *handle(context, request) {
    if (context.apiVersion < BATCHED_FROM_VERSION) {
      const topicResults = yield* serve(context, {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
        verifyOnly: false,
        topics: request.v3AndBelowTopics,
      });
      return { resultsByTopicV3AndBelow: topicResults };
    }
    const resultsByTransaction: { transactionalId: string; topicResults: TopicResult[] }[] = [];
    for (const transaction of request.transactions) {
      const { transactionalId } = transaction;
      const topicResults = yield* serve(context, transaction);
      resultsByTransaction.push({ transactionalId, topicResults });
    }
    return { errorCode: ErrorCode.NONE, resultsByTransaction };
  },
});

function inAll(
  { name, partitions }: Transaction["topics"][number],
  errorCode: ErrorCode,
): TopicResult {
  const resultsByPartition = partitions.map((partitionIndex) => ({
    partitionIndex,
    partitionErrorCode: errorCode,
  }));
  return { name, resultsByPartition };
}

function* serve(context: RequestContext, transaction: Transaction): Routine<TopicResult[]> {
  const { transactionalId, producerId, producerEpoch, verifyOnly, topics } = transaction;
  const partitions = topics.flatMap(({ name, partitions: indexes }) =>
    indexes.map((index) => ({ topicName: name, index })),
  );
  const refusals = partitions.map((partition) => refusalOf(context, partition));
  if (refusals.some((errorCode) => errorCode !== undefined)) {
    return inTopics(
      topics,
      refusals.map((errorCode) => errorCode ?? ErrorCode.OPERATION_NOT_ATTEMPTED),
    );
  }
  if (transactionalId === "") return topics.map((topic) => inAll(topic, ErrorCode.INVALID_REQUEST));
  const isOfBroker = context.apiVersion >= BATCHED_FROM_VERSION;
  const reply = yield* askCoordinator(context, "addPartitions", {
    transactionalId,
    producerId,
    producerEpoch,
    partitions,
    verifyOnly,
    transactionVersion: isOfBroker ? BROKERS_TRANSACTION_VERSION : 0,
    waitMs: context.config.transaction.addPatienceMs,
  });
  const codes = typeof reply === "number" ? partitions.map(() => reply) : reply.errorCodes;
  return inTopics(
    topics,
    codes.map((errorCode) => fencedAs(errorCode, context.apiVersion < FENCED_FROM_VERSION)),
  );
}

function refusalOf(
  { image, apiVersion, refusalOfTopic }: RequestContext,
  { topicName, index }: { readonly topicName: string; readonly index: number },
): ErrorCode | undefined {
  // Offsets have an API of their own.
  const isForbidden = apiVersion < BATCHED_FROM_VERSION && isInternalTopic(topicName);
  if (isForbidden) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const isThere = image.topicByName(topicName)?.partitions[index] !== undefined;
  const refusal = refusalOfTopic?.(topicName);
  return refusal ?? (isThere ? undefined : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

/** `codes`: of all partitions, in the order of the request. */
function inTopics(topics: Transaction["topics"], codes: readonly ErrorCode[]): TopicResult[] {
  let at = 0;
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: codes[at++]!,
    })),
  }));
}
