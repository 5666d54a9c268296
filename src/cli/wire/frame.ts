// Decodes captured frames to JSON. The input may be one frame without a length prefix, or one or
// more frames with it.

import type { Api } from "../../../protocol/src/kafka/api-keys.ts";
import { apiOf, apis } from "../../../protocol/src/kafka/api-keys.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import {
  FRAME_LENGTH_BYTES,
  requestHeaderVersion,
  responseHeaderVersion,
} from "../../../protocol/src/kafka/frame.ts";
import { batchToJson } from "../../../protocol/src/kafka/json/batch.ts";
import type { Json, JsonObject } from "../../../protocol/src/kafka/json/text.ts";
import { integerJson } from "../../../protocol/src/kafka/json/text.ts";
import {
  batchSizeAt,
  codecNameOf,
  codecOf,
  impossibleBatch,
  isControl,
  isCrcRight,
  isTransactional,
  lastOffsetDeltaOf,
  recordCountOf,
} from "../../../protocol/src/kafka/record-batch.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import type { NamedMessage } from "./convert.ts";
import { namedMessage } from "./convert.ts";
import { InputError } from "./input.ts";

/** The request that the frames respond to. */
export type RequestRef = { readonly api: string; readonly version: number };
export type FrameOptions = { readonly respondsTo: RequestRef | null; readonly records: boolean };

export function framesToJson(bytes: Uint8Array, options: FrameOptions): Json[] {
  const frames = splitFrames(bytes);
  try {
    return (frames ?? [[0, bytes.byteLength] as const]).map(([from, end]) =>
      frameToJson(new Reader(bytes, from, end), options),
    );
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const hints = frames === undefined ? [lengthPrefixHint(bytes)] : [];
    if (options.respondsTo === null) {
      hints.push("the input was read as a request; for a response, pass --api and --version");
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
function lengthPrefixHint(bytes: Uint8Array): string {
  const taken = "the input was read as one frame without a length prefix";
  if (bytes.byteLength < FRAME_LENGTH_BYTES) return taken;
  const said = new DataView(bytes.buffer, bytes.byteOffset).getInt32(0);
  const there = bytes.byteLength - FRAME_LENGTH_BYTES;
  return `${taken}: the first four bytes would be the length ${said}, but ${there} bytes follow`;
}

function frameToJson(reader: Reader, options: FrameOptions): JsonObject {
  return options.respondsTo === null
    ? requestToJson(reader, options)
    : responseToJson(reader, options.respondsTo, options);
}

const KEY_AND_VERSION_BYTES = 4;

function requestToJson(reader: Reader, options: FrameOptions): JsonObject {
  const { at } = reader;
  if (reader.remaining() < KEY_AND_VERSION_BYTES) {
    const what = `a request starts with a 4-byte API key and version, but the frame has only ${reader.remaining()}`;
    throw new WireError(what, at, "RequestHeader");
  }
  const key = reader.int16();
  const version = reader.int16();
  reader.at = at;
  const api = apiOf(key);
  const headerVersion = requestHeaderVersion(key, version);
  if (api === undefined || headerVersion === undefined) {
    throw new WireError(`unknown API key ${key}`, at);
  }
  const [min, max] = api.request.versions;
  if (version < min || version > max) {
    const what = `${api.request.name} has versions ${min} to ${max}, not ${version}`;
    throw new WireError(what, at + 2);
  }
  const header = namedMessage("RequestHeader", headerVersion);
  return partsToJson(reader, header, namedMessage(api.request.name, version), options);
}

function responseToJson(reader: Reader, { api, version }: RequestRef, options: FrameOptions) {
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

function findApi(raw: string): Api {
  const name = raw.toLowerCase().replace(/(request|response)$/, "");
  const found = /^\d+$/.test(raw)
    ? apiOf(Number(raw))
    : apis.find((api) => api.name.toLowerCase() === name);
  if (found === undefined)
    throw new InputError(`unknown API ${raw}; use a Kafka API name, such as Fetch, or its key`);
  return found;
}

function partsToJson(
  reader: Reader,
  header: NamedMessage,
  body: NamedMessage,
  { records }: FrameOptions,
): JsonObject {
  const shown = { unknownTags: true, batches: records ? batchesInFull : batchSummaries };
  return {
    message: body.title,
    header: header.json.toJson(header.codec.decode(reader), shown),
    body: body.json.toJson(body.codec.decodeWhole(reader), shown),
  };
}

// ---------------------------------------------------------------- batches in a frame
//
// Shown in full or summarized. A fetch response may end with a partial batch.

function batchesInFull(bytes: Uint8Array): Json {
  return eachBatch(bytes, (batch) => batchToJson(batch));
}

function batchSummaries(bytes: Uint8Array): Json {
  return eachBatch(bytes, summaryOf);
}

function eachBatch(bytes: Uint8Array, show: (batch: Uint8Array) => JsonObject): Json {
  const shown: Json[] = [];
  let at = 0;
  while (at < bytes.byteLength) {
    const size = batchSizeAt(bytes, at);
    if (size === impossibleBatch) break;
    if (size === 0) break;
    shown.push(show(bytes.subarray(at, at + size)));
    at += size;
  }
  if (at < bytes.byteLength) shown.push(restOf(bytes.subarray(at)));
  return shown;
}

function restOf(rest: Uint8Array): JsonObject {
  const isPart = batchSizeAt(rest, 0) === 0;
  const what = isPart ? "the beginning of a batch" : "not a batch of format 2";
  return { is: what, bytes: rest.byteLength, begins: hex(rest.subarray(0, 61)) };
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

function summaryOf(batch: Uint8Array): JsonObject {
  const baseOffset = new DataView(batch.buffer, batch.byteOffset).getBigInt64(0);
  return {
    baseOffset: integerJson(baseOffset),
    lastOffset: integerJson(baseOffset + BigInt(lastOffsetDeltaOf(batch))),
    records: recordCountOf(batch),
    bytes: batch.byteLength,
    compression: codecNameOf(batch) ?? codecOf(batch),
    ...(isTransactional(batch) ? { transactional: true } : {}),
    ...(isControl(batch) ? { control: true } : {}),
    ...(isCrcRight(batch) ? {} : { crc: "wrong" }),
  };
}
