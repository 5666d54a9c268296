// Options and callback types of the fetcher.

import type { AbortedTransaction } from "./fetched-records.ts";
import type { LogEnd } from "./log-comparison.ts";

export type FetcherOptions = {
  readonly minBytes?: number;
  readonly maxWaitMs?: number;
  readonly maxBytes?: number;
  readonly partitionMaxBytes?: number;
  /** Returns only committed transactions. */
  readonly readCommitted?: boolean;
  /** Uses incremental fetch sessions. Without them, every request lists every partition. */
  readonly sessions?: boolean;
  /** The consumer's rack. Leaders may redirect it to a replica there (KIP-392). */
  readonly rackId?: string;
};

/** The fetch result for one partition, with its batches still encoded. */
export type Fetched = {
  readonly topic: string;
  readonly index: number;
  readonly fetchOffset: number;
  readonly errorCode: number;
  readonly highWatermark: number;
  /**
   * End of the readable log: the last stable offset for `read_committed`, otherwise the high
   * watermark.
   */
  readonly endOffset: number;
  readonly logStartOffset: number;
  readonly records: Uint8Array;
  /** Epoch of the leader whose log these records came from. */
  readonly agreedEpoch: number;
  /** Transactions to skip for `read_committed`. */
  readonly aborted: readonly AbortedTransaction[];
};

/** Lets the fetcher detect and report log truncation (KIP-320). */
export type ReadPast = {
  /** Returns the leader epoch of the last record read, or -1 if unknown. */
  lastEpochOf(topic: string, index: number): number;
  /**
   * Called when the leader's log diverges from the records read, at `end`. Fetching stops until the
   * partition is assigned again.
   */
  truncated(topic: string, index: number, end: LogEnd | undefined): void;
};
