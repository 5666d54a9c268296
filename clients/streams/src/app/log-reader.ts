// Reads logs that belong to no group: changelogs from where a store stands, topics of global tables. Each is read to the
// end that it has when reading begins, and on from there until somebody says stop.
//
// That end is the high watermark, also where only committed records are read: the last transaction may have been committed
// and its marker still be on the way to this partition. Markers and aborted records count as read.
//
// A new leader may lack records that were read, and have others in their place (KIP-320). Then the log is read anew.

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

export type LogEvents = {
  /** Where the log begins and ends; answers where to read on. It may throw. */
  found(startOffset: number, endOffset: number): number;
  records(records: readonly FetchedRecord[], nextOffset: number): void;
  /** All has been read that was there when reading began. */
  caughtUp(): void;
  /** Some of what was read is not in the log any more: what came of it has to go, before `found` is asked again. */
  cut?(): void;
  failed(reason: unknown): void;
};

/** `until`: nothing from there on is read; left out: all is. */
export type LogPlace = TopicPartition & { readonly until?: number };

type Reading = Required<LogPlace> & {
  readonly events: LogEvents;
  endOffset: number;
  isCaughtUp: boolean;
  /** Behind what was handed on. */
  nextOffset: number;
  /** Of the last record that was fetched; -1: not known. */
  leaderEpoch: number;
};

/** Whole batches, and where the log goes on behind them. */
type Chunk = {
  readonly reading: Reading;
  readonly fetched: Fetched;
  readonly nextOffset: number;
  readonly damaged: boolean;
};

/** Of one answer. Two may be in memory: one is worked on, and the next arrives. */
const FETCHED_BYTES_MAX = 16 * 1024 * 1024;
/** About so much is made into records at a time: those of a whole answer would be in memory for long. */
const PIECE_BYTES = 65_536;
const EARLIEST = -2;
const LATEST = -1;

export class LogReader {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  readonly #fetcher: Fetcher;
  readonly #readings = new Map<string, Reading>();
  /** What was fetched, while the next is on its way. */
  #waiting: Chunk[] = [];

  constructor(cluster: Cluster, { readCommitted }: { readonly readCommitted: boolean }) {
    this.#cluster = cluster;
    this.#admin = new Admin(cluster);
    const options = { readCommitted, maxBytes: FETCHED_BYTES_MAX };
    this.#fetcher = new Fetcher(cluster, options, (fetched) => this.#take(fetched), {
      lastEpochOf: (topic, partition) => this.#readingOf(topic, partition)?.leaderEpoch ?? -1,
      cut: (topic, partition, end) => this.#cut(this.#readingOf(topic, partition), end),
    });
  }

  /** Returns what ends it. */
  read({ topic, partition, until = Infinity }: LogPlace, events: LogEvents): () => void {
    const place = { topic, partition, until };
    const beginning = { endOffset: 0, isCaughtUp: false, nextOffset: 0, leaderEpoch: -1 };
    const reading: Reading = { ...place, events, ...beginning };
    const key = keyOf(reading);
    this.#readings.set(key, reading);
    this.#begin(reading);
    return () => {
      if (this.#readings.get(key) !== reading) return;
      this.#readings.delete(key);
      this.#fetcher.unassign(topic, partition);
    };
  }

  close(): void {
    this.#waiting = [];
    this.#readings.clear();
    this.#fetcher.close();
  }

  #isWanted(reading: Reading): boolean {
    return this.#readings.get(keyOf(reading)) === reading && !this.#cluster.isClosed;
  }

  #readingOf(topic: string, partition: number): Reading | undefined {
    return this.#readings.get(keyOf({ topic, partition }));
  }

  #begin(reading: Reading): void {
    reading.leaderEpoch = -1;
    this.#ask(reading, LATEST, 1, (endOffset) => {
      this.#ask(reading, EARLIEST, 1, (startOffset) => {
        this.#attempt(reading, () => {
          reading.endOffset = Math.min(endOffset, reading.until);
          const from = reading.events.found(startOffset, endOffset);
          reading.nextOffset = from;
          this.#maybeCaughtUp(reading, from);
          if (!this.#isWanted(reading)) return;
          this.#fetcher.assign(reading.topic, reading.partition, from);
        });
      });
    });
  }

  /** Until there is an answer. */
  #ask(reading: Reading, timestamp: number, attempt: number, done: (offset: number) => void): void {
    const { topic, partition } = reading;
    this.#admin.listOffset(topic, partition, timestamp, (outcome) => {
      if (!this.#isWanted(reading)) return;
      if (outcome.ok && outcome.value.errorCode === ErrorCode.NONE)
        return done(outcome.value.offset);
      this.#cluster.refresh([topic], () => {
        this.#cluster.backOff(attempt, () => {
          if (this.#isWanted(reading)) this.#ask(reading, timestamp, attempt + 1, done);
        });
      });
    });
  }

  /** Where to go on. */
  #take(fetched: Fetched): number | undefined {
    this.#takeWaiting();
    const { topic, index, fetchOffset, errorCode } = fetched;
    const reading = this.#readingOf(topic, index);
    if (reading === undefined) return undefined;
    if (errorCode !== ErrorCode.NONE) return this.#takeError(reading, fetched);
    const { nextOffset, damaged, leaderEpoch } = checkFetched(fetched.records, fetchOffset);
    if (leaderEpoch >= 0) reading.leaderEpoch = leaderEpoch;
    const chunk = { reading, fetched, nextOffset, damaged };
    if (nextOffset < reading.endOffset && !damaged) {
      // The broker has more already: it is asked first, and answers while this is worked on.
      this.#waiting.push(chunk);
      if (this.#waiting.length === 1) this.#cluster.ports.clock.soon(() => this.#takeWaiting());
      return nextOffset;
    }
    this.#hand(chunk);
    return this.#isWanted(reading) && nextOffset < reading.until ? nextOffset : undefined;
  }

  #takeWaiting(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const chunk of waiting) if (this.#isWanted(chunk.reading)) this.#hand(chunk);
  }

  #hand({ reading, fetched, damaged }: Chunk): void {
    const aborted = new AbortedTransactions(fetched.aborted);
    let nextOffset = fetched.fetchOffset;
    this.#attempt(reading, () => {
      for (const piece of piecesOf(inItsOwnBuffer(fetched.records))) {
        const read = readFetched(piece, nextOffset, aborted, !damaged);
        ({ nextOffset } = read);
        const { until, events } = reading;
        const isBeyond = nextOffset > until;
        const records = isBeyond
          ? read.records.filter(({ offset }) => offset < until)
          : read.records;
        reading.nextOffset = nextOffset;
        events.records(records, Math.min(nextOffset, until));
        if (read.damaged) {
          throw new StreamsError(
            `${keyOf(reading)} cannot be read at ${nextOffset}: it is damaged`,
          );
        }
        if (!this.#isWanted(reading)) break;
      }
      this.#maybeCaughtUp(reading, nextOffset);
    });
  }

  /** A new leader's log leaves what was fetched at `end`; undefined: nobody knows where. */
  #cut(reading: Reading | undefined, end: LogEnd | undefined): void {
    if (reading === undefined) return;
    this.#waiting = this.#waiting.filter((chunk) => chunk.reading !== reading);
    const { topic, partition, nextOffset } = reading;
    // What was fetched ahead is fetched again: nobody has seen it.
    if (end !== undefined && nextOffset <= end.offset) {
      reading.leaderEpoch = -1;
      return this.#fetcher.assign(topic, partition, nextOffset);
    }
    const about = `a new leader of ${keyOf(reading)} lacks records that were read up to offset ${nextOffset}`;
    this.#cluster.options.warn?.(`${about}: the log is read anew`);
    reading.isCaughtUp = false;
    reading.events.cut?.();
    this.#begin(reading);
  }

  #takeError(reading: Reading, { errorCode, fetchOffset }: Fetched): number | undefined {
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // Records were deleted, or a leader has lost some: whoever reads it decides anew.
      reading.isCaughtUp = false;
      this.#begin(reading);
      return undefined;
    }
    const { name, retriable } = describeError(errorCode);
    if (retriable) return fetchOffset;
    this.#end(reading, new StreamsError(`${keyOf(reading)} cannot be read: ${name}`));
    return undefined;
  }

  #maybeCaughtUp(reading: Reading, nextOffset: number): void {
    if (reading.isCaughtUp || nextOffset < reading.endOffset) return;
    reading.isCaughtUp = true;
    reading.events.caughtUp();
  }

  #attempt(reading: Reading, run: () => void): void {
    try {
      run();
    } catch (reason) {
      this.#end(reading, reason);
    }
  }

  #end(reading: Reading, reason: unknown): void {
    this.#readings.delete(keyOf(reading));
    this.#fetcher.unassign(reading.topic, reading.partition);
    reading.events.failed(reason);
  }
}

/** Whoever keeps a record keeps no other partitions' records with it. */
function inItsOwnBuffer(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength < bytes.buffer.byteLength / 2 ? new Uint8Array(bytes) : bytes;
}

/** Whole batches; the last piece may end in a part of one, or in what is none. */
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
