// Handlers for the cluster as a whole: DescribeCluster, UpdateFeatures and UnregisterBroker.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type {
  GroupAssigned,
  HistoryEvent,
  SettingChanged,
} from "../../../../protocol/src/kafka/history-event.ts";
import type { HistoryQuery } from "../../../../protocol/src/kafka/history-query.ts";
import { historyQueryIn } from "../../../../protocol/src/kafka/history-query.ts";
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from "../../../../protocol/src/kafka/messages/57-update-features.ts";
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from "../../../../protocol/src/kafka/messages/60-describe-cluster.ts";
import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from "../../../../protocol/src/kafka/messages/64-unregister-broker.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { ask } from "../../../runtime/routine.ts";
import type { Resource } from "../../../security/authorizer.ts";
import { NOT_ASKED, onCluster, theCluster } from "../../../security/authorizer.ts";
import { historyRef } from "../../history/messages.ts";
import { nothingNeeded } from "../access.ts";
import { askControllerOrRefuse } from "../ask-controller.ts";
import { aliveEndpoints, anyController, endpointOf } from "../endpoints.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ DescribeCluster
//
// Returns the brokers and the controller for the client's listener. Our own tagged field carries
// history queries.
// - v1: endpoint type (KIP-919); only broker endpoints are supported
// - v2: fenced brokers on request

const BROKERS = 1;
const CONTROLLERS = 2;

export const describeCluster = handler({
  request: DescribeClusterRequest,
  response: DescribeClusterResponse,
  versions: [0, 2],
  access: nothingNeeded,

  *handle(context, request) {
    const errorCode = endpointError(request.endpointType);
    if (errorCode !== ErrorCode.NONE) {
      const errorMessage = "This listener describes brokers only, not controllers";
      return { errorCode, errorMessage, clusterId: "", brokers: [] };
    }
    const alive = aliveEndpoints(context);
    const fenced = request.includeFencedBrokers ? fencedEndpoints(context) : [];
    const history = request.history === null ? null : yield* askHistory(context, request.history);
    return {
      errorCode,
      clusterId: context.services.clusterId,
      controllerId: anyController(context, alive),
      brokers: [
        ...alive.map(({ nodeId, ...place }) => ({ brokerId: nodeId, ...place })),
        ...fenced.map(({ nodeId, ...place }) => ({ brokerId: nodeId, ...place, isFenced: true })),
      ],
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? context.operationsOnCluster()
        : NOT_ASKED,
      history,
    };
  },
});

function endpointError(endpointType: number): ErrorCode {
  if (endpointType === BROKERS) return ErrorCode.NONE;
  return endpointType === CONTROLLERS
    ? ErrorCode.MISMATCHED_ENDPOINT_TYPE
    : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
}

function fencedEndpoints(context: RequestContext) {
  return [...context.image.brokers()]
    .filter(([, { fenced }]) => fenced)
    .map(([nodeId]) => endpointOf(context, nodeId))
    .filter((endpoint) => endpoint !== undefined);
}

const utf8 = new TextEncoder();

/**
 * Answers a history query with the events that the client may describe. The principal behind a
 * change is only included if the client may describe the cluster. Returns null if the query is
 * invalid or the history actor doesn't reply.
 */
function* askHistory(context: RequestContext, question: Uint8Array): Routine<Uint8Array | null> {
  const query = historyQueryIn(question);
  if (query === undefined) return null;
  const answer = yield* ask(historyRef(), "find", query, context.config.requestTimeoutMs);
  if (!answer.ok) return null;
  const { events, curves, assignment, ...rest } = answer.value;
  const { authorizer } = context.services;
  const maySeeSubject = authorizer.allows(context, "DESCRIBE", subjectOf(query));
  const maySeePrincipals = authorizer.allows(context, "DESCRIBE", theCluster);
  const seen = events.flatMap((event) => {
    if (!maySee(context, event)) return [];
    if (maySeePrincipals || event.by === undefined) return withVisibleTopics(context, event);
    const { by: _, ...others } = event;
    return withVisibleTopics(context, others as HistoryEvent);
  });
  const details = maySeeSubject && {
    curves,
    assignment: assignment && visibleAssignment(context, assignment),
  };
  return utf8.encode(JSON.stringify({ events: seen, ...rest, ...details }));
}

/** Returns the resource that a query's time series and assignment belong to. */
function subjectOf({ topic, group }: HistoryQuery): Resource {
  if (group !== undefined) return { type: "GROUP", name: group };
  return topic === undefined ? theCluster : { type: "TOPIC", name: topic };
}

function visibleAssignment(context: RequestContext, assignment: GroupAssigned): GroupAssigned {
  const { authorizer } = context.services;
  let hidesTopics = false;
  const members = assignment.members?.map((member) => {
    const topics = member.topics.filter(({ topic: name }) =>
      authorizer.allows(context, "DESCRIBE", { type: "TOPIC", name }),
    );
    hidesTopics ||= topics.length < member.topics.length;
    return { ...member, topics };
  });
  return { ...assignment, members: members ?? null, hidesTopics };
}

function maySee(context: RequestContext, event: HistoryEvent): boolean {
  const { authorizer } = context.services;
  switch (event.what) {
    case "partitions":
      return authorizer.allows(context, "DESCRIBE", { type: "TOPIC", name: event.topic });
    case "setting":
      return authorizer.allows(context, "DESCRIBE_CONFIGS", resourceOf(event));
    case "rebalance":
    case "shared":
      return authorizer.allows(context, "DESCRIBE", { type: "GROUP", name: event.group });
    default:
      // Metadata reveals the same to every client.
      return true;
  }
}

function resourceOf({ of, name }: SettingChanged): Resource {
  if (of === "topic") return { type: "TOPIC", name };
  return of === "group" ? { type: "GROUP", name } : theCluster;
}

function withVisibleTopics(context: RequestContext, event: HistoryEvent): HistoryEvent {
  if (event.what !== "rebalance") return event;
  const { authorizer } = context.services;
  const topics = event.topics.filter(({ name }) =>
    authorizer.allows(context, "DESCRIBE", { type: "TOPIC", name }),
  );
  return { ...event, topics };
}

// ------------------------------------------------------------ UpdateFeatures
//
// Upgrades or downgrades finalized feature levels, all or nothing.
// - v0: Kafka now ignores the downgrade flag, so every update is an upgrade
// - v1: upgrade types and validate-only (KIP-778)
// - v2: a single top-level error

const ONE_ERROR_FROM_VERSION = 2;

export const updateFeatures = handler({
  request: UpdateFeaturesRequest,
  response: UpdateFeaturesResponse,
  versions: [0, 2],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle({ services, apiVersion }, { featureUpdates, validateOnly, timeoutMs }) {
    const updates = featureUpdates.map(({ feature, maxVersionLevel: level, upgradeType }) => ({
      feature,
      level,
      upgradeType,
    }));
    const args = { updates, validateOnly };
    const answer = yield* askControllerOrRefuse(services, "updateFeatures", args, timeoutMs);
    const { errorCode, errorMessage: why } = answer;
    if (errorCode !== ErrorCode.NONE) {
      const reason = "The update failed for all features since the following feature had an error:";
      const errorMessage = why === null ? null : `${reason} ${why}`;
      return { errorCode, errorMessage };
    }
    const results = updates.map(({ feature }) => ({ feature, errorCode, errorMessage: "NONE" }));
    const hasResults = apiVersion < ONE_ERROR_FROM_VERSION;
    return { errorCode, errorMessage: null, ...(hasResults && { results }) };
  },
});

// ------------------------------------------------------------ UnregisterBroker
//
// Removes a decommissioned broker (KIP-631). A live broker registers again when it restarts.

/** The request has no timeout field. */
const TIMEOUT_MS = 60_000;

export const unregisterBroker = handler({
  request: UnregisterBrokerRequest,
  response: UnregisterBrokerResponse,
  versions: [0, 0],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("ALTER"),
      refused: (errorCode) => ({ errorCode, errorMessage: null }),
    }),
  ],

  *handle({ services }, { brokerId }) {
    const answer = yield* askControllerOrRefuse(
      services,
      "unregisterBroker",
      { brokerId },
      TIMEOUT_MS,
    );
    return { ...answer };
  },
});
