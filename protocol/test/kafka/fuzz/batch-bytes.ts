// Repairs a mutated batch's length and checksum, so that decoders reach the damage inside.

import * as b from "../../../src/kafka/record-batch.ts";

/** Fixes the length and the checksum in place. */
export function madeRight(batch: Uint8Array): Uint8Array {
  if (batch.length < b.recordsAt) return batch;
  b.writeInt32(batch, b.batchLengthAt, batch.length - b.lengthOverhead);
  b.stampCrc(batch);
  return batch;
}
