// Rules for PrepareCommit and PrepareAbort: the outcome is durable and the markers are being
// written. Requests must wait or retry until that's done (`pendingTransitionInProgress` in Kafka).

import { bumpsEpoch } from "../state.ts";
import type { Rules } from "./rule.ts";
import { concurrent, identityError } from "./rule.ts";

export const prepared: Rules = {
  initProducerId: () => concurrent,

  /** The producer may already have its EndTxn response and be starting the next transaction. */
  addPartitions: () => ({ does: "wait" }),

  endTransaction: (state, request) => {
    const isVersion2 = bumpsEpoch(request.transactionVersion);
    return (isVersion2 ? undefined : identityError(state, request)) ?? concurrent;
  },
};
