// A partition that a group consumer owns: where it stands, and what has been fetched of it and not yet handed out.

import type { ConsumedRecord } from "../consumer.ts";
import type { AbortedTransaction } from "../fetched-records.ts";
import type { TopicPartition } from "./topic-partition.ts";

/** What one fetch brought, as it lies in the log. */
export type Chunk = {
  readonly batches: Uint8Array;
  /** Batches may begin before it. */
  readonly fetchOffset: number;
  readonly aborted: readonly AbortedTransaction[];
  readonly highWatermark: number;
  readonly endOffset: number;
  /** Where to go on when all of it has been handed out. */
  readonly nextOffset: number;
  readonly leaderEpoch: number;
  /** Read when the first of them is handed out. */
  records: readonly ConsumedRecord[] | undefined;
  given: number;
};

/** What fetches in a row have brought of a partition. */
export type HandedBatches = TopicPartition &
  Pick<Chunk, "fetchOffset" | "highWatermark" | "endOffset" | "nextOffset"> & {
    readonly parts: readonly Pick<Chunk, "batches" | "aborted">[];
  };

/** Whose batches are taken, and of how many partitions. */
export type BatchChoice = {
  readonly partitionsMax: () => number;
  readonly takes: (partition: TopicPartition) => boolean;
};

/** While it is owned without a break this is one object: whoever holds an older one has lost it. */
export class AssignedPartition implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** Of the next record to hand out; undefined: not known yet. */
  position: number | undefined;
  /** Of the record before it, so that a log that was cut meanwhile shows (KIP-320); -1: not known. */
  leaderEpoch = -1;
  /** Up to this leader, logs are known to have what was read. */
  agreedEpoch = -1;
  /** What was last committed by this consumer, so that nothing is committed twice for nothing. */
  committed: number | undefined;
  isPaused = false;
  readonly chunks: Chunk[] = [];
  /** Where to fetch from when there is room again; undefined: the fetcher has it. */
  heldBackAt: number | undefined;

  constructor({ topic, partition }: TopicPartition) {
    this.topic = topic;
    this.partition = partition;
  }

  /** Of the last record that was fetched. */
  get lastEpoch(): number {
    return this.chunks.findLast((chunk) => chunk.leaderEpoch >= 0)?.leaderEpoch ?? this.leaderEpoch;
  }
}
