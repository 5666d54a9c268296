// Describes, creates and deletes topics, and adds partitions.

import { ZERO_UUID } from "../../../../protocol/src/base/uuid.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from "../../../../protocol/src/kafka/messages/20-delete-topics.ts";
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from "../../../../protocol/src/kafka/messages/37-create-partitions.ts";
import type { ClientError } from "../client-error.ts";
import { errorIn } from "./answers.ts";
import { inParts } from "./parts.ts";
import type { AdminRequests, Metadata } from "./requests.ts";

export type DescribedPartition = {
  readonly partition: number;
  /** Node id of the leader, or -1 if there's no leader. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  /** In-sync replicas. */
  readonly isr: readonly number[];
  readonly offlineReplicas: readonly number[];
};

export type DescribedTopic = {
  readonly name: string;
  readonly topicId: string | null;
  readonly isInternal: boolean;
  readonly partitions: readonly DescribedPartition[];
  readonly error: ClientError | null;
};

/** Null selects all topics. Always sends a single request. */
export async function describeTopics(
  requests: AdminRequests,
  names: readonly string[] | null,
): Promise<DescribedTopic[]> {
  if (names?.length === 0) return [];
  const { topics } = await requests.metadata(names);
  return topics.map(described);
}

function described(topic: Metadata["topics"][number]): DescribedTopic {
  const name = topic.name ?? "";
  const partitions = topic.partitions
    .map((partition) => ({
      partition: partition.partitionIndex,
      leader: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicas: partition.replicaNodes,
      isr: partition.isrNodes,
      offlineReplicas: partition.offlineReplicas,
    }))
    .sort((a, b) => a.partition - b.partition);
  // The topic exists even if some of its partitions have no leader.
  const isThere = topic.errorCode === ErrorCode.LEADER_NOT_AVAILABLE && topic.partitions.length > 0;
  return {
    name,
    topicId: topic.topicId === ZERO_UUID ? null : topic.topicId,
    isInternal: topic.isInternal,
    partitions,
    error: isThere ? null : errorIn(topic, name),
  };
}

// ------------------------------------------------------------ changes

/** The controller handles a request atomically, and accepts at most 10,000 partitions in one. */
const PARTITIONS_MAX = 5_000;
const TOPICS_MAX = 1_000;

export type NewTopicPlan = {
  readonly topic: string;
  /** Default: the broker's `num.partitions`. */
  readonly partitions?: number | undefined;
  readonly replicationFactor?: number | undefined;
  /** Replicas of each partition. Replaces `partitions` and `replicationFactor`. */
  readonly assignment?: readonly (readonly number[])[] | undefined;
  readonly configs?: Readonly<Record<string, string>> | undefined;
};

export type CreatedTopic = {
  readonly topic: string;
  readonly topicId: string | null;
  /** -1 if the broker doesn't report it. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly error: ClientError | null;
};

export type ChangeOptions = {
  /** Checks the request without applying it. */
  readonly validateOnly?: boolean;
  /** Reports progress: the number of topics handled so far. */
  readonly onProgress?: (count: number) => void;
};

const createApi = { request: CreateTopicsRequest, response: CreateTopicsResponse };
const deleteApi = { request: DeleteTopicsRequest, response: DeleteTopicsResponse };
const partitionsApi = { request: CreatePartitionsRequest, response: CreatePartitionsResponse };

export async function createTopics(
  requests: AdminRequests,
  plans: readonly NewTopicPlan[],
  { validateOnly = false, onProgress }: ChangeOptions = {},
): Promise<CreatedTopic[]> {
  const created: CreatedTopic[] = [];
  const weightOf = ({ partitions, assignment }: NewTopicPlan): number =>
    Math.max((assignment?.length ?? partitions ?? 1) / PARTITIONS_MAX, 1 / TOPICS_MAX);
  for (const part of inParts(plans, weightOf)) {
    const topics = part.map(({ topic, partitions, replicationFactor, assignment, configs }) => ({
      name: topic,
      numPartitions: partitions ?? -1,
      replicationFactor: replicationFactor ?? -1,
      assignments: (assignment ?? []).map((brokerIds, partitionIndex) => ({
        partitionIndex,
        brokerIds,
      })),
      configs: Object.entries(configs ?? {}).map(([name, value]) => ({ name, value })),
    }));
    const body = { topics, timeoutMs: requests.timeoutMs, validateOnly };
    const answer = await requests.controller(createApi, body, (each) => codesIn(each.topics));
    for (const each of answer.topics) {
      created.push({
        topic: each.name,
        topicId: each.topicId === ZERO_UUID ? null : each.topicId,
        partitions: each.numPartitions,
        replicationFactor: each.replicationFactor,
        error: errorIn(each, each.name),
      });
    }
    onProgress?.(created.length);
  }
  return created;
}

export type ChangedTopic = { readonly topic: string; readonly error: ClientError | null };

export async function deleteTopics(
  requests: AdminRequests,
  names: readonly string[],
  { onProgress }: Pick<ChangeOptions, "onProgress"> = {},
): Promise<ChangedTopic[]> {
  const deleted: ChangedTopic[] = [];
  const { timeoutMs } = requests;
  for (const part of inParts(names, () => 1 / TOPICS_MAX)) {
    const body = (version: number) =>
      version >= 6
        ? { topics: part.map((name) => ({ name, topicId: ZERO_UUID })), timeoutMs }
        : { topicNames: part, timeoutMs };
    const answer = await requests.controller(deleteApi, body, (each) => codesIn(each.responses));
    for (const each of answer.responses) {
      const topic = each.name ?? "";
      deleted.push({ topic, error: errorIn(each, topic) });
    }
    onProgress?.(deleted.length);
  }
  return deleted;
}

export type MorePartitions = {
  readonly topic: string;
  /** New total number of partitions. */
  readonly count: number;
  /** Replicas of each new partition. Default: the cluster chooses. */
  readonly assignment?: readonly (readonly number[])[] | undefined;
};

export async function createPartitions(
  requests: AdminRequests,
  plans: readonly MorePartitions[],
  { validateOnly = false }: Pick<ChangeOptions, "validateOnly"> = {},
): Promise<ChangedTopic[]> {
  const topics = plans.map(({ topic, count, assignment }) => ({
    name: topic,
    count,
    assignments: assignment?.map((brokerIds) => ({ brokerIds })) ?? null,
  }));
  const body = { topics, timeoutMs: requests.timeoutMs, validateOnly };
  const answer = await requests.controller(partitionsApi, body, (each) => codesIn(each.results));
  return answer.results.map((each) => ({ topic: each.name, error: errorIn(each, each.name) }));
}

function codesIn(answers: readonly { readonly errorCode: number }[]): readonly number[] {
  return answers.map(({ errorCode }) => errorCode);
}
