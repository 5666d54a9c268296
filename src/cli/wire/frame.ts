// Decodes captured frames to JSON. The input may be one frame without a length prefix, or one or
// more frames with it.

import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { Api } from "../../../protocol/src/kafka/api-keys.ts";
import { apiOf, apis } from "../../../protocol/src/kafka/api-keys.ts";
import { FRAME_LENGTH_BYTES } from "../../../protocol/src/kafka/frame.ts";
import {
  requestHeaderVersion,
  responseHeaderVersion,
} from "../../../protocol/src/kafka/header-versions.ts";
import type { Json, JsonObject } from "../../../protocol/src/kafka/json/text.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import { batchesInFull, batchSummaries } from "./batches.ts";
import { InputError } from "./input-error.ts";
import type { Named } from "./named.ts";
import { namedMessage } from "./named.ts";

/** The request that the frames respond to. */
export type Answered = { readonly api: string; readonly version: number };
export type FrameOptions = { readonly answered: Answered | null; readonly records: boolean };

export function framesToJson(bytes: Uint8Array, options: FrameOptions): Json[] {
  const frames = splitFrames(bytes);
  try {
    return (frames ?? [[0, bytes.byteLength] as const]).map(([from, end]) =>
      frameToJson(new Reader(bytes, from, end), options),
    );
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const hints = frames === undefined ? [whyNoLength(bytes)] : [];
    if (options.answered === null) {
      hints.push(
        "it was read as a request; for a response, name the request that it answers by --api and --version",
      );
    }
    throw new InputError([error.message, ...hints].join("\n  "));
  }
}

/** Returns each frame's byte range, or undefined if the length prefixes don't add up. */
function splitFrames(bytes: Uint8Array): [from: number, end: number][] | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const frames: [number, number][] = [];
  let at = 0;
  while (at < bytes.byteLength) {
    if (bytes.byteLength - at <= FRAME_LENGTH_BYTES) return undefined;
    const from = at + FRAME_LENGTH_BYTES;
    const length = view.getInt32(at);
    if (length <= 0 || length > bytes.byteLength - from) return undefined;
    at = from + length;
    frames.push([from, at]);
  }
  return frames.length > 0 ? frames : undefined;
}

/** Explains why the first four bytes weren't taken as a length, which may be the real problem. */
function whyNoLength(bytes: Uint8Array): string {
  const taken = "it was read as one frame without a length in front";
  if (bytes.byteLength < FRAME_LENGTH_BYTES) return taken;
  const said = new DataView(bytes.buffer, bytes.byteOffset).getInt32(0);
  const there = bytes.byteLength - FRAME_LENGTH_BYTES;
  return `${taken}: the first four bytes would be the length ${said}, and ${there} bytes follow`;
}

function frameToJson(reader: Reader, options: FrameOptions): JsonObject {
  return options.answered === null
    ? requestToJson(reader, options)
    : responseToJson(reader, options.answered, options);
}

const KEY_AND_VERSION_BYTES = 4;

function requestToJson(reader: Reader, options: FrameOptions): JsonObject {
  const { at } = reader;
  if (reader.remaining() < KEY_AND_VERSION_BYTES) {
    const what = `a request begins with an API key and a version, 4 bytes, and there are ${reader.remaining()}`;
    throw new WireError(what, at, "RequestHeader");
  }
  const key = reader.int16();
  const version = reader.int16();
  reader.at = at;
  const api = apiOf(key);
  const headerVersion = requestHeaderVersion(key, version);
  if (api === undefined || headerVersion === undefined) {
    throw new WireError(`there is no API with key ${key}`, at);
  }
  const [min, max] = api.request.versions;
  if (version < min || version > max) {
    const what = `${api.request.name} has versions ${min} to ${max}, not ${version}`;
    throw new WireError(what, at + 2);
  }
  const header = namedMessage("RequestHeader", headerVersion);
  return partsToJson(reader, header, namedMessage(api.request.name, version), options);
}

function responseToJson(reader: Reader, { api, version }: Answered, options: FrameOptions) {
  const { key, response } = findApi(api);
  // Throws with the supported range if the version doesn't exist.
  namedMessage(response.name, version);
  const header = namedMessage("ResponseHeader", responseHeaderVersion(key, version));
  const body = isRefusal(reader, key) ? 0 : version;
  return partsToJson(reader, header, namedMessage(response.name, body), options);
}

const API_VERSIONS = 18;
const CORRELATION_ID_BYTES = 4;

/** A broker responds to an unsupported ApiVersions version in version 0 (KIP-511). */
function isRefusal({ bytes, at, end }: Reader, key: number): boolean {
  if (key !== API_VERSIONS || end - at < CORRELATION_ID_BYTES + 2) return false;
  const body = new Reader(bytes, at + CORRELATION_ID_BYTES, end);
  return body.int16() === ErrorCode.UNSUPPORTED_VERSION;
}

function findApi(given: string): Api {
  const name = given.toLowerCase().replace(/(request|response)$/, "");
  const found = /^\d+$/.test(given)
    ? apiOf(Number(given))
    : apis.find((api) => api.name.toLowerCase() === name);
  if (found === undefined)
    throw new InputError(
      `there is no API ${given}; name one as Kafka does, such as Fetch, or by its key`,
    );
  return found;
}

function partsToJson(
  reader: Reader,
  header: Named,
  body: Named,
  { records }: FrameOptions,
): JsonObject {
  const shown = { unknownTags: true, batches: records ? batchesInFull : batchSummaries };
  return {
    message: body.title,
    header: header.json.toJson(header.codec.decode(reader), shown),
    body: body.json.toJson(body.codec.decodeWhole(reader), shown),
  };
}
