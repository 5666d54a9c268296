// Reads and changes the configs of topics, brokers and the cluster.

import Type from "typebox";
import type { TProperties, TSchema } from "typebox";
import type { Caller } from "../../caller.ts";
import type { DescribedConfig } from "../../../../clients/node/src/index.ts";
import { ClientError, ConfigResourceTypes } from "../../../../clients/node/src/index.ts";
import { listOf, listQuery, pageOf } from "../../lists.ts";
import type { ListOptions } from "../../lists.ts";
import type { ClusterRequest, Route } from "../../route.ts";
import { clusterRoute, StreamedResponse } from "../../route.ts";
import { Name, Natural, strict, TopicName } from "../../schemas.ts";
import { findBroker, liveBrokers } from "./clusters.ts";
import { ConfigChanges, ConfigValue, entriesOf } from "./config-changes.ts";
import type { Owner } from "./config-owners.ts";
import {
  brokerOwner,
  clusterOwner,
  configList,
  configOf,
  configsOf,
  KafkaBrokerConfig,
  KafkaClusterConfig,
  KafkaTopicConfig,
  topicOwner,
} from "./config-owners.ts";
import type { Scope } from "./resources.ts";
import { found, listed } from "./resources.ts";
import { allTopics } from "./topics.ts";

const tag = "Configs";
const TOPICS_PER_REQUEST = 200;

const AlterConfigsRequest = strict(
  { data: ConfigChanges, validate_only: Type.Optional(Type.Boolean()) },
  "AlterConfigsRequest",
  { data: [{ name: "compression.type", value: "zstd" }], validate_only: true },
);
const UpdateConfigRequest = strict({ value: ConfigValue }, "UpdateConfigRequest", {
  value: "VALUE",
});

/** The five routes for one kind of owner. */
type Family = {
  readonly noun: "Topic" | "Broker" | "Cluster";
  /** Confluent's id for the route that changes several configs. */
  readonly alterId: string;
  readonly path: string;
  readonly params: TProperties;
  readonly item: TSchema;
  readonly ownerOf: (caller: Caller, params: Readonly<Record<string, unknown>>) => Promise<Owner>;
};

async function findConfig(caller: Caller, owner: Owner, name: string): Promise<DescribedConfig> {
  const config = (await configsOf(caller, owner)).find((each) => each.name === name);
  return found(config, `config "${name}" doesn't exist or isn't set`);
}

async function alter(
  caller: Caller,
  owner: Owner,
  changes: ConfigChanges,
  validateOnly = false,
): Promise<void> {
  const type = ConfigResourceTypes[owner.resource.type === "topic" ? "TOPIC" : "BROKER"];
  const resources = [{ type, name: owner.resource.name, configEntries: entriesOf(changes) }];
  try {
    await caller.admin.alterConfigs({ resources, validateOnly });
  } catch (error) {
    // Confluent answers 404 for an unknown name. The cluster lists only the configs that are set.
    if (error instanceof ClientError && error.code === "INVALID_CONFIG" && owner !== clusterOwner) {
      const known = new Set((await configsOf(caller, owner)).map(({ name }) => name));
      for (const { name } of changes)
        found(known.has(name) || undefined, `config "${name}" doesn't exist`);
    }
    throw error;
  }
}

function routesOf({ noun, alterId, path, params, item, ownerOf }: Family): Route[] {
  const whose = noun === "Cluster" ? "the cluster-wide broker" : `a ${noun.toLowerCase()}'s`;
  const kind = `Kafka${noun}ConfigList`;
  const all = { tag, path, params };
  const one = { tag, path: `${path}/{name}`, params: { ...params, name: Name } };
  const ownerIn = ({ caller, params: given }: ClusterRequest<object>) =>
    ownerOf(caller, { ...given });
  const listing = { query: listQuery(configList), response: listOf(kind, item) };
  const list = {
    ...all,
    ...listing,
    id: `listKafka${noun}Configs`,
    summary: `List ${whose} configs`,
  };
  const batch = {
    ...all,
    id: alterId,
    path: `${path}:alter`,
    summary: `Change several of ${whose} configs`,
  };
  const get = { ...one, id: `getKafka${noun}Config`, summary: `Describe one of ${whose} configs` };
  const put = { ...one, id: `updateKafka${noun}Config`, summary: `Set one of ${whose} configs` };
  const reset = {
    ...one,
    id: `deleteKafka${noun}Config`,
    summary: `Reset one of ${whose} configs`,
  };
  return [
    clusterRoute({ ...list, method: "GET" }, async (request) => {
      const owner = await ownerIn(request);
      const configs = await configsOf(request.caller, owner);
      return listed(request, kind, configs, {
        ...configList,
        item: (each) => configOf(request, owner, each),
      });
    }),
    clusterRoute({ ...batch, method: "POST", body: AlterConfigsRequest }, async (request) => {
      const { caller, body } = request;
      await alter(caller, await ownerIn(request), body.data, body.validate_only);
    }),
    clusterRoute({ ...get, method: "GET", response: item }, async (request) => {
      const owner = await ownerIn(request);
      return configOf(request, owner, await findConfig(request.caller, owner, request.params.name));
    }),
    clusterRoute({ ...put, method: "PUT", body: UpdateConfigRequest }, async (request) => {
      const {
        caller,
        params: { name },
        body,
      } = request;
      await alter(caller, await ownerIn(request), [{ name, ...body }]);
    }),
    clusterRoute({ ...reset, method: "DELETE" }, async (request) => {
      const {
        caller,
        params: { name },
      } = request;
      await alter(caller, await ownerIn(request), [{ name, operation: "DELETE" }]);
    }),
  ];
}

const families: readonly Family[] = [
  {
    noun: "Topic",
    alterId: "updateKafkaTopicConfigBatch",
    path: "/topics/{topic_name}/configs",
    params: { topic_name: TopicName },
    item: KafkaTopicConfig,
    ownerOf: async (_, { topic_name }) => topicOwner(topic_name as string),
  },
  {
    noun: "Broker",
    alterId: "updateKafkaBrokerConfigs",
    path: "/brokers/{broker_id}/configs",
    params: { broker_id: Natural },
    item: KafkaBrokerConfig,
    // The client would wait for an unknown broker until it times out.
    ownerOf: async (caller, { broker_id }) =>
      brokerOwner((await findBroker(caller, broker_id as number)).nodeId),
  },
  {
    noun: "Cluster",
    alterId: "updateKafkaClusterConfigs",
    path: "/broker-configs",
    params: {},
    item: KafkaClusterConfig,
    ownerOf: async () => clusterOwner,
  },
];

/**
 * Writes the list in parts, because 10,000 topics have about 200 MB of configs. Leaves out topics
 * that were just deleted, or whose configs the caller may not read.
 */
async function* allTopicConfigs(
  scope: Scope,
  metadata: object,
  names: readonly string[],
): AsyncGenerator<string> {
  yield `{"kind":"KafkaTopicConfigList","metadata":${JSON.stringify(metadata)},"data":[`;
  let separator = "";
  for (let at = 0; at < names.length; at += TOPICS_PER_REQUEST) {
    const part = names.slice(at, at + TOPICS_PER_REQUEST).map((name) => topicOwner(name).resource);
    const topics = await scope.caller.admin.describeResourceConfigs(part, {
      includeSynonyms: true,
    });
    const items = topics.flatMap(({ name, configs }) =>
      configs.map((config) => configOf(scope, topicOwner(name), config)),
    );
    if (items.length === 0) continue;
    yield separator + JSON.stringify(items).slice(1, -1);
    separator = ",";
  }
  yield "]}";
}

const nameList: ListOptions<string> = {
  text: (name) => name,
  sorts: { topic_name: (name) => name },
};

type BrokerConfig = DescribedConfig & { readonly brokerId: number };
const brokerConfigList: ListOptions<BrokerConfig> = {
  text: ({ name }) => name,
  sorts: { broker_id: ({ brokerId }) => brokerId, name: ({ name }) => name },
};

export const configRoutes = [
  ...families.flatMap(routesOf),
  clusterRoute(
    {
      id: "listKafkaAllTopicConfigs",
      method: "GET",
      path: "/topics/-/configs",
      tag,
      summary: "List the configs of all topics, paged by topic",
      query: listQuery(nameList),
      response: listOf("KafkaTopicConfigList", KafkaTopicConfig),
    },
    async (request) => {
      const topics = (await allTopics(request.caller)).filter(({ isInternal }) => !isInternal);
      const { metadata, data } = pageOf(
        request,
        topics.map(({ name }) => name),
        nameList,
      );
      return new StreamedResponse(
        { "content-type": "application/json" },
        allTopicConfigs(request, metadata, data),
      );
    },
  ),
  clusterRoute(
    {
      id: "listKafkaDefaultTopicConfigs",
      method: "GET",
      path: "/topics/{topic_name}/default-configs",
      tag,
      summary: "List the configs that a new topic would get",
      params: { topic_name: TopicName },
      query: listQuery(configList),
      response: listOf("KafkaTopicConfigList", KafkaTopicConfig),
    },
    async (request) => {
      const { topic_name: topic } = request.params;
      // One replica fits every cluster, whatever its default.
      const { configs } = await request.caller.admin.describeTopicDefaults({
        topic,
        replicationFactor: 1,
      });
      const item = (config: DescribedConfig) => configOf(request, topicOwner(topic), config);
      return listed(request, "KafkaTopicConfigList", configs, { ...configList, item });
    },
  ),
  clusterRoute(
    {
      id: "listKafkaAllBrokerConfigs",
      method: "GET",
      path: "/brokers/-/configs",
      tag,
      summary: "List the configs of all brokers",
      query: listQuery(brokerConfigList),
      response: listOf("KafkaBrokerConfigList", KafkaBrokerConfig),
    },
    async (request) => {
      const { caller } = request;
      const perBroker = (await liveBrokers(caller)).map(async ({ nodeId: brokerId }) =>
        (await configsOf(caller, brokerOwner(brokerId))).map((config) => ({ ...config, brokerId })),
      );
      return listed(request, "KafkaBrokerConfigList", (await Promise.all(perBroker)).flat(), {
        ...brokerConfigList,
        item: (config) => configOf(request, brokerOwner(config.brokerId), config),
      });
    },
  ),
];
