// Handlers for groups that use the consumer rebalance protocol (KIP-848).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from "../../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from "../../../../protocol/src/kafka/messages/69-consumer-group-describe.ts";
import type { Draft } from "../../../../protocol/src/kafka/schema.ts";
import { allOf, NOT_ASKED, onGroup, onTopic } from "../../../security/authorizer.ts";
import type { AssignedTopic, DescribedConsumerGroup, Refused } from "../../group/messages.ts";
import { isRefused } from "../../group/messages.ts";
import { askGroup, askGroups } from "../ask-group.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ ConsumerGroupHeartbeat
//
// Members use this one request to join, stay in and leave the group.
// - v1: subscription patterns; clients generate their own member ids

export const consumerGroupHeartbeat = handler({
  request: ConsumerGroupHeartbeatRequest,
  response: ConsumerGroupHeartbeatResponse,
  versions: [0, 1],
  access: ({ whole, sessionTopics }) => [
    whole({
      needs: ({ groupId, subscribedTopicNames: names }) =>
        allOf(onGroup("READ", groupId), ...(names ?? []).map((name) => onTopic("DESCRIBE", name))),
      refused: failedHeartbeat,
    }),
    // For topics that match a subscription pattern.
    sessionTopics({
      needs: (name) => onTopic("DESCRIBE", name),
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      isShown: true,
    }),
  ],

  *handle(context, request) {
    const { apiVersion, connection } = context;
    if (!isConsumerProtocolServed(context)) return failedHeartbeat(ErrorCode.UNSUPPORTED_VERSION);
    const clientId = context.clientId ?? "";
    const clientHost = `/${connection.facts.remote.host}`;
    const args = { ...request, apiVersion, clientId, clientHost };
    const timeoutMs = context.config.requestTimeoutMs;
    let judged = context.refusalOfTopic === undefined ? undefined : authorizeTopics(context, []);
    for (;;) {
      const asked = judged === undefined ? args : { ...args, judged };
      const reply = yield* askGroup(context, "consumerHeartbeat", asked, timeoutMs);
      if (!isRefused(reply)) return { ...reply };
      if (reply.matched === undefined)
        return { ...failedHeartbeat(reply.refused), errorMessage: reply.why ?? null };
      judged = authorizeTopics(context, reply.matched);
    }
  },
});

function authorizeTopics({ refusalOfTopic }: RequestContext, names: readonly string[]) {
  return { names, hidden: names.filter((name) => refusalOfTopic?.(name) !== undefined) };
}

function failedHeartbeat(errorCode: ErrorCode) {
  return { errorCode, memberEpoch: 0, heartbeatIntervalMs: 0 };
}

// ------------------------------------------------------------ ConsumerGroupDescribe
//
// - v1: each member's protocol (KIP-1099)

type Group = Draft<typeof ConsumerGroupDescribeResponse>["groups"][number];

const UNSEEN_TOPICS = "The group uses topics that the client is not authorized to describe.";
const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const;

export const consumerGroupDescribe = handler({
  request: ConsumerGroupDescribeRequest,
  response: ConsumerGroupDescribeResponse,
  versions: [0, 1],
  access: ({ each, shown }) => [
    each({
      of: "groupIds",
      into: "groups",
      needs: (groupId) => onGroup("DESCRIBE", groupId),
      refused: (errorCode, groupId) => refusedGroup(groupId, errorCode, null),
    }),
    shown({
      in: "groups",
      needs: ({ members }) => allOf(...topicsOf(members).map((name) => onTopic("DESCRIBE", name))),
      refused: (errorCode, { groupId }) => refusedGroup(groupId, errorCode, UNSEEN_TOPICS),
    }),
  ],

  *handle(context, request) {
    const { groupIds, includeAuthorizedOperations } = request;
    const asked = groupIds.filter((groupId) => groupId !== "").map((groupId) => ({ groupId }));
    const timeoutMs = context.config.requestTimeoutMs;
    const replies = isConsumerProtocolServed(context)
      ? yield* askGroups(context, "describeConsumerGroup", asked, timeoutMs)
      : asked.map(() => ({ refused: ErrorCode.UNSUPPORTED_VERSION }));
    let place = 0;
    const groups = groupIds.map((groupId) => {
      const reply = groupId === "" ? { refused: ErrorCode.INVALID_GROUP_ID } : replies[place++]!;
      const answer = described(context, groupId, reply);
      if (answer.errorCode !== ErrorCode.NONE) return answer;
      const authorizedOperations = includeAuthorizedOperations
        ? context.operationsOn("GROUP", groupId)
        : NOT_ASKED;
      return { ...answer, authorizedOperations };
    });
    return { groups };
  },
});

function refusedGroup(groupId: string, errorCode: ErrorCode, errorMessage: string | null) {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: "",
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: "",
    members: [],
  };
}

function topicsOf(members: Group["members"]): readonly string[] {
  const names = members.flatMap(({ assignment, targetAssignment }) =>
    [...assignment.topicPartitions, ...targetAssignment.topicPartitions].map(
      ({ topicName }) => topicName,
    ),
  );
  return [...new Set(names)];
}

function described(
  context: RequestContext,
  groupId: string,
  reply: DescribedConsumerGroup | Refused,
) {
  if (isRefused(reply)) return refusedGroup(groupId, reply.refused, reply.why ?? null);
  const { state, groupEpoch, assignmentEpoch, assignorName } = reply;
  const members = reply.members.map(({ assigned, target, isClassic, ...member }) => ({
    ...member,
    assignment: named(context, assigned),
    targetAssignment: named(context, target),
    memberType: isClassic ? MemberType.CLASSIC : MemberType.CONSUMER,
  }));
  const { NONE: errorCode } = ErrorCode;
  return {
    errorCode,
    groupId,
    groupState: state,
    groupEpoch,
    assignmentEpoch,
    assignorName,
    members,
  };
}

/** Omits deleted topics, whose names are unknown. */
function named({ image }: RequestContext, topics: readonly AssignedTopic[]) {
  const topicPartitions = topics.flatMap(({ topicId, partitions }) => {
    const topicName = image.topicById(topicId)?.name;
    return topicName === undefined ? [] : [{ topicId, topicName, partitions }];
  });
  return { topicPartitions };
}

/** Kafka's `KafkaApis.isConsumerGroupProtocolEnabled`. */
function isConsumerProtocolServed({ image, config }: RequestContext): boolean {
  const level = image.features().get("group.version") ?? 0;
  return level > 0 && config.group.rebalanceProtocols.includes("consumer");
}
