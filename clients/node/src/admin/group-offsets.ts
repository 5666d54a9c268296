// Reads, sets and deletes the committed offsets of groups.

import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from "../../../../protocol/src/kafka/messages/08-offset-commit.ts";
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from "../../../../protocol/src/kafka/messages/09-offset-fetch.ts";
import {
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from "../../../../protocol/src/kafka/messages/47-offset-delete.ts";
import { ClientError } from "../client-error.ts";
import { errorIn, LACKING } from "./answers.ts";
import type { ChangedPartition } from "./partitions.ts";
import { byTopic, inOrder } from "./parts.ts";
import type { AdminRequests, TopicPartition } from "./requests.ts";
import { KeyType } from "./requests.ts";

/** Capped at version 9, because version 10 identifies topics by id instead of name. */
const fetchApi = {
  request: { ...OffsetFetchRequest, versions: [1, 9] as const },
  response: OffsetFetchResponse,
};
const commitApi = {
  request: { ...OffsetCommitRequest, versions: [2, 9] as const },
  response: OffsetCommitResponse,
};
const deleteApi = { request: OffsetDeleteRequest, response: OffsetDeleteResponse };

export type CommittedOffset = TopicPartition & {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly metadata: string;
};

export type GroupOffsets = {
  readonly groupId: string;
  /** Committed offsets, in no particular order. */
  readonly offsets: readonly CommittedOffset[];
  readonly error: ClientError | null;
};

/** Earlier versions take one group per request. */
const MANY_GROUPS_FROM = 8;

type GroupReply = OffsetFetchResponse["groups"][number];

/** Returns the groups in the order requested. Sends one request per coordinator. */
export async function fetchGroupOffsets(
  requests: AdminRequests,
  groupIds: readonly string[],
): Promise<GroupOffsets[]> {
  const ask = async (nodeId: number, some: readonly string[]): Promise<readonly GroupReply[]> => {
    const replies = new Map<string, GroupReply>();
    for (let rest = some; rest.length > 0; rest = rest.filter((each) => !replies.has(each))) {
      let isMany = true;
      const [groupId = ""] = rest;
      const body = (version: number) => {
        isMany = version >= MANY_GROUPS_FROM;
        return isMany
          ? { groups: rest.map((each) => ({ groupId: each, topics: null })) }
          : { groupId, topics: null };
      };
      const answer = await requests.broker(nodeId, fetchApi, body, { mayRepeat: true });
      const groups = isMany ? answer.groups : [{ ...answer, groupId }];
      if (groups.length === 0) throw LACKING;
      for (const group of groups) replies.set(group.groupId, group as GroupReply);
    }
    return some.map((each) => replies.get(each)!);
  };
  const answers = await requests.coordinatorsOf(
    groupIds,
    KeyType.GROUP,
    ask,
    ({ errorCode }) => errorCode,
  );
  return groupIds.map((groupId, at) => {
    const answer = answers[at]!;
    if (answer instanceof ClientError) return { groupId, offsets: [], error: answer };
    const offsets = answer.topics.flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ committedOffset }) => committedOffset >= 0n)
        .map((each) => ({
          topic,
          partition: each.partitionIndex,
          offset: Number(each.committedOffset),
          leaderEpoch: each.committedLeaderEpoch,
          metadata: each.metadata ?? "",
        })),
    );
    return { groupId, offsets, error: errorIn(answer, groupId) };
  });
}

export type OffsetToSet = TopicPartition & {
  readonly offset: number;
  readonly metadata?: string | null;
};

/** The group must have no members. */
export async function setGroupOffsets(
  requests: AdminRequests,
  groupId: string,
  offsets: readonly OffsetToSet[],
): Promise<ChangedPartition[]> {
  const topics = [...byTopic(offsets)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, offset, metadata }) => ({
      partitionIndex: partition,
      committedOffset: BigInt(offset),
      committedMetadata: metadata ?? "",
    })),
  }));
  const ask = async (nodeId: number) => {
    const answer = await requests.broker(nodeId, commitApi, {
      ...{ groupId, topics },
      memberId: "",
    });
    return codesOf(offsets, answer.topics);
  };
  return await changed(requests, groupId, offsets, ask);
}

/** Deletes the group's committed offsets for these partitions. */
export async function deleteGroupOffsets(
  requests: AdminRequests,
  groupId: string,
  partitions: readonly TopicPartition[],
): Promise<ChangedPartition[]> {
  const topics = [...byTopic(partitions)].map(([name, some]) => ({
    name,
    partitions: some.map(({ partition }) => ({ partitionIndex: partition })),
  }));
  const ask = async (nodeId: number) => {
    const answer = await requests.broker(nodeId, deleteApi, { groupId, topics });
    return answer.errorCode === ErrorCode.NONE
      ? codesOf(partitions, answer.topics)
      : partitions.map(() => answer.errorCode);
  };
  return await changed(requests, groupId, partitions, ask);
}

type TopicReplies = readonly {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}[];

function codesOf(items: readonly TopicPartition[], topics: TopicReplies): readonly number[] {
  const replies = topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => [name, each.partitionIndex, each.errorCode] as const),
  );
  return inOrder(items, replies).map((code) => code ?? ErrorCode.UNKNOWN_SERVER_ERROR);
}

async function changed(
  requests: AdminRequests,
  groupId: string,
  partitions: readonly TopicPartition[],
  ask: (nodeId: number) => Promise<readonly number[]>,
): Promise<ChangedPartition[]> {
  const [codes] = await requests.coordinatorsOf(
    [groupId],
    KeyType.GROUP,
    async (nodeId) => [await ask(nodeId)],
    (some) => some[0] ?? ErrorCode.NONE,
  );
  if (codes instanceof ClientError) throw codes;
  return partitions.map(({ topic, partition }, at) => ({
    ...{ topic, partition },
    error: errorIn({ errorCode: codes?.[at] ?? 0 }, `${groupId}, ${topic}-${partition}`),
  }));
}
