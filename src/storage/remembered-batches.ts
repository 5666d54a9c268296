import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import type { BatchInfo } from "./batch-info.ts";
import type { EarlierBatch } from "./earlier-batches.ts";
import type { ProducerSnapshotEntry } from "./producer-snapshot.ts";

export const SEQUENCE_MAX = 0x7fff_ffff;

export type RememberedBatch = {
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly timestamp: Timestamp;
};

export function batchOf(info: BatchInfo): RememberedBatch {
  return {
    firstSequence: info.baseSequence,
    lastSequence: info.lastSequence,
    firstOffset: info.baseOffset,
    lastOffset: info.lastOffset,
    timestamp: info.maxTimestamp,
  };
}

export function rememberedBatch(batch: EarlierBatch): RememberedBatch {
  const { firstOffset, offsetDelta, firstSequence, timestamp } = batch;
  // Sequence numbers wrap from 2^31 - 1 to 0. A batch without them has -1 for both.
  const lastSequence =
    firstSequence < 0 ? firstSequence : (firstSequence + offsetDelta) % (SEQUENCE_MAX + 1);
  const lastOffset = firstOffset + offsetDelta;
  return { firstSequence, lastSequence, firstOffset, lastOffset, timestamp };
}

export function lastBatchOf(entry: ProducerSnapshotEntry): RememberedBatch {
  const { lastSequence, lastOffset, offsetDelta, timestamp } = entry;
  const firstSequence = lastSequence - offsetDelta;
  return {
    // Sequence numbers wrap from 2^31 - 1 to 0.
    firstSequence: firstSequence < 0 ? firstSequence + SEQUENCE_MAX + 1 : firstSequence,
    lastSequence,
    firstOffset: lastOffset - offsetDelta,
    lastOffset,
    timestamp,
  };
}
