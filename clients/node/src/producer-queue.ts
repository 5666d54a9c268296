// What a producer has for one partition: batches that wait to leave, and those that wait for an answer.

import type { ClientBatch, ProducerIdentity } from "./producer-batch.ts";

/** Where records for one partition are put. */
export type PartitionQueue = {
  readonly topic: string;
  readonly index: number;
  /** What its larger ones of late came to. */
  usualBytes: number;
  /** Bytes of a batch, once the leader has found one too large. */
  bytesMax: number;
  readonly queued: ClientBatch[];
  readonly inFlight: ClientBatch[];
  /** Sequences count per partition and identity. Lost with the first batch that is given up. */
  identity: ProducerIdentity | undefined;
  nextSequence: number;
  /** Offset behind the last acknowledged batch; -1: none has been, or its offset isn't known. */
  acknowledgedTo: number;
  /** The leader has acknowledged a batch of this identity, and all since. */
  isKnown: boolean;
  /** Since nothing was taken any more; Infinity: the last batch was. */
  failingSinceMs: number;
  /** Nothing new leaves until what is in flight has come back and been put in order again. */
  retrying: boolean;
  /** What is settled on the spot must not start the pump once more inside itself. */
  pumping: boolean;
  lingers: boolean;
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
  };
}

/** The sequences of the partition begin again. */
export function identify(queue: PartitionQueue, identity: ProducerIdentity): void {
  queue.identity = identity;
  queue.nextSequence = 0;
  queue.isKnown = false;
}

export function isSame(a: ProducerIdentity | undefined, b: ProducerIdentity): boolean {
  return a === b || (a?.producerId === b.producerId && a.producerEpoch === b.producerEpoch);
}

/** Where one more record may join others. */
export function openBatch({ queued }: PartitionQueue): ClientBatch | undefined {
  const last = queued.at(-1);
  // A batch that has its bytes already is one that is tried again.
  return last?.sealed === undefined ? last : undefined;
}
