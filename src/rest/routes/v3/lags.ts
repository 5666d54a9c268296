// Reports how far a consumer group lags behind the ends of its partitions.

import Type from "typebox";
import type { DescribedMember, TopicPartition } from "../../../../clients/node/src/index.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery } from "../../lists.ts";
import type { ClusterRequest } from "../../route.ts";
import { clusterRoute } from "../../route.ts";
import { nullable } from "../../schemas.ts";
import { consumerGroupIn, oneGroup } from "./groups.ts";
import { partitionFields, partitionLink, partitionList, partitionParams } from "./partitions.ts";
import { found, headOf, Link, listed, resource } from "./resources.ts";

const Int64 = Type.Integer({ format: "int64" });
const ConsumerText = Type.String({ description: "Empty if the partition isn't assigned." });

const KafkaConsumerLag = resource("KafkaConsumerLag", {
  consumer_group_id: Type.String(),
  ...partitionFields,
  consumer_id: ConsumerText,
  instance_id: nullable(Type.String()),
  client_id: ConsumerText,
  current_offset: Int64,
  log_end_offset: Int64,
  lag: Int64,
});

const KafkaConsumerGroupLagSummary = resource("KafkaConsumerGroupLagSummary", {
  consumer_group_id: Type.String(),
  max_lag_consumer_id: ConsumerText,
  max_lag_instance_id: nullable(Type.String()),
  max_lag_client_id: ConsumerText,
  max_lag_topic_name: Type.String(),
  max_lag_partition_id: Type.Integer(),
  max_lag: Int64,
  total_lag: Int64,
  max_lag_consumer: Link,
  max_lag_partition: Link,
});

type GroupRequest = ClusterRequest<{ consumer_group_id: string }>;

type Lag = TopicPartition & {
  readonly committed: number;
  readonly end: number;
  readonly lag: number;
  readonly member: Pick<DescribedMember, "memberId" | "instanceId" | "clientId">;
};

const noMember = { memberId: "", instanceId: null, clientId: "" };

/** Leaves out partitions without a committed offset or a known end. */
async function lagsOf({ caller, params: { consumer_group_id: id } }: GroupRequest): Promise<Lag[]> {
  const { partitions } = consumerGroupIn(await caller.admin.describeGroupProgress([id]), id);
  return partitions.flatMap(({ topic, partition, committed, end, lag, member }) =>
    committed === null || end === null || lag === null
      ? []
      : { topic, partition, committed, end, lag, member: member ?? noMember },
  );
}

function lagOf(request: GroupRequest, { topic, partition, committed, end, lag, member }: Lag) {
  const { consumer_group_id: id } = request.params;
  const self = request.link("consumer-groups", id, "lags", topic, "partitions", partition);
  return {
    ...headOf(
      request,
      "KafkaConsumerLag",
      self,
      `/consumer-group=${id}/lag=${topic}/partition=${partition}`,
    ),
    consumer_group_id: id,
    topic_name: topic,
    partition_id: partition,
    consumer_id: member.memberId,
    instance_id: member.instanceId,
    client_id: member.clientId,
    current_offset: committed,
    log_end_offset: end,
    lag,
  };
}

async function summaryOf(request: GroupRequest) {
  const { consumer_group_id: id } = request.params;
  const lags = (await lagsOf(request)).sort((a, b) => b.lag - a.lag);
  const worst = found(lags[0], `group "${id}" has no committed offsets`);
  const self = request.link("consumer-groups", id, "lag-summary");
  return {
    ...headOf(request, "KafkaConsumerGroupLagSummary", self, `/consumer-group=${id}/lag-summary`),
    consumer_group_id: id,
    max_lag_consumer_id: worst.member.memberId,
    max_lag_instance_id: worst.member.instanceId,
    max_lag_client_id: worst.member.clientId,
    max_lag_topic_name: worst.topic,
    max_lag_partition_id: worst.partition,
    max_lag: worst.lag,
    total_lag: lags.reduce((sum, { lag }) => sum + lag, 0),
    max_lag_consumer: {
      related: request.link("consumer-groups", id, "consumers", worst.member.memberId),
    },
    max_lag_partition: { related: partitionLink(request, worst) },
  };
}

const lagList: ListOptions<Lag> = {
  text: partitionList.text,
  sorts: { ...partitionList.sorts, lag: ({ lag }) => lag },
};

export const lagRoutes = [
  clusterRoute(
    {
      ...oneGroup,
      id: "getKafkaConsumerGroupLagSummary",
      path: `${oneGroup.path}/lag-summary`,
      summary: "Get a group's total and largest lag",
      response: KafkaConsumerGroupLagSummary,
    },
    summaryOf,
  ),
  clusterRoute(
    {
      ...oneGroup,
      id: "listKafkaConsumerLags",
      path: `${oneGroup.path}/lags`,
      summary: "List a group's lag in each partition",
      query: listQuery(lagList),
      response: listOf("KafkaConsumerLagList", KafkaConsumerLag),
    },
    async (request) =>
      listed(request, "KafkaConsumerLagList", await lagsOf(request), {
        ...lagList,
        item: (lag) => lagOf(request, lag),
      }),
  ),
  clusterRoute(
    {
      ...oneGroup,
      id: "getKafkaConsumerLag",
      path: `${oneGroup.path}/lags/{topic_name}/partitions/{partition_id}`,
      summary: "Get a group's lag in one partition",
      params: { ...oneGroup.params, ...partitionParams },
      response: KafkaConsumerLag,
    },
    async (request) => {
      const { topic_name: name, partition_id: id } = request.params;
      const lag = (await lagsOf(request)).find(
        ({ topic, partition }) => topic === name && partition === id,
      );
      return lagOf(request, found(lag, `the group has no committed offset for ${name}-${id}`));
    },
  ),
];
