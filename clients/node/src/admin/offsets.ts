// Looks up partition offsets, and deletes records from the start of partitions.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from "../../../../protocol/src/kafka/messages/02-list-offsets.ts";
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from "../../../../protocol/src/kafka/messages/21-delete-records.ts";
import { ClientError } from "../client-error.ts";
import { errorIn, LACKING } from "./answers.ts";
import { byTopic, inOrder } from "./parts.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";

const listApi = { request: ListOffsetsRequest, response: ListOffsetsResponse };
const deleteApi = { request: DeleteRecordsRequest, response: DeleteRecordsResponse };

/** Special timestamps of ListOffsets (KIP-79, KIP-734, KIP-405, KIP-1005, KIP-1023). */
export const specialTimes = {
  latest: -1n,
  earliest: -2n,
  "max-timestamp": -3n,
  "earliest-local": -4n,
  "latest-tiered": -5n,
  "earliest-pending-upload": -6n,
} as const;
/**
 * A time in milliseconds since 1970, or one of `earliest`, `latest`, `max-timestamp`,
 * `earliest-local`, `latest-tiered` and `earliest-pending-upload`.
 */
export type OffsetAt = keyof typeof specialTimes | number;

/** A partition and the position to look up in it. */
export type WantedOffset = TopicPartition & { readonly at: OffsetAt };
/** Result of `listOffsets` for one partition. */
export type FoundOffset = TopicPartition & {
  /** The offset, or -1 if no record is that recent. */
  readonly offset: number;
  /** Timestamp of the record in milliseconds since 1970, or -1 if the lookup wasn't by time. */
  readonly timestamp: number;
  /** Leader epoch at that offset, or -1 if unknown. */
  readonly leaderEpoch: number;
  /** Error for this partition, or null on success. */
  readonly error: ClientError | null;
};

const READ_COMMITTED = 1;

/** Returns the offsets in the order requested. Sends one request per broker. */
export async function listOffsets(
  requests: AdminRequests,
  wanted: readonly WantedOffset[],
  { readCommitted = false } = {},
): Promise<FoundOffset[]> {
  const ask = async (nodeId: number, items: readonly WantedOffset[]) => {
    const topics = [...byTopic(items)].map(([name, partitions]) => ({
      name,
      partitions: partitions.map(({ partition, at }) => ({
        partitionIndex: partition,
        timestamp: typeof at === "number" ? BigInt(at) : specialTimes[at],
      })),
    }));
    const body = {
      replicaId: -1,
      isolationLevel: readCommitted ? READ_COMMITTED : 0,
      topics,
      timeoutMs: requests.timeoutMs,
    };
    const answer = await requests.broker(nodeId, listApi, body, { mayRepeat: true });
    const replies = answer.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [name, each.partitionIndex, each] as const),
    );
    return inOrder(items, replies);
  };
  const answers = await requests.leadersOf(wanted, ask, (each) => each?.errorCode ?? 0);
  return wanted.map(({ topic, partition }, at) => {
    const answer = answers[at];
    const nothing = { topic, partition, offset: -1, timestamp: -1, leaderEpoch: -1 };
    if (answer instanceof ClientError) return { ...nothing, error: answer };
    if (answer === undefined) return { ...nothing, error: LACKING };
    const { offset, timestamp, leaderEpoch } = answer;
    const error = errorIn(answer, `${topic}-${partition}`);
    return { topic, partition, offset, timestamp: Number(timestamp), leaderEpoch, error };
  });
}

export type RecordsToDelete = TopicPartition & {
  /** First offset to keep. -1 deletes all current records. */
  readonly offset: number;
};
export type DeletedRecords = TopicPartition & {
  /** The partition's new start offset. */
  readonly lowWatermark: number;
  readonly error: ClientError | null;
};

export async function deleteRecords(
  requests: AdminRequests,
  wanted: readonly RecordsToDelete[],
): Promise<DeletedRecords[]> {
  const ask = async (nodeId: number, items: readonly RecordsToDelete[]) => {
    const topics = [...byTopic(items)].map(([name, partitions]) => ({
      name,
      partitions: partitions.map(({ partition, offset }) => ({
        partitionIndex: partition,
        offset,
      })),
    }));
    const answer = await requests.broker(nodeId, deleteApi, {
      topics,
      timeoutMs: requests.timeoutMs,
    });
    const replies = answer.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [name, each.partitionIndex, each] as const),
    );
    return inOrder(items, replies);
  };
  const answers = await requests.leadersOf(wanted, ask, (each) => each?.errorCode ?? 0);
  return wanted.map(({ topic, partition }, at) => {
    const answer = answers[at];
    if (answer instanceof ClientError) return { topic, partition, lowWatermark: -1, error: answer };
    const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, lowWatermark = -1 } = answer ?? {};
    const error = errorIn({ errorCode }, `${topic}-${partition}`);
    return { topic, partition, lowWatermark, error };
  });
}
