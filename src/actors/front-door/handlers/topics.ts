// Handlers that create, grow and delete topics. The controller makes the change, and the response
// is sent once every worker on this node has applied it.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from "../../../../protocol/src/kafka/messages/20-delete-topics.ts";
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from "../../../../protocol/src/kafka/messages/37-create-partitions.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { describeTopicConfigs } from "../../../config/describe.ts";
import type { ArgsOf, ReplyOf } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { anyOf, noNeed, onCluster, onTopic } from "../../../security/authorizer.ts";
import type { ControllerProtocol } from "../../controller/messages.ts";
import { askControllerOrRefuse } from "../ask-controller.ts";
import { needOfTopic } from "../ask-partition.ts";
import { payerOf, throttle } from "../quotas/quotas.ts";
import type { RequestContext } from "../request-context.ts";
import { askedBy } from "../request-context.ts";
import { errorText } from "../responses.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ CreateTopics
//
// - v4: -1 partitions or replicas selects the broker's default
// - v5: the response includes configs, partition count and replication factor (KIP-525)
// - v6: can be rejected by a quota (KIP-599)
// - v7: topic ids

type RequestedTopic = CreateTopicsRequest["topics"][number];
type NewTopicResult = ReplyOf<ControllerProtocol, "createTopics">["results"][number];
type TopicResponse = Draft<typeof CreateTopicsResponse>["topics"][number];

const CREATE_STRICT_FROM_VERSION = 6;

export const createTopics = handler({
  request: CreateTopicsRequest,
  response: CreateTopicsResponse,
  versions: [2, 7],
  access: ({ each, shown }) => [
    each({
      of: "topics",
      into: "topics",
      needs: ({ name }) => anyOf(onTopic("CREATE", name), onCluster("CREATE")),
      refused: (errorCode, { name }) => refusal(name, errorCode, describeError(errorCode).meaning),
    }),
    shown({
      in: "topics",
      needs: ({ name, errorCode }) =>
        errorCode === ErrorCode.NONE ? onTopic("DESCRIBE_CONFIGS", name) : noNeed,
      refused: (topicConfigErrorCode, { name, topicId, errorCode }) => ({
        ...refusal(name, errorCode, null),
        ...(topicId === undefined ? {} : { topicId }),
        topicConfigErrorCode,
      }),
    }),
  ],

  *handle(context, request) {
    const { validateOnly, timeoutMs } = request;
    const args = { topics: request.topics.map(newTopic), validateOnly };
    const options = { strictFrom: CREATE_STRICT_FROM_VERSION, timeoutMs };
    const { results } = yield* changeTopics(context, "createTopics", args, options);
    const topics = results.map((result) => topicResponse(context, request.topics, result));
    return { topics };
  },
});

function newTopic({
  name,
  numPartitions,
  replicationFactor,
  assignments,
  configs,
}: RequestedTopic) {
  return {
    name,
    partitionCount: numPartitions,
    replicationFactor,
    assignments: assignments.map(({ partitionIndex, brokerIds }) => ({
      index: partitionIndex,
      brokerIds,
    })),
    configs: configs.map((config) => ({ name: config.name, value: config.value })),
  };
}

function topicResponse(
  { config }: RequestContext,
  asked: readonly RequestedTopic[],
  result: NewTopicResult,
): TopicResponse {
  const { name, topicId, errorCode, errorMessage, partitionCount, replicationFactor } = result;
  if (errorCode !== ErrorCode.NONE) return refusal(name, errorCode, errorMessage);
  const overrides = asked.find((topic) => topic.name === name)?.configs ?? [];
  return {
    name,
    topicId,
    errorCode,
    errorMessage: null,
    numPartitions: partitionCount,
    replicationFactor,
    configs: describeTopicConfigs(
      config,
      Object.fromEntries(overrides.map((each) => [each.name, each.value ?? ""])),
      null,
    ).map((described) => ({
      name: described.name,
      value: described.value,
      readOnly: described.readOnly,
      configSource: described.source,
      isSensitive: described.isSensitive,
    })),
  };
}

function refusal(name: string, errorCode: number, errorMessage: string | null): TopicResponse {
  return {
    name,
    topicId: ZERO_UUID,
    errorCode,
    errorMessage: errorText(errorMessage),
    numPartitions: -1,
    replicationFactor: -1,
    configs: [],
  };
}

// ------------------------------------------------------------ CreatePartitions
//
// - v2: flexible
// - v3: can be rejected by a quota (KIP-599)

const PARTITIONS_STRICT_FROM_VERSION = 3;

export const createPartitions = handler({
  request: CreatePartitionsRequest,
  response: CreatePartitionsResponse,
  versions: [0, 3],
  access: ({ each }) => [
    each({
      of: "topics",
      into: "results",
      needs: ({ name }) => onTopic("ALTER", name),
      refused: (errorCode, { name }) => ({ name, errorCode }),
    }),
  ],

  *handle(context, request) {
    const { validateOnly, timeoutMs } = request;
    const topics = request.topics.map(({ name, count, assignments }) => ({
      name,
      count,
      assignments: assignments?.map(({ brokerIds }) => brokerIds) ?? null,
    }));
    const args = { topics, validateOnly };
    const options = { strictFrom: PARTITIONS_STRICT_FROM_VERSION, timeoutMs };
    const { results } = yield* changeTopics(context, "createPartitions", args, options);
    const responses = results.map(({ name, errorCode, errorMessage }) => ({
      name,
      errorCode,
      errorMessage: errorText(errorMessage),
    }));
    return { results: responses };
  },
});

// ------------------------------------------------------------ DeleteTopics
//
// Produce and Fetch stop seeing the topic before the response is sent. Its files are deleted later.
// - v3: TOPIC_DELETION_DISABLED
// - v5: error messages; can be rejected by a quota (KIP-599)
// - v6: each topic is given by either name or id

type TopicToDelete = { readonly name: string | null; readonly topicId: string };

const STRUCTS_FROM_VERSION = 6;
const DELETE_STRICT_FROM_VERSION = 5;
const DISABLED_FROM_VERSION = 3;

export const deleteTopics = handler({
  request: DeleteTopicsRequest,
  response: DeleteTopicsResponse,
  versions: [1, 6],
  access: ({ each }) => [
    each({
      of: "topicNames",
      into: "responses",
      needs: (name) => anyOf(onTopic("DELETE", name), onCluster("DELETE")),
      refused: (errorCode, name) => ({ name, errorCode }),
    }),
    each({
      of: "topics",
      into: "responses",
      needs: (named, context) => anyOf(needOfTopic("DELETE", named, context), onCluster("DELETE")),
      refused: (errorCode, { name, topicId }) => ({ name, topicId, errorCode }),
    }),
  ],

  *handle(context, request) {
    const topics = namedBy(context, request);
    const options = { strictFrom: DELETE_STRICT_FROM_VERSION, timeoutMs: request.timeoutMs };
    const { results } = yield* changeTopics(context, "deleteTopics", { topics }, options);
    const responses = results.map(({ name, topicId, errorCode, errorMessage }) => ({
      name,
      topicId,
      errorCode: errorFor(context, errorCode),
      errorMessage: errorText(errorMessage),
    }));
    return { responses };
  },
});

function namedBy(
  { apiVersion }: RequestContext,
  request: DeleteTopicsRequest,
): readonly TopicToDelete[] {
  if (apiVersion >= STRUCTS_FROM_VERSION) {
    return request.topics.map(({ name, topicId }) => ({ name, topicId }));
  }
  return request.topicNames.map((name) => ({ name, topicId: ZERO_UUID }));
}

function errorFor({ apiVersion }: RequestContext, errorCode: ErrorCode): ErrorCode {
  const isNew = errorCode === ErrorCode.TOPIC_DELETION_DISABLED;
  return isNew && apiVersion < DISABLED_FROM_VERSION ? ErrorCode.INVALID_REQUEST : errorCode;
}

// ------------------------------------------------------------ mutation quotas

type Change = "createTopics" | "createPartitions" | "deleteTopics";

/**
 * Forwards a change to the controller, which charges the client's quota and returns the throttle
 * time. From version `strictFrom` on, a request over the quota is rejected.
 */
function* changeTopics<K extends Change>(
  context: RequestContext,
  kind: K,
  args: ArgsOf<ControllerProtocol, K>,
  { strictFrom, timeoutMs }: { readonly strictFrom: number; readonly timeoutMs: number },
): Routine<ReplyOf<ControllerProtocol, K>> {
  const { services, apiVersion } = context;
  const payer = payerOf(context, apiVersion >= strictFrom);
  const own = { ...args, askedBy: askedBy(context) };
  const paid = payer === undefined ? own : { ...own, payer };
  const answer = yield* askControllerOrRefuse(services, kind, paid, timeoutMs);
  throttle(context, answer.pauseMs ?? 0);
  return answer;
}
