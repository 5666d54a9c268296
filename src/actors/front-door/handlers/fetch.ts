// The Fetch handler. All of Fetch's version checks are in this file.
//
// Reads the partitions of the request or its session, and responds immediately if there's enough
// data or any partition has an error. Otherwise the fetch parks until enough data arrives or
// `max_wait_ms` elapses, and then rereads what changed (Kafka's `DelayedFetch`). Record batches go
// from the partition to the socket without being copied.
//
// Versions:
// - v4: isolation level, aborted transactions
// - v5: log start offset
// - v7: sessions (KIP-227)
// - v9: current leader epoch
// - v11: rack and preferred read replica (we never suggest one)
// - v12: last fetched epoch, diverging epoch
// - v13: topic ids
// - v15: the replica id moves to a tagged field
// - v16: leader hints with NOT_LEADER_OR_FOLLOWER and FENCED_LEADER_EPOCH

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import type { Lease } from "../../../base/lease.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { waitFor } from "../../../runtime/routine.ts";
import { onCluster, onTopic } from "../../../security/authorizer.ts";
import type { FetchReply } from "../../partition/messages.ts";
import { isIsolationLevel, topicOf } from "../ask-partition.ts";
import { LeaderHints } from "../endpoints.ts";
import { failedRead, FetchReader, isFromReplica } from "../fetch/reader.ts";
import type { FetchConclusion } from "../fetch/sessions.ts";
import type { FetchPartition } from "../fetch/watches.ts";
import type { RequestContext } from "../request-context.ts";
import { waitingForOthers } from "../request-context.ts";
import type { ResponseOf, Unanswered } from "../responses.ts";
import { nothing } from "../responses.ts";
import { handler } from "./handler.ts";

type Response = ResponseOf<typeof FetchResponse>;
type TopicResponse = Response["responses"][number];
type PartitionResponse = TopicResponse["partitions"][number];

const TOPIC_IDS_FROM_VERSION = 13;
const LEADER_HINTS_FROM_VERSION = 16;
/** Clients up to this version don't know KAFKA_STORAGE_ERROR. */
const STORAGE_ERROR_AFTER_VERSION = 5;

export const fetch = handler({
  request: FetchRequest,
  response: FetchResponse,
  versions: [4, 18],
  isBulky: true,
  access: ({ sessionTopics }) => [
    sessionTopics({
      needs: (name, request) =>
        isFromReplica(request) ? onCluster("CLUSTER_ACTION") : onTopic("READ", name),
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    }),
  ],

  *handle(context, request): Routine<Response | Unanswered> {
    const { sessions } = context.services.fetches;
    const usesTopicIds = context.apiVersion >= TOPIC_IDS_FROM_VERSION;
    if (!isIsolationLevel(request.isolationLevel)) return refuseAll(request, usesTopicIds);
    const opened = sessions.open(request, usesTopicIds, context.nowMs);

    const reader = new FetchReader(context, request, opened.set);
    yield* reader.read();
    if (isConnected(context) && !reader.mustAnswerNow) {
      yield* park(context, reader, request.maxWaitMs);
      if (isConnected(context)) yield* reader.read();
    }

    const isWithinQuota =
      !isConnected(context) || context.services.quotas.mayFetch(context, reader.bytes);
    const conclusion = !isConnected(context)
      ? undefined
      : isWithinQuota
        ? sessions.conclude(opened, reader.results, context.nowMs)
        : sessions.concludeThrottled(opened);
    reader.end();
    return conclusion === undefined ? nothing : respond(context, conclusion, reader.isReplica);
  },
});

/** Matches Kafka's response to an invalid isolation level. */
function refuseAll({ sessionId, topics }: FetchRequest, usesTopicIds: boolean): Response {
  const errorCode = ErrorCode.UNKNOWN_SERVER_ERROR;
  const responses = usesTopicIds
    ? []
    : topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => refused(partition, errorCode)),
      }));
  return { errorCode, sessionId, responses };
}

function refused(partitionIndex: number, code: ErrorCode): PartitionResponse {
  const { divergingEpoch: _, ...reply } = failedRead(code, []);
  return { partitionIndex, ...reply };
}

/** The connection can close at any `yield`. */
function isConnected({ connection }: RequestContext): boolean {
  return connection.state !== "closed";
}

/** Waits until there's enough data, the fetch is woken for another reason, or it times out. */
function* park(context: RequestContext, reader: FetchReader, maxWaitMs: number): Routine<void> {
  const { purgatory } = context.services.fetches;
  const parked = purgatory.park(context.connection.facts.id, reader.missingBytes);
  reader.park(parked);
  const isWoken = yield* waitingForOthers(context, waitFor(parked.signal, maxWaitMs));
  reader.unpark(parked);
  purgatory.leave(parked, !isWoken);
}

// ------------------------------------------------------------ the response

function respond(
  context: RequestContext,
  conclusion: FetchConclusion,
  isReplica: boolean,
): Response {
  const { errorCode, sessionId, results } = conclusion;
  const leaders = new LeaderHints(context);
  const responses: TopicResponse[] = [];
  const leases: Lease[] = [];
  let partitions: PartitionResponse[] = [];
  let before: FetchPartition["topic"] | undefined;
  let counted: string | undefined;
  for (const { partition, reply } of results) {
    const { name, topicId } = partition.topic;
    if (before === undefined || before.name !== name || before.topicId !== topicId) {
      partitions = [];
      responses.push({ topic: name ?? "", topicId, partitions });
      before = partition.topic;
      counted = topicOf(context.image, name ?? "", topicId, name === null)?.name;
    }
    if (counted !== undefined) {
      context.services.counters.fetched(counted, reply.records.length, reply.errorCode);
    }
    partitions.push(partitionResponse(context, partition, reply, leaders));
    if (reply.records.length > 0) leases.push(reply.records);
  }
  context.leases = leases;
  const { nodeEndpoints } = leaders;
  // Only set the tagged field if there are hints, since older versions lack it. Replicas already
  // know the addresses.
  const hints = nodeEndpoints.length === 0 || isReplica ? {} : { nodeEndpoints };
  return { errorCode, sessionId, responses, ...hints };
}

function partitionResponse(
  context: RequestContext,
  partition: FetchPartition,
  reply: FetchReply,
  leaders: LeaderHints,
): PartitionResponse {
  const response: PartitionResponse = {
    partitionIndex: partition.index,
    errorCode: errorFor(context.apiVersion, reply.errorCode),
    highWatermark: reply.highWatermark,
    lastStableOffset: reply.lastStableOffset,
    logStartOffset: reply.logStartOffset,
    abortedTransactions: reply.abortedTransactions,
    preferredReadReplica: -1,
    records: reply.records,
  };
  const { divergingEpoch } = reply;
  if (divergingEpoch !== null) return { ...response, divergingEpoch };
  if (context.apiVersion < LEADER_HINTS_FROM_VERSION || !isLeaderError(reply.errorCode)) {
    return response;
  }
  const { name, topicId } = partition.topic;
  const topic = topicOf(context.image, name ?? "", topicId, name === null);
  const state = topic?.partitions[partition.index];
  return state === undefined ? response : { ...response, currentLeader: leaders.leaderOf(state) };
}

function isLeaderError(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER || errorCode === ErrorCode.FENCED_LEADER_EPOCH
  );
}

function errorFor(apiVersion: number, errorCode: ErrorCode): ErrorCode {
  const isNew = errorCode === ErrorCode.KAFKA_STORAGE_ERROR;
  return isNew && apiVersion <= STORAGE_ERROR_AFTER_VERSION
    ? ErrorCode.NOT_LEADER_OR_FOLLOWER
    : errorCode;
}
