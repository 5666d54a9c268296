// Describes partitions, their replicas, and reassignments in progress.

import Type from "typebox";
import type {
  DescribedPartition,
  DescribedTopic,
  OngoingReassignment,
  TopicPartition,
} from "../../../../clients/node/src/index.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery } from "../../lists.ts";
import type { ClusterRequest } from "../../route.ts";
import { clusterRoute } from "../../route.ts";
import { Natural, TopicName } from "../../schemas.ts";
import { describeTopic } from "../topics/current-topics.ts";
import { findBroker } from "./clusters.ts";
import type { Scope } from "./resources.ts";
import { found, headOf, Link, listed, resource } from "./resources.ts";
import { allTopics } from "./topics.ts";

export const partitionFields = { topic_name: Type.String(), partition_id: Type.Integer() };
export const partitionParams = { topic_name: TopicName, partition_id: Natural };

const KafkaPartition = resource("KafkaPartition", {
  ...partitionFields,
  leader: Type.Optional(Link),
  replicas: Link,
  reassignment: Link,
});

const KafkaReplica = resource("KafkaReplica", {
  ...partitionFields,
  broker_id: Type.Integer(),
  is_leader: Type.Boolean(),
  is_in_sync: Type.Boolean(),
  broker: Link,
});

const KafkaReassignment = resource("KafkaReassignment", {
  ...partitionFields,
  adding_replicas: Type.Array(Type.Integer()),
  removing_replicas: Type.Array(Type.Integer()),
  replicas: Link,
});

type Partition = TopicPartition & { readonly state: DescribedPartition };
type Replica = Partition & { readonly brokerId: number };

export const partitionLink = ({ link }: Scope, { topic, partition }: TopicPartition): string =>
  link("topics", topic, "partitions", partition);

const nameOf = ({ topic, partition }: TopicPartition): string =>
  `/topic=${topic}/partition=${partition}`;

function partitionsOf({ name: topic, partitions }: DescribedTopic): Partition[] {
  return partitions.map((state) => ({ topic, partition: state.partition, state }));
}

function replicasOf({ topic, partition, state }: Partition): Replica[] {
  return state.replicas.map((brokerId) => ({ topic, partition, state, brokerId }));
}

async function findPartition({
  caller,
  params,
}: ClusterRequest<{ topic_name: string; partition_id: number }>): Promise<Partition> {
  const { topic_name: name, partition_id: id } = params;
  const partition = partitionsOf(await describeTopic(caller.admin, name)).find(
    (each) => each.partition === id,
  );
  return found(partition, `topic "${name}" has no partition ${id}`, 40403);
}

function partitionOf(scope: Scope, partition: Partition) {
  const self = partitionLink(scope, partition);
  const { leader } = partition.state;
  return {
    ...headOf(scope, "KafkaPartition", self, nameOf(partition)),
    topic_name: partition.topic,
    partition_id: partition.partition,
    ...(leader >= 0 && { leader: { related: `${self}/replicas/${leader}` } }),
    replicas: { related: `${self}/replicas` },
    reassignment: { related: `${self}/reassignment` },
  };
}

function replicaOf(scope: Scope, replica: Replica) {
  const { topic, partition, state, brokerId } = replica;
  const self = `${partitionLink(scope, replica)}/replicas/${brokerId}`;
  return {
    ...headOf(scope, "KafkaReplica", self, `${nameOf(replica)}/replica=${brokerId}`),
    topic_name: topic,
    partition_id: partition,
    broker_id: brokerId,
    is_leader: state.leader === brokerId,
    is_in_sync: state.isr.includes(brokerId),
    broker: { related: scope.link("brokers", brokerId) },
  };
}

function reassignmentOf(scope: Scope, move: OngoingReassignment) {
  const partition = partitionLink(scope, move);
  return {
    ...headOf(
      scope,
      "KafkaReassignment",
      `${partition}/reassignment`,
      `${nameOf(move)}/reassignment`,
    ),
    topic_name: move.topic,
    partition_id: move.partition,
    adding_replicas: move.addingReplicas,
    removing_replicas: move.removingReplicas,
    replicas: { related: `${partition}/replicas` },
  };
}

/** Sorting is stable, so rows that arrive in partition order stay in it. */
export const partitionList: ListOptions<TopicPartition> = {
  text: ({ topic, partition }) => `${topic}-${partition}`,
  sorts: { topic_name: ({ topic }) => topic, partition_id: ({ partition }) => partition },
};

type ListRequest = Scope & Parameters<typeof listed>[0];

function replicaList(request: ListRequest, replicas: readonly Replica[]) {
  const item = (replica: Replica) => replicaOf(request, replica);
  return listed(request, "KafkaReplicaList", replicas, { ...partitionList, item });
}

async function reassignmentList(request: ListRequest, topic?: string) {
  const moves = (await request.caller.admin.listPartitionReassignments())
    .filter((move) => topic === undefined || move.topic === topic)
    .sort((a, b) => a.partition - b.partition);
  const item = (move: OngoingReassignment) => reassignmentOf(request, move);
  return listed(request, "KafkaReassignmentList", moves, { ...partitionList, item });
}

const reading = { method: "GET", tag: "Partitions" } as const;
const listing = { ...reading, query: listQuery(partitionList) };
const replicas = { ...listing, response: listOf("KafkaReplicaList", KafkaReplica) };
const reassignments = { ...listing, response: listOf("KafkaReassignmentList", KafkaReassignment) };
const ONE_PARTITION = "/topics/{topic_name}/partitions/{partition_id}";

export const partitionRoutes = [
  clusterRoute(
    {
      ...listing,
      id: "listKafkaPartitions",
      path: "/topics/{topic_name}/partitions",
      summary: "List a topic's partitions",
      params: { topic_name: TopicName },
      response: listOf("KafkaPartitionList", KafkaPartition),
    },
    async (request) => {
      const partitions = partitionsOf(
        await describeTopic(request.caller.admin, request.params.topic_name),
      );
      const item = (partition: Partition) => partitionOf(request, partition);
      return listed(request, "KafkaPartitionList", partitions, { ...partitionList, item });
    },
  ),
  clusterRoute(
    {
      ...reading,
      id: "getKafkaPartition",
      path: ONE_PARTITION,
      summary: "Describe a partition",
      params: partitionParams,
      response: KafkaPartition,
    },
    async (request) => partitionOf(request, await findPartition(request)),
  ),
  clusterRoute(
    {
      ...replicas,
      id: "listKafkaReplicas",
      path: `${ONE_PARTITION}/replicas`,
      summary: "List a partition's replicas",
      params: partitionParams,
    },
    async (request) => replicaList(request, replicasOf(await findPartition(request))),
  ),
  clusterRoute(
    {
      ...reading,
      id: "getKafkaReplica",
      path: `${ONE_PARTITION}/replicas/{broker_id}`,
      summary: "Describe a replica",
      params: { ...partitionParams, broker_id: Natural },
      response: KafkaReplica,
    },
    async (request) => {
      const { broker_id: id } = request.params;
      const replica = replicasOf(await findPartition(request)).find(
        ({ brokerId }) => brokerId === id,
      );
      return replicaOf(request, found(replica, `broker ${id} has no replica of this partition`));
    },
  ),
  clusterRoute(
    {
      ...replicas,
      id: "listKafkaBrokerReplicas",
      path: "/brokers/{broker_id}/partition-replicas",
      summary: "List a broker's replicas",
      params: { broker_id: Natural },
    },
    async (request) => {
      const { nodeId } = await findBroker(request.caller, request.params.broker_id);
      const all = (await allTopics(request.caller)).flatMap(partitionsOf).flatMap(replicasOf);
      return replicaList(
        request,
        all.filter(({ brokerId }) => brokerId === nodeId),
      );
    },
  ),
  clusterRoute(
    {
      ...reassignments,
      id: "listKafkaAllReassignments",
      path: "/topics/-/partitions/-/reassignment",
      summary: "List all reassignments in progress",
    },
    (request) => reassignmentList(request),
  ),
  clusterRoute(
    {
      ...reassignments,
      id: "listKafkaTopicReassignments",
      path: "/topics/{topic_name}/partitions/-/reassignment",
      summary: "List a topic's reassignments in progress",
      params: { topic_name: TopicName },
    },
    async (request) =>
      reassignmentList(
        request,
        (await describeTopic(request.caller.admin, request.params.topic_name)).name,
      ),
  ),
  clusterRoute(
    {
      ...reading,
      id: "getKafkaReassignment",
      path: `${ONE_PARTITION}/reassignment`,
      summary: "Describe a partition's reassignment",
      params: partitionParams,
      response: KafkaReassignment,
    },
    async (request) => {
      const { topic, partition } = await findPartition(request);
      const [move] = await request.caller.admin.listPartitionReassignments({
        topics: [{ topic, partitions: [partition] }],
      });
      return reassignmentOf(request, found(move, `${topic}-${partition} isn't being reassigned`));
    },
  ),
];
