// Handlers that describe topics and their partitions: Metadata and DescribeTopicPartitions. Both
// answer from the metadata image.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../../protocol/src/kafka/messages/03-metadata.ts";
import {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
} from "../../../../protocol/src/kafka/messages/75-describe-topic-partitions.ts";
import type {
  BrokerRegistration,
  PartitionRegistration,
  TopicState,
} from "../../../metadata/image.ts";
import { isInOfflineDirectory } from "../../../metadata/replicas.ts";
import { isInternalTopic, topicNameProblem } from "../../../metadata/topic-names.ts";
import type { Need } from "../../../security/authorizer.ts";
import {
  allOf,
  anyOf,
  noNeed,
  NOT_ASKED,
  onCluster,
  onTopic,
} from "../../../security/authorizer.ts";
import { needOfTopic } from "../ask-partition.ts";
import { aliveEndpoints, anyController } from "../endpoints.ts";
import { payerOf } from "../quotas/quotas.ts";
import type { RequestContext } from "../request-context.ts";
import type { ResponseOf } from "../responses.ts";
import { askAnotherNode } from "../responses.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ Metadata
//
// A missing topic gets UNKNOWN_TOPIC_OR_PARTITION. If auto-creation is allowed, the topic is
// created in the background and the client finds it when it retries.
// - v0: an empty list means all topics; from v1, null means all
// - v4: the request can disable auto-creation
// - v5: offline replicas
// - v7: leader epochs
// - v8: authorized operations (the cluster's only until v10)
// - v10: topic ids in the response
// - v12: topic ids in the request
// - v13: top-level error

type Response = ResponseOf<typeof MetadataResponse>;
type TopicResponse = Response["topics"][number];
type RequestedTopic = NonNullable<MetadataRequest["topics"]>[number];

const NULL_MEANS_ALL_FROM_VERSION = 1;
const IDS_IN_REQUEST_FROM_VERSION = 12;

export const metadata = handler({
  request: MetadataRequest,
  response: MetadataResponse,
  versions: [0, 13],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "topics",
      needs: toDescribe,
      refused: (errorCode, { name, topicId }) => ({ errorCode, name, topicId, partitions: [] }),
      all: (request, context) =>
        meansAll(request, context) ? context.image.topics().map(byName) : undefined,
      ifNoneIsLeft: (request, context) => respond(context, request, []),
    }),
  ],

  *handle(context, request) {
    if (context.services.leadership.isBehind) return askAnotherNode;
    if (request.topics?.some((asked) => isByIdTooEarly(asked, context)) === true) {
      const errorCode = ErrorCode.INVALID_REQUEST;
      return { brokers: [], topics: refuseAll(request), errorCode };
    }
    return respond(context, request, describeTopics(context, request));
  },
});

function meansAll({ topics }: MetadataRequest, { apiVersion }: RequestContext): boolean {
  return topics === null || (apiVersion < NULL_MEANS_ALL_FROM_VERSION && topics.length === 0);
}

const byName = ({ name }: TopicState): RequestedTopic => ({ name, topicId: ZERO_UUID });

/** If the request would auto-create the topic, it also needs CREATE. */
function toDescribe(
  asked: RequestedTopic,
  context: RequestContext,
  request: MetadataRequest,
): Need {
  if (isByIdTooEarly(asked, context)) return noNeed;
  const describe = needOfTopic("DESCRIBE", asked, context);
  const { name } = asked;
  if (name === null || !createsMissing(context, request)) return describe;
  if (context.image.topicByName(name) !== undefined) return describe;
  return allOf(describe, anyOf(onTopic("CREATE", name), onCluster("CREATE")));
}

function createsMissing({ config }: RequestContext, request: MetadataRequest): boolean {
  return request.allowAutoTopicCreation && config.autoCreateTopics;
}

function respond(
  context: RequestContext,
  request: MetadataRequest,
  topics: readonly TopicResponse[],
): Response {
  const { apiVersion, services } = context;
  const alive = aliveEndpoints(context);
  const hasOperations = apiVersion >= 8 && apiVersion <= 10;
  return {
    brokers: alive,
    clusterId: services.clusterId,
    controllerId: anyController(context, alive),
    topics,
    ...(hasOperations && {
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? context.operationsOnCluster()
        : NOT_ASKED,
    }),
    errorCode: ErrorCode.NONE,
  };
}

/** v10 and v11 have topic id fields, but Kafka only supports them from v12 (KIP-516). */
function isByIdTooEarly(
  { name, topicId }: RequestedTopic,
  { apiVersion }: RequestContext,
): boolean {
  return apiVersion < IDS_IN_REQUEST_FROM_VERSION && (name === null || topicId !== ZERO_UUID);
}

function refuseAll({ topics }: MetadataRequest): TopicResponse[] {
  return (topics ?? []).map(({ name, topicId }) => ({
    errorCode: ErrorCode.INVALID_REQUEST,
    name: name ?? "",
    topicId,
    partitions: [],
  }));
}

function describeTopics(context: RequestContext, request: MetadataRequest): TopicResponse[] {
  const describe = topicDescriber(context, request);
  const { topics } = request;
  if (topics === null || meansAll(request, context)) {
    return context.image.topics().map(describe);
  }
  // If any topic is given by id, names are ignored (`KafkaApis.handleTopicMetadataRequest`).
  return topics.some(({ topicId }) => topicId !== ZERO_UUID)
    ? describeById(context, topics, describe)
    : describeByName(context, request, topics, describe);
}

function describeById(
  { image }: RequestContext,
  topics: readonly RequestedTopic[],
  describe: (topic: TopicState) => TopicResponse,
): TopicResponse[] {
  const ids = new Set(topics.map(({ topicId }) => topicId));
  ids.delete(ZERO_UUID);
  return [...ids].map((topicId) => {
    const topic = image.topicById(topicId);
    if (topic !== undefined) return describe(topic);
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, name: null, topicId, partitions: [] };
  });
}

function describeByName(
  context: RequestContext,
  request: MetadataRequest,
  topics: readonly RequestedTopic[],
  describe: (topic: TopicState) => TopicResponse,
): TopicResponse[] {
  const missing: string[] = [];
  const names = new Set(topics.map(({ name }) => name ?? ""));
  const responses = [...names].map((name): TopicResponse => {
    const known = context.image.topicByName(name);
    if (known !== undefined) return describe(known);
    const isLegal = topicNameProblem(name) === undefined;
    if (isLegal) missing.push(name);
    return {
      errorCode: isLegal ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION,
      name,
      topicId: ZERO_UUID,
      isInternal: isInternalTopic(name),
      partitions: [],
      ...operationsAsked(context, request, name),
    };
  });
  if (createsMissing(context, request)) {
    // Internal topics have their own settings, and are created when a coordinator is first needed.
    const names = missing.filter((name) => !isInternalTopic(name));
    context.services.autoCreation.start(names, payerOf(context, true));
  }
  return responses;
}

function topicDescriber(context: RequestContext, request: MetadataRequest) {
  const partitions = new PartitionDescriber(context);
  return (topic: TopicState): TopicResponse => ({
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.topicId,
    isInternal: topic.isInternal,
    partitions: topic.partitions.map((state) => partitions.describe(state)),
    ...operationsAsked(context, request, topic.name),
  });
}

function operationsAsked(context: RequestContext, request: MetadataRequest, name: string) {
  if (context.apiVersion < 8) return {};
  const { includeTopicAuthorizedOperations: isAsked } = request;
  return { topicAuthorizedOperations: isAsked ? context.operationsOn("TOPIC", name) : NOT_ASKED };
}

// ------------------------------------------------------------ DescribeTopicPartitions
//
// Returns topics sorted by name, in pages with a limited number of partitions and a cursor to the
// next page (KIP-966). An empty topic list means all topics.

type Page = ResponseOf<typeof DescribeTopicPartitionsResponse>;
type PageTopic = Page["topics"][number];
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
      if (!isAmongThem || cursor.partitionIndex < 0) return invalidCursor(request);
    }
    const limit = Math.min(
      context.config.maxRequestPartitionSizeLimit,
      request.responsePartitionLimit,
    );
    return page(context, from, cursor, Math.max(1, limit));
  },
});

/** The response has no top-level error, so every topic gets one. */
function invalidCursor({ topics }: DescribeTopicPartitionsRequest): Page {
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
): Page {
  const describer = new PartitionDescriber(context, DescribeTopicPartitionsRequest.apiKey);
  const topics: PageTopic[] = [];
  let left = limit;
  for (const topicName of names) {
    if (left <= 0) return { topics, nextCursor: { topicName, partitionIndex: 0 } };
    const topic = context.image.topicByName(topicName);
    if (topic === undefined) {
      const topicAuthorizedOperations = context.operationsOn("TOPIC", topicName);
      topics.push({
        ...refusedTopic(topicName, unknownTopicError(topicName)),
        topicAuthorizedOperations,
      });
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

function unknownTopicError(name: string): ErrorCode {
  return topicNameProblem(name) === undefined
    ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    : ErrorCode.INVALID_TOPIC_EXCEPTION;
}

function refusedTopic(name: string, errorCode: ErrorCode): PageTopic {
  return { errorCode, name, topicId: ZERO_UUID, partitions: [] };
}

// ------------------------------------------- partition descriptions (Kafka's `KRaftMetadataCache`)

type PartitionDescription = {
  readonly errorCode: ErrorCode;
  readonly partitionIndex: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicaNodes: readonly number[];
  readonly isrNodes: readonly number[];
  readonly offlineReplicas: readonly number[];
};

const NO_LEADER = -1;
/** Up to this version, unavailable replicas can only be reported as an error. */
const REPLICA_ERRORS_UP_TO_VERSION = 0;
const METADATA = 3;
const LISTENER_ERRORS_FROM_VERSION = 6;

class PartitionDescriber {
  readonly #alive: ReadonlySet<number>;
  readonly #brokers: ReadonlyMap<number, BrokerRegistration>;
  readonly #isOldest: boolean;
  readonly #knowsListenerErrors: boolean;

  /**
   * The version quirks only apply to Metadata. DescribeTopicPartitions is newer than all of them.
   */
  constructor(context: RequestContext, apiKey = METADATA) {
    const isMetadata = apiKey === METADATA;
    this.#alive = new Set(aliveEndpoints(context).map(({ nodeId }) => nodeId));
    this.#brokers = context.image.brokers();
    this.#isOldest = isMetadata && context.apiVersion <= REPLICA_ERRORS_UP_TO_VERSION;
    this.#knowsListenerErrors = !isMetadata || context.apiVersion >= LISTENER_ERRORS_FROM_VERSION;
  }

  describe(state: PartitionRegistration): PartitionDescription {
    const { replicas, isr, leader } = state;
    const offlineReplicas = replicas.filter((nodeId) => this.#isOffline(state, nodeId));
    const isLed = this.#alive.has(leader);
    return {
      errorCode: isLed ? this.#replicaError(state) : this.#leaderError(leader),
      partitionIndex: state.partitionId,
      leaderId: isLed ? leader : NO_LEADER,
      leaderEpoch: state.leaderEpoch,
      replicaNodes: this.#isOldest ? this.#aliveOf(replicas) : replicas,
      isrNodes: this.#isOldest ? this.#aliveOf(isr) : isr,
      offlineReplicas,
    };
  }

  #isOffline(partition: PartitionRegistration, nodeId: number): boolean {
    const broker = this.#brokers.get(nodeId);
    return (
      broker === undefined || !this.#alive.has(nodeId) || isInOfflineDirectory(partition, broker)
    );
  }

  #aliveOf(nodeIds: readonly number[]): readonly number[] {
    return nodeIds.filter((nodeId) => this.#alive.has(nodeId));
  }

  #replicaError({ replicas, isr }: PartitionRegistration): ErrorCode {
    if (!this.#isOldest) return ErrorCode.NONE;
    const isWhole = [...replicas, ...isr].every((nodeId) => this.#alive.has(nodeId));
    return isWhole ? ErrorCode.NONE : ErrorCode.REPLICA_NOT_AVAILABLE;
  }

  #leaderError(leader: number): ErrorCode {
    return this.#brokers.has(leader) && this.#knowsListenerErrors
      ? ErrorCode.LISTENER_NOT_FOUND
      : ErrorCode.LEADER_NOT_AVAILABLE;
  }
}
