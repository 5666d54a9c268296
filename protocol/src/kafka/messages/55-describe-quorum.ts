// DescribeQuorum (key 55): lists the Raft log's voters and observers, with their progress
// (KIP-595).
//
// v1 last fetch times (KIP-836); v2 nodes, directories, error messages (KIP-853). One tagged field
// is specific to Gofka. Its tag is far above Kafka's, and other clients ignore it.

import type { Infer } from "../schema.ts";
import { arrayOf, int16, int32, int64, message, string, uint16, uuid } from "../schema.ts";

const OWN_TAG = 10_000;

export const DescribeQuorumRequest = message(
  { name: "DescribeQuorumRequest", apiKey: 55, versions: [0, 2], flexibleFrom: 0 },
  {
    topics: arrayOf({
      topicName: string,
      partitions: arrayOf({
        partitionIndex: int32,
      }),
    }),
  },
);
export type DescribeQuorumRequest = Infer<typeof DescribeQuorumRequest>;

const replicaState = {
  replicaId: int32,
  replicaDirectoryId: uuid.from(2),
  logEndOffset: int64,
  lastFetchTimestamp: int64.from(1).orElse(-1).ignorable(),
  /** Time when the replica was last caught up with the leader, or -1 if unknown. */
  lastCaughtUpTimestamp: int64.from(1).orElse(-1).ignorable(),
};

export const DescribeQuorumResponse = message(
  { name: "DescribeQuorumResponse", apiKey: 55, versions: [0, 2], flexibleFrom: 0 },
  {
    errorCode: int16,
    errorMessage: string.from(2).nullable().ignorable(),
    topics: arrayOf({
      topicName: string,
      partitions: arrayOf({
        partitionIndex: int32,
        errorCode: int16,
        errorMessage: string.from(2).nullable().ignorable(),
        leaderId: int32,
        leaderEpoch: int32,
        highWatermark: int64,
        currentVoters: arrayOf(replicaState),
        observers: arrayOf(replicaState),
        /** Time of the leader's election. -1 from Kafka, which doesn't report it. */
        leaderSinceTimestamp: int64.tagged(OWN_TAG).orElse(-1).ignorable(),
      }),
    }),
    nodes: arrayOf({
      nodeId: int32,
      listeners: arrayOf({
        name: string,
        host: string,
        port: uint16,
      }),
    }).from(2),
  },
);
export type DescribeQuorumResponse = Infer<typeof DescribeQuorumResponse>;
