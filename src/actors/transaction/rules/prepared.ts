// How a transaction ends is decided and durable; its partitions are being told. Whoever comes meanwhile is looked at
// when that is over (`pendingTransitionInProgress` in Kafka).

import { bumpsEpoch } from "../state.ts";
import type { Rules } from "./rule.ts";
import { concurrent, identityError } from "./rule.ts";

export const prepared: Rules = {
  initProducerId: () => concurrent,

  /** The producer may have been answered already, and begins its next one. */
  addPartitions: () => ({ does: "wait" }),

  endTransaction: (state, request) => {
    const isVersion2 = bumpsEpoch(request.transactionVersion);
    return (isVersion2 ? undefined : identityError(state, request)) ?? concurrent;
  },
};
