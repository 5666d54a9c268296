// A producer's state for one partition: its queued batches, in-flight batches and sequence numbers.

import type { TimerHandle } from "../../../protocol/src/ports.ts";
import type { ClientBatch, ProducerIdentity } from "./producer-batch.ts";

export type PartitionQueue = {
  readonly topic: string;
  readonly index: number;
  /** Size of recent large batches, used to size the next buffer. */
  usualBytes: number;
  /** Batch size limit, set once the leader has rejected a batch as too large. */
  bytesMax: number;
  readonly queued: ClientBatch[];
  readonly inFlight: ClientBatch[];
  /** Identity that `nextSequence` belongs to. Cleared when a batch fails permanently. */
  identity: ProducerIdentity | undefined;
  nextSequence: number;
  /** Offset after the last acknowledged batch, or -1 if unknown. */
  acknowledgedTo: number;
  /** True if the leader accepted the most recent batch, and so knows this identity. */
  isKnown: boolean;
  /** Start of the current run of failures, or Infinity if the last batch succeeded. */
  failingSinceMs: number;
  /** Blocks new sends until all in-flight batches have returned and been requeued in order. */
  retrying: boolean;
  /** Guards against reentering `pump` when a batch settles synchronously. */
  pumping: boolean;
  lingers: boolean;
  lingerTimer: TimerHandle | undefined;
};

export function emptyQueue(
  topic: string,
  index: number,
  identity: ProducerIdentity | undefined,
): PartitionQueue {
  return {
    topic,
    index,
    usualBytes: 0,
    bytesMax: Infinity,
    queued: [],
    inFlight: [],
    identity,
    nextSequence: 0,
    acknowledgedTo: -1,
    isKnown: false,
    failingSinceMs: Infinity,
    retrying: false,
    pumping: false,
    lingers: false,
    lingerTimer: undefined,
  };
}

/** Switches the partition to a new identity and restarts its sequence numbers. */
export function identify(queue: PartitionQueue, identity: ProducerIdentity): void {
  queue.identity = identity;
  queue.nextSequence = 0;
  queue.isKnown = false;
}

export function isSame(a: ProducerIdentity | undefined, b: ProducerIdentity): boolean {
  return a === b || (a?.producerId === b.producerId && a.producerEpoch === b.producerEpoch);
}

/** Returns the batch that still accepts records, if any. */
export function openBatch({ queued }: PartitionQueue): ClientBatch | undefined {
  const last = queued.at(-1);
  // A sealed batch in the queue is waiting for a retry, and can't change.
  return last?.sealed === undefined ? last : undefined;
}
