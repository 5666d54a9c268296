// ProducerSnapshot: the file next to a segment that holds the producer state at the segment's base
// offset.

import type { Infer } from "../schema.ts";
import { arrayOf, int16, int32, int64, message, uint32 } from "../schema.ts";

export const ProducerSnapshot = message(
  { name: "ProducerSnapshot", apiKey: -1, versions: [1, 1], flexibleFrom: Infinity },
  {
    /** CRC-32C of the bytes after this field. */
    crc: uint32,
    producerEntries: arrayOf({
      producerId: int64,
      epoch: int16,
      lastSequence: int32,
      lastOffset: int64,
      /** Last offset minus first offset of the producer's last batch. */
      offsetDelta: int32,
      timestamp: int64,
      /** Coordinator epoch of the last marker. */
      coordinatorEpoch: int32,
      /** -1: no transaction is open. */
      currentTxnFirstOffset: int64,
    }),
  },
);
export type ProducerSnapshot = Infer<typeof ProducerSnapshot>;
