// From the bytes of a batch to the bytes of its records: inflated where they are compressed, and
// never to more than the caller allows.

import type { Outcome } from "../../base/outcome.ts";
import { failure } from "../../base/outcome.ts";
import type { CodecName } from "../../codec/compression.ts";
import { codecNames, decompress } from "../../codec/compression.ts";
import { batchSizeOf, codecOf, recordsAt } from "./header.ts";

/** More than any stored batch may hold: for whoever reads what a broker has taken. */
export const INFLATED_BYTES_MAX = 1024 * 1024 * 1024;
/** What a compressed batch may hold, by the bytes that it may have itself. Real data shrinks to a tenth or so. */
const EXPANSION_MAX = 128;
const INFLATED_BYTES_MIN = 64 * 1024 * 1024;

/** What a produced batch may hold; more is taken for a bomb. One at a time is inflated (jobs.ts). */
export function inflatedBytesMaxFor(maxMessageBytes: number): number {
  const wanted = Math.max(INFLATED_BYTES_MIN, maxMessageBytes * EXPANSION_MAX);
  return Math.min(INFLATED_BYTES_MAX, wanted);
}

/** `undefined` for the numbers that name no codec. */
export function codecNameOf(batch: Uint8Array, at = 0): CodecName | undefined {
  return codecNames[codecOf(batch, at)];
}

/** The bytes of a batch's records; a view of the batch where they are not compressed. */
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
