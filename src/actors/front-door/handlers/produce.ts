// The Produce handler. Supports v3-13 but advertises v0-13, because librdkafka before 2.11.1 only
// compresses if the range includes v0.
//
// Each partition in the request must carry exactly one batch with magic 2, which is passed to the
// partition unchanged. Partitions succeed or fail independently. With acks=0 there's no response,
// so an error closes the connection.
//
// Versions:
// - v5: log start offset in the response
// - v7: zstd
// - v8: per-record errors (KIP-467)
// - v9: flexible
// - v10: leader hints with NOT_LEADER_OR_FOLLOWER (KIP-951)
// - v12: a transaction's first batch adds the partition to it (KIP-890)
// - v13: topic ids

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ProduceRequest,
  ProduceResponse,
} from "../../../../protocol/src/kafka/messages/00-produce.ts";
import {
  batchSizeAt,
  batchSizeOf,
  codecOf,
  impossibleBatch,
  isTransactional,
  magicAt,
  magicOf,
  noProducerId,
  producerEpochOf,
  producerIdOf,
  recordCountOf,
} from "../../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../../base/lease.ts";
import { release, share } from "../../../base/lease.ts";
import type { Effect } from "../../../runtime/routine.ts";
import { askAll, askEffect } from "../../../runtime/routine.ts";
import { noNeed, onTransactionalId } from "../../../security/authorizer.ts";
import type {
  PartitionProtocol,
  ProduceReply,
  TransactionOfBatch,
} from "../../partition/messages.ts";
import { errorOfFault, findPartition, needOfTopic, topicOf } from "../ask-partition.ts";
import { withoutStaleRefusals } from "../ask-transaction.ts";
import { LeaderHints } from "../endpoints.ts";
import type { RequestContext } from "../request-context.ts";
import type { ResponseOf } from "../responses.ts";
import { closeConnection, errorText, nothing } from "../responses.ts";
import { factsOf } from "../tracing.ts";
import { handler } from "./handler.ts";

type Response = ResponseOf<typeof ProduceResponse>;
type TopicResponse = Response["responses"][number];
type PartitionResponse = TopicResponse["partitionResponses"][number];
type Refusal = { readonly errorCode: ErrorCode; readonly errorMessage: string | null };

const TOPIC_IDS_FROM_VERSION = 13;
const ZSTD_FROM_VERSION = 7;
const LEADER_HINTS_FROM_VERSION = 10;
const ADDS_PARTITIONS_FROM_VERSION = 12;
const ZSTD = 4;
/** Size of a batch's offset and length fields. */
const LENGTH_UP_TO = 12;
/** Minimum record size in the oldest format (`LegacyRecord.RECORD_OVERHEAD_V0`). */
const OLDEST_RECORD_BYTES = 14;
/** Kafka only allows writes to internal topics from this client id. */
const ADMIN_CLIENT_ID = "__admin_client";
/** A timeout shorter than a disk sync would only make clients send everything twice. */
const TIMEOUT_LEAST_MS = 1000;

export const produce = handler({
  request: ProduceRequest,
  response: ProduceResponse,
  versions: [3, 13],
  advertised: [0, 13],
  access: ({ whole, each }) => [
    whole({
      // Transactional batches without a transactional id are checked against the empty id.
      needs: (request) =>
        isOfTransaction(request)
          ? onTransactionalId("WRITE", request.transactionalId ?? "")
          : noNeed,
      refused: (errorCode, { acks, topicData }) =>
        acks === 0
          ? closeConnection(
              "produce with acks=0 failed: the client is not authorized for the transactional id",
            )
          : { responses: topicData.map((topic) => refusedTopic(errorCode, topic)) },
    }),
    each({
      of: "topicData",
      into: "responses",
      needs: (topic, context) => needOfTopic("WRITE", topic, context),
      refused: refusedTopic,
    }),
  ],

  *handle(context, request) {
    const { leadership } = context.services;
    if (!leadership.isConfirmed) yield* leadership.awaitConfirmation();
    const split = splitByPartition(context, request);
    // With the only lease on the frame, a batch moves to its partition's worker without a copy.
    if (split.questions.length === 1) release(context.frame.bytes);
    const { traced } = context;
    const askedMs = traced === undefined ? 0 : context.nowMs;
    const given = yield* askAll<ProduceReply>(split.questions);
    const { transactionalId: id } = request;
    const answers = id === null ? given : yield* withoutStaleRefusals(context.services, id, given);
    if (traced !== undefined) traced.facts = factsOf(split.asked, answers, context.nowMs - askedMs);
    for (const [at, { responses, place, index, topic, records, bytes }] of split.asked.entries()) {
      const answer = answers[at]!;
      responses[place] = partitionResponse(index, answer);
      const errorCode = answer.ok ? answer.value.errorCode : errorOfFault(answer);
      context.services.counters.produced(topic, records, bytes, errorCode);
    }
    if (request.acks === 0) return acknowledgeSilently(split.topics);
    return { responses: split.topics, ...hints(context, split.topics) };
  },
});

/** Goes by the batches' flags, and ignores the request's transactional id. */
function isOfTransaction({ topicData }: ProduceRequest): boolean {
  return topicData.some(({ partitionData }) =>
    partitionData.some(({ records }) => records !== null && isTransactional(records)),
  );
}

/**
 * Returns the transaction that the batches belong to, an error for the whole request, or undefined
 * if there's no transaction (Kafka's `KafkaApis.handleProduceRequest` and
 * `ReplicaManager.handleProduceAppend`).
 */
function transactionOf(
  { transactionalId, topicData }: ProduceRequest,
  apiVersion: number,
): TransactionOfBatch | Refusal | undefined {
  let first: Uint8Array | undefined;
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (records === null || !isTransactional(records)) continue;
      if (transactionalId === null) return noTransactionalId;
      // A batch without a producer id isn't part of a transaction, regardless of its flag.
      if (producerIdOf(records) === noProducerId) continue;
      first ??= records;
      const isOfSame =
        producerIdOf(records) === producerIdOf(first) &&
        producerEpochOf(records) === producerEpochOf(first);
      if (!isOfSame) return severalProducers;
    }
  }
  if (first === undefined || transactionalId === null) return undefined;
  return { transactionalId, adds: apiVersion >= ADDS_PARTITIONS_FROM_VERSION };
}

const noTransactionalId: Refusal = {
  errorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  errorMessage: null,
};
const severalProducers: Refusal = {
  errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  errorMessage: "The transactional batches have more than one producer id",
};

type Split = {
  /** The response, with placeholders for the partitions that were asked. */
  readonly topics: TopicResponse[];
  readonly questions: Effect[];
  readonly asked: {
    responses: PartitionResponse[];
    place: number;
    index: number;
    // Saved for the counters, because the batch may be transferred to another worker.
    topic: string;
    records: number;
    bytes: number;
  }[];
};

function splitByPartition(context: RequestContext, request: ProduceRequest): Split {
  const { apiVersion, image, services } = context;
  const { acks } = request;
  const split: Split = { topics: [], questions: [], asked: [] };
  const timeoutMs =
    acks === -1
      ? Math.max(request.timeoutMs, TIMEOUT_LEAST_MS)
      : Math.max(request.timeoutMs, context.config.requestTimeoutMs);
  const transaction = transactionOf(request, apiVersion);
  const requestRefusal =
    refusalOfAcks(acks) ??
    (transaction !== undefined && "errorCode" in transaction ? transaction : undefined);
  for (const { name, topicId, partitionData } of request.topicData) {
    if (partitionData.length === 0) continue;
    const topic = topicOf(image, name, topicId, apiVersion >= TOPIC_IDS_FROM_VERSION);
    const responses: PartitionResponse[] = [];
    split.topics.push({ name, topicId, partitionResponses: responses });
    for (const { index, records } of partitionData) {
      const refusal =
        requestRefusal ??
        refusalOfTopic(context, topic, index) ??
        refusalOfRecords(records, apiVersion);
      if (refusal !== undefined || topic === undefined || records === null) {
        responses.push(refused(index, refusal ?? invalidRecord("there are no records")));
        continue;
      }
      const plain = argsFor(share(context.frame.bytes, records), acks, apiVersion, transaction);
      const args = context.traced === undefined ? plain : { ...plain, isTraced: true as const };
      split.questions.push(askEffect(services.refs.of(topic, index), "produce", args, timeoutMs));
      split.asked.push({
        responses,
        place: responses.length,
        index,
        topic: topic.name,
        records: recordCountOf(records),
        bytes: records.length,
      });
      responses.push(pending);
    }
  }
  return split;
}

function argsFor(
  batch: Lease,
  acks: number,
  produceVersion: number,
  transaction: TransactionOfBatch | Refusal | undefined,
): PartitionProtocol["produce"]["args"] {
  if (transaction === undefined || "errorCode" in transaction || !isTransactional(batch)) {
    return { batch, acks, produceVersion };
  }
  return { batch, acks, produceVersion, transaction };
}

function refusalOfAcks(acks: number): Refusal | undefined {
  if (acks < -1 || acks > 1) {
    return { errorCode: ErrorCode.INVALID_REQUIRED_ACKS, errorMessage: null };
  }
  return undefined;
}

function refusalOfTopic(
  context: RequestContext,
  topic: ReturnType<typeof topicOf>,
  index: number,
): Refusal | undefined {
  if (topic === undefined && context.apiVersion >= TOPIC_IDS_FROM_VERSION) {
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, errorMessage: null };
  }
  const found = findPartition(context, topic, index);
  if (typeof found === "number") return { errorCode: found, errorMessage: null };
  if (topic?.isInternal === true && context.clientId !== ADMIN_CLIENT_ID) {
    const errorMessage = `Cannot append to internal topic ${topic.name}`;
    return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage };
  }
  return undefined;
}

/** Checks that don't depend on the topic (Kafka's `ProduceRequest.validateRecords`). */
function refusalOfRecords(records: Uint8Array | null, apiVersion: number): Refusal | undefined {
  const begins = records === null ? "nothing" : beginning(records, 0);
  if (begins === "corrupt") return corrupt;
  if (records === null || begins === "nothing") {
    return invalidRecord(
      `Produce requests with version ${apiVersion} must have at least one record batch`,
    );
  }
  const size = batchSizeAt(records, 0);
  if (size === impossibleBatch) {
    return invalidRecord(
      `Produce requests with version ${apiVersion} are only allowed to contain record batches with magic version 2`,
    );
  }
  if (size !== records.length) {
    if (beginning(records, size) === "corrupt") return corrupt;
    return invalidRecord(
      `Produce requests with version ${apiVersion} are only allowed to contain exactly one record batch per partition`,
    );
  }
  if (apiVersion < ZSTD_FROM_VERSION && codecOf(records) === ZSTD) {
    const errorMessage = `Produce requests with version ${apiVersion} are not allowed to use ZStandard compression`;
    return { errorCode: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, errorMessage };
  }
  return undefined;
}

/** Classifies the bytes at `at` the way Kafka's `ByteBufferLogInputStream` does. */
function beginning(records: Uint8Array, at: number): "batch" | "nothing" | "corrupt" {
  const left = records.length - at;
  if (left < LENGTH_UP_TO) return "nothing";
  const size = batchSizeOf(records, at);
  if (size < LENGTH_UP_TO + OLDEST_RECORD_BYTES) return "corrupt";
  if (left <= magicAt) return "nothing";
  const magic = magicOf(records, at);
  if (magic < 0 || magic > 2) return "corrupt";
  return left < size ? "nothing" : "batch";
}

const corrupt: Refusal = {
  errorCode: ErrorCode.CORRUPT_MESSAGE,
  errorMessage: "The record batch has an invalid length or magic byte",
};

function invalidRecord(errorMessage: string): Refusal {
  return { errorCode: ErrorCode.INVALID_RECORD, errorMessage };
}

function refused(index: number, { errorCode, errorMessage }: Refusal): PartitionResponse {
  return {
    index,
    errorCode,
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: [],
    errorMessage,
  };
}

function refusedTopic(
  errorCode: ErrorCode,
  { name, topicId, partitionData }: ProduceRequest["topicData"][number],
): TopicResponse {
  const why = { errorCode, errorMessage: null };
  return {
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => refused(index, why)),
  };
}

/** Placeholder until the partition replies. */
const pending = refused(-1, { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null });

function partitionResponse(index: number, answer: Outcome<ProduceReply>): PartitionResponse {
  if (!answer.ok) return refused(index, { errorCode: errorOfFault(answer), errorMessage: null });
  const reply = answer.value;
  return {
    index,
    errorCode: reply.errorCode,
    baseOffset: reply.baseOffset,
    logAppendTimeMs: reply.logAppendTimeMs,
    logStartOffset: reply.logStartOffset,
    recordErrors: reply.recordErrors.length === 0 ? noErrors : recordErrors(reply),
    errorMessage: errorText(reply.errorMessage),
  };
}

const noErrors: NonNullable<PartitionResponse["recordErrors"]> = [];

function recordErrors({ recordErrors: errors }: ProduceReply) {
  return errors.map(({ batchIndex, message }) => ({
    batchIndex,
    batchIndexErrorMessage: errorText(message),
  }));
}

function acknowledgeSilently(topics: readonly TopicResponse[]) {
  for (const { name, topicId, partitionResponses } of topics) {
    for (const { index, errorCode } of partitionResponses) {
      if (errorCode === ErrorCode.NONE) continue;
      const topic = name === "" ? topicId : name;
      return closeConnection(`produce with acks=0 to ${topic}-${index} failed: error ${errorCode}`);
    }
  }
  return nothing;
}

function hints(context: RequestContext, topics: TopicResponse[]): Partial<Response> {
  if (context.apiVersion < LEADER_HINTS_FROM_VERSION) return {};
  let leaders: LeaderHints | undefined;
  for (const topic of topics) {
    for (const [place, response] of topic.partitionResponses.entries()) {
      if (response.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) continue;
      const { name = "", topicId = "" } = topic;
      const byId = context.apiVersion >= TOPIC_IDS_FROM_VERSION;
      const state = topicOf(context.image, name, topicId, byId)?.partitions[response.index];
      if (state === undefined) continue;
      leaders ??= new LeaderHints(context);
      const responses = topic.partitionResponses as PartitionResponse[];
      responses[place] = { ...response, currentLeader: leaders.leaderOf(state) };
    }
  }
  return leaders === undefined ? {} : { nodeEndpoints: leaders.nodeEndpoints };
}
