// Reads the partitions that a group consumer owns, and tracks their positions, buffered batches and
// pause state. Prefetches up to a byte limit.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "../client-error.ts";
import type { Cluster } from "../cluster.ts";
import type { ConsumedRecord } from "../consumer.ts";
import { checkFetched, readFetched } from "../fetched-records.ts";
import type { Fetched, FetcherOptions } from "../fetcher.ts";
import { Fetcher } from "../fetcher.ts";
import type { LogEnd } from "../log-comparison.ts";
import type { BatchChoice, Chunk, HandedBatches } from "./assigned-partition.ts";
import { AssignedPartition } from "./assigned-partition.ts";
import type { OffsetToCommit } from "./group-offsets.ts";
import type { TopicPartition } from "./topic-partition.ts";
import { keyOf } from "./topic-partition.ts";

export type { HandedBatches } from "./assigned-partition.ts";

export type ReaderEvents = {
  /** Records are ready to deliver. */
  available(): void;
  failed(failure: ClientError): void;
  /** The position is outside the partition's log. */
  outOfRange(partition: AssignedPartition): void;
  /**
   * A new leader lacks records that were already delivered. `end` is where its log diverges, if
   * known.
   */
  truncated(partition: AssignedPartition, end: LogEnd | undefined): void;
};

const BUFFERED_BYTES_MAX = 32 * 1024 * 1024;
/** Size limit for combining several fetches into one delivery. */
const TOGETHER_BYTES_MAX = 1024 * 1024;

export class AssignedReader {
  readonly partitions = new Map<string, AssignedPartition>();
  private readonly events: ReaderEvents;
  private readonly soon: (run: () => void) => void;
  private readonly fetcher: Fetcher;
  private bufferedBytes = 0;
  /** Partition keys in round-robin order. */
  private turns: string[] = [];

  constructor(cluster: Cluster, options: FetcherOptions, events: ReaderEvents) {
    this.events = events;
    this.soon = (run) => cluster.ports.clock.soon(run);
    this.fetcher = new Fetcher(cluster, options, (fetched) => this.take(fetched), {
      lastEpochOf: (topic, partition) => this.partitionOf(topic, partition)?.lastEpoch ?? -1,
      truncated: (topic, partition, end) => this.truncated(this.partitionOf(topic, partition), end),
    });
  }

  /** Fetching starts only after `seek`. */
  add(partition: TopicPartition): AssignedPartition {
    const added = new AssignedPartition(partition);
    this.partitions.set(keyOf(partition), added);
    return added;
  }

  remove(partition: TopicPartition): void {
    const removed = this.partitions.get(keyOf(partition));
    if (removed === undefined) return;
    this.partitions.delete(keyOf(partition));
    this.stop(removed);
  }

  isHeld(partition: AssignedPartition): boolean {
    return this.partitions.get(keyOf(partition)) === partition;
  }

  /** Discards buffered batches and continues at this offset. */
  seek(partition: AssignedPartition, offset: number, leaderEpoch = -1): void {
    this.stop(partition);
    partition.position = offset;
    partition.leaderEpoch = partition.agreedEpoch = leaderEpoch;
    if (!partition.isPaused) this.fetchFrom(partition, offset);
  }

  pause(partition: AssignedPartition): void {
    partition.isPaused = true;
    this.stop(partition);
  }

  resume(partition: AssignedPartition): void {
    if (!partition.isPaused) return;
    partition.isPaused = false;
    if (partition.position !== undefined) this.fetchFrom(partition, partition.position);
  }

  /** Returns up to `max` records, rotating through the partitions. */
  hand(max: number): ConsumedRecord[] {
    const handed: ConsumedRecord[] = [];
    while (handed.length < max) {
      const key = this.turns[0];
      if (key === undefined) break;
      const partition = this.partitions.get(key);
      const chunk = partition?.chunks[0];
      if (partition === undefined || chunk === undefined) {
        this.turns.shift();
        continue;
      }
      if (this.handFrom(partition, chunk, max, handed)) continue;
      // Deliver the records before the corrupt batch, and fail the next poll.
      this.stop(partition);
      this.soon(() => this.fail("CORRUPT_MESSAGE", partition, chunk.fetchOffset));
    }
    this.maybeFetchMore();
    return handed;
  }

  hasBatches({ partitionsMax, takes }: BatchChoice): boolean {
    if (partitionsMax() <= 0) return false;
    return this.turns.some((key) => {
      const partition = this.partitions.get(key);
      return partition !== undefined && partition.chunks.length > 0 && takes(partition);
    });
  }

  /**
   * Returns each partition's buffered batches together, so a slow reader gets fewer and larger
   * ones. Rotates through the partitions.
   */
  handBatches({ partitionsMax, takes }: BatchChoice): HandedBatches[] {
    const handed: HandedBatches[] = [];
    const most = partitionsMax();
    for (const key of [...this.turns]) {
      if (handed.length >= most) break;
      const partition = this.partitions.get(key);
      const chunk = partition?.chunks[0];
      if (partition === undefined || chunk === undefined) {
        this.turns.splice(this.turns.indexOf(key), 1);
        continue;
      }
      if (!takes(partition)) continue;
      this.turns.push(...this.turns.splice(this.turns.indexOf(key), 1));
      handed.push(this.handAll(partition, chunk));
    }
    this.maybeFetchMore();
    return handed;
  }

  private handAll(partition: AssignedPartition, first: Chunk): HandedBatches {
    const { topic, partition: index } = partition;
    const fetchOffset = partition.position ?? first.fetchOffset;
    const parts: Chunk[] = [];
    let last = first;
    let bytes = 0;
    for (let next: Chunk | undefined = first; next !== undefined; next = partition.chunks[0]) {
      bytes += next.batches.byteLength;
      if (parts.length > 0 && bytes > TOGETHER_BYTES_MAX) break;
      parts.push(next);
      last = next;
      this.finish(partition, next);
    }
    const { highWatermark, endOffset, nextOffset } = last;
    return { topic, partition: index, fetchOffset, highWatermark, endOffset, nextOffset, parts };
  }

  /** Returns the positions that differ from the last commit. */
  uncommitted(): OffsetToCommit[] {
    return [...this.partitions.values()].flatMap((each) => {
      const { topic, partition, position, leaderEpoch, committed } = each;
      const isOpen = position !== undefined && position !== committed;
      return isOpen ? [{ topic, partition, offset: position, leaderEpoch }] : [];
    });
  }

  get hasRecords(): boolean {
    return this.turns.some((key) => (this.partitions.get(key)?.chunks.length ?? 0) > 0);
  }

  close(): void {
    this.fetcher.close();
  }

  /** Returns false if the chunk is corrupt. */
  private handFrom(
    partition: AssignedPartition,
    chunk: Chunk,
    max: number,
    handed: ConsumedRecord[],
  ): boolean {
    const records = chunk.records ?? recordsOfChunk(partition, chunk);
    if (records === undefined) return false;
    chunk.records = records;
    const end = Math.min(chunk.given + max - handed.length, records.length);
    for (let at = chunk.given; at < end; at++) handed.push(records[at]!);
    const last = end > chunk.given ? records[end - 1] : undefined;
    chunk.given = end;
    if (last !== undefined) {
      partition.position = last.offset + 1;
      partition.leaderEpoch = last.leaderEpoch;
    }
    if (end < records.length) return true;
    this.turns.push(this.turns.shift()!);
    this.finish(partition, chunk);
    return true;
  }

  private finish(partition: AssignedPartition, chunk: Chunk): void {
    partition.position = chunk.nextOffset;
    if (chunk.leaderEpoch >= 0) partition.leaderEpoch = chunk.leaderEpoch;
    partition.chunks.shift();
    this.bufferedBytes -= chunk.batches.byteLength;
  }

  private stop(partition: AssignedPartition): void {
    this.fetcher.unassign(partition.topic, partition.partition);
    partition.heldBackAt = undefined;
    for (const { batches } of partition.chunks.splice(0)) this.bufferedBytes -= batches.byteLength;
  }

  private fetchFrom(partition: AssignedPartition, offset: number): void {
    partition.heldBackAt = undefined;
    this.fetcher.assign(partition.topic, partition.partition, offset, partition.agreedEpoch);
  }

  private partitionOf(topic: string, partition: number): AssignedPartition | undefined {
    return this.partitions.get(keyOf({ topic, partition }));
  }

  private truncated(partition: AssignedPartition | undefined, end: LogEnd | undefined): void {
    if (partition?.position === undefined) return;
    const { position, leaderEpoch } = partition;
    this.stop(partition);
    // Only prefetched records were lost, and the application never saw them. Fetch again.
    if (end !== undefined && position <= end.offset) this.seek(partition, position, leaderEpoch);
    else this.events.truncated(partition, end);
  }

  /**
   * Resumes held-back partitions. One with an empty buffer doesn't wait for slow partitions to free
   * up room.
   */
  private maybeFetchMore(): void {
    const hasRoom = this.bufferedBytes < BUFFERED_BYTES_MAX / 2;
    for (const partition of this.partitions.values()) {
      const { heldBackAt, chunks } = partition;
      if (heldBackAt !== undefined && (hasRoom || chunks.length === 0)) {
        this.fetchFrom(partition, heldBackAt);
      }
    }
  }

  /** Returns the next offset to fetch, or undefined to stop fetching the partition for now. */
  private take(fetched: Fetched): number | undefined {
    const { topic, index, fetchOffset, errorCode } = fetched;
    const partition = this.partitionOf(topic, index);
    if (partition === undefined) return undefined;
    if (errorCode !== ErrorCode.NONE) return this.takeError(partition, fetched);
    const { records: batches, aborted, highWatermark, endOffset } = fetched;
    const { nextOffset, leaderEpoch, damaged } = checkFetched(batches, fetchOffset);
    if (damaged) return this.fail("CORRUPT_MESSAGE", partition, nextOffset);
    const read = { nextOffset, leaderEpoch, records: undefined, given: 0 };
    partition.chunks.push({ batches, fetchOffset, aborted, highWatermark, endOffset, ...read });
    partition.agreedEpoch = fetched.agreedEpoch;
    this.bufferedBytes += batches.byteLength;
    const key = keyOf(partition);
    if (!this.turns.includes(key)) this.turns.push(key);
    const isFull = this.bufferedBytes >= BUFFERED_BYTES_MAX;
    if (isFull) partition.heldBackAt = nextOffset;
    // This callback may consume the chunk or seek right away.
    this.events.available();
    return isFull ? undefined : nextOffset;
  }

  /** The fetcher retries retriable errors. */
  private takeError(partition: AssignedPartition, fetched: Fetched): number | undefined {
    const { errorCode, fetchOffset } = fetched;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // Deliver the buffered records before resetting the offset.
      if (partition.chunks.length > 0) return fetchOffset;
      this.events.outOfRange(partition);
      return undefined;
    }
    const { name, retriable } = describeError(errorCode);
    return retriable ? fetchOffset : this.fail(name, partition, fetchOffset);
  }

  private fail(code: string, partition: TopicPartition, offset: number): undefined {
    this.events.failed(new ClientError("refused", code, `${keyOf(partition)} at ${offset}`));
  }
}

/** Returns undefined if a batch is corrupt. */
function recordsOfChunk(
  { topic, partition }: TopicPartition,
  { batches, fetchOffset, aborted }: Chunk,
): readonly ConsumedRecord[] | undefined {
  const { damaged, records } = readFetched(batches, fetchOffset, aborted, true);
  return damaged ? undefined : records.map((view) => ({ ...view, topic, partition }));
}
