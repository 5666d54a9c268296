// A partition that a group consumer owns: its position and its prefetched batches.

import type { ConsumedRecord } from "../consumer.ts";
import type { AbortedTransaction } from "../fetched-records.ts";
import type { TopicPartition } from "./topic-partition.ts";

/** The encoded batches from one fetch. */
export type Chunk = {
  readonly batches: Uint8Array;
  /** The first batch may start before this offset. */
  readonly fetchOffset: number;
  readonly aborted: readonly AbortedTransaction[];
  readonly highWatermark: number;
  readonly endOffset: number;
  /** Position after the whole chunk has been delivered. */
  readonly nextOffset: number;
  readonly leaderEpoch: number;
  /** Decoded lazily, when the first record is delivered. */
  records: readonly ConsumedRecord[] | undefined;
  given: number;
};

/** The batches from consecutive fetches of one partition. */
export type HandedBatches = TopicPartition &
  Pick<Chunk, "fetchOffset" | "highWatermark" | "endOffset" | "nextOffset"> & {
    readonly parts: readonly Pick<Chunk, "batches" | "aborted">[];
  };

/** Selects which partitions a poll returns batches for, and how many. */
export type BatchChoice = {
  readonly partitionsMax: () => number;
  readonly takes: (partition: TopicPartition) => boolean;
};

/**
 * Each assignment creates a new instance, so a reference to an older one means ownership was
 * interrupted.
 */
export class AssignedPartition implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  /** Offset of the next record to deliver, or undefined if not known yet. */
  position: number | undefined;
  /**
   * Leader epoch of the last delivered record, or -1 if unknown. Used to detect truncation
   * (KIP-320).
   */
  leaderEpoch = -1;
  /** Latest leader epoch whose log is known to contain the records read. */
  agreedEpoch = -1;
  /** Offset that this consumer last committed. Avoids redundant commits. */
  committed: number | undefined;
  isPaused = false;
  readonly chunks: Chunk[] = [];
  /**
   * Offset to resume fetching at once the buffer has room. Undefined unless the partition is held
   * back.
   */
  heldBackAt: number | undefined;

  constructor({ topic, partition }: TopicPartition) {
    this.topic = topic;
    this.partition = partition;
  }

  /** Leader epoch of the last fetched record. */
  get lastEpoch(): number {
    return this.chunks.findLast((chunk) => chunk.leaderEpoch >= 0)?.leaderEpoch ?? this.leaderEpoch;
  }
}
