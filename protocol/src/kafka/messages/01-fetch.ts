// Fetch (key 1): reads record batches, for both consumers and followers.
//
// v4 isolation level, last stable offset, aborted transactions; v5 logStartOffset; v7 sessions
// (KIP-227); v9 currentLeaderEpoch (KIP-320); v10 zstd; v11 racks and preferred replicas (KIP-392);
// v12 flexible, diverging epochs instead of OffsetForLeaderEpoch; v13 topic ids (KIP-516); v14
// OFFSET_MOVED_TO_TIERED_STORAGE; v15 replicaState (KIP-903); v16 current leader (KIP-951); v17
// replica directories (KIP-853); v18 the fetcher's high watermark (KIP-1166).

import type { Infer } from "../schema.ts";
import {
  arrayOf,
  exactInt64,
  int16,
  int32,
  int64,
  int8,
  message,
  records,
  string,
  struct,
  uuid,
} from "../schema.ts";
import { leaderIdAndEpoch, nodeEndpoint } from "./shared.ts";

export const FetchRequest = message(
  { name: "FetchRequest", apiKey: 1, versions: [4, 18], flexibleFrom: 12 },
  {
    clusterId: string.from(12).nullable().tagged(0).orElse(null).ignorable(),
    /** -1: a consumer. */
    replicaId: int32.upTo(14).orElse(-1),
    replicaState: struct({
      replicaId: int32.orElse(-1),
      replicaEpoch: int64.orElse(-1),
    })
      .from(15)
      .tagged(1),
    maxWaitMs: int32,
    minBytes: int32,
    /** A soft limit: the first batch is returned regardless of its size (KIP-74). */
    maxBytes: int32.orElse(0x7fff_ffff).ignorable(),
    /** 0: read uncommitted; 1: read committed. */
    isolationLevel: int8.orElse(0).ignorable(),
    sessionId: int32.from(7).orElse(0).ignorable(),
    /** -1 means no session. 0 creates one, replacing the session with the given id. */
    sessionEpoch: int32.from(7).orElse(-1).ignorable(),
    topics: arrayOf({
      topic: string.upTo(12).ignorable(),
      topicId: uuid.from(13).ignorable(),
      partitions: arrayOf({
        partition: int32,
        /** -1: do not check. */
        currentLeaderEpoch: int32.from(9).orElse(-1).ignorable(),
        fetchOffset: int64,
        /** Epoch of the last fetched record. -1 skips the divergence check. */
        lastFetchedEpoch: int32.from(12).orElse(-1),
        /** The follower's log start offset, or -1 from consumers. */
        logStartOffset: int64.from(5).orElse(-1).ignorable(),
        partitionMaxBytes: int32,
        replicaDirectoryId: uuid.from(17).tagged(0).ignorable(),
        /** The follower's high watermark. The default means that it doesn't report one. */
        highWatermark: exactInt64.from(18).tagged(1).orElse(0x7fff_ffff_ffff_ffffn).ignorable(),
      }),
    }),
    /** Partitions to remove from the session. */
    forgottenTopicsData: arrayOf({
      topic: string.upTo(12).ignorable(),
      topicId: uuid.from(13).ignorable(),
      partitions: arrayOf(int32),
    }).from(7),
    rackId: string.from(11).orElse("").ignorable(),
  },
);
export type FetchRequest = Infer<typeof FetchRequest>;

export const FetchResponse = message(
  { name: "FetchResponse", apiKey: 1, versions: [4, 18], flexibleFrom: 12 },
  {
    throttleTimeMs: int32.ignorable(),
    errorCode: int16.from(7).ignorable(),
    /** 0 if no session was created. */
    sessionId: int32.from(7).orElse(0),
    responses: arrayOf({
      topic: string.upTo(12).ignorable(),
      topicId: uuid.from(13).ignorable(),
      partitions: arrayOf({
        partitionIndex: int32,
        errorCode: int16,
        highWatermark: int64,
        lastStableOffset: int64.orElse(-1).ignorable(),
        logStartOffset: int64.from(5).orElse(-1).ignorable(),
        /** The point where the fetcher's log diverges. If it's set, the fetcher must truncate. */
        divergingEpoch: struct({
          epoch: int32.orElse(-1),
          endOffset: int64.orElse(-1),
        })
          .from(12)
          .tagged(0),
        currentLeader: struct(leaderIdAndEpoch).from(12).tagged(1),
        /** Raft logs only: the snapshot to fetch instead. */
        snapshotId: struct({
          endOffset: int64.orElse(-1),
          epoch: int32.orElse(-1),
        })
          .from(12)
          .tagged(2),
        /** null for read uncommitted. */
        abortedTransactions: arrayOf({
          producerId: int64,
          firstOffset: int64,
        })
          .nullable()
          .ignorable(),
        /** Replica to fetch from next, or -1 to stay with this broker. */
        preferredReadReplica: int32.from(11).orElse(-1),
        /** Record batches. The last one may be incomplete. */
        records: records.nullable(),
      }),
    }),
    nodeEndpoints: arrayOf(nodeEndpoint).from(16).tagged(0),
  },
);
export type FetchResponse = Infer<typeof FetchResponse>;
