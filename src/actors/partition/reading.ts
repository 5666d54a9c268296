// What a partition tells its worker's meter of its log.

import type { Leadership } from "./leader/leadership.ts";
import type { PartitionReading } from "./messages.ts";
import type { PartitionState } from "./state.ts";

/** Beyond the time that a transaction may take; Kafka's own measure of what is late. */
const LATE_MS = 5 * 60_000;

const nothing: PartitionReading = {
  isOpen: false,
  logStartOffset: 0,
  logEndOffset: 0,
  highWatermark: 0,
  lastStableOffset: 0,
  sizeBytes: 0,
  segments: 0,
  producerIds: 0,
  followerLag: 0,
  hasLateTransaction: false,
  isUncleanable: false,
};

/** Of whom nothing has been heard in this epoch it is not known yet. */
function lagOf({ followers }: Leadership, end: number): number {
  let most = 0;
  for (const { endOffset } of followers) {
    if (endOffset >= 0) most = Math.max(most, end - endOffset);
  }
  return most;
}

function isLate(p: PartitionState, open: { readonly heardOfMs: number } | undefined): boolean {
  if (open === undefined) return false;
  const openMs = p.environment.wallMs() - open.heardOfMs;
  return openMs > p.settings.transactionMaxTimeoutMs + LATE_MS;
}

/** Ten thousand of these are read for a scrape. */
export function readingOf(p: PartitionState): PartitionReading {
  if (p.phase !== "open") return nothing;
  const { log } = p;
  const highWatermark = p.highWatermark.offset;
  return {
    isOpen: true,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    highWatermark,
    lastStableOffset: p.leading === undefined ? highWatermark : p.lastStableOffset,
    sizeBytes: log.sizeBytes,
    segments: log.segmentCount,
    producerIds: log.producers.size,
    followerLag: p.leading === undefined ? 0 : lagOf(p.leading, log.logEndOffset),
    hasLateTransaction: isLate(p, log.producers.transactions.firstOpen),
    isUncleanable: p.uncleanable,
  };
}
