// Decodes the records of internal topics: metadata, groups, transactions and share groups.

import { basename, dirname, resolve } from "node:path";
import { exactJson } from "../../../protocol/src/kafka/json/convert.ts";
import type { Json } from "../../../protocol/src/kafka/json/text.ts";
import { isRawNumber, isWhole } from "../../../protocol/src/kafka/json/text.ts";
import type { RecordView } from "../../../protocol/src/kafka/record-batch.ts";
import { metadataRecordKindOf } from "../../../protocol/src/kafka/records/metadata-record.ts";
import { messagesByName } from "../../../protocol/src/kafka/registry.ts";
import { Reader, WireError } from "../../../protocol/src/kafka/wire.ts";
import type { Value } from "../frame/verb.ts";
import { textOf } from "../../records/json-line.ts";

export const storedKinds = ["text", "metadata", "groups", "transactions", "share"] as const;
export type StoredKind = (typeof storedKinds)[number];

/** Infers the kind from the directory name. Snapshots always hold metadata. */
export function kindOfFile(path: string): StoredKind {
  const folder = basename(dirname(resolve(path)));
  if (path.endsWith(".checkpoint") || /^(__cluster|gofka)[-_]metadata-\d+$/.test(folder)) {
    return "metadata";
  }
  if (/^__consumer_offsets-\d+$/.test(folder)) return "groups";
  if (/^__transaction_state-\d+$/.test(folder)) return "transactions";
  if (/^__share_group_state-\d+$/.test(folder)) return "share";
  return "text";
}

/** `type` is the record's type name, or null for a user's record. */
export type Read = { readonly type: string | null; readonly key: Value; readonly value: Value };

export function readStored({ key, value }: RecordView, kind: StoredKind, isControl: boolean): Read {
  try {
    if (isControl) return readControl(key, value);
    if (kind === "metadata") return readMetadata(value);
    if (kind !== "text" && key !== null) return readCoordinators(key, value, kind);
  } catch (error) {
    // Fall back to raw bytes for a damaged record or a newer version.
    if (!(error instanceof WireError)) throw error;
  }
  return { type: null, key: shown(key), value: shown(value) };
}

function shown(bytes: Uint8Array | null): Value {
  if (bytes === null) return null;
  return textOf(bytes) ?? { base64: Buffer.from(bytes).toString("base64") };
}

const controlNames: readonly (string | undefined)[] = [
  ...["EndTxnMarker", "EndTxnMarker", "LeaderChangeMessage", "SnapshotHeaderRecord"],
  ...["SnapshotFooterRecord", "KRaftVersionRecord", "VotersRecord"],
];

function readControl(key: Uint8Array | null, value: Uint8Array | null): Read {
  const type = key === null ? -1 : new Reader(key.subarray(2)).int16();
  const name = controlNames[type];
  if (name === undefined || value === null) {
    return { type: `control ${type}`, key: null, value: shown(value) };
  }
  const marker = type === 0 ? "abort" : type === 1 ? "commit" : null;
  const version = new Reader(value).int16();
  return { type: name, key: marker, value: decode(name, version, value.subarray(2)) };
}

function readMetadata(value: Uint8Array | null): Read {
  const reader = new Reader(value ?? new Uint8Array(0));
  reader.uvarint();
  const type = reader.uvarint();
  const version = reader.uvarint();
  const name = metadataRecordKindOf(type);
  if (name === undefined) return { type: `metadata ${type}`, key: null, value: shown(value) };
  return { type: name, key: null, value: decode(name, version, value!.subarray(reader.at)) };
}

const keysOf: Readonly<Record<string, readonly string[]>> = {
  transactions: ["TransactionLogKey"],
  share: ["ShareSnapshotKey", "ShareUpdateKey"],
};
const elsewhere = new Set(Object.values(keysOf).flat());

/** The key starts with the record type, and the value with its version (KIP-915). */
function readCoordinators(key: Uint8Array, value: Uint8Array | null, kind: StoredKind): Read {
  const type = new Reader(key).int16();
  const message = [...messagesByName.values()].find(({ name, apiKey }) => {
    const isKey = keysOf[kind]?.includes(name) ?? (name.endsWith("Key") && !elsewhere.has(name));
    return isKey && apiKey === type;
  });
  if (message === undefined)
    return { type: `${kind} ${type}`, key: shown(key), value: shown(value) };
  const name = message.name.slice(0, -"Key".length);
  return {
    type: name,
    key: decode(message.name, message.versions[0], key.subarray(2)),
    value:
      value === null ? null : decode(`${name}Value`, new Reader(value).int16(), value.subarray(2)),
  };
}

function decode(name: string, version: number, bytes: Uint8Array): Value {
  const message = messagesByName.get(name);
  if (message === undefined || version > message.versions[1]) {
    throw new WireError(`unsupported version ${version} of ${name}`, 0);
  }
  const decoded = message.exactly(version).decodeWhole(new Reader(bytes));
  return plain(exactJson(message, version).toJson(decoded));
}

/** Fields that are masked, because they would allow logging in as another user. */
const secrets = new Set(["salt", "storedKey", "serverKey", "hmac"]);

function plain(json: Json): Value {
  if (json === null || typeof json !== "object") return json;
  if (isRawNumber(json)) return isWhole(json) ? BigInt(json.rawJSON) : Number(json.rawJSON);
  if (Array.isArray(json)) return (json as readonly Json[]).map(plain);
  const fields = Object.entries(json as Readonly<Record<string, Json>>);
  return Object.fromEntries(
    fields.map(([name, value]) => [name, secrets.has(name) ? "hidden" : plain(value)]),
  );
}
