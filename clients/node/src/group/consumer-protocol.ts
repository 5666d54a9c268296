// Encodes and decodes the subscriptions and assignments that classic group members exchange through
// the coordinator (Kafka's ConsumerProtocol). Each has a version prefix. For a newer version, only
// the known fields are read.

import type { Outcome } from "../../../../protocol/src/base/outcome.ts";
import { failure, success } from "../../../../protocol/src/base/outcome.ts";
import { ConsumerProtocolAssignment } from "../../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-assignment.ts";
import { ConsumerProtocolSubscription } from "../../../../protocol/src/kafka/records/consumer-protocol/consumer-protocol-subscription.ts";
import {
  CONSUMER_PROTOCOL_VERSION_MAX as VERSION_MAX,
  decodeWholeAssignment,
  decodeSubscription,
} from "../../../../protocol/src/kafka/records/consumer-protocol/reading.ts";
import { WireError, Writer } from "../../../../protocol/src/kafka/wire.ts";
import type { GroupMember, LastAssignment } from "./assignors/assignor.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { byTopic, flattened } from "./topic-partition.ts";

export const CONSUMER = "consumer";

export function subscriptionBytes(
  topics: readonly string[],
  owned: LastAssignment,
  userData: Uint8Array | null,
  rackId: string | null,
): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION_MAX);
  ConsumerProtocolSubscription.at(VERSION_MAX).encode(writer, {
    topics,
    userData,
    ownedPartitions: byTopic(owned.partitions),
    generationId: owned.generationId,
    rackId,
  });
  return writer.finish();
}

type MemberIds = { readonly memberId: string; readonly groupInstanceId: string | null };

export function readSubscription(member: MemberIds, bytes: Uint8Array): Outcome<GroupMember> {
  return reading("subscription", () => {
    const decoded = decodeSubscription(bytes);
    return {
      memberId: member.memberId,
      instanceId: member.groupInstanceId,
      topics: decoded.topics,
      owned: flattened(decoded.ownedPartitions),
      generationId: decoded.generationId,
      userData: decoded.userData,
      rackId: decoded.rackId === "" ? null : decoded.rackId,
    };
  });
}

export function assignmentBytes(
  partitions: readonly TopicPartition[],
  userData: Uint8Array | null = null,
): Uint8Array {
  const writer = new Writer();
  writer.int16(VERSION_MAX);
  const assignedPartitions = byTopic(partitions);
  ConsumerProtocolAssignment.at(VERSION_MAX).encode(writer, { assignedPartitions, userData });
  return writer.finish();
}

/** A member that the leader omitted receives zero bytes, which decode as an empty assignment. */
export function readAssignment(bytes: Uint8Array): Outcome<{
  readonly partitions: readonly TopicPartition[];
  readonly userData: Uint8Array | null;
}> {
  return reading("assignment", () => {
    const { assignedPartitions, userData } = decodeWholeAssignment(bytes);
    return { partitions: flattened(assignedPartitions), userData };
  });
}

function reading<T>(what: string, read: () => T): Outcome<T> {
  try {
    return success(read());
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return failure("corrupt", `${what}: ${error.message}`);
  }
}
