// The clients' own format inside the classic protocol, of groups of the type `consumer`: what a member
// subscribes to, and what its leader assigns to it. A broker looks into it to know the topics, and
// writes it for members that speak the classic protocol in a consumer group.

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

/** Undefined: not in that format. */
export function readSubscription(metadata: Uint8Array): ConsumerProtocolSubscription | undefined {
  return read(decodeSubscription, metadata);
}

/** Undefined: nobody can tell. */
export function readSubscribedTopics(metadata: Uint8Array): readonly string[] | undefined {
  return read(decodeSubscribedTopics, metadata);
}

/** An assignment of no bytes is one of nothing. */
export function readAssignment(bytes: Uint8Array): readonly NamedPartitions[] | undefined {
  return read(decodeAssignment, bytes);
}

/** In the version in which the member subscribes, or the first when that can't be read. */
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

// Partitions by the names of their topics, as the classic protocol tells them. Topics that are gone are
// left out.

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
