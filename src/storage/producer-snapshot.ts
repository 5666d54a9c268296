// The file formats for producer state: Kafka's snapshot, and Gofka's companion file.
//
// `<offset>.snapshot` (Kafka's `ProducerStateManager`) has a version int16, a CRC-32C uint32 of all
// that follows, an entry count int32, and 46 bytes per producer:
//
//   0 producerId int64     10 lastSequence int32    22 offsetDelta int32    34 coordinatorEpoch int32
//   8 producerEpoch int16  14 lastOffset int64      26 timestamp int64      38 transaction's first
//                                                                              offset int64, or -1

import { crc32cOf } from "../../protocol/src/base/crc32c.ts";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { failure, success } from "../../protocol/src/base/outcome.ts";
import type { Timestamp } from "../../protocol/src/kafka/record-batch.ts";
import {
  readInt16,
  readInt32,
  readInt64,
  readTimestamp,
  writeInt16,
  writeInt32,
  writeInt64,
  writeTimestamp,
} from "../../protocol/src/kafka/record-batch.ts";

const VERSION = 1;
const CRC_AT = 2;
const COUNT_AT = 6;
const ENTRIES_AT = 10;
const ENTRY_BYTES = 46;

/** A snapshot with more producers than this is treated as corrupt. */
const ENTRIES_MAX = 4_000_000;

export const SNAPSHOT_BYTES_MAX = ENTRIES_AT + ENTRIES_MAX * ENTRY_BYTES;

export type ProducerSnapshotEntry = {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** -1 if the producer has only a transaction marker. */
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** The last batch's last offset minus its first offset. */
  readonly offsetDelta: number;
  readonly timestamp: Timestamp;
  readonly coordinatorEpoch: number;
  readonly currentTransactionFirstOffset: number;
};

export function encodeProducerSnapshot(entries: readonly ProducerSnapshotEntry[]): Uint8Array {
  const bytes = new Uint8Array(ENTRIES_AT + entries.length * ENTRY_BYTES);
  writeInt16(bytes, 0, VERSION);
  writeInt32(bytes, COUNT_AT, entries.length);
  let at = ENTRIES_AT;
  for (const entry of entries) {
    writeInt64(bytes, at, entry.producerId);
    writeInt16(bytes, at + 8, entry.producerEpoch);
    writeInt32(bytes, at + 10, entry.lastSequence);
    writeInt64(bytes, at + 14, entry.lastOffset);
    writeInt32(bytes, at + 22, entry.offsetDelta);
    writeTimestamp(bytes, at + 26, entry.timestamp);
    writeInt32(bytes, at + 34, entry.coordinatorEpoch);
    writeInt64(bytes, at + 38, entry.currentTransactionFirstOffset);
    at += ENTRY_BYTES;
  }
  writeInt32(bytes, CRC_AT, crc32cOf(bytes, COUNT_AT));
  return bytes;
}

/** Returns the snapshot's CRC, which distinguishes it from others at the same offset. */
export function snapshotCrcOf(snapshot: Uint8Array): number {
  return readInt32(snapshot, CRC_AT) >>> 0;
}

export function decodeProducerSnapshot(bytes: Uint8Array): Outcome<ProducerSnapshotEntry[]> {
  if (bytes.length < ENTRIES_AT)
    return failure("corrupt", `a producer snapshot cannot have only ${bytes.length} bytes`);
  const version = readInt16(bytes, 0);
  if (version !== VERSION)
    return failure("corrupt", `the producer snapshot has the unknown version ${version}`);
  if (readInt32(bytes, CRC_AT) >>> 0 !== crc32cOf(bytes, COUNT_AT)) {
    return failure("corrupt", "the checksum of the producer snapshot is wrong");
  }
  const count = readInt32(bytes, COUNT_AT);
  if (count < 0 || ENTRIES_AT + count * ENTRY_BYTES !== bytes.length) {
    return failure(
      "corrupt",
      `the producer snapshot has ${bytes.length} bytes, which do not fit its ${count} entries`,
    );
  }
  const entries: ProducerSnapshotEntry[] = [];
  for (let at = ENTRIES_AT; at < bytes.length; at += ENTRY_BYTES) {
    const entry = decodeEntry(bytes, at);
    if (!isSensible(entry))
      return failure(
        "corrupt",
        `entry ${entries.length} of the producer snapshot has impossible values`,
      );
    entries.push(entry);
  }
  return success(entries);
}

function decodeEntry(bytes: Uint8Array, at: number): ProducerSnapshotEntry {
  return {
    producerId: readInt64(bytes, at),
    producerEpoch: readInt16(bytes, at + 8),
    lastSequence: readInt32(bytes, at + 10),
    lastOffset: readInt64(bytes, at + 14),
    offsetDelta: readInt32(bytes, at + 22),
    timestamp: readTimestamp(bytes, at + 26),
    coordinatorEpoch: readInt32(bytes, at + 34),
    currentTransactionFirstOffset: readInt64(bytes, at + 38),
  };
}

function isSensible(entry: ProducerSnapshotEntry): boolean {
  const { producerId, lastOffset, offsetDelta } = entry;
  return (
    producerId >= 0 &&
    Number.isSafeInteger(producerId) &&
    Number.isSafeInteger(lastOffset) &&
    Number.isSafeInteger(entry.currentTransactionFirstOffset) &&
    offsetDelta >= 0 &&
    (lastOffset < 0 || offsetDelta <= lastOffset)
  );
}
