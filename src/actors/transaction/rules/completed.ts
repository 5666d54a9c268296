// Rules for CompleteCommit and CompleteAbort: a transaction has ended, and the next hasn't started.

import { bumpsEpoch, EPOCH_MAX } from "../state.ts";
import type { TransactionState } from "../messages.ts";
import { ended } from "./changes.ts";
import { addFirstPartitions, reinitialize } from "./idle.ts";
import type { End, Rules } from "./rule.ts";
import { fenced, invalidState, identityError } from "./rule.ts";

export const complete: Rules = {
  initProducerId: reinitialize,
  addPartitions: addFirstPartitions,

  endTransaction: (state, request) => {
    const { isCommit, transactionVersion } = request;
    const isSame = isCommit === (state.status === "CompleteCommit");
    const retry = isSame ? ({ does: "answer" } as const) : invalidState;
    if (!bumpsEpoch(transactionVersion)) return identityError(state, request) ?? retry;
    if (missedEndResponse(state, request)) {
      // Only a timeout can abort a transaction that its producer commits. Clients recover from this
      // error, which matches Kafka 4.3.2.
      return isCommit && !isSame ? fenced : retry;
    }
    return identityError(state, request) ?? (isCommit ? invalidState : ended(state, request));
  },
};

/** Returns true if the producer still uses the epoch or ID that it ended the transaction with. */
function missedEndResponse(
  { producerId, producerEpoch, previousProducerId }: TransactionState,
  request: End,
): boolean {
  if (request.producerId === producerId) return request.producerEpoch === producerEpoch - 1;
  const hadLast = request.producerEpoch === EPOCH_MAX - 1;
  return request.producerId === previousProducerId && hadLast && producerEpoch === 0;
}
