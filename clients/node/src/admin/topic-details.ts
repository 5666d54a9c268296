// Looks up details that a topic's description lacks: the caller's permissions, and the values that
// a topic would get if it were created.

import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from "../../../../protocol/src/kafka/messages/19-create-topics.ts";
import {
  MetadataRequest,
  MetadataResponse,
} from "../../../../protocol/src/kafka/messages/03-metadata.ts";
import { operationsIn } from "./acls.ts";
import { accept, LACKING } from "./answers.ts";
import type { DescribedConfig } from "./configs.ts";
import { sourceOf } from "./configs.ts";
import type { NewTopic } from "./kafkajs-shapes.ts";
import type { AdminRequests } from "./requests.ts";

const createApi = { request: CreateTopicsRequest, response: CreateTopicsResponse };
const metadataApi = { request: MetadataRequest, response: MetadataResponse };

export type WantedTopic = Pick<NewTopic, "topic" | "numPartitions" | "replicationFactor">;

/** The values that a new topic would get. They need DESCRIBE_CONFIGS permission on the topic. */
export type TopicDefaults = {
  /** Number of partitions, or -1 if the cluster doesn't reveal it. */
  readonly partitions: number;
  /** Number of replicas per partition, or -1 if the cluster doesn't reveal it. */
  readonly replicationFactor: number;
  /** Configs, without synonyms. */
  readonly configs: readonly DescribedConfig[];
};

export async function describeTopicDefaults(
  requests: AdminRequests,
  { topic: name, numPartitions = -1, replicationFactor = -1 }: WantedTopic,
): Promise<TopicDefaults> {
  const wanted = { name, numPartitions, replicationFactor, assignments: [], configs: [] };
  const body = { topics: [wanted], timeoutMs: requests.timeoutMs, validateOnly: true };
  const { topics } = await requests.controller(createApi, body, (answer) =>
    answer.topics.map(({ errorCode }) => errorCode),
  );
  const topic = accept(onlyOne(topics), name);
  return {
    partitions: topic.numPartitions,
    replicationFactor: topic.replicationFactor,
    configs: (topic.configs ?? []).map(({ configSource, readOnly, ...config }) => ({
      ...config,
      source: sourceOf(configSource),
      isReadOnly: readOnly,
      documentation: null,
      synonyms: [],
    })),
  };
}

/** Returns values of `AclOperationTypes`. */
export async function describeTopicOperations(
  requests: AdminRequests,
  name: string,
): Promise<number[]> {
  const body = {
    topics: [{ name }],
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
  };
  const { topics } = await requests.any(metadataApi, body, { mayRepeat: true });
  return operationsIn(accept(onlyOne(topics), name).topicAuthorizedOperations);
}

function onlyOne<T>([topic]: readonly T[]): T {
  if (topic === undefined) throw LACKING;
  return topic;
}
