// From the bytes of a batch to the bytes of its records: inflated where they are compressed, and
// never to more than the caller allows.

import type { Outcome } from "../../base/outcome.ts";
import { failure } from "../../base/outcome.ts";
import type { CodecName } from "../../codec/compression.ts";
import { codecNames, decompress } from "../../codec/compression.ts";
import { batchSizeOf, codecOf, recordsAt } from "./header.ts";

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
