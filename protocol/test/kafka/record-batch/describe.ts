// Describes a batch like the oracle's Batches.java: the header fields and the records with their
// deltas, as stored.

import {
  attributesOf,
  baseOffsetOf,
  baseSequenceOf,
  baseTimestampOf,
  crcOf,
  lastOffsetDeltaOf,
  leaderEpochOf,
  magicOf,
  maxTimestampOf,
  producerEpochOf,
  producerIdOf,
  recordsOf,
  stampTimestamps,
} from "../../../src/kafka/record-batch.ts";

const base64 = (bytes: Uint8Array | null) =>
  bytes === null ? null : Buffer.from(bytes).toString("base64");

export function describe(batch: Uint8Array) {
  // Clear LogAppendTime, or readers would return that time instead of the records' own timestamps.
  const own = batch.slice();
  stampTimestamps(own, 0, "CreateTime", maxTimestampOf(own));
  return {
    baseOffset: baseOffsetOf(batch),
    partitionLeaderEpoch: leaderEpochOf(batch),
    magic: magicOf(batch),
    crc: crcOf(batch),
    attributes: attributesOf(batch),
    lastOffsetDelta: lastOffsetDeltaOf(batch),
    baseTimestamp: baseTimestampOf(batch),
    maxTimestamp: maxTimestampOf(batch),
    producerId: producerIdOf(batch),
    producerEpoch: producerEpochOf(batch),
    baseSequence: baseSequenceOf(batch),
    records: [...recordsOf(own)].map(({ offset, timestamp, key, value, headers }) => ({
      offsetDelta: offset - baseOffsetOf(batch),
      timestampDelta: timestamp - Number(baseTimestampOf(batch)),
      key: base64(key),
      value: base64(value),
      headers: headers.map((header) => ({ key: header.key, value: base64(header.value) })),
    })),
  };
}
