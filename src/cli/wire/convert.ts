// Converts one message, or a sequence of record batches, between bytes and JSON.

import { batchFromJson, batchToJson } from "../../../protocol/src/kafka/json/batch.ts";
import type { JsonObject } from "../../../protocol/src/kafka/json/text.ts";
import { parseJson } from "../../../protocol/src/kafka/json/text.ts";
import { batchSizeAt } from "../../../protocol/src/kafka/record-batch.ts";
import { Reader, Writer } from "../../../protocol/src/kafka/wire.ts";
import { JsonError } from "../../../protocol/src/kafka/json/json-error.ts";
import { InputError } from "./input-error.ts";
import type { Named } from "./named.ts";
import { namedMessage } from "./named.ts";

/** Name accepted for record batches, which aren't one of Kafka's messages. */
const BATCH = "RecordBatch";

export type Asked = { readonly message: string | null; readonly version: number | null };
export type Decoded = { readonly shown: readonly JsonObject[]; readonly hidesTags: boolean };

export function decodeBytes(bytes: Uint8Array, asked: Asked, unknownTags: boolean): Decoded {
  const named = namedOrBatch(asked);
  if (named === null) return { shown: batchesOf(bytes), hidesTags: false };
  const value = named.codec.decodeWhole(new Reader(bytes));
  const shown = named.json.toJson(value, { unknownTags });
  const whole = unknownTags ? shown : named.json.toJson(value, { unknownTags: true });
  return { shown: [shown], hidesTags: JSON.stringify(whole) !== JSON.stringify(shown) };
}

export function encodeJson(text: string, asked: Asked): Uint8Array {
  const json = parseJson(text);
  const named = namedOrBatch(asked);
  if (named === null) return batchFromJson(json);
  const writer = new Writer();
  try {
    named.codec.encode(writer, named.json.fromJson(json));
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    throw new InputError(`${named.title} ${error.message}`);
  }
  return writer.finish();
}

function namedOrBatch({ message, version }: Asked): Named | null {
  if (message !== null && message !== BATCH) return namedMessage(message, version);
  if (version !== null && version !== 2) {
    throw new InputError(`record batches have version 2 only, not ${version}`);
  }
  return null;
}

function batchesOf(bytes: Uint8Array): JsonObject[] {
  const shown: JsonObject[] = [];
  for (let at = 0; at === 0 || at < bytes.byteLength;) {
    const size = batchSizeAt(bytes, at);
    // For an incomplete batch, `batchToJson` throws with the reason.
    const end = size > 0 ? at + size : bytes.byteLength;
    shown.push(batchToJson(bytes.subarray(at, end)));
    at = end;
  }
  return shown;
}
