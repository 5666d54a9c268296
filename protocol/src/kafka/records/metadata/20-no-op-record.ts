// NoOpRecord (metadata log, type 20): changes nothing. Kafka uses it to advance the committed
// offset. Gofka ends a batch with it to record why the batch was written.

import type { Infer } from "../../schema.ts";
import { int32, int64, message, string } from "../../schema.ts";

const OWN_TAG = 10_000;

export const NoOpRecord = message(
  { name: "NoOpRecord", apiKey: 20, versions: [0, 0], flexibleFrom: 0 },
  {
    /**
     * Number of preceding records that this one explains. This field and the following ones are
     * Gofka's own.
     */
    explains: int32.tagged(OWN_TAG).orElse(0),
    /** Time when they were written, by the writing controller's clock. */
    writtenAtMs: int64.tagged(OWN_TAG + 1).orElse(0),
    /** The reason, as text. Empty if it's obvious. */
    because: string.tagged(OWN_TAG + 2).orElse(""),
    /** The requester. Empty if no client requested the change. */
    askedBy: string.tagged(OWN_TAG + 3).orElse(""),
  },
);
export type NoOpRecord = Infer<typeof NoOpRecord>;
