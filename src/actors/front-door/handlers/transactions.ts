// Handlers for a transaction's life cycle, from InitProducerId to EndTxn and its markers.
// TxnOffsetCommit is in offsets.ts.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from "../../../../protocol/src/kafka/messages/24-add-partitions-to-txn.ts";
import {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from "../../../../protocol/src/kafka/messages/25-add-offsets-to-txn.ts";
import {
  EndTxnRequest,
  EndTxnResponse,
} from "../../../../protocol/src/kafka/messages/26-end-txn.ts";
import {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from "../../../../protocol/src/kafka/messages/27-write-txn-markers.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { isInternalTopic, OFFSETS_TOPIC } from "../../../metadata/topic-names.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { askAll, askEffect } from "../../../runtime/routine.ts";
import {
  allOf,
  anyOf,
  noNeed,
  onAnyTopic,
  onCluster,
  onGroup,
  onTopic,
  onTransactionalId,
} from "../../../security/authorizer.ts";
import { partitionOfId } from "../../coordinator/partition-of-id.ts";
import { transactionLinkRef } from "../../transaction-link/messages.ts";
import type { PartitionOfTransaction } from "../../transaction/messages.ts";
import { errorOfFault, findPartition, findReplica } from "../ask-partition.ts";
import {
  askCoordinator,
  askForProducer,
  fencedAs,
  noProducer,
  takeProducerId,
} from "../ask-transaction.ts";
import { offsetsTopic } from "../auto-creation.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ InitProducerId
//
// Without a transactional id, any broker returns a new producer id at epoch 0. With one, the
// coordinator returns an id and epoch that fence earlier producers.
// - v2: flexible
// - v3: the producer's current id and epoch (KIP-360)
// - v4: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH
// - v5: TRANSACTION_ABORTABLE (KIP-890)
// - v6 (two-phase commit) is unstable in Kafka and not supported

const INIT_FENCED_FROM_VERSION = 4;

export const initProducerId = handler({
  request: InitProducerIdRequest,
  response: InitProducerIdResponse,
  versions: [0, 5],
  access: ({ whole }) => [
    whole({
      needs: ({ transactionalId: id }) =>
        id === null
          ? anyOf(onCluster("IDEMPOTENT_WRITE"), onAnyTopic("WRITE"))
          : onTransactionalId("WRITE", id),
      refused: noProducer,
    }),
  ],

  *handle(context, request) {
    const errorCode = validateInit(context, request);
    if (errorCode !== undefined) return noProducer(errorCode);
    const { transactionalId, transactionTimeoutMs, producerId, producerEpoch } = request;
    if (transactionalId === null) {
      const fresh = yield* takeProducerId(context);
      // Kafka returns this retriable error while it waits for the next block of ids.
      if (fresh === undefined) return noProducer(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      return { errorCode: ErrorCode.NONE, producerId: fresh, producerEpoch: 0 };
    }
    const args = { transactionalId, timeoutMs: transactionTimeoutMs, producerId, producerEpoch };
    const reply = yield* askForProducer(context, "initProducerId", args);
    const isOldClient = context.apiVersion < INIT_FENCED_FROM_VERSION;
    return { ...reply, errorCode: fencedAs(reply.errorCode, isOldClient) };
  },
});

function validateInit(
  { config }: RequestContext,
  { transactionalId, transactionTimeoutMs, producerId, producerEpoch }: InitProducerIdRequest,
): ErrorCode | undefined {
  if (transactionalId === "") return ErrorCode.INVALID_REQUEST;
  if ((producerId === -1) !== (producerEpoch === -1)) return ErrorCode.INVALID_REQUEST;
  if (transactionalId === null) return undefined;
  const isPossible =
    transactionTimeoutMs > 0 && transactionTimeoutMs <= config.transaction.timeoutMaxMs;
  return isPossible ? undefined : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
}

// ------------------------------------------------------------ AddPartitionsToTxn
//
// Adds either all of the partitions or none.
// - v2: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH
// - v3: flexible
// - v4: for brokers only, with multiple transactions and verify-only mode (KIP-890)
// - v5: TRANSACTION_ABORTABLE

const FENCED_FROM_VERSION = 2;
const BATCHED_FROM_VERSION = 4;
/** Brokers only add partitions for producers under transaction version 2 (KIP-890). */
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
          ? {
              resultsByTopicV3AndBelow: v3AndBelowTopics.map((topic) =>
                failedTopic(topic, errorCode),
              ),
            }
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
      const topicResults = yield* addToTransaction(context, {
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
      const topicResults = yield* addToTransaction(context, transaction);
      resultsByTransaction.push({ transactionalId, topicResults });
    }
    return { errorCode: ErrorCode.NONE, resultsByTransaction };
  },
});

function failedTopic(
  { name, partitions }: Transaction["topics"][number],
  errorCode: ErrorCode,
): TopicResult {
  const resultsByPartition = partitions.map((partitionIndex) => ({
    partitionIndex,
    partitionErrorCode: errorCode,
  }));
  return { name, resultsByPartition };
}

function* addToTransaction(
  context: RequestContext,
  transaction: Transaction,
): Routine<TopicResult[]> {
  const { transactionalId, producerId, producerEpoch, verifyOnly, topics } = transaction;
  const partitions = topics.flatMap(({ name, partitions: indexes }) =>
    indexes.map((index) => ({ topicName: name, index })),
  );
  const refusals = partitions.map((partition) => validatePartition(context, partition));
  if (refusals.some((errorCode) => errorCode !== undefined)) {
    return topicResultsOf(
      topics,
      refusals.map((errorCode) => errorCode ?? ErrorCode.OPERATION_NOT_ATTEMPTED),
    );
  }
  if (transactionalId === "")
    return topics.map((topic) => failedTopic(topic, ErrorCode.INVALID_REQUEST));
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
  return topicResultsOf(
    topics,
    codes.map((errorCode) => fencedAs(errorCode, context.apiVersion < FENCED_FROM_VERSION)),
  );
}

function validatePartition(
  { image, apiVersion, refusalOfTopic }: RequestContext,
  { topicName, index }: { readonly topicName: string; readonly index: number },
): ErrorCode | undefined {
  // Clients must use AddOffsetsToTxn for the offsets topic.
  const isForbidden = apiVersion < BATCHED_FROM_VERSION && isInternalTopic(topicName);
  if (isForbidden) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const isThere = image.topicByName(topicName)?.partitions[index] !== undefined;
  const refusal = refusalOfTopic?.(topicName);
  return refusal ?? (isThere ? undefined : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
}

/** `codes` has one entry per partition, in request order. */
function topicResultsOf(topics: Transaction["topics"], codes: readonly ErrorCode[]): TopicResult[] {
  let at = 0;
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: codes[at++]!,
    })),
  }));
}

// ------------------------------------------------------------ AddOffsetsToTxn
//
// Adds the group's `__consumer_offsets` partition to the transaction.
// - v2: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH
// - v3: flexible
// - v4: TRANSACTION_ABORTABLE (KIP-890)

export const addOffsetsToTxn = handler({
  request: AddOffsetsToTxnRequest,
  response: AddOffsetsToTxnResponse,
  versions: [0, 4],
  access: ({ whole }) => [
    whole({
      needs: ({ transactionalId, groupId }) =>
        allOf(onTransactionalId("WRITE", transactionalId), onGroup("READ", groupId)),
      refused: (errorCode) => ({ errorCode }),
    }),
  ],

  *handle(context, { transactionalId, producerId, producerEpoch, groupId }) {
    if (transactionalId === "") return { errorCode: ErrorCode.INVALID_REQUEST };
    // Create the topic if needed: the transaction marker will be written to it.
    const topic = yield* offsetsTopic(context);
    if (topic === undefined) return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE };
    const index = partitionOfId(groupId, topic.partitions.length);
    const reply = yield* askCoordinator(context, "addPartitions", {
      transactionalId,
      producerId,
      producerEpoch,
      partitions: [{ topicName: OFFSETS_TOPIC, index }],
      verifyOnly: false,
      transactionVersion: 0,
      waitMs: context.config.transaction.addPatienceMs,
    });
    const errorCode = typeof reply === "number" ? reply : reply.errorCodes[0]!;
    return { errorCode: fencedAs(errorCode, context.apiVersion < FENCED_FROM_VERSION) };
  },
});

// ------------------------------------------------------------ EndTxn
//
// Commits or aborts. Responds once the decision is durable, and the markers are written afterward.
// - v2: PRODUCER_FENCED replaces INVALID_PRODUCER_EPOCH
// - v3: flexible
// - v4: TRANSACTION_ABORTABLE
// - v5: returns the producer's new epoch or id (KIP-890)

const BUMPS_EPOCH_FROM_VERSION = 5;

export const endTxn = handler({
  request: EndTxnRequest,
  response: EndTxnResponse,
  versions: [0, 5],
  access: ({ whole }) => [
    whole({
      needs: ({ transactionalId }) => onTransactionalId("WRITE", transactionalId),
      refused: noProducer,
    }),
  ],

  *handle(context, { transactionalId, producerId, producerEpoch, committed }) {
    if (transactionalId === "") return noProducer(ErrorCode.INVALID_REQUEST);
    const { apiVersion } = context;
    const reply = yield* askForProducer(context, "endTransaction", {
      transactionalId,
      producerId,
      producerEpoch,
      isCommit: committed,
      transactionVersion: apiVersion >= BUMPS_EPOCH_FROM_VERSION ? 2 : 0,
    });
    const errorCode = fencedAs(reply.errorCode, apiVersion < FENCED_FROM_VERSION);
    return { ...reply, errorCode };
  },
});

// ------------------------------------------------------------ WriteTxnMarkers
//
// Lets administrators abort hanging transactions (`kafka-transactions abort`). Our coordinators
// write their markers through actors/transaction-link instead.
// - v2: the transaction's `transaction.version` (KIP-1228)

type Marker = WriteTxnMarkersRequest["markers"][number];
type MarkerResponse = Draft<typeof WriteTxnMarkersResponse>["markers"][number];
type MarkerResults = { readonly errorCodes: readonly ErrorCode[] };

export const writeTxnMarkers = handler({
  request: WriteTxnMarkersRequest,
  response: WriteTxnMarkersResponse,
  versions: [1, 2],
  access: ({ whole }) => [
    whole({
      needs: () => anyOf(onCluster("ALTER"), onCluster("CLUSTER_ACTION")),
      refused: (errorCode, { markers }) => ({
        markers: markers.map((marker) => markerResponse(marker, () => errorCode)),
      }),
    }),
  ],

  *handle(context, request) {
    // Markers without partitions are omitted from the response.
    const markers = request.markers.filter(({ topics }) =>
      topics.some(({ partitionIndexes }) => partitionIndexes.length > 0),
    );
    const link = transactionLinkRef(context.services.out.workerIndex);
    const timeoutMs = context.config.requestTimeoutMs;
    const targets = markers.map((marker) => targetsOf(context, marker));
    const outcomes = yield* askAll<MarkerResults>(
      markers.map((marker, at) => {
        const partitions = targets[at]!.filter(({ refusal }) => refusal === ErrorCode.NONE);
        const args = { marker: markerOf(marker), partitions: partitions.map(partitionAt) };
        return askEffect(link, "writeMarkers", args, timeoutMs);
      }),
    );
    return {
      markers: markers.map((marker, at) => {
        const outcome = outcomes[at]!;
        const written = outcome.ok ? [...outcome.value.errorCodes] : [];
        const codes = targets[at]!.map(({ refusal }) => {
          if (refusal !== ErrorCode.NONE) return refusal;
          return outcome.ok ? written.shift()! : errorOfFault(outcome);
        });
        return markerResponse(marker, () => codes.shift()!);
      }),
    };
  },
});

function markerOf({ producerId, producerEpoch, ...marker }: Marker) {
  const { transactionResult: isCommit, coordinatorEpoch, transactionVersion } = marker;
  return { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion };
}

type MarkerTarget = PartitionOfTransaction & { readonly refusal: ErrorCode };

/** In the marker's order. */
function targetsOf(context: RequestContext, { topics }: Marker): MarkerTarget[] {
  return topics.flatMap(({ name: topicName, partitionIndexes }) =>
    partitionIndexes.map((index) => ({
      topicName,
      index,
      refusal: markerError(context, topicName, index),
    })),
  );
}

function partitionAt({ topicName, index }: MarkerTarget): PartitionOfTransaction {
  return { topicName, index };
}

/**
 * Kafka treats a partition without a local replica as unknown (`ReplicaManager.onlinePartition`).
 */
function markerError(context: RequestContext, topicName: string, index: number): ErrorCode {
  const topic = context.image.topicByName(topicName);
  if (typeof findReplica(context, topic, index) === "number") {
    return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
  const found = findPartition(context, topic, index);
  return typeof found === "number" ? found : ErrorCode.NONE;
}

function markerResponse(
  { producerId, topics }: Marker,
  /** Called once per partition, in order. */
  nextCode: () => ErrorCode,
): MarkerResponse {
  return {
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        errorCode: nextCode(),
      })),
    })),
  };
}
