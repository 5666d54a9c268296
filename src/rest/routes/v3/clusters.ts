// Clusters and their brokers.

import Type from "typebox";
import type { DescribedBroker } from "../../../../clients/node/src/index.ts";
import type { Caller } from "../../caller.ts";
import type { ListOptions } from "../../lists.ts";
import { listOf, listQuery, pageOf } from "../../lists.ts";
import { clusterRoute, linksOf, route } from "../../route.ts";
import { Natural, nullable } from "../../schemas.ts";
import type { Scope } from "./resources.ts";
import { found, headOf, Link, listed, resource } from "./resources.ts";

const KafkaCluster = resource("KafkaCluster", {
  controller: Type.Optional(Link),
  acls: Link,
  brokers: Link,
  broker_configs: Link,
  consumer_groups: Link,
  topics: Link,
  partition_reassignments: Link,
});

const KafkaBroker = resource("KafkaBroker", {
  broker_id: Type.Integer(),
  host: Type.String(),
  port: Type.Integer(),
  rack: nullable(Type.String()),
  configs: Link,
  partition_replicas: Link,
});

async function clusterOf(scope: Scope) {
  const { caller, link } = scope;
  const { controller } = await caller.admin.describeCluster();
  return {
    ...headOf(scope, "KafkaCluster", link(), ""),
    ...(controller !== null && { controller: { related: link("brokers", controller) } }),
    acls: { related: link("acls") },
    brokers: { related: link("brokers") },
    broker_configs: { related: link("broker-configs") },
    consumer_groups: { related: link("consumer-groups") },
    topics: { related: link("topics") },
    partition_reassignments: { related: link("topics", "-", "partitions", "-", "reassignment") },
  };
}

export async function liveBrokers({ admin }: Caller): Promise<readonly DescribedBroker[]> {
  return (await admin.describeBrokers()).brokers.filter(({ isFenced }) => !isFenced);
}

export async function findBroker(caller: Caller, id: number): Promise<DescribedBroker> {
  const broker = (await liveBrokers(caller)).find(({ nodeId }) => nodeId === id);
  return found(broker, `broker ${id} doesn't exist or is offline`);
}

function brokerOf(scope: Scope, { nodeId, host, port, rack }: DescribedBroker) {
  const self = scope.link("brokers", nodeId);
  return {
    ...headOf(scope, "KafkaBroker", self, `/broker=${nodeId}`),
    broker_id: nodeId,
    host,
    port,
    rack,
    configs: { related: `${self}/configs` },
    partition_replicas: { related: `${self}/partition-replicas` },
  };
}

const brokerList: ListOptions<DescribedBroker> = {
  text: ({ nodeId, host, rack }) => `${nodeId} ${host} ${rack ?? ""}`,
  sorts: { broker_id: ({ nodeId }) => nodeId, host: ({ host }) => host, rack: ({ rack }) => rack },
};

const clusterList: ListOptions<Caller> = {
  text: ({ cluster, clusterId }) => `${cluster.name} ${clusterId}`,
  sorts: { cluster_id: ({ clusterId }) => clusterId },
};

const reading = { method: "GET", tag: "Clusters" } as const;

export const clusterRoutes = [
  route(
    {
      ...reading,
      id: "listKafkaClusters",
      path: "/v3/clusters",
      summary: "List clusters",
      query: listQuery(clusterList),
      response: listOf("KafkaClusterList", KafkaCluster),
    },
    async (request) => {
      const { metadata, data } = pageOf(
        request,
        await request.callers.all(request.raw),
        clusterList,
      );
      const clusters = data.map((caller) =>
        clusterOf({ caller, link: linksOf(request.baseUrl, caller.clusterId) }),
      );
      return { kind: "KafkaClusterList" as const, metadata, data: await Promise.all(clusters) };
    },
  ),
  clusterRoute(
    {
      ...reading,
      id: "getKafkaCluster",
      path: "",
      summary: "Describe a cluster",
      response: KafkaCluster,
    },
    clusterOf,
  ),
  clusterRoute(
    {
      ...reading,
      id: "listKafkaBrokers",
      path: "/brokers",
      summary: "List the live brokers",
      query: listQuery(brokerList),
      response: listOf("KafkaBrokerList", KafkaBroker),
    },
    async (request) =>
      listed(request, "KafkaBrokerList", await liveBrokers(request.caller), {
        ...brokerList,
        item: (broker) => brokerOf(request, broker),
      }),
  ),
  clusterRoute(
    {
      ...reading,
      id: "getKafkaBroker",
      path: "/brokers/{broker_id}",
      summary: "Describe a broker",
      params: { broker_id: Natural },
      response: KafkaBroker,
    },
    async (request) =>
      brokerOf(request, await findBroker(request.caller, request.params.broker_id)),
  ),
];
