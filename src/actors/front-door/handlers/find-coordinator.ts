// The FindCoordinator handler, for groups and transactional ids. Share groups get INVALID_REQUEST,
// as on a Kafka broker that has them disabled.
//
// Versions:
// - v1: key types; in v0 every key is a group
// - v4: multiple keys, each with its own error (KIP-699)
// - v6: share groups (KIP-932)

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from "../../../../protocol/src/kafka/messages/10-find-coordinator.ts";
import type { TopicState } from "../../../metadata/image.ts";
import type { Routine } from "../../../runtime/routine.ts";
import type { Need } from "../../../security/authorizer.ts";
import { noNeed, onGroup, onTransactionalId } from "../../../security/authorizer.ts";
import { partitionOfId } from "../../coordinator/partition-of-id.ts";
import { offsetsTopic, transactionsTopic } from "../auto-creation.ts";
import { endpointOf } from "../endpoints.ts";
import type { RequestContext } from "../request-context.ts";
import { askAnotherNode } from "../responses.ts";
import { handler } from "./handler.ts";

const GROUP = 0;
const TRANSACTION = 1;
const BATCHED_FROM_VERSION = 4;

type Coordinator = {
  readonly key: string;
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
};

export const findCoordinator = handler({
  request: FindCoordinatorRequest,
  response: FindCoordinatorResponse,
  versions: [0, 6],
  access: ({ whole, each }) => [
    whole({
      needs: ({ key, keyType }, { apiVersion }) =>
        apiVersion < BATCHED_FROM_VERSION ? needOf(keyType, key) : noNeed,
      refused: (errorCode, { key }) => withoutKey(notFound(key, errorCode)),
    }),
    each({
      of: "coordinatorKeys",
      into: "coordinators",
      needs: (key, _, { keyType }) => needOf(keyType, key),
      refused: (errorCode, key) => notFound(key, errorCode),
    }),
  ],

  *handle(context, { key, keyType, coordinatorKeys }) {
    if (context.services.leadership.isBehind) return askAnotherNode;
    const isBatched = context.apiVersion >= BATCHED_FROM_VERSION;
    const keys = isBatched ? coordinatorKeys : [key];
    const topic = yield* topicOf(context, keyType);
    const found = keys.map((each) => find(context, keyType, each, topic));
    if (isBatched) return { coordinators: found };
    const only = withoutKey(found[0]!);
    // In these versions, Kafka sends "NONE" as the message on success.
    const isFound = only.errorCode === ErrorCode.NONE;
    return { ...only, ...(isFound && { errorMessage: "NONE" }) };
  },
});

function* topicOf(context: RequestContext, keyType: number): Routine<TopicState | undefined> {
  if (keyType === GROUP) return yield* offsetsTopic(context);
  return keyType === TRANSACTION ? yield* transactionsTopic(context) : undefined;
}

function needOf(keyType: number, key: string): Need {
  if (keyType === GROUP) return onGroup("DESCRIBE", key);
  return keyType === TRANSACTION ? onTransactionalId("DESCRIBE", key) : noNeed;
}

function withoutKey({ key: _, ...only }: Coordinator): Omit<Coordinator, "key"> {
  return only;
}

function find(
  context: RequestContext,
  keyType: number,
  key: string,
  topic: TopicState | undefined,
): Coordinator {
  if (keyType !== GROUP && keyType !== TRANSACTION) return notFound(key, ErrorCode.INVALID_REQUEST);
  if (topic === undefined) return notFound(key, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  const partition = topic.partitions[partitionOfId(key, topic.partitions.length)];
  const endpoint = partition === undefined ? undefined : endpointOf(context, partition.leader);
  if (endpoint === undefined) return notFound(key, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  const { nodeId, host, port } = endpoint;
  return { key, errorCode: ErrorCode.NONE, errorMessage: "", nodeId, host, port };
}

function notFound(key: string, errorCode: ErrorCode): Coordinator {
  return {
    key,
    errorCode,
    errorMessage: errorMessageOf(errorCode),
    nodeId: -1,
    host: "",
    port: -1,
  };
}

function errorMessageOf(errorCode: ErrorCode): string {
  switch (errorCode) {
    case ErrorCode.INVALID_REQUEST:
      return "This key type is not supported: only coordinators of groups and transactions are served.";
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return "The coordinator is not available.";
    default:
      return describeError(errorCode).meaning;
  }
}
