// Reads the uncompressed size that gzip or zstd data declares, so zlib can write its output into a
// single buffer. The value can be wrong or forged. Use it only as a bounded hint.

/** Returns the size of the last member, modulo 2^32 (RFC 1952, section 2.3.1). */
export function gzipDeclaredSize(bytes: Uint8Array): number | undefined {
  return littleEndianAt(bytes, bytes.byteLength - 4, 4);
}

const ZSTD_MAGIC = 0xfd2fb528;
/** Sizes of header fields, indexed by their flags (RFC 8878, section 3.1.1.1). */
const DICTIONARY_ID_BYTES = [0, 1, 2, 4] as const;
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const;

/** Returns the size of the first frame. Streaming encoders omit it. */
export function zstdDeclaredSize(bytes: Uint8Array): number | undefined {
  const descriptor = bytes[4];
  if (descriptor === undefined || littleEndianAt(bytes, 0, 4) !== ZSTD_MAGIC) return undefined;
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const sizeAt = 5 + windowBytes + DICTIONARY_ID_BYTES[(descriptor & 3) as 0 | 1 | 2 | 3];
  const sizeBytes = CONTENT_SIZE_BYTES[(descriptor >> 6) as 0 | 1 | 2 | 3];
  if (sizeBytes === 0) return isSingleSegment ? bytes[sizeAt] : undefined;
  const size = littleEndianAt(bytes, sizeAt, sizeBytes);
  return size !== undefined && sizeBytes === 2 ? size + 256 : size;
}

function littleEndianAt(bytes: Uint8Array, at: number, length: number): number | undefined {
  if (at < 0 || at + length > bytes.byteLength) return undefined;
  let value = 0;
  for (let index = at + length - 1; index >= at; index--) value = value * 256 + bytes[index]!;
  return value;
}
