// Framing and headers of requests and responses. A frame is a four-byte length followed by that
// many bytes. A request header holds the API key and version, and the correlation id that the
// response repeats.

import type { Reader } from "./wire.ts";
import { WireError, Writer } from "./wire.ts";
import { requestHeaderVersion, responseHeaderVersion } from "./header-versions.ts";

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
        `tagged field ${tag} follows field ${before}, and they have to ascend`,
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
