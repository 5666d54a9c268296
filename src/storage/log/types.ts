// The public types of a log: settings, options and results.

import type { Timestamp } from "../../../protocol/src/kafka/record-batch.ts";
import type { DirectoryEntry } from "../../runtime/ports.ts";
import type { IndexCache } from "../indexes/index-cache.ts";
import type { SharedReads } from "./read-cache.ts";
import type { TransactionIndex } from "../indexes/transaction-index.ts";

/** The topic settings that a log uses. A subset of `TopicSettings`. */
export type LogSettings = {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  /** -1 means no time limit. */
  readonly retentionMs: number;
  /** -1 means no size limit. */
  readonly retentionBytes: number;
  readonly fileDeleteDelayMs: number;
  readonly cleanupPolicy: readonly ("delete" | "compact")[];
  readonly producerIdExpirationMs: number;
  /** For compacted logs: a segment with older records is rolled, so that it can be compacted. */
  readonly maxCompactionLagMs?: number;
};

export type LogOptions = {
  /** The partition's directory: `<data directory>/<topic>-<index>`. */
  readonly directory: string;
  /** Stored in `partition.metadata`, unless null. */
  readonly topicId: string | null;
  readonly settings: LogSettings;
  /** Wall-clock time. Producers restored from disk are considered idle from this time on. */
  readonly nowMs: number;
  /** Index cache shared by all logs on a worker. */
  readonly indexCache?: IndexCache;
  /** Transaction index cache shared by all logs on a worker. */
  readonly abortedCache?: IndexCache<TransactionIndex>;
  /** Cache of recent reads shared by all logs on a worker. */
  readonly sharedReads?: SharedReads;
};

export type OpenOptions = LogOptions & {
  /** Whether the node shut down cleanly, so that everything written is on disk. */
  readonly cleanStart: boolean;
  /** Hints from the data directory's checkpoints, or 0 if unknown. Clamped to the actual log. */
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  /**
   * Rewrite the unsynced tail even without a suspect-tail mark. A process that's killed during a
   * failing sync leaves no mark (see suspect-tail.ts).
   */
  readonly mayLackMark?: boolean;
  /**
   * Whether replicas can restore lost data. A power failure may lose one batch and keep later ones,
   * so the log is then truncated at the first invalid batch that wasn't known to be synced.
   */
  readonly hasCopies?: boolean;
  /** Everything below this offset has been compacted. Default: 0. */
  readonly firstDirtyOffset?: number;
  /** A fresh listing of the directory, if the caller has one. */
  readonly entries?: readonly DirectoryEntry[];
};

/** A corrupt range of a log. The bytes are kept but never served. */
export type DamagedRange = {
  /** The unreadable offsets are `[fromOffset, toOffset)`. */
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly path: string;
  readonly fromPosition: number;
  readonly toPosition: number;
  readonly reason: string;
};

export type RecoveryReport = {
  /** Bytes checked batch by batch. 0 after a clean shutdown. */
  readonly scannedBytes: number;
  /** Bytes truncated from the tail because a write was incomplete when the node stopped. */
  readonly tornBytes: number;
  /** Segments deleted because they followed a torn write. */
  readonly tornSegments: number;
  readonly damaged: readonly DamagedRange[];
  /** Derived files (indexes, snapshots, the epoch checkpoint) that were missing or invalid. */
  readonly rebuiltFiles: readonly string[];
  /** Whether the given recovery point was past the end of the log. */
  readonly recoveryPointClamped: boolean;
};

/** The result of a timestamp lookup. */
export type OffsetAtTime = {
  readonly offset: number;
  readonly timestamp: Timestamp;
  readonly leaderEpoch: number;
};
