// ConsumerGroupHeartbeat (key 68): handles joining, reconciling and leaving in the consumer
// protocol (KIP-848).
//
// v1 subscription by regular expression; clients generate their own member id (KIP-1082).

import type { Infer } from "../schema.ts";
import { arrayOf, int16, int32, message, string, struct, uuid } from "../schema.ts";

export const ConsumerGroupHeartbeatRequest = message(
  { name: "ConsumerGroupHeartbeatRequest", apiKey: 68, versions: [0, 1], flexibleFrom: 0 },
  {
    groupId: string,
    memberId: string,
    /** 0 joins, -1 leaves, and -2 leaves temporarily as a static member. */
    memberEpoch: int32,
    instanceId: string.nullable().orElse(null),
    rackId: string.nullable().orElse(null),
    rebalanceTimeoutMs: int32.orElse(-1),
    subscribedTopicNames: arrayOf(string).nullable().orElse(null),
    subscribedTopicRegex: string.from(1).nullable().orElse(null),
    serverAssignor: string.nullable().orElse(null),
    /** Partitions that the member owns, or null if unchanged. */
    topicPartitions: arrayOf({
      topicId: uuid,
      partitions: arrayOf(int32),
    })
      .nullable()
      .orElse(null),
  },
);
export type ConsumerGroupHeartbeatRequest = Infer<typeof ConsumerGroupHeartbeatRequest>;

const topicPartitions = {
  topicId: uuid,
  partitions: arrayOf(int32),
};

export const ConsumerGroupHeartbeatResponse = message(
  { name: "ConsumerGroupHeartbeatResponse", apiKey: 68, versions: [0, 1], flexibleFrom: 0 },
  {
    throttleTimeMs: int32,
    errorCode: int16,
    errorMessage: string.nullable().orElse(null),
    memberId: string.nullable().orElse(null),
    memberEpoch: int32,
    heartbeatIntervalMs: int32,
    /** Null if unchanged. */
    assignment: struct({
      topicPartitions: arrayOf(topicPartitions),
    })
      .nullable()
      .orElse(null),
  },
);
export type ConsumerGroupHeartbeatResponse = Infer<typeof ConsumerGroupHeartbeatResponse>;
