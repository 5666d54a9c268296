// AbortTransactionRecord (metadata log, type 25): discards the open metadata transaction (KIP-868).

import type { Infer } from "../../schema.ts";
import { message, string } from "../../schema.ts";

export const AbortTransactionRecord = message(
  { name: "AbortTransactionRecord", apiKey: 25, versions: [0, 0], flexibleFrom: 0 },
  {
    reason: string.nullable().tagged(0).orElse(null),
  },
);
export type AbortTransactionRecord = Infer<typeof AbortTransactionRecord>;
