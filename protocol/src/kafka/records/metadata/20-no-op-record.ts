// NoOpRecord (metadata log, type 20): changes nothing. Kafka moves the committed offset forward by it; here it ends a
// batch and says why that was written.

import type { Infer } from "../../schema.ts";
import { int32, int64, message, string } from "../../schema.ts";

const OWN_TAG = 10_000;

export const NoOpRecord = message(
  { name: "NoOpRecord", apiKey: 20, versions: [0, 0], flexibleFrom: 0 },
  {
    /** Known to Gofka alone, as are those that follow: of so many records before this one. */
    explains: int32.tagged(OWN_TAG).orElse(0),
    /** When they were written, by the clock of the controller that did. */
    writtenAtMs: int64.tagged(OWN_TAG + 1).orElse(0),
    /** In words; empty: they speak for themselves. */
    because: string.tagged(OWN_TAG + 2).orElse(""),
    /** Who asked for it; empty: nobody did. */
    askedBy: string.tagged(OWN_TAG + 3).orElse(""),
  },
);
export type NoOpRecord = Infer<typeof NoOpRecord>;
