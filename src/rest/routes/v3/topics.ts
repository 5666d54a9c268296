// Lists, describes, creates and deletes topics, and adds partitions.

import Type from "typebox";
import type { Static } from "typebox";
import type { DescribedTopic, NewTopic } from "../../../../clients/node/src/index.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { ApiError } from "../../errors.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery } from "../../lists.ts";
import { clusterRoute } from "../../route.ts";
import { Name, Natural, strict, TopicName } from "../../schemas.ts";
import { describeTopic } from "../topics/current-topics.ts";
import { operationName } from "./acls.ts";
import { ConfigValue, configText } from "./config-changes.ts";
import type { Scope } from "./resources.ts";
import { headOf, Link, listed, resource } from "./resources.ts";

/** Kafka's controller accepts at most this many partitions in one request. */
const NEW_PARTITIONS_MAX = 10_000;

const KafkaTopic = resource("KafkaTopic", {
  topic_name: Type.String(),
  is_internal: Type.Boolean(),
  replication_factor: Type.Integer(),
  partitions_count: Type.Integer(),
  partitions: Link,
  configs: Link,
  partition_reassignments: Link,
  authorized_operations: Type.Array(Type.String(), {
    description: "Empty without `include_authorized_operations`.",
  }),
});

const orDefault = (maximum: number) =>
  Type.Optional(
    Type.Integer({ minimum: -1, maximum, description: "Default: the broker's setting." }),
  );

const CreateTopicRequest = strict(
  {
    topic_name: TopicName,
    partitions_count: orDefault(0x7fff_ffff),
    replication_factor: orDefault(0x7fff),
    replicas_assignments: Type.Optional(
      Type.Record(
        Type.String({ pattern: "^(?:0|[1-9][0-9]{0,8})$" }),
        Type.Array(Natural, { maxItems: 1_000 }),
        {
          additionalProperties: false,
          maxProperties: NEW_PARTITIONS_MAX,
          description: "Broker ids by partition. Replaces the two numbers above.",
        },
      ),
    ),
    configs: Type.Optional(
      Type.Array(strict({ name: Name, value: ConfigValue }), { maxItems: 1_000 }),
    ),
    validate_only: Type.Optional(Type.Boolean()),
  },
  "CreateTopicRequest",
);

type Topic = {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitionCount: number;
  readonly replicationFactor: number;
};

export async function allTopics(caller: Caller): Promise<readonly DescribedTopic[]> {
  return [...(await caller.state(Catalog).topics.all()).values.values()];
}

function outlineOf({ name, isInternal, partitions }: DescribedTopic): Topic {
  const replicationFactor = partitions[0]?.replicas.length ?? 0;
  return { name, isInternal, partitionCount: partitions.length, replicationFactor };
}

function topicOf(scope: Scope, topic: Topic, operations: readonly number[] = []) {
  const self = scope.link("topics", topic.name);
  return {
    ...headOf(scope, "KafkaTopic", self, `/topic=${topic.name}`),
    topic_name: topic.name,
    is_internal: topic.isInternal,
    replication_factor: topic.replicationFactor,
    partitions_count: topic.partitionCount,
    partitions: { related: `${self}/partitions` },
    configs: { related: `${self}/configs` },
    partition_reassignments: { related: `${self}/partitions/-/reassignment` },
    authorized_operations: operations.map(operationName),
  };
}

function newTopicOf(body: Static<typeof CreateTopicRequest>): Required<NewTopic> {
  const replicaAssignment = Object.entries(body.replicas_assignments ?? {}).map(
    ([partition, replicas]) => ({ partition: Number(partition), replicas }),
  );
  if (replicaAssignment.some(({ partition }, at) => partition !== at)) {
    throw new ApiError(
      400,
      "replicas_assignments must number partitions from 0, without gaps",
      40002,
    );
  }
  return {
    topic: body.topic_name,
    numPartitions: body.partitions_count ?? -1,
    replicationFactor: body.replication_factor ?? -1,
    replicaAssignment,
    configEntries: (body.configs ?? []).flatMap(({ name, value = null }) =>
      value === null ? [] : { name, value: configText(name, value) },
    ),
  };
}

/** Works before the topic exists, because brokers learn of a new topic only after a delay. */
async function outlineOfNew({ admin }: Caller, wanted: Required<NewTopic>): Promise<Topic> {
  const { topic, numPartitions, replicationFactor, replicaAssignment } = wanted;
  const given = {
    partitions: replicaAssignment.length || numPartitions,
    replicationFactor: replicaAssignment[0]?.replicas.length ?? replicationFactor,
  };
  const defaults = Object.values(given).includes(-1)
    ? await admin.describeTopicDefaults({ topic, numPartitions, replicationFactor })
    : given;
  return {
    name: topic,
    isInternal: false,
    // Like Confluent, report 0 for a number that the cluster doesn't reveal.
    partitionCount: Math.max(given.partitions, defaults.partitions, 0),
    replicationFactor: Math.max(given.replicationFactor, defaults.replicationFactor, 0),
  };
}

const topicList: ListOptions<Topic> = {
  text: ({ name }) => name,
  sorts: {
    topic_name: ({ name }) => name,
    partitions_count: ({ partitionCount }) => partitionCount,
    replication_factor: ({ replicationFactor }) => replicationFactor,
  },
};

const tag = "Topics";
const oneTopic = { tag, path: "/topics/{topic_name}", params: { topic_name: TopicName } };

export const topicRoutes = [
  clusterRoute(
    {
      id: "listKafkaTopics",
      method: "GET",
      path: "/topics",
      tag,
      summary: "List topics",
      query: listQuery(topicList),
      response: listOf("KafkaTopicList", KafkaTopic),
    },
    async (request) => {
      // Confluent's list leaves internal topics out.
      const topics = (await allTopics(request.caller)).filter(({ isInternal }) => !isInternal);
      const item = (topic: Topic) => topicOf(request, topic);
      return listed(request, "KafkaTopicList", topics.map(outlineOf), { ...topicList, item });
    },
  ),
  clusterRoute(
    {
      id: "createKafkaTopic",
      method: "POST",
      path: "/topics",
      tag,
      summary: "Create a topic",
      description: "With `validate_only`, nothing is created and the status is 200.",
      body: CreateTopicRequest,
      response: KafkaTopic,
      status: 201,
      otherStatus: 200,
    },
    async (request) => {
      const { caller, body, reply } = request;
      const { validate_only: validateOnly = false } = body;
      const wanted = newTopicOf(body);
      const topic = topicOf(request, await outlineOfNew(caller, wanted));
      if (!(await caller.admin.createTopics({ topics: [wanted], validateOnly }))) {
        throw new ApiError(400, `topic "${wanted.topic}" already exists`, 40002);
      }
      if (validateOnly) void reply.status(200);
      else caller.state(Catalog).topicChanged(wanted.topic);
      void reply.header("location", topic.metadata.self);
      return topic;
    },
  ),
  clusterRoute(
    {
      ...oneTopic,
      id: "getKafkaTopic",
      method: "GET",
      summary: "Describe a topic",
      query: { include_authorized_operations: Type.Optional(Type.Boolean()) },
      response: KafkaTopic,
    },
    async (request) => {
      const { caller, params, query } = request;
      const topic = outlineOf(await describeTopic(caller.admin, params.topic_name));
      if (query.include_authorized_operations !== true) return topicOf(request, topic);
      return topicOf(request, topic, await caller.admin.describeTopicOperations(topic.name));
    },
  ),
  clusterRoute(
    {
      ...oneTopic,
      id: "updatePartitionCountKafkaTopic",
      method: "PATCH",
      summary: "Add partitions to a topic",
      body: strict({ partitions_count: Natural }, "PartitionCountRequest"),
      response: KafkaTopic,
    },
    async (request) => {
      const { caller, params, body } = request;
      const topic = outlineOf(await describeTopic(caller.admin, params.topic_name));
      const count = body.partitions_count;
      await caller.admin.createPartitions({ topicPartitions: [{ topic: topic.name, count }] });
      caller.state(Catalog).topicChanged(topic.name);
      return topicOf(request, { ...topic, partitionCount: count });
    },
  ),
  clusterRoute(
    {
      ...oneTopic,
      id: "deleteKafkaTopic",
      method: "DELETE",
      summary: "Delete a topic and its records",
    },
    async ({ caller, params }) => {
      await caller.admin.deleteTopics({ topics: [params.topic_name] });
      caller.state(Catalog).topicChanged(params.topic_name);
    },
  ),
];
