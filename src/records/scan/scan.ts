// Scans spans of a topic's partitions in steps, and merges their matches by time. The records of one
// partition always stay in offset order.

import type { ReadBatch, ReadRecord } from "../../../clients/node/src/index.ts";
import { OrderedHeap } from "../../../protocol/src/base/ordered-heap.ts";
import { monotonicMs, pause } from "../../../protocol/src/base/timers.ts";
import type { Decoders } from "../decoder.ts";
import { prepareRecord } from "../decoder.ts";
import type { Filter } from "../filter/filter.ts";
import { RecordsError } from "../records-error.ts";
import type { Positions } from "./cursor.ts";
import { pace } from "./pace.ts";
import type { PartitionScan } from "./partition-scans.ts";
import { BackwardScan, ForwardScan } from "./partition-scans.ts";
import type { Span, TopicLog } from "./topic-log.ts";

export type Selection<Item> = {
  readonly filter: Filter;
  readonly decoders: Decoders;
  /** Converts a match at once, because a record keeps its whole fetch response in memory. */
  readonly itemOf: (record: ReadRecord, partition: number) => Item;
};

export type ScanOptions<Item> = Selection<Item> & {
  readonly isBackward: boolean;
  /** Number of matches after which the scan is done. */
  readonly limit: number;
};

const KIB = 1024;
/** Bytes that one step fetches, shared between the partitions. */
const STEP_BYTES = 16 * KIB * KIB;
const SHARE_BYTES_MIN = 64 * KIB;
const SHARE_BYTES_MAX = 2 * KIB * KIB;
const FIRST_COUNT_MAX = 1_000;
/** A step ends early after this time, so that a slow filter still reports progress. */
const STEP_MS = 1_000;
const STALL_PAUSE_MS = 100;
const STALL_MS_MAX = 30_000;

export class Scan<Item> {
  /** Number of offsets in all spans. */
  readonly total: number;
  #matched = 0;
  readonly #log: TopicLog;
  readonly #options: ScanOptions<Item>;
  readonly #parts: readonly PartitionScan<Item>[];
  readonly #shareBytes: number;
  /** Bytes to fetch per partition. Starts small, since many scans need only a few records. */
  #fetchBytes = SHARE_BYTES_MIN;
  #stalledMs = 0;

  constructor(log: TopicLog, spans: readonly Span[], options: ScanOptions<Item>) {
    this.#log = log;
    this.#options = options;
    const busy = Math.max(1, spans.filter(({ low, high }) => low < high).length);
    const shareBytes = Math.min(SHARE_BYTES_MAX, Math.max(SHARE_BYTES_MIN, STEP_BYTES / busy));
    const count = Math.min(options.limit, Math.ceil((2 * options.limit) / busy), FIRST_COUNT_MAX);
    const Part = options.isBackward ? BackwardScan<Item> : ForwardScan<Item>;
    this.#parts = spans.map((span) => new Part(span, { count, shareBytes }));
    this.#shareBytes = shareBytes;
    this.total = this.remaining;
  }

  get matched(): number {
    return this.#matched;
  }

  /** Number of offsets that a scan from `positions` would cover. */
  get remaining(): number {
    return this.#parts.reduce((sum, { remaining }) => sum + remaining, 0);
  }

  get positions(): Positions {
    return new Map(this.#parts.map(({ partition, position }) => [partition, position]));
  }

  get isDone(): boolean {
    return this.#matched >= this.#options.limit || this.remaining === 0;
  }

  /** Fetches once from the partitions that hold no match. Returns the matches that are next. */
  async step(): Promise<Item[]> {
    const needy = this.#parts
      .filter(({ next, remaining }) => next === undefined && remaining > 0)
      .sort((a, b) => a.rank - b.rank || 0);
    const ranges = needy.map(({ range }) => range);
    const batches = await this.#log.read(
      ranges,
      Math.min(STEP_BYTES, this.#fetchBytes * ranges.length),
    );
    this.#fetchBytes = Math.min(this.#shareBytes, this.#fetchBytes * 4);
    const untilMs = monotonicMs() + STEP_MS;
    let hasMoved = false;
    for (const [at, part] of needy.entries()) {
      if (hasMoved && monotonicMs() > untilMs) break;
      if (await this.#take(part, batches[at]!, untilMs)) hasMoved = true;
    }
    if (hasMoved) this.#stalledMs = 0;
    else await this.#stall();
    return this.#merge();
  }

  /** Returns false if the partition's scan didn't move. */
  async #take(part: PartitionScan<Item>, batch: ReadBatch, untilMs: number): Promise<boolean> {
    const { partition, error, nextOffset, endOffset } = batch;
    const { offset } = part.range;
    if (error?.code === "THROTTLING_QUOTA_EXCEEDED") return false;
    if (error?.code === "OFFSET_OUT_OF_RANGE") {
      const start = (await this.#log.offsets("earliest", [partition])).get(partition)!;
      if (start > offset) this.#log.noticeDeleted(partition, start);
      // If the start hasn't moved, then the log was truncated.
      part.narrow(start, start > offset ? Infinity : offset);
      return true;
    }
    if (error !== null) throw error;
    if (nextOffset > offset) part.advance((await this.#filter(part, batch, untilMs)) ?? nextOffset);
    else if (endOffset <= offset) part.narrow(0, offset);
    else return false;
    return true;
  }

  /** Returns the offset at which it stopped, or undefined if it saw every record. */
  async #filter(
    part: PartitionScan<Item>,
    { partition, records }: ReadBatch,
    untilMs: number,
  ): Promise<number | undefined> {
    const { filter, decoders, itemOf } = this.#options;
    for (const record of records) {
      const waiting = pace();
      if (waiting !== undefined) await waiting.then(() => this.#log.signal.throwIfAborted());
      const loading = prepareRecord(decoders, record);
      if (loading !== undefined) await loading;
      const { offset, timestamp } = record;
      const isMatch = filter(record, partition);
      if (isMatch === undefined) {
        const place = `offset ${offset} of partition ${partition}`;
        this.#log.noticeGap(
          `The record at ${place} is too large for this filter, so it's left out.`,
        );
      }
      const match = isMatch ? { offset, timestamp, item: itemOf(record, partition) } : undefined;
      const isLate = waiting !== undefined && monotonicMs() > untilMs;
      if (!part.add(record, match) || isLate) return offset + 1;
    }
    return undefined;
  }

  /** A broker returns nothing while it enforces a quota. */
  async #stall(): Promise<void> {
    this.#stalledMs += STALL_PAUSE_MS;
    if (this.#stalledMs > STALL_MS_MAX) {
      throw new RecordsError("unavailable", "the brokers return no records; check the fetch quota");
    }
    await pause(STALL_PAUSE_MS);
  }

  /** Stops at the first partition that must be read further, because it may have the next match. */
  #merge(): Item[] {
    const heap = new OrderedHeap<PartitionScan<Item>>((a, b) =>
      a.rank === b.rank ? a.next !== undefined && b.next === undefined : a.rank < b.rank,
    );
    for (const part of this.#parts) if (part.remaining > 0) heap.push(part);
    const items: Item[] = [];
    while (this.#matched < this.#options.limit && heap.peek()?.next !== undefined) {
      const part = heap.pop()!;
      items.push(part.take());
      this.#matched++;
      if (part.remaining > 0) heap.push(part);
    }
    return items;
  }
}
