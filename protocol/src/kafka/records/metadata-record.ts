// Metadata log records in Kafka's framing: the frame version, record type and record version as
// unsigned varints, then the body. They form one union, so the compiler can check that a switch
// handles every type.

import type { Draft, Infer } from "../schema.ts";
import { Reader, WireError, Writer } from "../wire.ts";
import { gofkaVersionCodec, noTopicId } from "./gofka-version-record.ts";
import { RegisterBrokerRecord } from "./metadata/00-register-broker-record.ts";
import { UnregisterBrokerRecord } from "./metadata/01-unregister-broker-record.ts";
import { TopicRecord } from "./metadata/02-topic-record.ts";
import { PartitionRecord } from "./metadata/03-partition-record.ts";
import { ConfigRecord } from "./metadata/04-config-record.ts";
import { PartitionChangeRecord } from "./metadata/05-partition-change-record.ts";
import { FenceBrokerRecord } from "./metadata/07-fence-broker-record.ts";
import { UnfenceBrokerRecord } from "./metadata/08-unfence-broker-record.ts";
import { RemoveTopicRecord } from "./metadata/09-remove-topic-record.ts";
import { DelegationTokenRecord } from "./metadata/10-delegation-token-record.ts";
import { UserScramCredentialRecord } from "./metadata/11-user-scram-credential-record.ts";
import { FeatureLevelRecord, GOFKA_VERSION } from "./metadata/12-feature-level-record.ts";
import { ClientQuotaRecord } from "./metadata/14-client-quota-record.ts";
import { ProducerIdsRecord } from "./metadata/15-producer-ids-record.ts";
import { BrokerRegistrationChangeRecord } from "./metadata/17-broker-registration-change-record.ts";
import { AccessControlEntryRecord } from "./metadata/18-access-control-entry-record.ts";
import { RemoveAccessControlEntryRecord } from "./metadata/19-remove-access-control-entry-record.ts";
import { NoOpRecord } from "./metadata/20-no-op-record.ts";
import { ZkMigrationStateRecord } from "./metadata/21-zk-migration-state-record.ts";
import { RemoveUserScramCredentialRecord } from "./metadata/22-remove-user-scram-credential-record.ts";
import { BeginTransactionRecord } from "./metadata/23-begin-transaction-record.ts";
import { EndTransactionRecord } from "./metadata/24-end-transaction-record.ts";
import { AbortTransactionRecord } from "./metadata/25-abort-transaction-record.ts";
import { RemoveDelegationTokenRecord } from "./metadata/26-remove-delegation-token-record.ts";
import { RegisterControllerRecord } from "./metadata/27-register-controller-record.ts";
import { ClearElrRecord } from "./metadata/28-clear-elr-record.ts";

const types = {
  RegisterBrokerRecord,
  UnregisterBrokerRecord,
  TopicRecord,
  PartitionRecord,
  ConfigRecord,
  PartitionChangeRecord,
  FenceBrokerRecord,
  UnfenceBrokerRecord,
  RemoveTopicRecord,
  DelegationTokenRecord,
  UserScramCredentialRecord,
  FeatureLevelRecord,
  ClientQuotaRecord,
  ProducerIdsRecord,
  BrokerRegistrationChangeRecord,
  AccessControlEntryRecord,
  RemoveAccessControlEntryRecord,
  NoOpRecord,
  ZkMigrationStateRecord,
  RemoveUserScramCredentialRecord,
  BeginTransactionRecord,
  EndTransactionRecord,
  AbortTransactionRecord,
  RemoveDelegationTokenRecord,
  RegisterControllerRecord,
  ClearElrRecord,
} as const;

type Types = typeof types;
export type MetadataRecordKind = keyof Types;
export type MetadataRecord = {
  [K in MetadataRecordKind]: { readonly kind: K; readonly value: Infer<Types[K]> };
}[MetadataRecordKind];
/** A record to encode. Fields that have a default may be omitted. */
export type MetadataRecordDraft = {
  [K in MetadataRecordKind]: { readonly kind: K; readonly value: Draft<Types[K]> };
}[MetadataRecordKind];
/** A record with an unknown type or version, written by a newer Kafka. */
export type UnknownMetadataRecord = {
  readonly kind: "unknown";
  readonly type: number;
  readonly version: number;
};

const FRAME_VERSION = 1;

const kindsByType = new Map<number, MetadataRecordKind>(
  Object.entries(types).map(([kind, { apiKey }]) => [apiKey, kind as MetadataRecordKind]),
);

/** Returns undefined for an unknown type. */
export function metadataRecordKindOf(type: number): MetadataRecordKind | undefined {
  return kindsByType.get(type);
}

/** `version` defaults to the newest one known. */
export function encodeMetadataRecord(record: MetadataRecordDraft, version?: number): Uint8Array {
  const { kind, value } = record;
  // Gofka 0.1.0 supports level 1, so that level needs no special encoding.
  if (kind === "FeatureLevelRecord" && value.name === GOFKA_VERSION && value.featureLevel > 1) {
    const { featureLevel } = value;
    const writer = framed(types.RemoveTopicRecord.apiKey, 0);
    gofkaVersionCodec.encode(writer, { topicId: noTopicId, featureLevel });
    return writer.finish();
  }
  const type = types[kind];
  const chosen = version ?? type.versions[1];
  const writer = framed(type.apiKey, chosen);
  const codec = type.at(chosen) as { encode(writer: Writer, value: unknown): void };
  codec.encode(writer, value);
  return writer.finish();
}

function framed(type: number, version: number): Writer {
  const writer = new Writer(128);
  writer.uvarint(FRAME_VERSION);
  writer.uvarint(type);
  writer.uvarint(version);
  return writer;
}

/** Throws a `WireError` if the bytes aren't a valid metadata record. */
export function decodeMetadataRecord(bytes: Uint8Array): MetadataRecord | UnknownMetadataRecord {
  const reader = new Reader(bytes);
  const frame = reader.uvarint();
  if (frame !== FRAME_VERSION)
    throw new WireError(`a metadata record has frame version ${frame}, which is unknown`, 0);
  const type = reader.uvarint();
  const version = reader.uvarint();
  const kind = kindsByType.get(type);
  if (kind === undefined || version > types[kind].versions[1]) {
    return { kind: "unknown", type, version };
  }
  const start = reader.at;
  const value = types[kind].at(version).decodeWhole(reader);
  const record = { kind, value } as MetadataRecord;
  if (record.kind !== "RemoveTopicRecord" || record.value.topicId !== noTopicId) return record;
  reader.at = start;
  const { featureLevel } = gofkaVersionCodec.decodeWhole(reader);
  return { kind: "FeatureLevelRecord", value: { name: GOFKA_VERSION, featureLevel } };
}
