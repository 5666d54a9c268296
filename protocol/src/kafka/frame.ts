// Framing and headers of requests and responses. A frame is a four-byte length followed by that
// many bytes. A request header holds the API key and version, and the correlation id that the
// response repeats.

import type { Reader } from "./wire.ts";
import { WireError, Writer } from "./wire.ts";

/** Size of the length prefix. */
export const FRAME_LENGTH_BYTES = 4;

export type RequestHeader = {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
};

/**
 * Reads a request header of any version, since they all start with the same fields. `likelyId` is
 * the client id of the connection's previous request, which usually repeats.
 */
export function readRequestHeader(reader: Reader, likelyId: string | null = null): RequestHeader {
  let field = "requestApiKey";
  try {
    const apiKey = reader.int16();
    field = "requestApiVersion";
    const apiVersion = reader.int16();
    field = "correlationId";
    const correlationId = reader.int32();
    field = "clientId";
    // The client id uses the non-compact encoding even in flexible headers.
    const clientId = reader.likelyString(likelyId);
    field = "unknownTags";
    if (requestHeaderVersion(apiKey, apiVersion) === 2) skipTags(reader);
    return { apiKey, apiVersion, correlationId, clientId };
  } catch (error) {
    throw error instanceof WireError ? error.within(`RequestHeader ${field}`) : error;
  }
}

export function writeRequestHeader(writer: Writer, header: RequestHeader): void {
  writer.int16(header.apiKey);
  writer.int16(header.apiVersion);
  writer.int32(header.correlationId);
  writer.nullableString(header.clientId);
  if (requestHeaderVersion(header.apiKey, header.apiVersion) === 2) writer.uvarint(0);
}

/** Returns the correlation id. */
export function readResponseHeader(reader: Reader, apiKey: number, apiVersion: number): number {
  const version = responseHeaderVersion(apiKey, apiVersion);
  let field = "correlationId";
  try {
    const correlationId = reader.int32();
    field = "unknownTags";
    if (version === 1) skipTags(reader);
    return correlationId;
  } catch (error) {
    throw error instanceof WireError ? error.within(`ResponseHeader v${version} ${field}`) : error;
  }
}

export function writeResponseHeader(
  writer: Writer,
  apiKey: number,
  apiVersion: number,
  correlationId: number,
): void {
  writer.int32(correlationId);
  if (responseHeaderVersion(apiKey, apiVersion) === 1) writer.uvarint(0);
}

function skipTags(reader: Reader): void {
  for (let count = reader.uvarint(), before = -1; count > 0; count--) {
    const tag = reader.uvarint();
    if (tag <= before)
      throw new WireError(
        `tagged field ${tag} follows field ${before}, but tags must be in ascending order`,
        reader.at,
      );
    before = tag;
    reader.at = reader.tagEnd();
  }
}

/** Returns a writer with space reserved for the length prefix. */
export function beginFrame(): Writer {
  const writer = new Writer();
  writer.int32(0);
  return writer;
}

/** Fills in the length and returns the frame's chunks. Large blobs are included by reference. */
export function endFrame(writer: Writer): readonly Uint8Array[] {
  writer.patchFirstInt32(writer.length - FRAME_LENGTH_BYTES);
  return writer.finishChunks();
}

/** Throws if bytes follow the body. The equivalent of `decodeWhole` for hand-written decoders. */
export function checkAllRead(reader: Reader): void {
  if (reader.remaining() > 0) {
    throw new WireError(`${reader.remaining()} bytes follow the end of the body`, reader.at);
  }
}

/**
 * First API version that uses request header v2 and response header v1, by API key. This is a
 * separate table so that headers can be read without loading every message declaration, and because
 * header versions will stop following body versions (KIP-1313).
 */
// oxfmt-ignore
const newHeadersFrom: ReadonlyMap<number, number> = new Map([
  [0, 9], [1, 12], [2, 6], [3, 9], [8, 8], [9, 6], [10, 3], [11, 6], [12, 4], [13, 4], [14, 4],
  [15, 5], [16, 3], [17, Infinity], [18, 3], [19, 5], [20, 4], [21, 2], [22, 2], [23, 4], [24, 3],
  [25, 3], [26, 3], [27, 1], [28, 3], [29, 2], [30, 2], [31, 2], [32, 4], [33, 2], [34, 2],
  [35, 2], [36, 2], [37, 2], [38, 2], [39, 2], [40, 2], [41, 2], [42, 2], [43, 2], [44, 1],
  [45, 0], [46, 0], [47, Infinity], [48, 1], [49, 1], [50, 0], [51, 0], [52, 0], [53, 1], [54, 1],
  [55, 0], [56, 0], [57, 0], [58, 0], [59, 0], [60, 0], [61, 0], [62, 0], [63, 0], [64, 0],
  [65, 0], [66, 0], [67, 0], [68, 0], [69, 0], [70, 0], [71, 0], [72, 0], [73, 0], [74, 0],
  [75, 0], [76, 0], [77, 0], [78, 0], [79, 0], [80, 0], [81, 0], [82, 0], [83, 0], [84, 0],
  [85, 0], [86, 0], [87, 0], [88, 0], [89, 0], [90, 0], [91, 0], [92, 0], [93, 0], [94, 0],
]);

const API_VERSIONS = 18;

/** Returns undefined for an unknown API. */
export function requestHeaderVersion(apiKey: number, apiVersion: number): 1 | 2 | undefined {
  const newFrom = newHeadersFrom.get(apiKey);
  if (newFrom === undefined) return undefined;
  return apiVersion >= newFrom ? 2 : 1;
}

/** ApiVersions always responds with header v0, because the client doesn't know the versions yet. */
export function responseHeaderVersion(apiKey: number, apiVersion: number): 0 | 1 {
  const newFrom = newHeadersFrom.get(apiKey);
  if (newFrom === undefined || apiKey === API_VERSIONS) return 0;
  return apiVersion >= newFrom ? 1 : 0;
}
