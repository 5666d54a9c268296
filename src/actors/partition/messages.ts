// Messages of the partition actor. This is the only file in this folder that other actors may
// import. A partition's key is `<topic id>-<index>`.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { failure } from "../../../protocol/src/base/outcome.ts";
import { fnv1a32 } from "../../../protocol/src/base/hash.ts";
import type { ActorRef, Call, Cast, Spawnable } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { FrontDoorProtocol } from "../front-door/messages.ts";
import type { LogPosition, ReplicatorProtocol } from "../replication/messages.ts";
import type { TransactionMarker } from "../transaction-link/messages.ts";
import { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import type { Lease } from "../../base/lease.ts";
import { noBytes } from "../../base/lease.ts";
import type { CompactionLimits, CompactionReport } from "../../storage/log.ts";

export const partitionKind = "partition";

export function partitionRef(topicId: string, index: number): ActorRef<PartitionProtocol> {
  return refTo(partitionKind, `${topicId}-${index}`);
}

/**
 * Returns the partition's worker. Consecutive partitions of a topic land on consecutive workers.
 */
export function placePartition(key: string, workerCount: number): number {
  const dash = key.lastIndexOf("-");
  return (fnv1a32(key.slice(0, dash)) + Number(key.slice(dash + 1))) % workerCount;
}

/** The role of this node's replica in the committed metadata. */
export type Role = LeaderRole | FollowerRole;

export type LeaderRole = {
  readonly leads: true;
  readonly leaderEpoch: number;
  /** Increases with every change to the partition's registration. */
  readonly partitionEpoch: number;
  /** Node ids, including this node's. */
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** `min.insync.replicas`, capped at the number of replicas. */
  readonly minInSync: number;
};

export type FollowerRole = {
  readonly leads: false;
  readonly leaderEpoch: number;
  /** -1 if the partition has no leader. */
  readonly leaderId: number;
  readonly isInSync: boolean;
};

export type PartitionSettings = {
  readonly nodeId: number;
  readonly topicId: string;
  readonly topicName: string;
  readonly index: number;
  /** The data directory. The log is in its subdirectory `<topic>-<index>`. */
  readonly logDirectory: string;
  /** The reason not to open the log, or null to open it. */
  readonly offline: string | null;
  readonly role: Role;
  /** True if other nodes have replicas. */
  readonly hasCopies: boolean;
  /** Offset of the metadata image that assigned the partition to this node. */
  readonly imageOffset: number;
  readonly config: TopicSettings;
  /** True if the node's last shutdown was clean. */
  readonly cleanStart: boolean;
  /** This field and the next three come from the checkpoint files, and may be stale. */
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly firstDirtyOffset: number;
  /** A follower that lags for longer is removed from the in-sync set. */
  readonly replicaLagTimeMaxMs: number;
  /** Monotonic time of the worker's first retention check, and the interval between checks. */
  readonly retentionChecks: { readonly firstMs: number; readonly intervalMs: number };
  readonly producerIdExpirationCheckIntervalMs: number;
  /** A transaction that stays open for longer may be abandoned. */
  readonly transactionMaxTimeoutMs: number;
  /** Interval between writes of the checkpoint files. */
  readonly checkpointIntervalMs: number;
  /** The partition registers itself here. */
  readonly gauge: PartitionGauge;
};

export const spawnablePartition: Spawnable<PartitionSettings> = { kind: partitionKind };

/** A partition's entries in the checkpoint files of its data directory. */
export type PartitionCheckpoint = {
  /** Everything below this offset is on disk. */
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** Everything below this offset has been compacted. */
  readonly firstDirtyOffset: number;
};

/** A rejected record: its index in the batch, and the reason (KIP-467). */
export type RecordError = { readonly batchIndex: number; readonly message: string | null };

/** Time that a batch spent in each stage, in milliseconds. */
export type ProduceTimes = {
  readonly queueMs: number;
  readonly appendMs: number;
  /** From the write until the leader had stored it. */
  readonly syncMs: number;
  /** From then until all in-sync replicas had stored it. */
  readonly replicationMs: number;
};

export type ProduceReply = {
  readonly errorCode: ErrorCode;
  readonly baseOffset: number;
  /** -1 for topics with CreateTime. */
  readonly logAppendTimeMs: Timestamp;
  readonly logStartOffset: number;
  readonly recordErrors: readonly RecordError[];
  readonly errorMessage: string | null;
  /** Only set for a traced batch. */
  readonly times?: ProduceTimes;
};

export type FetchArgs = {
  readonly fetchOffset: number;
  readonly maxBytes: number;
  /** Return the first batch whole, even if it's larger than `maxBytes` (KIP-74). */
  readonly wholeFirstBatch: boolean;
  /** -1 skips the check. */
  readonly currentLeaderEpoch: number;
  /** -1 if unknown. */
  readonly lastFetchedEpoch: number;
  readonly readCommitted: boolean;
};

export type AbortedTransaction = { readonly producerId: number; readonly firstOffset: number };

export type FetchReply = {
  readonly errorCode: ErrorCode;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** Whole batches. Empty if there's nothing to read. */
  readonly records: Lease;
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | null;
  /** null for `read_uncommitted`. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null;
};

export type ProducerDescription = {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestampMs: Timestamp;
  readonly coordinatorEpoch: number;
  readonly currentTransactionStartOffset: number;
};

export type ReplicaFetchReply = {
  readonly errorCode: ErrorCode;
  /**
   * Whole batches, including those above the high watermark. The first one may exceed `maxBytes`.
   * Empty at the log end.
   */
  readonly records: Lease;
  /** Set if the follower's log has diverged. The follower must truncate it and fetch again. */
  readonly divergingEpoch: FetchReply["divergingEpoch"];
  /** These three offsets are also set with OFFSET_OUT_OF_RANGE. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
};

/**
 * The position of a follower's log. The reply is sent once everything before that position is
 * stored: written under `os` and `auto`, synced under `group` and `each`. An error reply has the
 * position too, or -1 if the replica can't follow.
 */
export type FollowerReply = LogPosition & {
  readonly errorCode: ErrorCode;
  readonly logStartOffset: number;
};

/** The transaction that a batch belongs to. */
export type TransactionOfBatch = {
  readonly transactionalId: string;
  /** True if the batch adds the partition to the transaction implicitly (KIP-890). */
  readonly adds: boolean;
};

/** A partition's metrics. All zero if the log isn't open. */
export type PartitionReading = {
  readonly isOpen: boolean;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly sizeBytes: number;
  readonly segments: number;
  readonly producerIds: number;
  /** Lag of the slowest follower, in offsets. 0 unless this replica is the leader. */
  readonly followerLag: number;
  readonly hasLateTransaction: boolean;
  readonly isUncleanable: boolean;
};

/**
 * Lets the worker's broker read a partition's metrics directly, between turns. Sending a message to
 * each of 10,000 partitions would be far slower.
 */
export type PartitionGauge = {
  /** Undefined until the actor has been created. */
  partition:
    | {
        reading(): PartitionReading;
        /**
         * Returns a number that changes whenever the disk makes progress, or undefined if nothing
         * is waiting for the disk.
         */
        diskProgress(): number | undefined;
      }
    | undefined;
};

export type PartitionProtocol = {
  /**
   * Validates one v2 batch, stamps it in place and appends it.
   * `acks` is 0, 1 or -1, as in Kafka. `transaction` is only set for transactional batches.
   */
  produce: Call<
    {
      batch: Lease;
      acks: number;
      produceVersion: number;
      isTraced?: true;
      transaction?: TransactionOfBatch;
    },
    ProduceReply
  >;
  /** Appends the marker, and replies once all in-sync replicas have it. */
  endTransaction: Call<TransactionMarker, { errorCode: ErrorCode }>;
  fetch: Call<FetchArgs, FetchReply>;
  /** `timestamp` may be one of Kafka's special values (-1 latest, -2 earliest, -3 ... -6). */
  listOffset: Call<
    { timestamp: Timestamp; readCommitted: boolean; currentLeaderEpoch: number; version: number },
    { errorCode: ErrorCode; timestamp: Timestamp; offset: number; leaderEpoch: number }
  >;
  offsetForLeaderEpoch: Call<
    { leaderEpoch: number; currentLeaderEpoch: number },
    { errorCode: ErrorCode; leaderEpoch: number; endOffset: number }
  >;
  /** An offset of -1 deletes everything below the high watermark. */
  deleteRecords: Call<{ offset: number }, { errorCode: ErrorCode; lowWatermark: number }>;
  describeProducers: Call<
    Record<string, never>,
    { errorCode: ErrorCode; producers: readonly ProducerDescription[] }
  >;
  describeLog: Call<
    Record<string, never>,
    { errorCode: ErrorCode; logDirectory: string; sizeBytes: number; offsetLag: number }
  >;

  /**
   * Sends `partitionReadable` to `watcher` each time the high watermark advances, and when the
   * partition can no longer serve it. Sends one at once if the high watermark is already past
   * `afterOffset`. One watch covers all parked fetches of a front door.
   */
  watch: Cast<{
    watcher: ActorRef<FrontDoorProtocol>;
    readCommitted: boolean;
    afterOffset: number;
  }>;
  unwatch: Cast<{ watcher: ActorRef<FrontDoorProtocol>; readCommitted: boolean }>;

  // From the worker's replicator to a follower.

  /**
   * Validates the leader's batches and appends them unchanged. `from` must be the log end offset.
   * Calls may be pipelined, and are answered in order. A call without batches only moves the high
   * watermark and the log start.
   */
  replicate: Call<
    {
      leaderEpoch: number;
      from: number;
      batches: Lease;
      highWatermark: number;
      logStartOffset: number;
    },
    FollowerReply
  >;
  /**
   * Truncates a diverged log by leader epoch. If `startAt` is set, the leader's log starts past the
   * end of this one, which is emptied and restarts there. `at` is the position that the leader saw:
   * if the log has changed since, nothing is truncated.
   */
  truncate: Call<
    {
      leaderEpoch: number;
      at: LogPosition;
      divergingEpoch: FetchReply["divergingEpoch"];
      startAt: number | null;
    },
    FollowerReply
  >;
  /** Reports the leader's new high watermark and log start offset. */
  leaderAt: Cast<{ leaderEpoch: number; highWatermark: number; logStartOffset: number }>;

  // From this node's replicators to a leader.

  /** Reads up to the log end, without waiting for new records. Doesn't acknowledge anything. */
  replicaFetch: Call<
    {
      brokerId: number;
      leaderEpoch: number;
      offset: number;
      /** Leader epoch of the last batch before `offset`, or -1 if there's no such batch. */
      lastEpoch: number;
      maxBytes: number;
    },
    ReplicaFetchReply
  >;
  /** Reports that the follower has stored everything before `endOffset`. */
  replicaAt: Cast<{
    brokerId: number;
    brokerEpoch: number;
    leaderEpoch: number;
    endOffset: number;
    logStartOffset: number;
  }>;
  /**
   * Sends `logGrown` to `watcher` at once, and again whenever the log end, log start or high
   * watermark moves.
   */
  watchLog: Cast<{ watcher: ActorRef<ReplicatorProtocol>; leaderEpoch: number }>;
  unwatchLog: Cast<{ watcher: ActorRef<ReplicatorProtocol> }>;

  /** The partition's data directory has failed. */
  takeOffline: Cast<{ detail: string }>;
  /** The partition's data directory has started or stopped hanging. */
  diskHangs: Cast<{ hangs: boolean }>;
  configure: Cast<{ config: TopicSettings; role: Role }>;
  /** Replies once the log is open and recovered, or has failed to open. */
  opened: Call<Record<string, never>, Outcome<{ logEndOffset: number }>>;
  /**
   * Syncs the log, writes its snapshots and indexes, and rejects all later requests. If `clean` is
   * true, the next start can skip recovery.
   */
  close: Call<Record<string, never>, PartitionCheckpoint & { clean: boolean }>;
  /** Rejects all requests and deletes the directory, after renaming it to `.…-delete`. */
  remove: Call<Record<string, never>, Outcome<null>>;
  checkpoint: Call<Record<string, never>, PartitionCheckpoint>;

  /** Returns metrics at once, without waiting for the write queue. */
  read: Call<Record<string, never>, PartitionReading>;

  /** Returns the dirty ratio, and whether the topic's config makes a compaction due. */
  cleanable: Call<Record<string, never>, { isDue: boolean; dirtyRatio: number }>;
  /**
   * Runs one compaction pass and replies when it ends. Don't retry a failure right away. After a
   * permanent error, the log is no longer reported as cleanable.
   */
  compact: Call<CompactionLimits, Outcome<CompactionReport>>;
};

const noPosition = { endOffset: -1, lastEpoch: -1, logStartOffset: -1 };

/**
 * Builds the error reply for each call. The other fields have the values that Kafka returns with an
 * error.
 */
export const errorReplies = {
  produce: (errorCode, errorMessage: string | null = null): ProduceReply => ({
    errorCode,
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: [],
    errorMessage,
  }),
  endTransaction: (errorCode) => ({ errorCode }),
  fetch: (errorCode): FetchReply => ({
    errorCode,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    records: noBytes,
    divergingEpoch: null,
    abortedTransactions: null,
  }),
  listOffset: (errorCode) => ({ errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 }),
  offsetForLeaderEpoch: (errorCode) => ({ errorCode, leaderEpoch: -1, endOffset: -1 }),
  deleteRecords: (errorCode) => ({ errorCode, lowWatermark: -1 }),
  describeProducers: (errorCode) => ({ errorCode, producers: [] }),
  describeLog: (errorCode) => ({ errorCode, logDirectory: "", sizeBytes: 0, offsetLag: 0 }),
  replicate: (errorCode) => ({ errorCode, ...noPosition }),
  replicaFetch: (errorCode) => ({
    errorCode,
    records: noBytes,
    divergingEpoch: null,
    highWatermark: -1,
    logStartOffset: -1,
    logEndOffset: -1,
  }),
  opened: (errorCode) =>
    errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      ? failure("stopped", "the partition is removed")
      : failure("EIO", "the log could not be opened"),
} satisfies {
  [K in keyof PartitionProtocol]?: (errorCode: ErrorCode) => PartitionProtocol[K]["reply"];
};
