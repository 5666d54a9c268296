// The consumer protocol that clients embed in classic group requests: subscriptions and
// assignments. The coordinator parses it to learn the subscribed topics, and writes it for classic
// members of a consumer group. The read functions return undefined for malformed bytes.

import { ConsumerProtocolAssignment } from "../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-assignment.ts";
import type { ConsumerProtocolSubscription } from "../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import {
  CONSUMER_PROTOCOL_VERSION_MAX,
  decodeAssignment,
  decodeSubscribedTopics,
  decodeSubscription,
} from "../../../protocol/src/kafka/records/consumer-protocol/reading.ts";
import { Reader, WireError, Writer } from "../../../protocol/src/kafka/wire.ts";
import type { TopicCatalog } from "./messages.ts";

type NamedPartitions = { readonly topic: string; readonly partitions: readonly number[] };

export function readSubscription(metadata: Uint8Array): ConsumerProtocolSubscription | undefined {
  return read(decodeSubscription, metadata);
}

export function readSubscribedTopics(metadata: Uint8Array): readonly string[] | undefined {
  return read(decodeSubscribedTopics, metadata);
}

/** Zero bytes decode to an empty assignment. */
export function readAssignment(bytes: Uint8Array): readonly NamedPartitions[] | undefined {
  return read(decodeAssignment, bytes);
}

/** Encodes with the version of the member's subscription, or version 0 if that can't be read. */
export function writeAssignment(
  metadata: Uint8Array,
  assignedPartitions: readonly NamedPartitions[],
): Uint8Array {
  const subscribed = metadata.byteLength < 2 ? 0 : new Reader(metadata).int16();
  const version = Math.max(0, Math.min(subscribed, CONSUMER_PROTOCOL_VERSION_MAX));
  const writer = new Writer();
  writer.int16(version);
  ConsumerProtocolAssignment.at(version).encode(writer, { assignedPartitions });
  return writer.finish();
}

function read<T>(decode: (bytes: Uint8Array) => T, bytes: Uint8Array): T | undefined {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

// Replaces topic IDs with names, as the classic protocol requires. Skips deleted topics.

export function withTopicNames(
  assignment: Iterable<readonly [topicId: string, partitions: Iterable<number>]>,
  topics: TopicCatalog,
): NamedPartitions[] {
  return [...assignment].flatMap(([topicId, partitions]) => {
    const topic = topics.byId(topicId)?.name;
    return topic === undefined
      ? []
      : [{ topic, partitions: [...partitions].sort((a, b) => a - b) }];
  });
}
