// What a broker actor hears: the public face of actors/broker. One per worker: it follows the metadata
// image, opens, configures, closes and removes the partitions placed on its worker, keeps the log
// directory's checkpoints, and then lets the front door see the change.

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

/** What the checkpoint files say of one partition directory (`<topic>-<index>`). */
export type DirectoryCheckpoint = PartitionCheckpoint & { readonly directory: string };

export type LogDirectoryDescription = {
  readonly path: string;
  readonly failed: boolean;
  /** -1: not known. */
  readonly totalBytes: number;
  readonly freeBytes: number;
};

/** By the metadata that this worker has followed; -1: nobody leads it. */
export type PlaceOfPartition = { readonly topicId: string; readonly leaderId: number };

export type Drained = {
  /** Data directories in which not all went well. */
  readonly notClean: readonly string[];
  /** What there was no time for: partitions that are not closed, and writing the checkpoints. */
  readonly left: number;
};

/** Whether clients should come to this broker, as a worker sees it. */
export type BrokerHealth = {
  readonly isFenced: boolean;
  readonly replicas: number;
  /** Those that are not in sync. */
  readonly behind: number;
  /** Those whose data directory has failed or is missing. */
  readonly offline: number;
  /** Data directories that have failed. */
  readonly failedDirectories: readonly string[];
};

export type Inventory = {
  /** Topic id and index of the partitions whose groups are coordinated here. */
  readonly coordinators: readonly (readonly [topicId: string, index: number])[];
  readonly brokers: readonly KnownBroker[];
  /** Of partitions that are led here, since the worker began. */
  readonly isrShrinks: number;
  readonly isrExpands: number;
  readonly isrRefusals: number;
  readonly cleaner: CleanerReading;
  readonly metadataTimes: Uint8Array;
  readonly metadataSizes: Uint8Array;
};

export type BrokerProtocol = {
  /** The whole image; `workerApplied` goes to the controller when the worker has followed it. */
  imageReplaced: Cast<{ image: MetadataSnapshot }>;
  imageChanged: Cast<{ delta: MetadataDelta }>;
  /** Nobody is to wait in a group any more: the front door wants to close its connections. */
  drainCoordinators: Cast<Record<string, never>>;
  /** Closes the partitions of the worker and writes the checkpoints; to be asked again while something is left. */
  drain: Call<{ withinMs: number }, Drained>;
  /** For DescribeLogDirs. */
  describeLogDirectories: Call<
    Record<string, never>,
    { directories: readonly LogDirectoryDescription[] }
  >;

  health: Call<Record<string, never>, BrokerHealth>;
  /** For the meter of this worker: what else it has than partitions ... */
  inventory: Call<Record<string, never>, Inventory>;
  /** ... and these. */
  readPartitions: Call<Record<string, never>, PartitionsReading>;

  /** Answered when the checkpoint files of a data directory hold what the worker's partitions know now. */
  writeCheckpoints: Call<{ logDirectory: string }, Outcome<null>>;
  /** Null for what the metadata does not have. In the order asked. */
  locate: Call<
    { partitions: readonly PartitionOfTransaction[] },
    { places: readonly (PlaceOfPartition | null)[] }
  >;
  /** A partition for which there was no room is there. */
  openedLate: Cast<{ key: string }>;
  /** What a partition has proposed as its in-sync set has not come into force. */
  isrRefused: Cast<Record<string, never>>;
  /** A partition can write nothing any more until the node restarts. */
  replicaFailed: Cast<{ key: string }>;
  /** A partition has found no room for records. */
  noRoom: Cast<{ logDirectory: string }>;
  /** A partition met a fault of its device: it may be the whole directory that has failed. */
  deviceFailed: Cast<{ logDirectory: string }>;

  // Between the brokers of one node's workers. A data directory has one set of checkpoint files, and the
  // broker of worker 0 writes them.

  /** All that a worker knows of its partitions; answered when the files hold it. */
  reportCheckpoints: Call<
    { workerIndex: number; logDirectory: string; checkpoints: readonly DirectoryCheckpoint[] },
    Outcome<null>
  >;
  /**
   * Asked before directories are made: answered when no file says anything of these names any more,
   * so that what was true of a deleted topic is never taken for a fact about its successor.
   */
  forgetCheckpoints: Call<{ logDirectory: string; directories: readonly string[] }, Outcome<null>>;
  /** Nothing in that data directory is to be written any more. */
  directoryFailed: Cast<{ logDirectory: string; detail: string }>;
  /**
   * Asks the worker that owned a topic id's partition to get a directory of it out of the way. `refused`
   * while its partition is still open; `EEXIST` when it will stay so: the asker's image, of `asOf`, is the
   * older one, and it is the asker's own topic that is gone.
   */
  retireDirectory: Call<
    { logDirectory: string; directory: string; topicId: string; index: number; asOf: number },
    Outcome<null>
  >;
};
