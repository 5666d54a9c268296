// CreateTopics: v2-7. The controller creates them; the answer comes when every worker of this node knows
// the new topics, so a client may produce to them at once.
//
// Version notes:
// - v4: -1 partitions or replicas mean the broker's default
// - v5: the configs in force, partitions and replicas in the response (KIP-525)
// - v6: a quota may refuse it (KIP-599)
// - v7: topic ids

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { describeTopicConfigs } from "../../../config/describe.ts";
import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../../../protocol/src/kafka/messages/19-create-topics.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import type { ReplyOf } from "../../../runtime/actor.ts";
import { anyOf, noNeed, onCluster, onTopic } from "../../../security/need.ts";
import type { ControllerProtocol } from "../../controller/messages.ts";
import { errorText } from "../error-text.ts";
import { changeTopics } from "../quotas/topic-changes.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

type Asked = CreateTopicsRequest["topics"][number];
type NewTopicResult = ReplyOf<ControllerProtocol, "createTopics">["results"][number];
type TopicResponse = Draft<typeof CreateTopicsResponse>["topics"][number];

const STRICT_FROM_VERSION = 6;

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
    const options = { strictFrom: STRICT_FROM_VERSION, timeoutMs };
    const { results } = yield* changeTopics(context, "createTopics", args, options);
    const topics = results.map((result) => topicResponse(context, request.topics, result));
    return { topics };
  },
});

function newTopic({ name, numPartitions, replicationFactor, assignments, configs }: Asked) {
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
  asked: readonly Asked[],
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
