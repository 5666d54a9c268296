// ---------------------------------------------------------------- Statistics

import type { PeerLaneName } from "./ports.ts";

/** A worker's traffic since it started. */
export type WorkerTraffic = {
  /** Envelopes sent to other workers of the node. */
  readonly envelopesSent: number;
  readonly envelopeBytesSent: number;
  /** Traffic with other nodes. */
  readonly lanes: Readonly<Record<PeerLaneName, LaneStats>>;
};

export type LaneStats = {
  /** Streams that are open now. */
  readonly streams: number;
  readonly streamsOpened: number;
  readonly messagesIn: number;
  readonly bytesIn: number;
  readonly messagesOut: number;
  readonly bytesOut: number;
};

export type ThreadVitals = {
  /** Event loop time since the thread started. */
  readonly idleMs: number;
  readonly activeMs: number;
  /** Event loop delay over the last minute or two. */
  readonly delayMs: { readonly median: number; readonly p99: number; readonly max: number };
  readonly heapBytes: number;
  /** Memory outside the heap, mostly buffers. */
  readonly externalBytes: number;
};
