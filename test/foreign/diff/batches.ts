// Builds valid and invalid record batches for scenarios.

import type { BatchOptions, RecordDraft } from "../../../protocol/src/kafka/record-batch.ts";
import {
  buildBatch,
  stampCrc,
  writeInt16,
  writeInt32,
} from "../../../protocol/src/kafka/record-batch.ts";

const text = new TextEncoder();

export type Record = {
  readonly key?: string | null;
  readonly value?: string | null;
  readonly at?: number;
  readonly headers?: RecordDraft["headers"];
};

/** A timestamp far enough in the past that it can't be mistaken for one set by a broker. */
export const longAgo = 1_000_000_000_000;

const draftOf = ({ key = null, value = null, at = longAgo, headers }: Record): RecordDraft => ({
  key: key === null ? null : text.encode(key),
  value: value === null ? null : text.encode(value),
  timestampMs: at,
  ...(headers !== undefined && { headers }),
});

export function batch(
  records: readonly Record[] = three,
  options: BatchOptions = {},
): Uint8Array<ArrayBuffer> {
  return buildBatch(records.map(draftOf), options);
}

export const three: readonly Record[] = [
  { key: "k1", value: "one" },
  { key: "k2", value: "two", at: longAgo + 10 },
  { key: "k3", value: "three", at: longAgo + 5 },
];

/** A batch from an idempotent producer. */
export function numbered(
  producerId: number,
  producerEpoch: number,
  baseSequence: number,
  records: readonly Record[] = three,
): Uint8Array<ArrayBuffer> {
  return batch(records, { producerId, producerEpoch, baseSequence });
}

type Change = (bytes: Uint8Array<ArrayBuffer>) => void;

/** Applies `change` and recomputes the checksum. */
export function changed(change: Change, bytes = batch()): Uint8Array<ArrayBuffer> {
  change(bytes);
  stampCrc(bytes);
  return bytes;
}

/** Applies `change` without recomputing the checksum. */
export function broken(change: Change, bytes = batch()): Uint8Array<ArrayBuffer> {
  change(bytes);
  return bytes;
}

export const set32 = (at: number, value: number): Change => {
  return (bytes) => writeInt32(bytes, at, value);
};
export const set16 = (at: number, value: number): Change => {
  return (bytes) => writeInt16(bytes, at, value);
};
export const set8 = (at: number, value: number): Change => {
  return (bytes) => {
    bytes[at] = value;
  };
};
export const set64 = (at: number, value: bigint): Change => {
  return (bytes) => new DataView(bytes.buffer).setBigInt64(at, value);
};

export function joined(...parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(Buffer.concat(parts));
}
