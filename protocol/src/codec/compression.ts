// The compression codecs of record batches behind two pure calls. Every output is bounded by the
// caller: what a few bytes claim to be is allocated on their word up to 1 MiB, and never beyond.

import type { Outcome } from "../base/outcome.ts";
import { success } from "../base/outcome.ts";
import { gzipCompress, gzipDecompress, zstdCompress, zstdDecompress } from "./built-in.ts";
import { lz4Compress, lz4Decompress, lz4DecompressBriefly } from "./lz4.ts";
import { snappyCompress, snappyDecompress } from "./snappy.ts";

/** By their number in a batch's attributes. */
export const codecNames = ["none", "gzip", "snappy", "lz4", "zstd"] as const;
export type CodecName = (typeof codecNames)[number];

export function codecNumber(name: CodecName): number {
  return codecNames.indexOf(name);
}

/** `tooLarge` when there is more than `bytesMax`, `corrupt` for what cannot be read. */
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

/** The same, for who is done with it before this thread decompresses anything else: it saves a copy. */
export function decompressBriefly(
  codec: CodecName,
  bytes: Uint8Array,
  bytesMax: number,
): Outcome<Uint8Array> {
  return codec === "lz4"
    ? lz4DecompressBriefly(bytes, bytesMax)
    : decompress(codec, bytes, bytesMax);
}

/** `level` where the codec has one; left out, the codec's own default. */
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
