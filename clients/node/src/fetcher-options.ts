// What a fetcher is told, and what it tells.

import type { AbortedTransaction } from "./fetched-records.ts";
import type { LogEnd } from "./log-comparison.ts";

export type FetcherOptions = {
  readonly minBytes?: number;
  readonly maxWaitMs?: number;
  readonly maxBytes?: number;
  readonly partitionMaxBytes?: number;
  /** Transactions are read when they are committed, and never when they are aborted. */
  readonly readCommitted?: boolean;
  /** Without a session every request names every partition. */
  readonly sessions?: boolean;
  /** Where the reader is: leaders may send it to a replica there (KIP-392). */
  readonly rackId?: string;
};

/** What one partition answered: whole batches as they lie in the log. */
export type Fetched = {
  readonly topic: string;
  readonly index: number;
  readonly fetchOffset: number;
  readonly errorCode: number;
  readonly highWatermark: number;
  /** Up to where this reader may read: before the first open transaction, where only what is committed is read. */
  readonly endOffset: number;
  readonly logStartOffset: number;
  readonly records: Uint8Array;
  /** Of the leader whose log this is. */
  readonly agreedEpoch: number;
  /** Whose records are not to be read, where only what is committed is. */
  readonly aborted: readonly AbortedTransaction[];
};

/** What the owner knows of what it has read, so that a log that was cut meanwhile shows (KIP-320). */
export type ReadPast = {
  /** In which epoch the record before the next one was written; -1: not known. */
  lastEpochOf(topic: string, index: number): number;
  /** The leader's log has been cut, and leaves what was read at `end`. It is read again when it is assigned. */
  cut(topic: string, index: number, end: LogEnd | undefined): void;
};
