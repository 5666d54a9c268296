// Reads, sets and deletes the start offsets of share groups (KIP-932). Records before the start
// offset are finished; later ones may be in flight.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  DescribeShareGroupOffsetsRequest,
  DescribeShareGroupOffsetsResponse,
} from "../../../../protocol/src/kafka/messages/90-describe-share-group-offsets.ts";
import {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from "../../../../protocol/src/kafka/messages/91-alter-share-group-offsets.ts";
import {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from "../../../../protocol/src/kafka/messages/92-delete-share-group-offsets.ts";
import { ClientError } from "../client-error.ts";
import { accept, errorIn, LACKING } from "./answers.ts";
import { byTopic, inOrder } from "./parts.ts";
import type { ChangedPartition } from "./partitions.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";
import { KeyType } from "./requests.ts";

const describeApi = {
  request: DescribeShareGroupOffsetsRequest,
  response: DescribeShareGroupOffsetsResponse,
};
const alterApi = {
  request: AlterShareGroupOffsetsRequest,
  response: AlterShareGroupOffsetsResponse,
};
const deleteApi = {
  request: DeleteShareGroupOffsetsRequest,
  response: DeleteShareGroupOffsetsResponse,
};

/** A share group's position in one partition. */
export type ShareOffset = TopicPartition & {
  /** Start offset. All earlier messages are finished. */
  readonly offset: number;
  /** Number of unfinished messages, or null if the broker doesn't report it. */
  readonly lag: number | null;
};

type Coded = { readonly errorCode: number };

/** Returns only the partitions that the group has started to read. */
export async function describeShareOffsets(
  requests: AdminRequests,
  groupId: string,
): Promise<ShareOffset[]> {
  const body = { groups: [{ groupId, topics: null }] };
  const group = await fromCoordinator(requests, groupId, async (nodeId) => {
    const { groups } = await requests.broker(nodeId, describeApi, body, { mayRepeat: true });
    return groups[0];
  });
  return accept(group, groupId).topics.flatMap(({ topicName: topic, partitions }) =>
    partitions
      .filter(({ errorCode, startOffset }) => errorCode === ErrorCode.NONE && startOffset >= 0)
      .map(({ partitionIndex: partition, startOffset: offset, lag }) => {
        return { topic, partition, offset, lag: lag < 0 ? null : lag };
      }),
  );
}

/** The group must have no members. */
export async function setShareOffsets(
  requests: AdminRequests,
  groupId: string,
  offsets: readonly Omit<ShareOffset, "lag">[],
): Promise<ChangedPartition[]> {
  const topics = [...byTopic(offsets)].map(([topicName, partitions]) => ({
    topicName,
    partitions: partitions.map(({ partition, offset }) => {
      return { partitionIndex: partition, startOffset: offset };
    }),
  }));
  const answer = await fromCoordinator(
    requests,
    groupId,
    async (nodeId) => await requests.broker(nodeId, alterApi, { groupId, topics }),
  );
  const replies = accept(answer, groupId).responses.flatMap(({ topicName, partitions }) =>
    partitions.map((each) => [topicName, each.partitionIndex, each] as const),
  );
  return inOrder(offsets, replies).map((each, at) => {
    const { topic, partition } = offsets[at]!;
    const error = each === undefined ? LACKING : errorIn(each, `${groupId}, ${topic}-${partition}`);
    return { topic, partition, error };
  });
}

/** The group must have no members. */
export async function deleteShareOffsets(
  requests: AdminRequests,
  groupId: string,
  topics: readonly string[],
): Promise<{ readonly topic: string; readonly error: ClientError | null }[]> {
  const body = { groupId, topics: topics.map((topicName) => ({ topicName })) };
  const answer = await fromCoordinator(
    requests,
    groupId,
    async (nodeId) => await requests.broker(nodeId, deleteApi, body),
  );
  const replies = new Map(accept(answer, groupId).responses.map((each) => [each.topicName, each]));
  return topics.map((topic) => {
    const each = replies.get(topic);
    return { topic, error: each === undefined ? LACKING : errorIn(each, `${groupId}, ${topic}`) };
  });
}

async function fromCoordinator<A extends Coded>(
  requests: AdminRequests,
  groupId: string,
  ask: (nodeId: number) => Promise<A | undefined>,
): Promise<A> {
  const [answer] = await requests.coordinatorsOf(
    [groupId],
    KeyType.GROUP,
    async (nodeId) => [await ask(nodeId)],
    (each) => each?.errorCode ?? ErrorCode.NONE,
  );
  if (answer instanceof ClientError) throw answer;
  if (answer === undefined) throw LACKING;
  return answer;
}
