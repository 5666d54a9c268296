// CRC-32C for anything longer than a header. Uses native SIMD code, except for small inputs, where
// the JavaScript table is faster.
//
// Hot path: runs once per produced batch.

import { crc32cOf } from "../base/crc32c.ts";
import { foldedCrc32c } from "./crc32c-folding.ts";
import { nativeCrc32 } from "./native.ts";

/** Measured: below about 250 bytes the table is faster (a native call costs 0.15 us). */
const nativeFromBytes = 256;

/** Returns the checksum of `bytes[start, end)` as an unsigned 32-bit number. */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length): number {
  if (end - start < nativeFromBytes) return crc32cOf(bytes, start, end);
  const native = nativeCrc32();
  if (native === null) return foldedCrc32c(bytes, start, end);
  return native.crc32c(bytes.subarray(start, end));
}
