// What a partition actor hears: the public face of actors/partition. The key of a partition is
// `<topic id>-<index>`, its place follows from it: worker = (hash(topic id) + index) mod workers.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import { fnv1a32 } from "../../../protocol/src/base/hash.ts";
import type { ActorRef, Call, Cast, Spawnable } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { FrontDoorProtocol } from "../front-door/messages.ts";
import type { LogPosition, ReplicatorProtocol } from "../replication/messages.ts";
import type { TransactionMarker } from "../transaction-link/messages.ts";
import type { ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import type { TopicSettings } from "../../config/topic-config.ts";
import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import type { CompactionLimits, CompactionReport } from "../../storage/log.ts";

export const partitionKind = "partition";

export function partitionRef(topicId: string, index: number): ActorRef<PartitionProtocol> {
  return refTo(partitionKind, `${topicId}-${index}`);
}

/** worker = (hash(topic id) + partition) mod workers, so a topic's partitions spread evenly. */
export function placePartition(key: string, workerCount: number): number {
  const dash = key.lastIndexOf("-");
  return (fnv1a32(key.slice(0, dash)) + Number(key.slice(dash + 1))) % workerCount;
}

/** What the committed metadata makes of this node's replica. */
export type Role = LeaderRole | FollowerRole;

export type LeaderRole = {
  readonly leads: true;
  readonly leaderEpoch: number;
  /** Goes up with every change of the partition: the later one is right. */
  readonly partitionEpoch: number;
  /** Node ids, this node's among them. */
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  /** `min.insync.replicas`, at most as many as there are replicas. */
  readonly minInSync: number;
};

export type FollowerRole = {
  readonly leads: false;
  readonly leaderEpoch: number;
  /** -1: nobody leads. */
  readonly leaderId: number;
  readonly isInSync: boolean;
};

export type PartitionSettings = {
  readonly nodeId: number;
  readonly topicId: string;
  readonly topicName: string;
  readonly index: number;
  /** The data directory (log dir); the partition's own is `<it>/<topic>-<index>`. */
  readonly logDirectory: string;
  /** Why it is not opened; null: it is. */
  readonly offline: string | null;
  readonly role: Role;
  /** Other nodes have replicas of it. */
  readonly hasCopies: boolean;
  /** The image that says that it lives here. */
  readonly imageOffset: number;
  readonly config: TopicSettings;
  /** Whether the node stopped in good order before this start. */
  readonly cleanStart: boolean;
  /** As the checkpoints of the log directory tell (hints). */
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly firstDirtyOffset: number;
  /** A follower that has lagged behind for longer leaves the in-sync set. */
  readonly replicaLagTimeMaxMs: number;
  /** When the worker first checks retention (monotonic time), and how often after that. */
  readonly retentionChecks: { readonly firstMs: number; readonly intervalMs: number };
  readonly producerIdExpirationCheckIntervalMs: number;
  /** No transaction is open for longer, or nobody will end it. */
  readonly transactionMaxTimeoutMs: number;
  /** How often the log directory's checkpoints are written. */
  readonly checkpointIntervalMs: number;
  /** The partition puts itself there. */
  readonly gauge: PartitionGauge;
};

/** For the broker, which creates the partitions of its worker. */
export const spawnablePartition: Spawnable<PartitionSettings> = { kind: partitionKind };

/** What the checkpoints of the log directory say of a partition. */
export type PartitionCheckpoint = {
  /** Everything below is surely on disk. */
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  /** Compaction has looked at everything below. */
  readonly firstDirtyOffset: number;
};

/** One record that was refused: its index in the batch and why (KIP-467). */
export type RecordError = { readonly batchIndex: number; readonly message: string | null };

/** Where its time went, in milliseconds. */
export type ProduceTimes = {
  readonly queueMs: number;
  readonly appendMs: number;
  /** Until it counted here. */
  readonly syncMs: number;
  /** Until it counted everywhere. */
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
  /** Of a batch that is traced. */
  readonly times?: ProduceTimes;
  /** A follower that has fallen behind may still be sent the batch from the request's buffer. */
  readonly isBeingSent?: true;
};

export type FetchArgs = {
  readonly fetchOffset: number;
  readonly maxBytes: number;
  /** The first batch is returned whole even if it is larger than `maxBytes` (KIP-74). */
  readonly wholeFirstBatch: boolean;
  /** -1: not checked. */
  readonly currentLeaderEpoch: number;
  /** -1: not known. */
  readonly lastFetchedEpoch: number;
  readonly readCommitted: boolean;
};

export type AbortedTransaction = { readonly producerId: number; readonly firstOffset: number };

export type FetchReply = {
  readonly errorCode: ErrorCode;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** Whole batches in a buffer of their own; empty when there is nothing to read. */
  readonly records: Uint8Array;
  /** They come from another worker's disk, and their buffer has moved along. */
  readonly hasMoved?: true;
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number } | null;
  /** null for read_uncommitted. */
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

/** What the leader's log has from an offset on, for a follower. */
export type ReplicaFetchReply = {
  readonly errorCode: ErrorCode;
  /** Whole batches, also above the high watermark; the first whatever its size. Empty: there is no more. */
  readonly records: Uint8Array;
  /** As in `FetchReply`. */
  readonly hasMoved?: true;
  /** The follower's log has parted from this one: it has to cut its own there, and to ask again. */
  readonly divergingEpoch: FetchReply["divergingEpoch"];
  /** The next three are told with OFFSET_OUT_OF_RANGE, too. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
};

/**
 * Where a follower's log stands when everything in it counts by the topic's flush policy: written under `os`
 * and `auto`, synced under `group` and `each`. Also told beside an error.
 */
export type FollowerReply = LogPosition & {
  readonly errorCode: ErrorCode;
  readonly logStartOffset: number;
};

/** Whose transaction a batch is to be part of. */
export type TransactionOfBatch = {
  readonly transactionalId: string;
  /** The partition becomes part of the transaction by this batch, if it is not yet (KIP-890). */
  readonly adds: boolean;
};

/** Of one whose log is not open all is 0. */
export type PartitionReading = {
  readonly isOpen: boolean;
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly sizeBytes: number;
  readonly segments: number;
  readonly producerIds: number;
  /** Records that the follower lacks which is furthest behind; told by a leader. */
  readonly followerLag: number;
  readonly hasLateTransaction: boolean;
  readonly isUncleanable: boolean;
};

/**
 * Through it the broker of a worker reads the numbers of a partition at any time, between two turns. There may be ten
 * thousand, and a message to each would take so much longer.
 */
export type PartitionGauge = {
  /** Undefined: the partition is not there yet. */
  partition:
    | {
        reading(): PartitionReading;
        /** A number that changes while the disk serves what the partition waits for. Undefined: it waits for nothing. */
        diskProgress(): number | undefined;
      }
    | undefined;
};

export type PartitionProtocol = {
  /** One v2 batch, checked, stamped in place and appended. The bytes are the partition's from now
   * on. `acks` 0 and 1 and -1 as in Kafka; the reply waits for what the flush policy promises.
   * `transaction`: with transactional batches only. */
  produce: Call<
    {
      batch: Uint8Array;
      acks: number;
      produceVersion: number;
      isTraced?: true;
      transaction?: TransactionOfBatch;
    },
    ProduceReply
  >;
  /** Writes the marker. Answered when all that are in sync have it. */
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
  /** -1: up to the high watermark. */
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
   * A standing watch for all parked fetches of a front door: `watcher` hears `partitionReadable` once
   * each time the high watermark passes what it was told last, or when the partition can no longer serve
   * it. It is heard at once when the high watermark is already past `afterOffset`.
   */
  watch: Cast<{
    watcher: ActorRef<FrontDoorProtocol>;
    readCommitted: boolean;
    afterOffset: number;
  }>;
  unwatch: Cast<{ watcher: ActorRef<FrontDoorProtocol>; readCommitted: boolean }>;

  // To a follower, from the replicator of its worker.

  /**
   * Batches as the leader has them, from `from` on, which must be where this log ends; checked and appended,
   * never encoded anew. Several may be under way; they are answered in order. Without batches it moves the
   * high watermark and the log start and answers when it has.
   */
  replicate: Call<
    {
      leaderEpoch: number;
      from: number;
      batches: Uint8Array;
      highWatermark: number;
      logStartOffset: number;
    },
    FollowerReply
  >;
  /**
   * The leader's log has parted from ours: it is cut by epoch, never by high watermark. `startAt`: the
   * leader's log begins behind our end, and ours is to begin there, empty. `at`: where our log stood when the
   * leader said so. One that has changed since has nothing to cut.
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
  /** The leader's high watermark and log start have moved. */
  leaderAt: Cast<{ leaderEpoch: number; highWatermark: number; logStartOffset: number }>;

  // To a leader, from the replicators of its node.

  /** Up to the log's end, at once. Says nothing of what the follower has. */
  replicaFetch: Call<
    {
      brokerId: number;
      leaderEpoch: number;
      offset: number;
      /** Of the last batch before `offset`; -1: there is none. */
      lastEpoch: number;
      maxBytes: number;
    },
    ReplicaFetchReply
  >;
  /** The follower has everything before `endOffset`, and it counts there (`FollowerReply`). */
  replicaAt: Cast<{
    brokerId: number;
    brokerEpoch: number;
    leaderEpoch: number;
    endOffset: number;
    logStartOffset: number;
  }>;
  /** `logGrown` is heard at once, and whenever the log's end or the high watermark has moved past what was told. */
  watchLog: Cast<{ watcher: ActorRef<ReplicatorProtocol>; leaderEpoch: number }>;
  unwatchLog: Cast<{ watcher: ActorRef<ReplicatorProtocol> }>;

  /** The data directory it lies in has failed. */
  takeOffline: Cast<{ detail: string }>;
  /** Its data directory has begun or ceased to hang. */
  diskHangs: Cast<{ hangs: boolean }>;
  configure: Cast<{ config: TopicSettings; role: Role }>;
  /** Answered when the log is open and recovered (or has failed). */
  opened: Call<Record<string, never>, Outcome<{ logEndOffset: number }>>;
  /** Syncs everything, writes snapshots and indexes, refuses all that comes after. `clean`: the
   * next start may trust all that is there. */
  close: Call<Record<string, never>, PartitionCheckpoint & { clean: boolean }>;
  /** Refuses everything, removes the directory (renamed to `.…-delete` first). */
  remove: Call<Record<string, never>, Outcome<null>>;
  checkpoint: Call<Record<string, never>, PartitionCheckpoint>;

  /** For metrics. Answered at once, whatever it is doing. */
  read: Call<Record<string, never>, PartitionReading>;

  /** How much there is for compaction to do, and whether it is to be done by the topic's settings. */
  cleanable: Call<Record<string, never>, { isDue: boolean; dirtyRatio: number }>;
  /**
   * One pass of compaction, answered when it has ended. A fault is no reason to ask again at once;
   * what cannot be mended makes the log count as not cleanable from then on.
   */
  compact: Call<CompactionLimits, Outcome<CompactionReport>>;
};
