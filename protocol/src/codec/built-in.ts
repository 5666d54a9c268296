// gzip and zstd, using node:zlib.

import { inOne } from "../base/bytes.ts";
import type { Fault, Outcome } from "../base/outcome.ts";
import { failure, success } from "../base/outcome.ts";
import { gzipDeclaredSize, zstdDeclaredSize } from "./declared-size.ts";

/** Loaded on first use to keep startup fast. Most nodes never see either codec. */
const zlib = () => process.getBuiltinModule("node:zlib");

const CHUNK_BYTES_MIN = 1024;
const CHUNK_BYTES_MAX = 1024 * 1024;
/** Each frame costs about 50 us, however small it is. Encoders normally write just one. */
const ZSTD_FRAMES_MAX = 64;

type Bounds = { readonly maxOutputLength: number; readonly chunkSize: number };

/** The result with the `info` option, which Node's types don't describe. */
type ResultWithInfo = {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
};

/** The record checksum of message formats 0 and 1. */
export function crc32(bytes: Uint8Array): number {
  return zlib().crc32(bytes);
}

export function gzipDecompress(bytes: Uint8Array, bytesMax: number): Outcome<Uint8Array> {
  return bounded("gzip", gzipDeclaredSize(bytes), bytes, bytesMax, (bounds) =>
    zlib().gunzipSync(bytes, bounds),
  );
}

/** Decodes all frames (RFC 8878, section 3). Node would silently stop after the first. */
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
      const { buffer, engine } = zlib().zstdDecompressSync(
        left,
        options,
      ) as unknown as ResultWithInfo;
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
 * By default zlib assembles its output from 16 KiB chunks. A single chunk of the right size saves a
 * fifth of the CPU time, and half for highly compressed data (ADR 0004).
 */
function bounded(
  name: string,
  declaredSize: number | undefined,
  bytes: Uint8Array,
  bytesMax: number,
  run: (bounds: Bounds) => Buffer,
): Outcome<Uint8Array> {
  // One extra byte, because zlib allocates another chunk as soon as one is full.
  const expected = declaredSize === undefined ? bytes.byteLength * 4 : declaredSize + 1;
  const wanted = Math.max(expected, bytes.byteLength, CHUNK_BYTES_MIN);
  try {
    const { buffer, byteOffset, byteLength } = run({
      // zlib rejects a limit of 0.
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
