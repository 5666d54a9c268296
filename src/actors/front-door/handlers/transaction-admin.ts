// Handlers that list and describe the transactions coordinated by this node (KIP-664).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/65-describe-transactions.ts";
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/66-list-transactions.ts";
import { NamePattern } from "../../../base/patterns/pattern.ts";
import type { ReplyOf } from "../../../runtime/actor.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { askAll, askEffect } from "../../../runtime/routine.ts";
import { onTopic, onTransactionalId } from "../../../security/authorizer.ts";
import type { TransactionCoordinatorProtocol } from "../../transaction/messages.ts";
import { statuses } from "../../transaction/messages.ts";
import { errorOfCoordinator } from "../ask-group.ts";
import { askCoordinator, coordinatorsHere } from "../ask-transaction.ts";
import type { RequestContext } from "../request-context.ts";
import { handler } from "./handler.ts";

// ------------------------------------------------------------ ListTransactions
//
// - v1: duration filter (KIP-994)
// - v2: transactional id pattern (KIP-1152)

const TIMEOUT_MS = 25_000;

export const listTransactions = handler({
  request: ListTransactionsRequest,
  response: ListTransactionsResponse,
  versions: [0, 2],
  access: ({ shown }) => [
    shown({
      in: "transactionStates",
      needs: ({ transactionalId: id }) => onTransactionalId("DESCRIBE", id),
    }),
  ],

  *handle(context, request) {
    const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request;
    const pattern = transactionalIdPattern ? NamePattern.compile(transactionalIdPattern) : null;
    if (pattern !== null && "problem" in pattern) {
      const errorCode = ErrorCode.INVALID_REGULAR_EXPRESSION;
      return { errorCode, unknownStateFilters: [], transactionStates: [] };
    }
    const unknownStateFilters = [...new Set(stateFilters)].filter((state) => !isStatus(state));
    const args = {
      statuses: stateFilters,
      producerIds: producerIdFilters,
      runsForMs: durationFilter,
    };
    const questions = coordinatorsHere(context).map((coordinator) =>
      askEffect(coordinator, "listTransactions", args, TIMEOUT_MS),
    );
    type Reply = ReplyOf<TransactionCoordinatorProtocol, "listTransactions">;
    const outcomes = yield* askAll<Reply>(questions);
    const replies = outcomes.map((outcome) =>
      outcome.ok ? outcome.value : { errorCode: errorOfCoordinator(outcome), transactions: [] },
    );
    // Other errors are ignored: a coordinator that has moved lists its transactions on its new
    // node.
    const isLoading = replies.some(
      ({ errorCode }) => errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    );
    if (isLoading) {
      const errorCode = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      return { errorCode, unknownStateFilters: [], transactionStates: [] };
    }
    const transactionStates = replies
      .flatMap(({ transactions }) => transactions)
      .filter(({ transactionalId }) => pattern?.matches(transactionalId) ?? true)
      .map(({ status, ...transaction }) => ({ ...transaction, transactionState: status }));
    return { errorCode: ErrorCode.NONE, unknownStateFilters, transactionStates };
  },
});

function isStatus(name: string): boolean {
  return (statuses as readonly string[]).includes(name);
}

// ------------------------------------------------------------ DescribeTransactions

type TransactionDescription = DescribeTransactionsResponse["transactionStates"][number];

export const describeTransactions = handler({
  request: DescribeTransactionsRequest,
  response: DescribeTransactionsResponse,
  versions: [0, 0],
  access: ({ each, sessionTopics }) => [
    each({
      of: "transactionalIds",
      into: "transactionStates",
      needs: (transactionalId) => onTransactionalId("DESCRIBE", transactionalId),
      refused: (errorCode, transactionalId) => failedDescription(transactionalId, errorCode),
    }),
    sessionTopics({
      needs: (name) => onTopic("DESCRIBE", name),
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    }),
  ],

  *handle(context, { transactionalIds }) {
    const transactionStates: TransactionDescription[] = [];
    for (const transactionalId of transactionalIds) {
      transactionStates.push(yield* describe(context, transactionalId));
    }
    return { transactionStates };
  },
});

function* describe(
  context: RequestContext,
  transactionalId: string,
): Routine<TransactionDescription> {
  if (transactionalId === "") return failedDescription(transactionalId, ErrorCode.INVALID_REQUEST);
  const reply = yield* askCoordinator(context, "describeTransaction", { transactionalId });
  if (typeof reply === "number") return failedDescription(transactionalId, reply);
  const { errorCode, state } = reply;
  if (state === null) return failedDescription(transactionalId, errorCode);
  return {
    errorCode,
    transactionalId,
    transactionState: state.status,
    transactionTimeoutMs: state.timeoutMs,
    transactionStartTimeMs: state.startedMs,
    producerId: state.producerId,
    producerEpoch: state.producerEpoch,
    topics: state.topics
      .filter(({ topic }) => context.refusalOfTopic?.(topic) === undefined)
      .map(({ topic, partitionIds }) => ({ topic, partitions: [...partitionIds] })),
  };
}

function failedDescription(transactionalId: string, errorCode: ErrorCode): TransactionDescription {
  return {
    errorCode,
    transactionalId,
    transactionState: "",
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  };
}
