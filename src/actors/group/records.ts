// Encodes and decodes a group's records in `__consumer_offsets`, in Kafka's formats
// (`GroupCoordinatorRecordHelpers`). The key's version field holds the record type.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../protocol/src/base/outcome.ts";
import { ZERO_UUID } from "../../../protocol/src/base/uuid.ts";
import {
  LegacyOffsetCommitKey,
  LegacyOffsetCommitValue,
} from "../../../protocol/src/kafka/records/group/00-legacy-offset-commit.ts";
import {
  OffsetCommitKey,
  OffsetCommitValue,
} from "../../../protocol/src/kafka/records/group/01-offset-commit.ts";
import {
  GroupMetadataKey,
  GroupMetadataValue,
} from "../../../protocol/src/kafka/records/group/02-group-metadata.ts";
import type { Draft } from "../../../protocol/src/kafka/schema.ts";
import { Reader, WireError, Writer } from "../../../protocol/src/kafka/wire.ts";
import type { CoordinatorRecord, StoredRecord } from "../coordinator/records.ts";
import type { ConsumerGroupRecord } from "./consumer/records.ts";
import { decodeConsumerGroupRecord } from "./consumer/records.ts";
import type { StoredOffset } from "./offsets/offset-store.ts";

const LEGACY_OFFSET = 0;
const OFFSET = 1;
const GROUP_METADATA = 2;

/** Only version 1 has an expiration timestamp, so offsets with their own retention use that. */
const OFFSET_VALUE_VERSION = 4;
const EXPIRING_OFFSET_VALUE_VERSION = 1;
const GROUP_METADATA_VALUE_VERSION = 3;

const KEY_BYTES = 96;
const OFFSET_VALUE_BYTES = 64;

// ------------------------------------------------------------ writing

export function offsetRecord(
  group: string,
  topic: string,
  partition: number,
  stored: StoredOffset,
): CoordinatorRecord {
  const expires = stored.expireTimestampMs >= 0;
  const version = expires ? EXPIRING_OFFSET_VALUE_VERSION : OFFSET_VALUE_VERSION;
  const writer = new Writer(OFFSET_VALUE_BYTES + stored.metadata.length);
  writer.int16(version);
  OffsetCommitValue.at(version).encode(writer, {
    offset: stored.offset,
    leaderEpoch: stored.leaderEpoch,
    metadata: stored.metadata,
    commitTimestamp: stored.commitTimestampMs,
    expireTimestamp: stored.expireTimestampMs,
    topicId: stored.topicId,
  });
  return { key: offsetKey(group, topic, partition), value: writer.finish() };
}

export function offsetTombstone(
  group: string,
  topic: string,
  partition: number,
): CoordinatorRecord {
  return { key: offsetKey(group, topic, partition), value: null };
}

function offsetKey(group: string, topic: string, partition: number): Uint8Array {
  const writer = new Writer(KEY_BYTES);
  writer.int16(OFFSET);
  OffsetCommitKey.at(0).encode(writer, { group, topic, partition });
  return writer.finish();
}

export function groupMetadataRecord(
  group: string,
  value: Draft<typeof GroupMetadataValue>,
): CoordinatorRecord {
  const writer = new Writer();
  writer.int16(GROUP_METADATA_VALUE_VERSION);
  GroupMetadataValue.at(GROUP_METADATA_VALUE_VERSION).encode(writer, value);
  return { key: groupMetadataKey(group), value: writer.finish() };
}

export function groupMetadataTombstone(group: string): CoordinatorRecord {
  return { key: groupMetadataKey(group), value: null };
}

function groupMetadataKey(group: string): Uint8Array {
  const writer = new Writer(KEY_BYTES);
  writer.int16(GROUP_METADATA);
  GroupMetadataKey.at(0).encode(writer, { group });
  return writer.finish();
}

// ------------------------------------------------------------ reading

export type ReadRecord =
  | {
      readonly kind: "offset";
      readonly topic: string;
      readonly partition: number;
      readonly stored: StoredOffset;
    }
  | { readonly kind: "groupMetadata"; readonly value: GroupMetadataValue }
  | { readonly kind: "consumerGroup"; readonly record: ConsumerGroupRecord }
  /** A record type that Gofka doesn't support. */
  | { readonly kind: "unknown"; readonly type: number };

export function readRecord(record: StoredRecord): Outcome<ReadRecord> {
  try {
    return success(decode(record));
  } catch (error) {
    if (error instanceof WireError) return failure("corrupt", error.message);
    throw error;
  }
}

function decode({ key, value, offset: recordOffset }: StoredRecord): ReadRecord {
  const keyReader = new Reader(key);
  const type = keyReader.int16();
  const valueReader = new Reader(value);
  const version = valueReader.int16();
  switch (type) {
    case LEGACY_OFFSET: {
      const { topic, partition } = LegacyOffsetCommitKey.at(0).decode(keyReader);
      const legacy = LegacyOffsetCommitValue.at(0).decode(valueReader);
      const defaults = { leaderEpoch: -1, expireTimestamp: -1, topicId: undefined };
      const stored = storedOffset({ ...defaults, ...legacy }, recordOffset);
      return { kind: "offset", topic, partition, stored };
    }
    case OFFSET: {
      const { topic, partition } = OffsetCommitKey.at(0).decode(keyReader);
      const decoded = OffsetCommitValue.at(known(version, 4)).decode(valueReader);
      return { kind: "offset", topic, partition, stored: storedOffset(decoded, recordOffset) };
    }
    case GROUP_METADATA: {
      const decoded = GroupMetadataValue.at(known(version, 4)).decode(valueReader);
      return { kind: "groupMetadata", value: decoded };
    }
    default: {
      const decoded = decodeConsumerGroupRecord({ key, value });
      if (decoded === undefined) return { kind: "unknown", type };
      return { kind: "consumerGroup", record: decoded.record };
    }
  }
}

function known(version: number, versionMax: number): number {
  if (version >= 0 && version <= versionMax) return version;
  throw new WireError(`unknown version ${version} of a group record in __consumer_offsets`, 0);
}

function storedOffset(
  value: Omit<OffsetCommitValue, "topicId"> & { readonly topicId: string | undefined },
  recordOffset: number,
): StoredOffset {
  return {
    offset: value.offset,
    leaderEpoch: value.leaderEpoch,
    metadata: value.metadata,
    commitTimestampMs: value.commitTimestamp,
    expireTimestampMs: value.expireTimestamp,
    topicId: value.topicId ?? ZERO_UUID,
    recordOffset,
  };
}
