// EndTxnMarker: the value of the control record that ends a transaction in a partition.

import type { Infer } from "../../schema.ts";
import { int32, message } from "../../schema.ts";

export const EndTxnMarker = message(
  { name: "EndTxnMarker", apiKey: -1, versions: [0, 0], flexibleFrom: Infinity },
  {
    /** Epoch of the transaction coordinator. Markers with an older one are fenced. */
    coordinatorEpoch: int32,
  },
);
export type EndTxnMarker = Infer<typeof EndTxnMarker>;
