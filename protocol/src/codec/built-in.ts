// gzip and zstd by the libraries that Node brings.

import { inOne } from "../base/bytes.ts";
import type { Fault, Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import { gzipDeclaredSize, zstdDeclaredSize } from "./declared-size.ts";

/** Loaded when a batch asks for it: most nodes never see one of either kind, and all of them start. */
const zlib = () => process.getBuiltinModule("node:zlib");

const CHUNK_BYTES_MIN = 1024;
const CHUNK_BYTES_MAX = 1024 * 1024;
/** Each costs some 50 us however little is in it; encoders make one. */
const ZSTD_FRAMES_MAX = 64;

type Bounds = { readonly maxOutputLength: number; readonly chunkSize: number };

/** With `info`, which Node's types do not know of. */
type Informed = { readonly buffer: Buffer; readonly engine: { readonly bytesWritten: number } };

/** The checksum of records in formats 0 and 1. */
export function crc32(bytes: Uint8Array): number {
  return zlib().crc32(bytes);
}

export function gzipDecompress(bytes: Uint8Array, bytesMax: number): Outcome<Uint8Array> {
  return bounded("gzip", gzipDeclaredSize(bytes), bytes, bytesMax, (bounds) =>
    zlib().gunzipSync(bytes, bounds),
  );
}

/** All frames there are (RFC 8878, section 3): Node decodes the first and says nothing of the others. */
export function zstdDecompress(bytes: Uint8Array, bytesMax: number): Outcome<Uint8Array> {
  const frames: Uint8Array[] = [];
  let [readBytes, madeBytes] = [0, 0];
  do {
    if (frames.length === ZSTD_FRAMES_MAX) {
      return failure("corrupt", `zstd: the data has more than ${ZSTD_FRAMES_MAX} frames`);
    }
    const left = bytes.subarray(readBytes);
    const declaredSize = zstdDeclaredSize(left);
    const roomBytes = bytesMax - madeBytes;
    if (declaredSize !== undefined && declaredSize > roomBytes) return tooLarge("zstd", bytesMax);
    const frame = bounded("zstd", declaredSize, left, roomBytes, (bounds) => {
      const options = { ...bounds, info: true };
      const { buffer, engine } = zlib().zstdDecompressSync(left, options) as unknown as Informed;
      readBytes += engine.bytesWritten;
      return buffer;
    });
    if (!frame.ok) return frame;
    frames.push(frame.value);
    madeBytes += frame.value.byteLength;
  } while (readBytes < bytes.byteLength);
  return success(inOne(frames));
}

/**
 * The library puts its output together from chunks of 16 KiB where it is not told otherwise. One chunk, as
 * large as what comes out, saves a fifth of the CPU time, and half where much comes of little (ADR 0004).
 */
function bounded(
  name: string,
  declaredSize: number | undefined,
  bytes: Uint8Array,
  bytesMax: number,
  run: (bounds: Bounds) => Buffer,
): Outcome<Uint8Array> {
  // Whoever fills a chunk is given another, be it for nothing: hence one byte more.
  const expected = declaredSize === undefined ? bytes.byteLength * 4 : declaredSize + 1;
  const wanted = Math.max(expected, bytes.byteLength, CHUNK_BYTES_MIN);
  try {
    const { buffer, byteOffset, byteLength } = run({
      // The library takes no bound of 0.
      maxOutputLength: Math.max(bytesMax, 1),
      chunkSize: Math.min(wanted, CHUNK_BYTES_MAX),
    });
    if (byteLength <= bytesMax) return success(new Uint8Array(buffer, byteOffset, byteLength));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_BUFFER_TOO_LARGE") {
      return failure("corrupt", `${name}: ${(error as Error).message}`);
    }
  }
  return tooLarge(name, bytesMax);
}

function tooLarge(name: string, bytesMax: number): Fault {
  return failure("tooLarge", `${name}: the data has more than ${bytesMax} bytes when decompressed`);
}

export function gzipCompress(bytes: Uint8Array, level: number | undefined): Uint8Array {
  return zlib().gzipSync(bytes, level === undefined ? {} : { level });
}

export function zstdCompress(bytes: Uint8Array, level: number | undefined): Uint8Array {
  const { constants, zstdCompressSync } = zlib();
  if (level === undefined) return zstdCompressSync(bytes);
  return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}
