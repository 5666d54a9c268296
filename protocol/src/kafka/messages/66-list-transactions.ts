// ListTransactions (key 66): the transactional ids that a broker coordinates (KIP-664).
//
// v1 by duration (KIP-994); v2 by pattern (KIP-1152).

import type { Infer } from "../schema.ts";
import { arrayOf, int16, int32, int64, message, string } from "../schema.ts";

export const ListTransactionsRequest = message(
  { name: "ListTransactionsRequest", apiKey: 66, versions: [0, 2], flexibleFrom: 0 },
  {
    stateFilters: arrayOf(string),
    producerIdFilters: arrayOf(int64),
    /**
     * Matches transactions open longer than this, in milliseconds. A negative value matches all.
     */
    durationFilter: int64.from(1).orElse(-1),
    transactionalIdPattern: string.from(2).nullable().orElse(null),
  },
);
export type ListTransactionsRequest = Infer<typeof ListTransactionsRequest>;

export const ListTransactionsResponse = message(
  { name: "ListTransactionsResponse", apiKey: 66, versions: [0, 2], flexibleFrom: 0 },
  {
    throttleTimeMs: int32,
    errorCode: int16,
    unknownStateFilters: arrayOf(string),
    transactionStates: arrayOf({
      transactionalId: string,
      producerId: int64,
      transactionState: string,
    }),
  },
);
export type ListTransactionsResponse = Infer<typeof ListTransactionsResponse>;
