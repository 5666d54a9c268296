// Compresses and decompresses record batches. The caller limits the output size. A size that the
// data declares is trusted for allocations of up to 1 MiB only.

import type { Outcome } from "../base/outcome.ts";
import { success } from "../base/outcome.ts";
import { gzipCompress, gzipDecompress, zstdCompress, zstdDecompress } from "./built-in.ts";
import { lz4Compress, lz4Decompress, lz4DecompressBriefly } from "./lz4.ts";
import { snappyCompress, snappyDecompress } from "./snappy.ts";

/** Indexed by the codec number in a batch's attributes. */
export const codecNames = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
export type CodecName = (typeof codecNames)[number];

export function codecNumber(name: CodecName): number {
  return codecNames.indexOf(name);
}

/** Fails with `tooLarge` if the output exceeds `bytesMax`, and with `corrupt` for invalid data. */
export function decompress(
  codec: CodecName,
  bytes: Uint8Array,
  bytesMax: number,
): Outcome<Uint8Array> {
  switch (codec) {
    case "none":
      return success(bytes);
    case "gzip":
      return gzipDecompress(bytes, bytesMax);
    case "snappy":
      return snappyDecompress(bytes, bytesMax);
    case "lz4":
      return lz4Decompress(bytes, bytesMax);
    case "zstd":
      return zstdDecompress(bytes, bytesMax);
  }
}

/**
 * Like `decompress`, but saves a copy. The result is valid until this thread decompresses again.
 */
export function decompressBriefly(
  codec: CodecName,
  bytes: Uint8Array,
  bytesMax: number,
): Outcome<Uint8Array> {
  return codec === "lz4"
    ? lz4DecompressBriefly(bytes, bytesMax)
    : decompress(codec, bytes, bytesMax);
}

/** `level` applies to gzip and zstd, and defaults to the codec's own default. */
export function compress(codec: CodecName, bytes: Uint8Array, level?: number): Uint8Array {
  switch (codec) {
    case "none":
      return bytes;
    case "gzip":
      return gzipCompress(bytes, level);
    case "snappy":
      return snappyCompress(bytes);
    case "lz4":
      return lz4Compress(bytes);
    case "zstd":
      return zstdCompress(bytes, level);
  }
}
