// Rules for Empty: the producer has an ID but no transaction yet.

import { bumpsEpoch } from "../state.ts";
import { ended } from "./changes.ts";
import { addFirstPartitions, reinitialize } from "./idle.ts";
import type { Rules } from "./rule.ts";
import { invalidState, identityError } from "./rule.ts";

export const empty: Rules = {
  initProducerId: reinitialize,
  addPartitions: addFirstPartitions,

  /**
   * The first batch may never have arrived, so an abort can be a transaction's only request
   * (KIP-890).
   */
  endTransaction: (state, request) => {
    const mistaken = identityError(state, request);
    if (mistaken !== undefined) return mistaken;
    const mayEnd = bumpsEpoch(request.transactionVersion) && !request.isCommit;
    return mayEnd ? ended(state, request) : invalidState;
  },
};
