// Metadata (key 3): brokers, topics, partitions and their leaders.
//
// v0 requests all topics with an empty list, later versions with null; v1 racks, controller,
// internal topics; v2 cluster id; v4 allowAutoTopicCreation; v5 offline replicas; v7 leader epochs;
// v8 authorized operations; v9 flexible; v10 topic ids in responses; v11 drops the cluster's
// authorized operations; v12 topic ids in requests; v13 a top-level error.

import type { Infer } from "../schema.ts";
import { arrayOf, boolean, int16, int32, message, string, uuid } from "../schema.ts";

export const MetadataRequest = message(
  { name: "MetadataRequest", apiKey: 3, versions: [0, 13], flexibleFrom: 9 },
  {
    /** null: all topics. In v0, which has no null, an empty list means all. */
    topics: arrayOf({
      topicId: uuid.from(10).ignorable(),
      /** Null selects the topic by id (v12 and later). */
      name: string.nullable(10),
    }).nullable(1),
    /** Has an effect only if auto.create.topics.enable is on. */
    allowAutoTopicCreation: boolean.from(4).orElse(true),
    includeClusterAuthorizedOperations: boolean.from(8).upTo(10),
    includeTopicAuthorizedOperations: boolean.from(8),
  },
);
export type MetadataRequest = Infer<typeof MetadataRequest>;

export const MetadataResponse = message(
  { name: "MetadataResponse", apiKey: 3, versions: [0, 13], flexibleFrom: 9 },
  {
    throttleTimeMs: int32.from(3).ignorable(),
    brokers: arrayOf({
      nodeId: int32,
      host: string,
      port: int32,
      rack: string.from(1).nullable().orElse(null).ignorable(),
    }),
    clusterId: string.from(2).nullable().orElse(null).ignorable(),
    /** -1: not known. */
    controllerId: int32.from(1).orElse(-1).ignorable(),
    topics: arrayOf({
      errorCode: int16,
      /** Null if no topic has the requested id. */
      name: string.nullable(12),
      topicId: uuid.from(10).ignorable(),
      isInternal: boolean.from(1).orElse(false).ignorable(),
      partitions: arrayOf({
        errorCode: int16,
        partitionIndex: int32,
        /** -1 if there's no leader. */
        leaderId: int32,
        leaderEpoch: int32.from(7).orElse(-1).ignorable(),
        replicaNodes: arrayOf(int32),
        isrNodes: arrayOf(int32),
        offlineReplicas: arrayOf(int32).from(5).ignorable(),
      }),
      /** A bit set. The default means that it wasn't requested. */
      topicAuthorizedOperations: int32.from(8).orElse(-0x8000_0000),
    }),
    clusterAuthorizedOperations: int32.from(8).upTo(10).orElse(-0x8000_0000),
    errorCode: int16.from(13).ignorable(),
  },
);
export type MetadataResponse = Infer<typeof MetadataResponse>;
