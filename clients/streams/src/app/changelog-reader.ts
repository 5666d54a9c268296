// Reads partitions outside any consumer group: changelogs and the topics of global tables. Each is
// read to the end offset that it had at the start, and followed until it's stopped.
//
// That end is the high watermark even under `read_committed`, because the last transaction may be
// committed while its marker hasn't reached this partition yet. Markers and aborted records advance
// the offset too.
//
// A new leader may have truncated records that were already read (KIP-320). The partition is then
// read again.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { batchSizeAt } from "../../../../protocol/src/kafka/record-batch.ts";
import { Admin } from "../../../node/src/admin.ts";
import type { Cluster } from "../../../node/src/cluster.ts";
import type { FetchedRecord } from "../../../node/src/fetched-records.ts";
import {
  AbortedTransactions,
  checkFetched,
  readFetched,
} from "../../../node/src/fetched-records.ts";
import type { Fetched } from "../../../node/src/fetcher.ts";
import { Fetcher } from "../../../node/src/fetcher.ts";
import type { LogEnd } from "../../../node/src/log-comparison.ts";
import type { TopicPartition } from "../../../node/src/group/topic-partition.ts";
import { keyOf } from "../../../node/src/group/topic-partition.ts";
import { StreamsError } from "../streams-error.ts";

export type ChangelogEvents = {
  /** Receives the log's bounds and returns the offset to read from. May throw. */
  found(startOffset: number, endOffset: number): number;
  records(records: readonly FetchedRecord[], nextOffset: number): void;
  /** Reading has reached the end offset that the log had at the start. */
  caughtUp(): void;
  /**
   * Records that were read are no longer in the log. Discard their effects; `found` is called
   * again.
   */
  truncated?(): void;
  failed(reason: unknown): void;
};

/** `until` is the exclusive end offset. Default: no limit. */
export type ChangelogRange = TopicPartition & { readonly until?: number };

type Cursor = Required<ChangelogRange> & {
  readonly events: ChangelogEvents;
  endOffset: number;
  isCaughtUp: boolean;
  /** Offset after the last delivered record. */
  nextOffset: number;
  /** Leader epoch of the last fetched record, or -1 if unknown. */
  leaderEpoch: number;
};

/** Fetched batches and the offset after them. */
type Chunk = {
  readonly cursor: Cursor;
  readonly fetched: Fetched;
  readonly nextOffset: number;
  readonly damaged: boolean;
};

/** Size limit of one fetch response. Two can be in memory: one being applied and one arriving. */
const FETCHED_BYTES_MAX = 16 * 1024 * 1024;
/** Approximate number of bytes decoded at a time, so that decoded records are short-lived. */
const PIECE_BYTES = 65_536;
const EARLIEST = -2;
const LATEST = -1;

export class ChangelogReader {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  readonly #fetcher: Fetcher;
  readonly #cursors = new Map<string, Cursor>();
  /** Responses to deliver while the next fetch is in flight. */
  #prefetched: Chunk[] = [];

  constructor(cluster: Cluster, { readCommitted }: { readonly readCommitted: boolean }) {
    this.#cluster = cluster;
    this.#admin = new Admin(cluster);
    const options = { readCommitted, maxBytes: FETCHED_BYTES_MAX };
    this.#fetcher = new Fetcher(cluster, options, (fetched) => this.#take(fetched), {
      lastEpochOf: (topic, partition) => this.#cursorOf(topic, partition)?.leaderEpoch ?? -1,
      truncated: (topic, partition, end) => this.#truncated(this.#cursorOf(topic, partition), end),
    });
  }

  /** Returns a function that stops reading. */
  read(
    { topic, partition, until = Infinity }: ChangelogRange,
    events: ChangelogEvents,
  ): () => void {
    const place = { topic, partition, until };
    const beginning = { endOffset: 0, isCaughtUp: false, nextOffset: 0, leaderEpoch: -1 };
    const cursor: Cursor = { ...place, events, ...beginning };
    const key = keyOf(cursor);
    this.#cursors.set(key, cursor);
    this.#start(cursor);
    return () => {
      if (this.#cursors.get(key) !== cursor) return;
      this.#cursors.delete(key);
      this.#fetcher.unassign(topic, partition);
    };
  }

  close(): void {
    this.#prefetched = [];
    this.#cursors.clear();
    this.#fetcher.close();
  }

  #isWanted(cursor: Cursor): boolean {
    return this.#cursors.get(keyOf(cursor)) === cursor && !this.#cluster.isClosed;
  }

  #cursorOf(topic: string, partition: number): Cursor | undefined {
    return this.#cursors.get(keyOf({ topic, partition }));
  }

  #start(cursor: Cursor): void {
    cursor.leaderEpoch = -1;
    this.#listOffset(cursor, LATEST, 1, (endOffset) => {
      this.#listOffset(cursor, EARLIEST, 1, (startOffset) => {
        this.#attempt(cursor, () => {
          cursor.endOffset = Math.min(endOffset, cursor.until);
          const from = cursor.events.found(startOffset, endOffset);
          cursor.nextOffset = from;
          this.#maybeCaughtUp(cursor, from);
          if (!this.#isWanted(cursor)) return;
          this.#fetcher.assign(cursor.topic, cursor.partition, from);
        });
      });
    });
  }

  /** Retries until it gets an offset. */
  #listOffset(
    cursor: Cursor,
    timestamp: number,
    attempt: number,
    done: (offset: number) => void,
  ): void {
    const { topic, partition } = cursor;
    this.#admin.listOffset(topic, partition, timestamp, (outcome) => {
      if (!this.#isWanted(cursor)) return;
      if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE)
        return done(outcome.value.offset);
      this.#cluster.refresh([topic], () => {
        this.#cluster.backOff(attempt, () => {
          if (this.#isWanted(cursor)) this.#listOffset(cursor, timestamp, attempt + 1, done);
        });
      });
    });
  }

  /** Returns the next offset to fetch, or undefined to stop. */
  #take(fetched: Fetched): number | undefined {
    this.#deliverPrefetched();
    const { topic, index, fetchOffset, errorCode } = fetched;
    const cursor = this.#cursorOf(topic, index);
    if (cursor === undefined) return undefined;
    if (errorCode !== ErrorCode.NONE) return this.#takeError(cursor, fetched);
    const { nextOffset, damaged, leaderEpoch } = checkFetched(fetched.records, fetchOffset);
    if (leaderEpoch >= 0) cursor.leaderEpoch = leaderEpoch;
    const chunk = { cursor, fetched, nextOffset, damaged };
    if (nextOffset < cursor.endOffset && !damaged) {
      // The broker has more. Send the next fetch first, so that it overlaps with applying this one.
      this.#prefetched.push(chunk);
      if (this.#prefetched.length === 1)
        this.#cluster.ports.clock.soon(() => this.#deliverPrefetched());
      return nextOffset;
    }
    this.#deliver(chunk);
    return this.#isWanted(cursor) && nextOffset < cursor.until ? nextOffset : undefined;
  }

  #deliverPrefetched(): void {
    const waiting = this.#prefetched;
    this.#prefetched = [];
    for (const chunk of waiting) if (this.#isWanted(chunk.cursor)) this.#deliver(chunk);
  }

  #deliver({ cursor, fetched, damaged }: Chunk): void {
    const aborted = new AbortedTransactions(fetched.aborted);
    let nextOffset = fetched.fetchOffset;
    this.#attempt(cursor, () => {
      for (const piece of piecesOf(inItsOwnBuffer(fetched.records))) {
        const read = readFetched(piece, nextOffset, aborted, !damaged);
        ({ nextOffset } = read);
        const { until, events } = cursor;
        const isBeyond = nextOffset > until;
        const records = isBeyond
          ? read.records.filter(({ offset }) => offset < until)
          : read.records;
        cursor.nextOffset = nextOffset;
        events.records(records, Math.min(nextOffset, until));
        if (read.damaged) {
          throw new StreamsError(
            `can't read ${keyOf(cursor)} at offset ${nextOffset}: the batch is corrupt`,
          );
        }
        if (!this.#isWanted(cursor)) break;
      }
      this.#maybeCaughtUp(cursor, nextOffset);
    });
  }

  /**
   * A new leader's log diverges from the fetched records at `end`, or at an unknown offset if
   * undefined.
   */
  #truncated(cursor: Cursor | undefined, end: LogEnd | undefined): void {
    if (cursor === undefined) return;
    this.#prefetched = this.#prefetched.filter((chunk) => chunk.cursor !== cursor);
    const { topic, partition, nextOffset } = cursor;
    // Only prefetched records are affected, so fetch them again.
    if (end !== undefined && nextOffset <= end.offset) {
      cursor.leaderEpoch = -1;
      return this.#fetcher.assign(topic, partition, nextOffset);
    }
    const about = `a new leader of ${keyOf(cursor)} lacks records that were read up to offset ${nextOffset}`;
    this.#cluster.options.warn?.(`${about}: reading the log again`);
    cursor.isCaughtUp = false;
    cursor.events.truncated?.();
    this.#start(cursor);
  }

  #takeError(cursor: Cursor, { errorCode, fetchOffset }: Fetched): number | undefined {
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // Records were deleted, or a leader lost some. Let the listener choose a new start offset.
      cursor.isCaughtUp = false;
      this.#start(cursor);
      return undefined;
    }
    const { name, retriable } = describeError(errorCode);
    if (retriable) return fetchOffset;
    this.#end(cursor, new StreamsError(`can't read ${keyOf(cursor)}: ${name}`));
    return undefined;
  }

  #maybeCaughtUp(cursor: Cursor, nextOffset: number): void {
    if (cursor.isCaughtUp || nextOffset < cursor.endOffset) return;
    cursor.isCaughtUp = true;
    cursor.events.caughtUp();
  }

  #attempt(cursor: Cursor, run: () => void): void {
    try {
      run();
    } catch (reason) {
      this.#end(cursor, reason);
    }
  }

  #end(cursor: Cursor, reason: unknown): void {
    this.#cursors.delete(keyOf(cursor));
    this.#fetcher.unassign(cursor.topic, cursor.partition);
    cursor.events.failed(reason);
  }
}

/** Copies a small slice, so that a retained record doesn't keep other partitions' data alive. */
function inItsOwnBuffer(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength < bytes.buffer.byteLength / 2 ? new Uint8Array(bytes) : bytes;
}

/** Splits at batch boundaries. The last piece may end in a partial or invalid batch. */
function* piecesOf(batches: Uint8Array): Generator<Uint8Array, void, void> {
  let from = 0;
  let to = 0;
  while (from < batches.byteLength) {
    const size = batchSizeAt(batches, to);
    to = size > 0 ? to + size : batches.byteLength;
    if (to - from < PIECE_BYTES && to < batches.byteLength) continue;
    yield batches.subarray(from, to);
    from = to;
  }
}
