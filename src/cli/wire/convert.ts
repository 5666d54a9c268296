// Converts one message, or a sequence of record batches, between bytes and JSON.

import { batchFromJson, batchToJson } from "../../../protocol/src/kafka/json/batch.ts";
import type { JsonCodec, Value } from "../../../protocol/src/kafka/json/convert.ts";
import { exactJson } from "../../../protocol/src/kafka/json/convert.ts";
import { JsonError } from "../../../protocol/src/kafka/json/json-error.ts";
import type { JsonObject } from "../../../protocol/src/kafka/json/text.ts";
import { parseJson } from "../../../protocol/src/kafka/json/text.ts";
import { batchSizeAt } from "../../../protocol/src/kafka/record-batch.ts";
import { messagesByName } from "../../../protocol/src/kafka/registry.ts";
import type { Codec, Message, Shape } from "../../../protocol/src/kafka/schema.ts";
import { Reader, Writer } from "../../../protocol/src/kafka/wire.ts";
import { InputError } from "./input.ts";

/** Name accepted for record batches, which aren't one of Kafka's messages. */
const BATCH = "RecordBatch";

type MessageChoice = { readonly message: string | null; readonly version: number | null };
type Decoded = { readonly shown: readonly JsonObject[]; readonly hidesTags: boolean };

export function decodeBytes(
  bytes: Uint8Array,
  choice: MessageChoice,
  unknownTags: boolean,
): Decoded {
  const named = namedOrBatch(choice);
  if (named === null) return { shown: batchesOf(bytes), hidesTags: false };
  const value = named.codec.decodeWhole(new Reader(bytes));
  const shown = named.json.toJson(value, { unknownTags });
  const whole = unknownTags ? shown : named.json.toJson(value, { unknownTags: true });
  return { shown: [shown], hidesTags: JSON.stringify(whole) !== JSON.stringify(shown) };
}

export function encodeJson(text: string, choice: MessageChoice): Uint8Array {
  const json = parseJson(text);
  const named = namedOrBatch(choice);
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

function namedOrBatch({ message, version }: MessageChoice): NamedMessage | null {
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

// ---------------------------------------------------------------- message lookup

/** The binary and JSON codecs of one version of a message. */
export type NamedMessage = {
  readonly title: string;
  readonly codec: Codec<Value>;
  readonly json: JsonCodec;
};

const found = new Map<string, Map<number, NamedMessage>>();

export function namedMessage(name: string, version: number | null): NamedMessage {
  const kept = version === null ? undefined : found.get(name)?.get(version);
  if (kept !== undefined) return kept;
  const message = messagesByName.get(name);
  if (message === undefined) throw new InputError(noSuchMessage(name));
  const chosen = versionOf(message, version);
  const codec = message.exactly(chosen);
  const named = { title: `${name} v${chosen}`, codec, json: exactJson(message, chosen) };
  const versions = found.get(name) ?? new Map<number, NamedMessage>();
  found.set(name, versions.set(chosen, named));
  return named;
}

function versionOf({ name, versions: [min, max] }: Message<Shape>, version: number | null): number {
  const range = min === max ? `version ${min} only` : `versions ${min} to ${max}`;
  if (version === null && min === max) return min;
  if (version === null) throw new InputError(`${name} has ${range}; choose one with --version`);
  if (Number.isInteger(version) && min <= version && version <= max) return version;
  throw new InputError(`${name} has ${range}, not ${version}`);
}

const SUGGESTIONS_MAX = 5;

function noSuchMessage(name: string): string {
  const word = name.toLowerCase();
  const near = [...messagesByName.keys()].filter((known) => {
    const other = known.toLowerCase();
    return word.length > 2 && (other.includes(word) || word.includes(other));
  });
  const hint =
    near.length === 0 ? "" : `; similar names: ${near.slice(0, SUGGESTIONS_MAX).join(", ")}`;
  return `unknown message ${name}${hint}`;
}
