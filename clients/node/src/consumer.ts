// Reads assigned partitions as one stream of records, in order within each partition. Prefetches up
// to a byte limit, and pauses partitions while the buffer is full.

import { describeError, ErrorCode } from "../../../protocol/src/kafka/error-codes.ts";
import { ClientError } from "./client-error.ts";
import type { Cluster } from "./cluster.ts";
import type { FetchedRecord } from "./fetched-records.ts";
import { readFetched } from "./fetched-records.ts";
import type { Fetched, FetcherOptions } from "./fetcher.ts";
import { Fetcher } from "./fetcher.ts";
import type { LogEnd } from "./log-comparison.ts";

export type Assignment = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Offset at which to stop reading (exclusive). */
  readonly until?: number;
};
export type ConsumedRecord = FetchedRecord & { readonly topic: string; readonly partition: number };

/** The decoded records of one fetch. `bytes` is their size on the wire. */
type DecodedFetch = { readonly records: readonly ConsumedRecord[]; readonly bytes: number };

const BUFFERED_BYTES_MAX = 32 * 1024 * 1024;

export class Consumer implements AsyncIterable<ConsumedRecord> {
  private readonly fetcher: Fetcher;
  private readonly read: DecodedFetch[] = [];
  private readonly paused: Assignment[] = [];
  /** End offset of each partition that is still being read. */
  private readonly open = new Map<string, number>();
  /** Leader epoch of the last record read from each partition. */
  private readonly lastEpochs = new Map<string, number>();
  private bufferedBytes = 0;
  private failure: ClientError | undefined;
  private isClosed = false;
  private wake: (() => void) | undefined;

  private readonly closed: () => void;

  /** Calls `closed` when the consumer closes. */
  constructor(
    cluster: Cluster,
    assignments: readonly Assignment[],
    options: FetcherOptions,
    closed: () => void = () => {},
  ) {
    this.closed = closed;
    this.fetcher = new Fetcher(cluster, options, (fetched) => this.take(fetched), {
      lastEpochOf: (topic, partition) => this.lastEpochs.get(`${topic}-${partition}`) ?? -1,
      truncated: (topic, partition, end) => this.truncated(topic, partition, end),
    });
    for (const { topic, partition, offset, until = Infinity } of assignments) {
      if (offset >= until) continue;
      this.open.set(`${topic}-${partition}`, until);
      this.fetcher.assign(topic, partition, offset);
    }
  }

  /**
   * Returns the records of the next fetch, or undefined once the consumer is closed or has read
   * everything. Rejects on a non-retriable error.
   */
  async next(): Promise<readonly ConsumedRecord[] | undefined> {
    for (;;) {
      const first = this.read.shift();
      if (first !== undefined) return this.handOver(first);
      if (this.failure !== undefined) throw this.failure;
      if (this.isClosed || this.open.size === 0) return undefined;
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<ConsumedRecord> {
    try {
      for (;;) {
        const records = await this.next();
        if (records === undefined) return;
        yield* records;
      }
    } finally {
      this.close();
    }
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.fetcher.close();
    this.closed();
    this.wake?.();
  }

  /** Returns the next offset to fetch, or undefined to stop fetching the partition for now. */
  private take(fetched: Fetched): number | undefined {
    const { topic, index: partition, fetchOffset, errorCode, records } = fetched;
    if (errorCode !== ErrorCode.NONE) return this.takeError(fetched);
    const read = readFetched(records, fetchOffset, fetched.aborted);
    const { nextOffset, damaged, records: views } = read;
    if (damaged) {
      const about = `${topic}-${partition} at offset ${nextOffset}`;
      return this.fail(new ClientError("refused", "CORRUPT_MESSAGE", about));
    }
    const bytes = records.byteLength;
    const key = `${topic}-${partition}`;
    const until = this.open.get(key) ?? Infinity;
    if (read.leaderEpoch >= 0) this.lastEpochs.set(key, read.leaderEpoch);
    const wanted = nextOffset > until ? views.filter(({ offset }) => offset < until) : views;
    this.read.push({ records: wanted.map((view) => ({ ...view, topic, partition })), bytes });
    this.bufferedBytes += bytes;
    if (nextOffset >= until) this.open.delete(key);
    this.wake?.();
    if (nextOffset >= until) return undefined;
    if (this.bufferedBytes < BUFFERED_BYTES_MAX) return nextOffset;
    this.paused.push({ topic, partition, offset: nextOffset });
    return undefined;
  }

  /**
   * Handles log truncation. A reader without an end offset continues at the truncation point;
   * others fail.
   */
  private truncated(topic: string, partition: number, end: LogEnd | undefined): void {
    const key = `${topic}-${partition}`;
    if (end !== undefined && this.open.get(key) === Infinity) {
      this.lastEpochs.set(key, end.leaderEpoch);
      return this.fetcher.assign(topic, partition, end.offset);
    }
    const where = end === undefined ? "" : `: it diverges at offset ${end.offset}`;
    const about = `the log of ${key} was truncated after it was read${where}`;
    this.fail(new ClientError("refused", "LOG_TRUNCATION", about));
  }

  /** The fetcher retries retriable errors. */
  private takeError({ topic, index, errorCode, fetchOffset }: Fetched): number | undefined {
    const { name, retriable } = describeError(errorCode);
    if (retriable) return fetchOffset;
    return this.fail(new ClientError("refused", name, `${topic}-${index} at ${fetchOffset}`));
  }

  private fail(failure: ClientError): undefined {
    this.failure ??= failure;
    this.wake?.();
  }

  private handOver({ records, bytes }: DecodedFetch): readonly ConsumedRecord[] {
    this.bufferedBytes -= bytes;
    if (this.bufferedBytes < BUFFERED_BYTES_MAX / 2) {
      for (const { topic, partition, offset } of this.paused.splice(0)) {
        this.fetcher.assign(topic, partition, offset);
      }
    }
    return records;
  }
}
