// What a worker tells of itself beside its actors: what it has said to others, and how its thread is.

import type { PeerLaneName } from "./ports.ts";

/** What a worker has said to others since it began. */
export type WorkerTraffic = {
  /** To other workers of the node. */
  readonly envelopesSent: number;
  readonly envelopeBytesSent: number;
  /** With other nodes. */
  readonly lanes: Readonly<Record<PeerLaneName, LaneStats>>;
};

export type LaneStats = {
  /** Streams that are open, and how many there were. */
  readonly streams: number;
  readonly streamsOpened: number;
  readonly messagesIn: number;
  readonly bytesIn: number;
  readonly messagesOut: number;
  readonly bytesOut: number;
};

/** How a worker's thread is. */
export type ThreadVitals = {
  /** Since it began: with nothing to do, and with something. */
  readonly idleMs: number;
  readonly activeMs: number;
  /** By how much its event loop was late, in the last minute or two. */
  readonly delayMs: { readonly median: number; readonly p99: number; readonly max: number };
  readonly heapBytes: number;
  /** Of buffers. */
  readonly externalBytes: number;
};
