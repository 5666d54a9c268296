// ListTransactions: v0-2. The transactional ids that this node coordinates (KIP-664).
//
// Version notes:
// - v1: only those that run for longer (KIP-994)
// - v2: ids by a pattern (KIP-1152)

import { NamePattern } from "../../../base/patterns/pattern.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/66-list-transactions.ts";
import type { ReplyOf } from "../../../runtime/actor.ts";
import { askAll, askEffect } from "../../../runtime/routine.ts";
import { onTransactionalId } from "../../../security/need.ts";
import type { TransactionCoordinatorProtocol } from "../../transaction/messages.ts";
import { statuses } from "../../transaction/messages.ts";
import { coordinatorsHere, errorOfCoordinator } from "../transactions/ask-coordinator.ts";
import { handler } from "./handler.ts";

const ANSWER_WITHIN_MS = 25_000;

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
      askEffect(coordinator, "listTransactions", args, ANSWER_WITHIN_MS),
    );
    type Reply = ReplyOf<TransactionCoordinatorProtocol, "listTransactions">;
    const outcomes = yield* askAll<Reply>(questions);
    const replies = outcomes.map((outcome) =>
      outcome.ok ? outcome.value : { errorCode: errorOfCoordinator(outcome), transactions: [] },
    );
    // One that is gone again has its transactions on another node.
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
