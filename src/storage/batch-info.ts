// The header fields of a record batch that a log needs. The caller has already validated the batch
// and stamped its base offset and leader epoch.
//
// Hot: once per batch.

import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import {
  baseOffsetOf,
  baseSequenceOf,
  batchSizeOf,
  isControl,
  isTransactional,
  lastOffsetOf,
  lastSequenceOf,
  leaderEpochOf,
  maxTimestampOf,
  producerEpochOf,
  producerIdOf,
} from "../../protocol/src/kafka/record-batch.ts";

export type BatchInfo = {
  readonly sizeBytes: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  readonly maxTimestamp: Timestamp;
  /** -1 if the producer isn't idempotent. The next three fields are then meaningless. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly lastSequence: number;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
};

/** Reads the header of the batch at `at`. `bytes` must contain the whole header. */
export function batchInfoAt(bytes: Uint8Array, at = 0): BatchInfo {
  return {
    sizeBytes: batchSizeOf(bytes, at),
    baseOffset: baseOffsetOf(bytes, at),
    lastOffset: lastOffsetOf(bytes, at),
    leaderEpoch: leaderEpochOf(bytes, at),
    maxTimestamp: maxTimestampOf(bytes, at),
    producerId: producerIdOf(bytes, at),
    producerEpoch: producerEpochOf(bytes, at),
    baseSequence: baseSequenceOf(bytes, at),
    lastSequence: lastSequenceOf(bytes, at),
    isTransactional: isTransactional(bytes, at),
    isControl: isControl(bytes, at),
  };
}
