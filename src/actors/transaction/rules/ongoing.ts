// Rules for Ongoing: the transaction has partitions, and more can be added.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ended, fenced, withAdded } from "./changes.ts";
import type { Rules } from "./rule.ts";
import { identityError } from "./rule.ts";

export const ongoing: Rules = {
  /** Another producer is taking over. Abort the transaction first, and have that producer retry. */
  initProducerId: (state, { clusterVersion, nowMs }) => ({
    does: "change",
    to: fenced(state, clusterVersion, nowMs),
    errorCode: ErrorCode.CONCURRENT_TRANSACTIONS,
  }),

  addPartitions: (state, request) => identityError(state, request) ?? withAdded(state, request),
  endTransaction: (state, request) => identityError(state, request) ?? ended(state, request),
};
