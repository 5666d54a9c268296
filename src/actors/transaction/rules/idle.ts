// Rules shared by the states without a transaction: Empty, CompleteCommit and CompleteAbort.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { TransactionState } from "../messages.ts";
import { isExhausted } from "../state.ts";
import { withAdded } from "./changes.ts";
import type { Add, Decision, Init } from "./rule.ts";
import { identityError, refuse } from "./rule.ts";

export function addFirstPartitions(state: TransactionState, request: Add): Decision {
  return identityError(state, request) ?? withAdded(state, request);
}

/**
 * Bumps the epoch or rotates the producer ID (`prepareIncrementProducerEpoch`,
 * `prepareProducerIdRotation`).
 */
export function reinitialize(state: TransactionState, request: Init): Decision {
  const { producerId, producerEpoch, lastProducerEpoch } = state;
  const isNamed = request.producerId !== -1;
  const isCurrent = !isNamed || request.producerEpoch === producerEpoch;
  const isLast = isNamed && request.producerEpoch === lastProducerEpoch;
  const lastEpoch = isNamed ? producerEpoch : -1;
  if ((isCurrent || isLast) && isExhausted(producerEpoch)) {
    if (request.freshProducerId === -1) return { does: "needProducerId" };
    return initialized(state, request, request.freshProducerId, 0, lastEpoch);
  }
  if (isCurrent) return initialized(state, request, producerId, producerEpoch + 1, lastEpoch);
  // The producer missed the response and no other has taken over, so return the same epoch again.
  return isLast
    ? initialized(state, request, producerId, producerEpoch, lastProducerEpoch)
    : refuse(ErrorCode.PRODUCER_FENCED);
}

function initialized(
  state: TransactionState,
  { timeoutMs, nowMs }: Init,
  producerId: number,
  producerEpoch: number,
  lastProducerEpoch: number,
): Decision {
  const to: TransactionState = {
    ...state,
    status: "Empty",
    producerId,
    previousProducerId: state.producerId,
    producerEpoch,
    lastProducerEpoch,
    timeoutMs,
    topics: [],
    startedMs: -1,
    updatedMs: nowMs,
  };
  return { does: "change", to };
}
