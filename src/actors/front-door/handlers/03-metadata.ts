// Metadata: v0-13. Brokers, and topics with their partitions, out of the image: nobody is asked.
//
// A topic that does not exist is answered with error 3 and, where broker and request allow it, created
// meanwhile; the client asks again, as it does for any topic that is not there yet.
//
// Version notes:
// - v0: no topics means all of them; from v1 null does, and none means none
// - v4: the request may forbid creation
// - v5: offline replicas; v7: leader epochs
// - v8: authorized operations; those of the cluster until v10
// - v10: topic ids in the response; v12: topics may be asked for by id
// - v13: an error of the whole request

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import type { TopicState } from "../../../metadata/image.ts";
import { isInternalTopic, topicNameProblem } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../../protocol/src/kafka/messages/03-metadata.ts";
import { NOT_ASKED } from "../../../security/authorizer.ts";
import type { Need } from "../../../security/need.ts";
import { allOf, anyOf, noNeed, onCluster, onTopic } from "../../../security/need.ts";
import type { Answer } from "../common-fields.ts";
import { aliveEndpoints, anyController } from "../endpoints.ts";
import { needOfTopic } from "../lookup.ts";
import { PartitionDescriber } from "../partition-describer.ts";
import { payerOf } from "../quotas/topic-changes.ts";
import type { RequestContext } from "../request-context.ts";
import { askAnotherNode } from "../unanswered.ts";
import { handler } from "./handler.ts";

type Response = Answer<typeof MetadataResponse>;
type TopicResponse = Response["topics"][number];
type Asked = NonNullable<MetadataRequest["topics"]>[number];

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
    if (context.desk.standing.isBehind) return askAnotherNode;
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

const byName = ({ name }: TopicState): Asked => ({ name, topicId: ZERO_UUID });

/** A topic that is missing, and would be created, takes the right to do that as well. */
function toDescribe(asked: Asked, context: RequestContext, request: MetadataRequest): Need {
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
  const { apiVersion, desk } = context;
  const alive = aliveEndpoints(context);
  const tellsOperations = apiVersion >= 8 && apiVersion <= 10;
  return {
    brokers: alive,
    clusterId: desk.clusterId,
    controllerId: anyController(context, alive),
    topics,
    ...(tellsOperations && {
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? context.operationsOnCluster()
        : NOT_ASKED,
    }),
    errorCode: ErrorCode.NONE,
  };
}

/** v10 and v11 have the fields for it, but brokers of their time could not serve it (KIP-516). */
function isByIdTooEarly({ name, topicId }: Asked, { apiVersion }: RequestContext): boolean {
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
  // If any topic is named by its id, names are not looked at (KafkaApis.handleTopicMetadataRequest).
  return topics.some(({ topicId }) => topicId !== ZERO_UUID)
    ? describeById(context, topics, describe)
    : describeByName(context, request, topics, describe);
}

function describeById(
  { image }: RequestContext,
  topics: readonly Asked[],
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
  topics: readonly Asked[],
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
    // Internal topics are made by whoever coordinates through them, with settings of their own.
    const names = missing.filter((name) => !isInternalTopic(name));
    context.desk.autoCreation.start(names, payerOf(context, true));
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
