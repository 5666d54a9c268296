// Decompresses a batch's records, within a size limit, and recompresses them with another codec.

import type { Outcome } from "../../base/outcome.ts";
import { failure, success } from "../../base/outcome.ts";
import type { CodecName } from "../../codec/compression.ts";
import { codecNames, codecNumber, compress, decompress } from "../../codec/compression.ts";
import {
  attributesAt,
  batchLengthAt,
  batchSizeOf,
  codecMask,
  codecOf,
  lengthOverhead,
  recordsAt,
  stampCrc,
  writeInt32,
} from "./header.ts";

/** Decompression limit for readers. It's at least as high as any limit that a broker applies. */
export const INFLATED_BYTES_MAX = 1024 * 1024 * 1024;
/**
 * Maximum ratio of decompressed size to `max.message.bytes`. Real data compresses about tenfold.
 */
const EXPANSION_MAX = 128;
const INFLATED_BYTES_MIN = 64 * 1024 * 1024;

/**
 * Decompression limit for a produced batch, to stop decompression bombs. Batches are decompressed
 * one at a time (jobs.ts).
 */
export function inflatedBytesMaxFor(maxMessageBytes: number): number {
  const wanted = Math.max(INFLATED_BYTES_MIN, maxMessageBytes * EXPANSION_MAX);
  return Math.min(INFLATED_BYTES_MAX, wanted);
}

/** Returns undefined for an unassigned codec id. */
export function codecNameOf(batch: Uint8Array, at = 0): CodecName | undefined {
  return codecNames[codecOf(batch, at)];
}

/**
 * Returns the batch's record bytes, decompressed. For an uncompressed batch, it's a view without a
 * copy.
 */
export function recordBytesOf(
  batch: Uint8Array,
  at = 0,
  inflatedBytesMax = INFLATED_BYTES_MAX,
  inflate = decompress,
): Outcome<Uint8Array> {
  const stored = batch.subarray(at + recordsAt, at + batchSizeOf(batch, at));
  const codec = codecNameOf(batch, at);
  if (codec === undefined)
    return failure("corrupt", `the batch has the unknown compression type ${codecOf(batch, at)}`);
  return inflate(codec, stored, inflatedBytesMax);
}

/**
 * Returns a copy of the batch compressed with `codec`, or the batch itself if it already is. Used
 * when the topic's compression.type requires it. The records don't change.
 */
export function recompress(
  batch: Uint8Array,
  codec: CodecName,
  inflatedBytesMax: number,
  level?: number,
): Outcome<Uint8Array> {
  if (codecNameOf(batch) === codec) return success(batch);
  const records = recordBytesOf(batch, 0, inflatedBytesMax);
  if (!records.ok) return records;
  const stored = compress(codec, records.value, level);
  const rewritten = new Uint8Array(recordsAt + stored.byteLength);
  rewritten.set(batch.subarray(0, recordsAt));
  rewritten.set(stored, recordsAt);
  writeInt32(rewritten, batchLengthAt, rewritten.byteLength - lengthOverhead);
  const low = attributesAt + 1;
  rewritten[low] = ((rewritten[low] ?? 0) & ~codecMask) | codecNumber(codec);
  stampCrc(rewritten);
  return success(rewritten);
}
