// InitProducerId: v0-5. A producer without a transactional id gets a fresh producer id at epoch 0 from any
// broker; one with such an id gets from its coordinator what nobody before it can go on with.
//
// Version notes:
// - v2: flexible
// - v3: the id and epoch that the producer has (KIP-360)
// - v4: PRODUCER_FENCED; before, it is INVALID_PRODUCER_EPOCH
// - v5: TRANSACTION_ABORTABLE (KIP-890)
// - v6 (two-phase commit) is unstable in Kafka and not served

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from "../../../../protocol/src/kafka/messages/22-init-producer-id.ts";
import { anyOf, onAnyTopic, onCluster, onTransactionalId } from "../../../security/need.ts";
import type { RequestContext } from "../request-context.ts";
import {
  askForProducer,
  fencedAs,
  nobody,
  takeProducerId,
} from "../transactions/ask-coordinator.ts";
import { handler } from "./handler.ts";

const FENCED_FROM_VERSION = 4;

export const initProducerId = handler({
  request: InitProducerIdRequest,
  response: InitProducerIdResponse,
  versions: [0, 5],
  access: ({ whole }) => [
    whole({
      needs: ({ transactionalId: id }) =>
        id === null
          ? anyOf(onCluster("IDEMPOTENT_WRITE"), onAnyTopic("WRITE"))
          : onTransactionalId("WRITE", id),
      refused: nobody,
    }),
  ],

  *handle(context, request) {
    const errorCode = refusalOf(context, request);
    if (errorCode !== undefined) return nobody(errorCode);
    const { transactionalId, transactionTimeoutMs, producerId, producerEpoch } = request;
    if (transactionalId === null) {
      const fresh = yield* takeProducerId(context);
      // Kafka's answer while its next block of ids is on the way: ask again.
      if (fresh === undefined) return nobody(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
      return { errorCode: ErrorCode.NONE, producerId: fresh, producerEpoch: 0 };
    }
    const args = { transactionalId, timeoutMs: transactionTimeoutMs, producerId, producerEpoch };
    const reply = yield* askForProducer(context, "initProducerId", args);
    const isOldClient = context.apiVersion < FENCED_FROM_VERSION;
    return { ...reply, errorCode: fencedAs(reply.errorCode, isOldClient) };
  },
});

function refusalOf(
  { config }: RequestContext,
  { transactionalId, transactionTimeoutMs, producerId, producerEpoch }: InitProducerIdRequest,
): ErrorCode | undefined {
  if (transactionalId === "") return ErrorCode.INVALID_REQUEST;
  if ((producerId === -1) !== (producerEpoch === -1)) return ErrorCode.INVALID_REQUEST;
  if (transactionalId === null) return undefined;
  const isPossible =
    transactionTimeoutMs > 0 && transactionTimeoutMs <= config.transaction.timeoutMaxMs;
  return isPossible ? undefined : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
}
