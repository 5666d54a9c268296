// Reads a partition with read_committed, one fetch at a time.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import { FetchRequest, FetchResponse } from "../../../../protocol/src/kafka/messages/01-fetch.ts";
import {
  batchSizeAt,
  isControl,
  isTransactional,
  lastOffsetOf,
  nextOffsetOf,
  producerIdOf,
  recordsOf,
} from "../../../../protocol/src/kafka/record-batch.ts";
import type { VisibleRecord } from "../../checkers/transactions.ts";
import type { TransactionalClient } from "./client.ts";

const fetchApi = { request: FetchRequest, response: FetchResponse };
const READ_COMMITTED = 1;
const BYTES_MAX = 20_000;

export type Chunk = {
  readonly records: readonly VisibleRecord[];
  readonly nextOffset: number;
  readonly lastStableOffset: number;
  readonly highWatermark: number;
  /** Epoch of the leader that responded. */
  readonly leaderEpoch: number;
};

type FetchPosition = { readonly topic: string; readonly index: number; readonly offset: number };

export class CommittedReader {
  private readonly client: TransactionalClient;
  private readonly slot: number;
  private readonly maxWaitMs: number;

  constructor(client: TransactionalClient, maxWaitMs: number) {
    this.client = client;
    this.slot = client.cluster.openSlot();
    this.maxWaitMs = maxWaitMs;
  }

  /** Calls `done` with undefined if the fetch failed. */
  read({ topic, index, offset }: FetchPosition, done: (chunk: Chunk | undefined) => void): void {
    const { cluster, verdict } = this.client;
    const info = cluster.topic(topic);
    const { leaderId = -1, leaderEpoch = -1 } = info?.partitions.get(index) ?? {};
    const nothing = (): void => cluster.refresh([topic], () => done(undefined));
    if (info === undefined || leaderId < 0) return nothing();
    const position = { partition: index, fetchOffset: offset, currentLeaderEpoch: leaderEpoch };
    const partition = { ...position, partitionMaxBytes: BYTES_MAX };
    const body = {
      maxWaitMs: this.maxWaitMs,
      minBytes: 1,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic, topicId: info.topicId, partitions: [partition] }],
      forgottenTopicsData: [],
    };
    const onResponse: Parameters<
      typeof cluster.callBroker<typeof FetchRequest.shape, typeof FetchResponse.shape>
    >[3] = (outcome) => {
      const answer = outcome.ok ? outcome.value.responses[0]?.partitions[0] : undefined;
      if (answer?.errorCode !== ErrorCode.NONE) return nothing();
      const { lastStableOffset, highWatermark, records: bytes, abortedTransactions } = answer;
      const read = committedRecords(bytes ?? new Uint8Array(0), offset, abortedTransactions ?? []);
      verdict.hold(
        lastStableOffset <= highWatermark,
        "the last stable offset is not above the high watermark",
        () => `${topic}-${index}: ${lastStableOffset}, and ${highWatermark}`,
      );
      done({ ...read, lastStableOffset, highWatermark, leaderEpoch });
    };
    const timeoutMs = this.maxWaitMs + cluster.options.requestTimeoutMs;
    cluster.callBroker(leaderId, fetchApi, body, onResponse, { slot: this.slot, timeoutMs });
  }
}

// Aborted batches are filtered out using the list in the response. This deliberately duplicates the
// client's logic, so that a client bug isn't blamed on the broker.

type AbortedTransaction = { readonly producerId: number; readonly firstOffset: number };

type CommittedRecords = {
  readonly records: readonly VisibleRecord[];
  readonly nextOffset: number;
};

const decoder = new TextDecoder();

export function committedRecords(
  bytes: Uint8Array,
  fetchOffset: number,
  aborted: readonly AbortedTransaction[],
): CommittedRecords {
  const waiting = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  const open = new Set<number>();
  const records: VisibleRecord[] = [];
  let nextOffset = fetchOffset;
  for (let at = 0; at < bytes.byteLength;) {
    const size = batchSizeAt(bytes, at);
    if (size <= 0 || at + size > bytes.byteLength) break;
    while (waiting.length > 0 && waiting[0]!.firstOffset <= lastOffsetOf(bytes, at)) {
      open.add(waiting.shift()!.producerId);
    }
    const producerId = producerIdOf(bytes, at);
    if (isControl(bytes, at)) {
      if (isAbort(bytes, at)) open.delete(producerId);
    } else if (!isTransactional(bytes, at) || !open.has(producerId)) {
      for (const { offset, value } of recordsOf(bytes, at)) {
        if (offset < fetchOffset) continue;
        records.push({ offset, text: decoder.decode(value ?? new Uint8Array(0)) });
      }
    }
    nextOffset = Math.max(nextOffset, nextOffsetOf(bytes, at));
    at += size;
  }
  return { records, nextOffset };
}

const ABORT = 0;

/** A marker's record key holds its version and its type. */
function isAbort(bytes: Uint8Array, at: number): boolean {
  for (const { key } of recordsOf(bytes, at)) {
    if (key !== null && key.byteLength === 4) return (key[2]! << 8) + key[3]! === ABORT;
  }
  return false;
}
