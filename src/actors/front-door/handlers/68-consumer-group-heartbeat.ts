// ConsumerGroupHeartbeat: v0-1. A member of a consumer group joins, reports, and leaves (KIP-848).
//
// Version notes:
// - v1: subscription by pattern; clients make their own member id

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from "../../../../protocol/src/kafka/messages/68-consumer-group-heartbeat.ts";
import { allOf, onGroup, onTopic } from "../../../security/need.ts";
import { isRefused } from "../../group/messages.ts";
import { askGroup } from "../groups/ask-group.ts";
import { isConsumerProtocolServed } from "../groups/consumer-protocol.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

export const consumerGroupHeartbeat = handler({
  request: ConsumerGroupHeartbeatRequest,
  response: ConsumerGroupHeartbeatResponse,
  versions: [0, 1],
  access: ({ whole, sessionTopics }) => [
    whole({
      needs: ({ groupId, subscribedTopicNames: names }) =>
        allOf(onGroup("READ", groupId), ...(names ?? []).map((name) => onTopic("DESCRIBE", name))),
      refused: failed,
    }),
    // Those that a pattern matches.
    sessionTopics({
      needs: (name) => onTopic("DESCRIBE", name),
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      isShown: true,
    }),
  ],

  *handle(context, request) {
    const { apiVersion, connection } = context;
    if (!isConsumerProtocolServed(context)) return failed(ErrorCode.UNSUPPORTED_VERSION);
    const clientId = context.clientId ?? "";
    const clientHost = `/${connection.facts.remote.host}`;
    const args = { ...request, apiVersion, clientId, clientHost };
    const timeoutMs = context.config.requestTimeoutMs;
    let judged = context.refusalOfTopic === undefined ? undefined : judge(context, []);
    for (;;) {
      const asked = judged === undefined ? args : { ...args, judged };
      const reply = yield* askGroup(context, "consumerHeartbeat", asked, timeoutMs);
      if (!isRefused(reply)) return { ...reply };
      if (reply.matched === undefined)
        return { ...failed(reply.refused), errorMessage: reply.why ?? null };
      judged = judge(context, reply.matched);
    }
  },
});

function judge({ refusalOfTopic }: RequestContext, names: readonly string[]) {
  return { names, hidden: names.filter((name) => refusalOfTopic?.(name) !== undefined) };
}

function failed(errorCode: ErrorCode) {
  return { errorCode, memberEpoch: 0, heartbeatIntervalMs: 0 };
}
