// DescribeTransactions: v0. What the coordinators of this node know of transactional ids (KIP-664).

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
} from "../../../../protocol/src/kafka/messages/65-describe-transactions.ts";
import type { Routine } from "../../../runtime/routine.ts";
import { onTopic, onTransactionalId } from "../../../security/need.ts";
import type { RequestContext } from "../request-context.ts";
import { askCoordinator } from "../transactions/ask-coordinator.ts";
import { handler } from "./handler.ts";

type Described = DescribeTransactionsResponse["transactionStates"][number];

export const describeTransactions = handler({
  request: DescribeTransactionsRequest,
  response: DescribeTransactionsResponse,
  versions: [0, 0],
  access: ({ each, sessionTopics }) => [
    each({
      of: "transactionalIds",
      into: "transactionStates",
      needs: (transactionalId) => onTransactionalId("DESCRIBE", transactionalId),
      refused: (errorCode, transactionalId) => nothing(transactionalId, errorCode),
    }),
    sessionTopics({
      needs: (name) => onTopic("DESCRIBE", name),
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    }),
  ],

  *handle(context, { transactionalIds }) {
    const transactionStates: Described[] = [];
    for (const transactionalId of transactionalIds) {
      transactionStates.push(yield* describe(context, transactionalId));
    }
    return { transactionStates };
  },
});

function* describe(context: RequestContext, transactionalId: string): Routine<Described> {
  if (transactionalId === "") return nothing(transactionalId, ErrorCode.INVALID_REQUEST);
  const reply = yield* askCoordinator(context, "describeTransaction", { transactionalId });
  if (typeof reply === "number") return nothing(transactionalId, reply);
  const { errorCode, state } = reply;
  if (state === null) return nothing(transactionalId, errorCode);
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

function nothing(transactionalId: string, errorCode: ErrorCode): Described {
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
