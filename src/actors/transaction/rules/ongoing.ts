// A transaction has partitions, and may get more.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ended, fenced, withAdded } from "./changes.ts";
import type { Rules } from "./rule.ts";
import { identityError } from "./rule.ts";

export const ongoing: Rules = {
  /** Another producer takes over: the transaction is aborted first, and it has to come again. */
  initProducerId: (state, { clusterVersion, nowMs }) => ({
    does: "change",
    to: fenced(state, clusterVersion, nowMs),
    errorCode: ErrorCode.CONCURRENT_TRANSACTIONS,
  }),

  addPartitions: (state, request) => identityError(state, request) ?? withAdded(state, request),
  endTransaction: (state, request) => identityError(state, request) ?? ended(state, request),
};
