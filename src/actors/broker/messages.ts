// Messages of the broker actor. Each worker has one. It applies metadata updates, manages the
// partitions and coordinators on its worker, and maintains the checkpoint files.

import type { Outcome } from "../../../protocol/src/base/outcome.ts";
import type { BrokerSettings } from "../../config/broker-config.ts";
import type { MetadataDelta, MetadataSnapshot } from "../../metadata/image.ts";
import type { ActorRef, Call, Cast } from "../../runtime/actor.ts";
import { refTo } from "../../runtime/actor.ts";
import type { LogDirectoryFacts } from "../log-directory/messages.ts";
import type { CleanerReading, PartitionsReading } from "../meter/messages.ts";
import type { PartitionCheckpoint } from "../partition/messages.ts";
import type { KnownBroker } from "../replication/messages.ts";
import type { PartitionOfTransaction } from "../transaction/messages.ts";

export const brokerKind = "broker";

export function brokerRef(workerIndex: number): ActorRef<BrokerProtocol> {
  return refTo(brokerKind, String(workerIndex));
}

export type BrokerActorSettings = {
  readonly nodeId: number;
  readonly config: BrokerSettings;
  readonly directories: readonly LogDirectoryFacts[];
};

/** The checkpointed offsets of one partition directory (`<topic>-<index>`). */
export type DirectoryCheckpoint = PartitionCheckpoint & { readonly directory: string };

export type LogDirectoryDescription = {
  readonly path: string;
  readonly failed: boolean;
  /** -1 if unknown. */
  readonly totalBytes: number;
  readonly freeBytes: number;
};

/**
 * A partition's leader according to this worker's metadata. `leaderId` is -1 if there's no leader.
 */
export type PlaceOfPartition = { readonly topicId: string; readonly leaderId: number };

export type Drained = {
  /** Data directories that have failed, or in which a log or checkpoint wasn't closed cleanly. */
  readonly notClean: readonly string[];
  /**
   * Steps that didn't fit in the time: one per open partition, plus one for writing the
   * checkpoints.
   */
  readonly left: number;
};

/** One worker's input to the readiness check. */
export type BrokerHealth = {
  readonly isFenced: boolean;
  readonly replicas: number;
  /** Replicas that aren't in sync. */
  readonly behind: number;
  /** Replicas whose data directory has failed or is missing. */
  readonly offline: number;
  readonly failedDirectories: readonly string[];
};

export type Inventory = {
  /** Partitions of `__consumer_offsets` whose coordinator runs on this worker. */
  readonly coordinators: readonly (readonly [topicId: string, index: number])[];
  readonly brokers: readonly KnownBroker[];
  /** Totals since the worker started, for the partitions that it leads. */
  readonly isrShrinks: number;
  readonly isrExpands: number;
  readonly isrRefusals: number;
  readonly cleaner: CleanerReading;
  readonly metadataTimes: Uint8Array;
  readonly metadataSizes: Uint8Array;
};

export type BrokerProtocol = {
  /**
   * Replaces the whole image. The broker sends `workerApplied` to the controller once it has
   * applied an update.
   */
  imageReplaced: Cast<{ image: MetadataSnapshot }>;
  imageChanged: Cast<{ delta: MetadataDelta }>;
  /**
   * Makes the coordinators answer all waiting requests, so that the front door can close its
   * connections.
   */
  drainCoordinators: Cast<Record<string, never>>;
  /** Closes the worker's partitions and writes the checkpoints. Call it again until `left` is 0. */
  drain: Call<{ withinMs: number }, Drained>;
  /** For DescribeLogDirs. */
  describeLogDirectories: Call<
    Record<string, never>,
    { directories: readonly LogDirectoryDescription[] }
  >;

  health: Call<Record<string, never>, BrokerHealth>;
  /** For the meter: the worker's metrics that aren't per partition. */
  inventory: Call<Record<string, never>, Inventory>;
  /** For the meter: the metrics of each partition. */
  readPartitions: Call<Record<string, never>, PartitionsReading>;

  /**
   * Replies once the data directory's checkpoint files have the current offsets of this worker's
   * partitions.
   */
  writeCheckpoints: Call<{ logDirectory: string }, Outcome<null>>;
  /** Returns the leaders in request order, with null for an unknown partition. */
  locate: Call<
    { partitions: readonly PartitionOfTransaction[] },
    { places: readonly (PlaceOfPartition | null)[] }
  >;
  /** A partition that had to wait for disk space has opened. */
  openedLate: Cast<{ key: string }>;
  /** A partition's proposal for its in-sync set was rejected or timed out. */
  isrRefused: Cast<Record<string, never>>;
  /**
   * A replica must not be treated as in sync or eligible: it can't write until the node restarts,
   * or it has lost records.
   */
  replicaFailed: Cast<{ key: string }>;
  /** A partition has run out of disk space. */
  noRoom: Cast<{ logDirectory: string }>;
  /** A partition got a device error, so the whole data directory may have failed. */
  deviceFailed: Cast<{ logDirectory: string }>;

  // Between the brokers of one node. A data directory has one set of checkpoint files, which worker
  // 0 writes.

  /**
   * Reports the offsets of all of a worker's partitions in one data directory. Replies once they're
   * written.
   */
  reportCheckpoints: Call<
    { workerIndex: number; logDirectory: string; checkpoints: readonly DirectoryCheckpoint[] },
    Outcome<null>
  >;
  /**
   * Replies once no checkpoint file mentions these directories. Call it before creating them, so
   * that a deleted topic's offsets never apply to a new topic with the same name.
   */
  forgetCheckpoints: Call<{ logDirectory: string; directories: readonly string[] }, Outcome<null>>;
  /** Another worker has taken this data directory offline. */
  directoryFailed: Cast<{ logDirectory: string; detail: string }>;
  /**
   * Asks the worker of a deleted topic's partition to rename its directory. Fails with `refused`
   * while that partition is still open. Fails with `EEXIST` if it will stay open: the caller's
   * image (`asOf`) is older, and the caller's own topic is the deleted one.
   */
  retireDirectory: Call<
    { logDirectory: string; directory: string; topicId: string; index: number; asOf: number },
    Outcome<null>
  >;
};
