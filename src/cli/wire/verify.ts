// Verifies test vectors from another implementation: the bytes must decode to the JSON, and the
// JSON must encode to the bytes. Each line is one vector:
//
//   {"message":"FetchRequest","version":12,"json":{...},"hex":"..."}    other fields are ignored
//   {"json":{...},"hex":"..."}                                          a record batch

import type { HeaderKeys } from "../../../protocol/src/kafka/json/batch.ts";
import { batchFromJson, batchToJson } from "../../../protocol/src/kafka/json/batch.ts";
import type { Value } from "../../../protocol/src/kafka/json/convert.ts";
import { firstDifference } from "../../../protocol/src/kafka/json/differs.ts";
import { JsonError } from "../../../protocol/src/kafka/json/json-error.ts";
import type { Json, JsonObject } from "../../../protocol/src/kafka/json/text.ts";
import { isJsonObject, parseJson } from "../../../protocol/src/kafka/json/text.ts";
import { codecNameOf, computeCrc, crcOf } from "../../../protocol/src/kafka/record-batch.ts";
import { DraftError, Reader, WireError, Writer } from "../../../protocol/src/kafka/wire.ts";
import { InputError } from "./input.ts";
import type { NamedMessage } from "./convert.ts";
import { namedMessage } from "./convert.ts";

/** Describes the first difference, or returns undefined if they match. */
export function verifyLine(text: string): string | undefined {
  let title = "";
  try {
    const line = parseJson(text);
    if (!isJsonObject(line)) return "the line is not a JSON object";
    const { message, version, json } = line;
    const bytes = bytesOf(line["hex"]);
    if (json === undefined) return '"json" is missing';
    if (message === undefined) {
      title = "RecordBatch ";
      return under(title, verifyBatch(json, bytes));
    }
    if (typeof message !== "string")
      return '"message" must be a message name, such as FetchRequest';
    if (typeof version !== "number") return `${message}: "version" must be a number`;
    const named = namedMessage(message, version);
    title = `${named.title} `;
    return under(title, verifyMessage(named, json, bytes, line["unknownTags"] === true));
  } catch (error) {
    return inputErrorMessage(error, title);
  }
}

/** Returns the message of an input error. Rethrows any other error. */
export function inputErrorMessage(error: unknown, title = ""): string {
  if (error instanceof JsonError) return `${title}${error.message}`;
  if (error instanceof SyntaxError) return `invalid JSON: ${error.message}`;
  if (error instanceof InputError) return error.message;
  if (error instanceof WireError || error instanceof DraftError) return error.message;
  throw error;
}

function under(title: string, what: string | undefined): string | undefined {
  return what === undefined ? undefined : title + what;
}

function bytesOf(hex: Json | undefined): Uint8Array {
  if (typeof hex !== "string") throw new InputError('"hex" is missing');
  const { buffer, byteOffset, byteLength } = Buffer.from(hex, "hex");
  if (byteLength * 2 !== hex.length) throw new InputError('"hex" is not hexadecimal');
  return new Uint8Array(buffer, byteOffset, byteLength);
}

function verifyMessage(
  { codec, json: converter }: NamedMessage,
  json: Json,
  bytes: Uint8Array,
  hidesTags: boolean,
): string | undefined {
  const value = codec.decodeWhole(new Reader(bytes));
  const decoded = differs(converter.toJson(value, { unknownTags: !hidesTags }), json);
  if (decoded !== undefined) return decoded;
  const writer = new Writer();
  // Tags that the JSON omits can only be re-encoded from the decoded bytes.
  codec.encode(writer, hidesTags ? value : converter.fromJson(json));
  return differentBytes(writer.finish(), bytes, (again) =>
    differs(toJson(again), converter.toJson(value, { unknownTags: true })),
  );
  function toJson(again: Uint8Array): JsonObject {
    return converter.toJson(codec.decode(new Reader(again)) as Value, { unknownTags: true });
  }
}

/** Header keys are normally text, but base64 is accepted too. */
function verifyBatch(json: Json, bytes: Uint8Array): string | undefined {
  const asText = verifyBatchWith("text", json, bytes);
  if (asText === undefined || !asText.includes(".headers[")) return asText;
  return verifyBatchWith("bytes", json, bytes) === undefined ? undefined : asText;
}

function verifyBatchWith(keys: HeaderKeys, json: Json, bytes: Uint8Array): string | undefined {
  const decodedJson = batchToJson(bytes, keys);
  const decoded = differs(decodedJson, json);
  if (decoded !== undefined) return decoded;
  const crc = computeCrc(bytes);
  if (crc !== crcOf(bytes)) return `crc: computed ${crc}, but the header has ${crcOf(bytes)}`;
  const encoded = batchFromJson(json, keys);
  if (codecNameOf(bytes) === "none") return differentBytes(encoded, bytes, () => undefined);
  // Compressors produce different bytes, so compare the decoded contents instead.
  const { crc: _ours, ...again } = batchToJson(encoded, keys);
  const { crc: _theirs, ...before } = decodedJson;
  return under("encoded and decoded again: ", differs(again, before));
}

function differs(ours: Json, theirs: Json): string | undefined {
  const found = firstDifference(ours, theirs);
  if (found === undefined) return undefined;
  return `${found.path}: decoded ${found.ours}, expected ${found.theirs}`;
}

function differentBytes(
  ours: Uint8Array,
  theirs: Uint8Array,
  field: (ours: Uint8Array) => string | undefined,
): string | undefined {
  if (Buffer.compare(ours, theirs) === 0) return undefined;
  const length = Math.min(ours.byteLength, theirs.byteLength);
  let at = 0;
  while (at < length && ours[at] === theirs[at]) at += 1;
  const sizes = `${ours.byteLength} bytes, not ${theirs.byteLength}`;
  const what = field(ours);
  return `the encoded JSON differs from the hex at byte ${at} (${sizes})${what === undefined ? "" : `; ${what}`}`;
}
