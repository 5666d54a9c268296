// Reads ranges of partitions without a group. A reader keeps no position: each call says where to
// read, so any number of reads can share its connections.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import {
  baseOffsetOf,
  recordsOf,
  withoutOldFormats,
} from "../../../../protocol/src/kafka/record-batch.ts";
import { errorIn, errorOf, LACKING } from "../admin/answers.ts";
import { AdminRequests } from "../admin/requests.ts";
import { describeTopics } from "../admin/topics.ts";
import { ClientError } from "../client-error.ts";
import { checkFetched, readableBatches } from "../fetched-records.ts";
import type { Rule } from "./given-options.ts";
import { aBoolean, anInt32From, aText, checkEntry, entriesOf } from "./given-options.ts";
import { INT32_MAX, needed } from "./given-options.ts";
import type { Session } from "./session.ts";

/** Offsets to read in one partition. */
export type ReadRange = {
  /** Partition number. */
  readonly partition: number;
  /** First offset to read. */
  readonly offset: number;
  /** Offset at which to stop (exclusive). Default: the end of the partition. */
  readonly until?: number | undefined;
};

/** Argument of `read`. */
export type ReadOptions = {
  /** Topic name. */
  readonly topic: string;
  /** At most one range for each partition. If `maxBytes` is too small for all, the first win. */
  readonly ranges: readonly ReadRange[];
  /** Skips records of open and aborted transactions. Default: false. */
  readonly readCommitted?: boolean | undefined;
  /** Bytes to fetch from each broker. A larger batch is still returned. Default: 4 MiB. */
  readonly maxBytes?: number | undefined;
  /** Rejects the call with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
};

/** A record as it's stored. */
export type ReadRecord = {
  /** Position in the partition. */
  readonly offset: number;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
  /** Key, or null if the record has none. */
  readonly key: Uint8Array | null;
  /** Value, or null for a tombstone. */
  readonly value: Uint8Array | null;
  /** Headers in their original order. A name can repeat. */
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
};

/** Result of `read` for one range. */
export type ReadBatch = {
  /** Partition number. */
  readonly partition: number;
  /** Decoded as you iterate. Throws a `ClientError` at a corrupt record. */
  readonly records: Iterable<ReadRecord>;
  /** Offset at which to continue. Compaction and transactions leave offsets without a record. */
  readonly nextOffset: number;
  /** End of the partition, or -1 after an error. With `readCommitted`, the last stable offset. */
  readonly endOffset: number;
  /** Error for this partition, such as `OFFSET_OUT_OF_RANGE`, or null on success. */
  readonly error: ClientError | null;
};

type Reply = FetchResponse["responses"][number]["partitions"][number];

const fetchApi = { request: FetchRequest, response: FetchResponse };
const MAX_BYTES = 4 * 1024 * 1024;
const PARTITION_BYTES_MIN = 64 * 1024;
const READ_COMMITTED = 1;

const anIntegerUpTo = (max: number): Rule => ({
  wanted: `an integer from 0 to ${max}`,
  fits: (value) => Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max,
});

const readRules = {
  topic: needed(aText),
  ranges: needed(
    entriesOf({
      partition: needed(anIntegerUpTo(INT32_MAX)),
      offset: needed(anIntegerUpTo(Number.MAX_SAFE_INTEGER)),
      until: anIntegerUpTo(Number.MAX_SAFE_INTEGER),
    }),
  ),
  readCommitted: aBoolean,
  maxBytes: anInt32From(1),
  signal: { wanted: "an AbortSignal", fits: (value: unknown) => value instanceof AbortSignal },
};

/** Reads ranges of partitions without a group. Create one with `kafka.reader()`. */
export class KafkaReader {
  readonly #session: Session;
  readonly #topicIds = new Map<string, string>();
  #requests: AdminRequests | undefined;

  /** @internal */
  constructor(session: Session) {
    this.#session = session;
  }

  /**
   * Returns the next batch of each range, in the order of the ranges. Doesn't wait for new records.
   * To read on, call it again with each batch's `nextOffset`.
   */
  async read(options: ReadOptions): Promise<readonly ReadBatch[]> {
    checkEntry("read", options, readRules);
    const { ranges, signal } = options;
    if (new Set(ranges.map(({ partition }) => partition)).size < ranges.length) {
      throw new TypeError("read: ranges has the same partition twice");
    }
    signal?.throwIfAborted();
    const aborted = Promise.withResolvers<never>();
    const abort = (): void => aborted.reject(signal?.reason);
    signal?.addEventListener("abort", abort);
    try {
      return await Promise.race([this.#read(options), aborted.promise]);
    } finally {
      signal?.removeEventListener("abort", abort);
    }
  }

  /** Closes the connections. */
  async disconnect(): Promise<void> {
    this.#session.close();
  }

  /** Calls `disconnect`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.disconnect();
  }

  async #read(options: ReadOptions): Promise<readonly ReadBatch[]> {
    const cluster = await this.#session.open();
    if (this.#requests?.cluster !== cluster) this.#requests = new AdminRequests(cluster);
    const requests = this.#requests;
    const knownId = this.#topicIds.get(options.topic);
    if (knownId !== undefined) {
      const batches = await fetchRanges(requests, knownId, options);
      // A topic that was deleted and created again has a new id.
      if (!batches.some(({ error }) => error?.code.includes("TOPIC_ID"))) return batches;
      this.#topicIds.delete(options.topic);
    }
    const [topic] = await describeTopics(requests, [options.topic]);
    if (topic?.error !== null) throw topic?.error ?? LACKING;
    const topicId = topic.topicId ?? ZERO_UUID;
    this.#topicIds.set(options.topic, topicId);
    return await fetchRanges(requests, topicId, options);
  }
}

async function fetchRanges(
  requests: AdminRequests,
  topicId: string,
  options: ReadOptions,
): Promise<readonly ReadBatch[]> {
  const { topic, ranges } = options;
  const maxBytes = Math.trunc(options.maxBytes ?? MAX_BYTES);
  const partitionMaxBytes = Math.max(PARTITION_BYTES_MIN, Math.trunc(maxBytes / ranges.length));
  const ask = async (nodeId: number, some: readonly ReadRange[]) => {
    const partitions = some.map(({ partition, offset }) => {
      return { partition, fetchOffset: offset, partitionMaxBytes };
    });
    const body = {
      ...{ maxWaitMs: 0, minBytes: 0, maxBytes },
      isolationLevel: options.readCommitted ? READ_COMMITTED : 0,
      topics: [{ topic, topicId, partitions }],
    };
    const answer = await requests.broker(nodeId, fetchApi, body, { mayRepeat: true });
    if (answer.errorCode !== ErrorCode.NONE) throw errorOf(answer.errorCode, topic);
    const replies = answer.responses.flatMap((response) => response.partitions);
    const byPartition = new Map(replies.map((reply) => [reply.partitionIndex, reply]));
    // A throttled response omits partitions.
    return some.map(({ partition }) => byPartition.get(partition) ?? THROTTLED);
  };
  const wanted = ranges.map((range) => ({ ...range, topic }));
  const replies = await requests.leadersOf(wanted, ask, ({ errorCode }) => errorCode);
  return ranges.map((range, at) => batchOf(options, range, replies[at]!));
}

const THROTTLED = { errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED } as Reply;

function batchOf(options: ReadOptions, range: ReadRange, reply: Reply | ClientError): ReadBatch {
  const { partition, offset } = range;
  const about = `${options.topic}-${partition} at offset ${offset}`;
  const nothing = { partition, records: [], nextOffset: offset, endOffset: -1 };
  if (reply instanceof ClientError) return { ...nothing, error: reply };
  if (reply.errorCode !== ErrorCode.NONE) return { ...nothing, error: errorIn(reply, about) };
  const { buffer, byteOffset, length } = withoutOldFormats(reply.records ?? new Uint8Array(0));
  // Each record has several views, which are much faster to create from a plain array than a Buffer.
  const bytes = new Uint8Array(buffer, byteOffset, length);
  const { nextOffset, damaged } = checkFetched(bytes, offset);
  const corrupt = (): ClientError => errorOf(ErrorCode.CORRUPT_MESSAGE, about);
  // The intact batches before a corrupt one are returned first.
  if (damaged && nextOffset === offset) return { ...nothing, error: corrupt() };
  const end = Math.max(offset, Math.min(nextOffset, range.until ?? Infinity));
  const aborted = reply.abortedTransactions ?? [];
  function* records(): Generator<ReadRecord> {
    for (const at of readableBatches(bytes, aborted)) {
      if (baseOffsetOf(bytes, at) >= end) return;
      const reading = recordsOf(bytes, at);
      let next = reading.next();
      for (; next.done !== true; next = reading.next()) {
        if (next.value.offset >= end) return;
        if (next.value.offset >= offset) yield next.value;
      }
      if (!next.value.ok) throw corrupt();
    }
  }
  const isStable = options.readCommitted === true && reply.lastStableOffset >= 0;
  const endOffset = isStable ? reply.lastStableOffset : reply.highWatermark;
  return {
    partition,
    records: { [Symbol.iterator]: records },
    nextOffset: end,
    endOffset,
    error: null,
  };
}
