// How much compressed bytes say they become. The library writes its output in one go where there is room for
// all of it; how much room that is can be guessed only for what has shrunk to a quarter or so. What is said
// may be wrong, or a lie: it is for choosing a buffer, within bounds.

/** Of the last member: its size modulo 2^32 ends it (RFC 1952, section 2.3.1). */
export function gzipDeclaredSize(bytes: Uint8Array): number | undefined {
  return littleEndianAt(bytes, bytes.byteLength - 4, 4);
}

const ZSTD_MAGIC = 0xfd2fb528;
/** Of the fields of the header (RFC 8878, section 3.1.1.1), by their flags. */
const DICTIONARY_ID_BYTES = [0, 1, 2, 4] as const;
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const;

/** Of the first frame; encoders that do not know it in advance leave it out. */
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
