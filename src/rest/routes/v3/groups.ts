// Describes consumer groups, their consumers, and the consumers' assignments.

import Type from "typebox";
import type {
  DescribedGroup,
  DescribedMember,
  ListedGroup,
  TopicPartition,
} from "../../../../clients/node/src/index.ts";
import type { Caller } from "../../caller.ts";
import { Catalog } from "../../catalog/catalog.ts";
import { Facts } from "../../catalog/facts.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery } from "../../lists.ts";
import type { ClusterRequest } from "../../route.ts";
import { clusterRoute } from "../../route.ts";
import { Name, nullable } from "../../schemas.ts";
import { partitionFields, partitionLink, partitionList, partitionParams } from "./partitions.ts";
import type { Scope } from "./resources.ts";
import { found, headOf, Link, listed, resource } from "./resources.ts";

const KafkaConsumerGroup = resource("KafkaConsumerGroup", {
  consumer_group_id: Type.String(),
  is_simple: Type.Boolean({ description: "True if the group only stores offsets." }),
  partition_assignor: Type.String(),
  state: Type.String({ description: "For example STABLE, EMPTY or PREPARING_REBALANCE." }),
  coordinator: Link,
  consumers: Link,
  lag_summary: Link,
});

const KafkaConsumer = resource("KafkaConsumer", {
  consumer_group_id: Type.String(),
  consumer_id: Type.String(),
  instance_id: nullable(Type.String()),
  client_id: Type.String(),
  assignments: Link,
});

const KafkaConsumerAssignment = resource("KafkaConsumerAssignment", {
  consumer_group_id: Type.String(),
  consumer_id: Type.String(),
  ...partitionFields,
  partition: Link,
  lag: Link,
});

type Consumer = DescribedMember & { readonly groupId: string };

/** False for share groups, streams groups and Kafka Connect's workers. */
function isConsumerGroup({ type, protocolType, state }: ListedGroup): boolean {
  return (
    ["", "classic", "consumer"].includes(type) &&
    ["", "consumer"].includes(protocolType) &&
    state !== "Dead"
  );
}

/** Returns the only group in `groups`. Throws its error, or 404 if it isn't a consumer group. */
export function consumerGroupIn<Group extends DescribedGroup>(
  [group]: readonly Group[],
  id: string,
): Group {
  if (group?.error) throw group.error;
  return found(
    group && isConsumerGroup(group) ? group : undefined,
    `consumer group "${id}" doesn't exist`,
  );
}

/** The assignors of all groups, which Kafka's list of groups lacks. */
class Assignors {
  readonly byGroup: Facts<string>;

  constructor(caller: Caller) {
    const load = async () => {
      const ids = [...caller.state(Catalog).groups.known.values.values()]
        // An empty classic group has no assignor.
        .filter(
          (group) =>
            isConsumerGroup(group) && (group.state !== "Empty" || group.type === "consumer"),
        )
        .map(({ groupId }) => groupId);
      const { groups } = await caller.admin.describeGroups(ids);
      return {
        values: new Map(groups.map(({ groupId, assignor }) => [groupId, assignor])),
        error: null,
      };
    };
    this.byGroup = new Facts({
      load,
      weightOf: () => 5,
      restMs: 2,
      checkReachable: async () => {},
    });
  }

  close(): void {}
}

async function findGroup({
  caller,
  params,
}: ClusterRequest<{ consumer_group_id: string }>): Promise<DescribedGroup> {
  const { groups } = await caller.admin.describeGroups([params.consumer_group_id]);
  return consumerGroupIn(groups, params.consumer_group_id);
}

async function findConsumer(
  request: ClusterRequest<{ consumer_group_id: string; consumer_id: string }>,
): Promise<Consumer> {
  const { groupId, members } = await findGroup(request);
  const { consumer_id: id } = request.params;
  const member = members.find(({ memberId }) => memberId === id);
  return { ...found(member, `group "${groupId}" has no consumer "${id}"`), groupId };
}

function assignedTo({ assignment }: Consumer): TopicPartition[] {
  return assignment
    .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
    .sort((a, b) => a.partition - b.partition);
}

function groupOf(
  scope: Scope,
  { groupId, type, protocolType, state, coordinator }: ListedGroup,
  assignor = "",
) {
  const self = scope.link("consumer-groups", groupId);
  return {
    ...headOf(scope, "KafkaConsumerGroup", self, `/consumer-group=${groupId}`),
    consumer_group_id: groupId,
    is_simple: type !== "consumer" && protocolType === "",
    partition_assignor: assignor,
    state: state.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase() || "UNKNOWN",
    coordinator: { related: scope.link("brokers", coordinator) },
    consumers: { related: `${self}/consumers` },
    lag_summary: { related: `${self}/lag-summary` },
  };
}

function consumerOf(scope: Scope, { groupId, memberId, instanceId, clientId }: Consumer) {
  const self = scope.link("consumer-groups", groupId, "consumers", memberId);
  return {
    ...headOf(scope, "KafkaConsumer", self, `/consumer-group=${groupId}/consumer=${memberId}`),
    consumer_group_id: groupId,
    consumer_id: memberId,
    instance_id: instanceId,
    client_id: clientId,
    assignments: { related: `${self}/assignments` },
  };
}

function assignmentOf(scope: Scope, { groupId, memberId }: Consumer, assigned: TopicPartition) {
  const { topic, partition } = assigned;
  const below = (...path: string[]) =>
    scope.link("consumer-groups", groupId, ...path, topic, "partitions", partition);
  const name = `/consumer-group=${groupId}/consumer=${memberId}/assignment=${topic}/partition=${partition}`;
  return {
    ...headOf(scope, "KafkaConsumerAssignment", below("consumers", memberId, "assignments"), name),
    consumer_group_id: groupId,
    consumer_id: memberId,
    topic_name: topic,
    partition_id: partition,
    partition: { related: partitionLink(scope, assigned) },
    lag: { related: below("lags") },
  };
}

const groupList: ListOptions<ListedGroup> = {
  text: ({ groupId }) => groupId,
  sorts: { consumer_group_id: ({ groupId }) => groupId, state: ({ state }) => state },
};

const consumerList: ListOptions<DescribedMember> = {
  text: ({ memberId, clientId, instanceId }) => `${memberId} ${clientId} ${instanceId ?? ""}`,
  sorts: { consumer_id: ({ memberId }) => memberId, client_id: ({ clientId }) => clientId },
};

const reading = { method: "GET", tag: "Groups" } as const;
export const oneGroup = {
  ...reading,
  path: "/consumer-groups/{consumer_group_id}",
  params: { consumer_group_id: Name },
};
const oneConsumer = {
  ...reading,
  path: `${oneGroup.path}/consumers/{consumer_id}`,
  params: { ...oneGroup.params, consumer_id: Name },
};

export const groupRoutes = [
  clusterRoute(
    {
      ...reading,
      id: "listKafkaConsumerGroups",
      path: "/consumer-groups",
      summary: "List consumer groups",
      query: listQuery(groupList),
      response: listOf("KafkaConsumerGroupList", KafkaConsumerGroup),
    },
    async (request) => {
      const { values, error } = await request.caller.state(Catalog).groups.all();
      if (error !== null) throw error;
      const groups = [...values.values()].filter(isConsumerGroup);
      const assignors = (await request.caller.state(Assignors).byGroup.soon()).values;
      const item = (group: ListedGroup) => groupOf(request, group, assignors.get(group.groupId));
      return listed(request, "KafkaConsumerGroupList", groups, { ...groupList, item });
    },
  ),
  clusterRoute(
    {
      ...oneGroup,
      id: "getKafkaConsumerGroup",
      summary: "Describe a consumer group",
      response: KafkaConsumerGroup,
    },
    async (request) => {
      const group = await findGroup(request);
      return groupOf(request, group, group.assignor);
    },
  ),
  clusterRoute(
    {
      ...oneGroup,
      id: "listKafkaConsumers",
      path: `${oneGroup.path}/consumers`,
      summary: "List a group's consumers",
      query: listQuery(consumerList),
      response: listOf("KafkaConsumerList", KafkaConsumer),
    },
    async (request) => {
      const { groupId, members } = await findGroup(request);
      const item = (member: DescribedMember) => consumerOf(request, { ...member, groupId });
      return listed(request, "KafkaConsumerList", members, { ...consumerList, item });
    },
  ),
  clusterRoute(
    {
      ...oneConsumer,
      id: "getKafkaConsumer",
      summary: "Describe a consumer",
      response: KafkaConsumer,
    },
    async (request) => consumerOf(request, await findConsumer(request)),
  ),
  clusterRoute(
    {
      ...oneConsumer,
      id: "listKafkaConsumerAssignment",
      path: `${oneConsumer.path}/assignments`,
      summary: "List a consumer's partitions",
      query: listQuery(partitionList),
      response: listOf("KafkaConsumerAssignmentList", KafkaConsumerAssignment),
    },
    async (request) => {
      const consumer = await findConsumer(request);
      const item = (assigned: TopicPartition) => assignmentOf(request, consumer, assigned);
      return listed(request, "KafkaConsumerAssignmentList", assignedTo(consumer), {
        ...partitionList,
        item,
      });
    },
  ),
  clusterRoute(
    {
      ...oneConsumer,
      id: "getKafkaConsumerAssignment",
      path: `${oneConsumer.path}/assignments/{topic_name}/partitions/{partition_id}`,
      summary: "Describe one of a consumer's partitions",
      params: { ...oneConsumer.params, ...partitionParams },
      response: KafkaConsumerAssignment,
    },
    async (request) => {
      const { topic_name: name, partition_id: id } = request.params;
      const consumer = await findConsumer(request);
      const assigned = assignedTo(consumer).find(
        ({ topic, partition }) => topic === name && partition === id,
      );
      return assignmentOf(
        request,
        consumer,
        found(assigned, `${name}-${id} isn't assigned to this consumer`),
      );
    },
  ),
];
