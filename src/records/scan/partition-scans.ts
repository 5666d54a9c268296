// Scans one partition, oldest or newest first, and holds its matches until they're merged with those
// of other partitions. The held matches stay within a small multiple of `shareBytes`.

import type { ReadRange, ReadRecord } from "../../../clients/node/src/index.ts";
import type { Span } from "./topic-log.ts";

export type Match<Item> = {
  readonly offset: number;
  readonly timestamp: number;
  readonly item: Item;
};

export type Allowance = {
  /** Number of records to look at first. Doubles or quadruples while more are needed. */
  readonly count: number;
  readonly shareBytes: number;
};

const RECORD_OVERHEAD_BYTES = 32;
const SHARES_MAX = 4;

function sizeOf({ key, value, headers }: ReadRecord): number {
  let size = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const header of headers) size += header.key.length + (header.value?.length ?? 0);
  return size;
}

export abstract class PartitionScan<Item> {
  readonly partition: number;
  /** Matches that are ready, the next one last. */
  protected ready: Match<Item>[] = [];
  /** The offsets that haven't been read. */
  protected low: number;
  protected high: number;
  protected count: number;
  protected readonly shareBytes: number;
  /** Matches and size of the records since the last `ready` ones. */
  protected pending: Match<Item>[] = [];
  protected bytes = 0;

  constructor({ partition, low, high }: Span, { count, shareBytes }: Allowance) {
    this.partition = partition;
    this.low = low;
    this.high = high;
    this.count = count;
    this.shareBytes = shareBytes;
  }

  get next(): Match<Item> | undefined {
    return this.ready.at(-1);
  }

  take(): Item {
    return this.ready.pop()!.item;
  }

  /** The range to fetch next. */
  abstract get range(): ReadRange;
  /** Offset for a cursor. Matches that weren't taken are read again. */
  abstract get position(): number;
  /** Number of offsets beyond `position`. */
  abstract get remaining(): number;
  /** Merge order: the time of the next match, or else the time that the scan has reached. */
  abstract get rank(): number;

  /** Counts a record of the fetched range. Returns false if no more should follow for now. */
  abstract add(record: ReadRecord, match: Match<Item> | undefined): boolean;
  /** Ends a fetch. Every record before `nextOffset` was added. */
  abstract advance(nextOffset: number): void;

  /** Drops offsets that the log no longer has. */
  narrow(start: number, end: number): void {
    this.high = Math.min(this.high, end);
    this.low = Math.min(Math.max(this.low, start), this.high);
    this.restart();
  }

  protected restart(): void {
    this.pending = [];
    this.bytes = 0;
  }
}

export class ForwardScan<Item> extends PartitionScan<Item> {
  #reachedMs = -Infinity;

  get range(): ReadRange {
    return { partition: this.partition, offset: this.low, until: this.high };
  }

  get position(): number {
    return this.next?.offset ?? this.low;
  }

  get remaining(): number {
    return this.high - this.position;
  }

  get rank(): number {
    return this.next?.timestamp ?? this.#reachedMs;
  }

  add(record: ReadRecord, match: Match<Item> | undefined): boolean {
    this.#reachedMs = record.timestamp;
    if (match === undefined) return true;
    this.bytes += sizeOf(record);
    return this.pending.push(match) < this.count && this.bytes < this.shareBytes * SHARES_MAX;
  }

  advance(nextOffset: number): void {
    if (this.pending.length >= this.count) this.count *= 2;
    this.low = nextOffset;
    this.ready = this.pending.reverse();
    this.restart();
  }
}

/**
 * Kafka only reads forward, so this reads a window of `count` offsets below `high`, then the window
 * below that. The window adapts to the size of the records and to gaps between their offsets.
 */
export class BackwardScan<Item> extends PartitionScan<Item> {
  #reachedMs = Infinity;
  /** Time of the window's first record. */
  #firstMs: number | undefined;
  /** Offset at which to continue, if the window takes several fetches. */
  #at: number | undefined;

  get range(): ReadRange {
    return { partition: this.partition, offset: this.#at ?? this.#start, until: this.high };
  }

  get position(): number {
    return this.next === undefined ? this.high : this.next.offset + 1;
  }

  get remaining(): number {
    return this.position - this.low;
  }

  get rank(): number {
    return -(this.next?.timestamp ?? this.#reachedMs);
  }

  get #start(): number {
    return Math.max(this.low, this.high - this.count);
  }

  get #isOverfull(): boolean {
    return this.bytes > this.shareBytes * SHARES_MAX;
  }

  add(record: ReadRecord, match: Match<Item> | undefined): boolean {
    this.#firstMs ??= record.timestamp;
    this.bytes += sizeOf(record);
    if (match !== undefined) this.pending.push(match);
    return !this.#isOverfull;
  }

  advance(nextOffset: number): void {
    if (nextOffset < this.high && !this.#isOverfull) {
      this.#at = nextOffset;
      return;
    }
    if (nextOffset < this.high) {
      // Start over with a smaller window. The records read so far will be read again later.
      this.count = Math.ceil(Math.min(nextOffset - this.#start, this.high - nextOffset) / 2);
    } else {
      const width = this.high - this.#start;
      this.high -= width;
      this.count = Math.ceil(width * Math.min(4, this.shareBytes / this.bytes));
      this.ready = this.pending;
      this.#reachedMs = this.#firstMs ?? this.#reachedMs;
    }
    this.restart();
  }

  protected override restart(): void {
    super.restart();
    this.#at = this.#firstMs = undefined;
  }
}
