// The control batch that ends a transaction in a partition. Its single record holds the outcome and
// the coordinator epoch (Kafka's `EndTransactionMarker`, KIP-98).
//
//   key    version int16, type int16: 0 abort, 1 commit
//   value  version int16, coordinator epoch int32

import { VarintReader } from "../../base/varint.ts";
import { buildBatch } from "./build.ts";
import {
  batchSizeOf,
  codecOf,
  readInt16,
  readInt32,
  recordCountOf,
  recordsAt,
  writeInt16,
  writeInt32,
} from "./header.ts";

const ABORT = 0;
const COMMIT = 1;
const KEY_BYTES = 4;
const VALUE_BYTES = 6;

export type EndMarker = { readonly isCommit: boolean; readonly coordinatorEpoch: number };

export type EndMarkerDraft = EndMarker & {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timestampMs: number;
};

export function buildEndMarker(draft: EndMarkerDraft): Uint8Array<ArrayBuffer> {
  const { isCommit, coordinatorEpoch, producerId, producerEpoch, timestampMs } = draft;
  const key = new Uint8Array(KEY_BYTES);
  const value = new Uint8Array(VALUE_BYTES);
  writeInt16(key, 2, isCommit ? COMMIT : ABORT);
  writeInt32(value, 2, coordinatorEpoch);
  const options = { producerId, producerEpoch, transactional: true, control: true };
  return buildBatch([{ key, value, timestampMs }], options);
}

/**
 * Reads the complete control batch at `at`. Returns undefined if compaction emptied it or it's not
 * an end marker.
 */
export function endMarkerAt(bytes: Uint8Array, at = 0): EndMarker | undefined {
  if (recordCountOf(bytes, at) !== 1 || codecOf(bytes, at) !== 0) return undefined;
  const reader = new VarintReader(bytes, at + recordsAt, at + batchSizeOf(bytes, at));
  reader.varint();
  reader.at += 1;
  reader.exactVarlong();
  reader.varint();
  const keyAt = fieldAt(reader, KEY_BYTES);
  const valueAt = fieldAt(reader, VALUE_BYTES);
  if (keyAt < 0 || valueAt < 0) return undefined;
  const type = readInt16(bytes, keyAt + 2);
  if (type !== ABORT && type !== COMMIT) return undefined;
  return { isCommit: type === COMMIT, coordinatorEpoch: readInt32(bytes, valueAt + 2) };
}

/** Returns the start of the next field, or -1 if it's shorter than `bytesMin`. */
function fieldAt(reader: VarintReader, bytesMin: number): number {
  const length = reader.varint();
  const { at } = reader;
  if (reader.bad || length < bytesMin || at + length > reader.end) return -1;
  reader.at += length;
  return at;
}
