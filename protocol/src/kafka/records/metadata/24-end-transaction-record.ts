// EndTransactionRecord (metadata log, type 24): commits the open metadata transaction (KIP-868).

import type { Infer } from "../../schema.ts";
import { message } from "../../schema.ts";

export const EndTransactionRecord = message(
  { name: "EndTransactionRecord", apiKey: 24, versions: [0, 0], flexibleFrom: 0 },
  {},
);
export type EndTransactionRecord = Infer<typeof EndTransactionRecord>;
