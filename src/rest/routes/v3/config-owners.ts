// The three things that have configs: a topic, a broker, and the cluster, whose configs are the
// defaults for all brokers. Converts their configs to Confluent's resources.

import Type from "typebox";
import type { TProperties } from "typebox";
import type { ConfigResource, DescribedConfig } from "../../../../clients/node/src/index.ts";
import type { Caller } from "../../caller.ts";
import type { ListOptions } from "../../lists.ts";
import { nullable, oneOf } from "../../schemas.ts";
import type { Scope } from "./resources.ts";
import { headOf, resource } from "./resources.ts";

const sourceNames = {
  topic: "DYNAMIC_TOPIC_CONFIG",
  broker: "DYNAMIC_BROKER_CONFIG",
  "all brokers": "DYNAMIC_DEFAULT_BROKER_CONFIG",
  file: "STATIC_BROKER_CONFIG",
  default: "DEFAULT_CONFIG",
  logger: "DYNAMIC_BROKER_LOGGER_CONFIG",
  unknown: "UNKNOWN",
  "client metrics": "UNKNOWN",
  group: "UNKNOWN",
} as const;

const sourced = {
  name: Type.String(),
  value: nullable(Type.String()),
  source: oneOf([...new Set(Object.values(sourceNames))]),
};

function configResource<const Kind extends string, Fields extends TProperties>(
  kind: Kind,
  fields: Fields,
) {
  return resource(kind, {
    ...fields,
    ...sourced,
    is_default: Type.Boolean(),
    is_read_only: Type.Boolean(),
    is_sensitive: Type.Boolean(),
    synonyms: Type.Array(Type.Object(sourced, { title: "KafkaConfigSynonym" }), {
      description: "Every source of the value, highest precedence first.",
    }),
  });
}

export const KafkaTopicConfig = configResource("KafkaTopicConfig", { topic_name: Type.String() });
export const KafkaBrokerConfig = configResource("KafkaBrokerConfig", { broker_id: Type.Integer() });
export const KafkaClusterConfig = configResource("KafkaClusterConfig", {
  config_type: Type.Literal("BROKER"),
});

export type Owner<Kind extends string = string, Fields = object> = {
  readonly kind: Kind;
  readonly resource: ConfigResource;
  /** Fields that identify the owner in each config. */
  readonly fields: Fields;
  /** Path segments of its list of configs. */
  readonly path: readonly string[];
  /** The resource name of a config, up to the config's name. */
  readonly prefix: string;
};

export const topicOwner = (name: string): Owner<"KafkaTopicConfig", { topic_name: string }> => ({
  kind: "KafkaTopicConfig",
  resource: { type: "topic", name },
  fields: { topic_name: name },
  path: ["topics", name, "configs"],
  prefix: `/topic=${name}/config=`,
});

export const brokerOwner = (id: number): Owner<"KafkaBrokerConfig", { broker_id: number }> => ({
  kind: "KafkaBrokerConfig",
  resource: { type: "broker", name: `${id}` },
  fields: { broker_id: id },
  path: ["brokers", `${id}`, "configs"],
  prefix: `/broker=${id}/config=`,
});

export const clusterOwner: Owner = {
  kind: "KafkaClusterConfig",
  resource: { type: "broker", name: "" },
  fields: { config_type: "BROKER" },
  path: ["broker-configs"],
  prefix: "/broker-config=",
};

export async function configsOf(
  { admin }: Caller,
  owner: Owner,
): Promise<readonly DescribedConfig[]> {
  const [described] = await admin.describeResourceConfigs([owner.resource], {
    includeSynonyms: true,
  });
  if (described?.error) throw described.error;
  return described?.configs ?? [];
}

export function configOf<Kind extends string, Fields extends object>(
  scope: Scope,
  owner: Owner<Kind, Fields>,
  config: DescribedConfig,
) {
  const sourceOf = ({ name, value, source }: DescribedConfig["synonyms"][number]) => ({
    name,
    value,
    source: sourceNames[source],
  });
  const self = scope.link(...owner.path, config.name);
  return {
    ...headOf(scope, owner.kind, self, owner.prefix + config.name),
    ...owner.fields,
    ...sourceOf(config),
    is_default: config.source === "default",
    is_read_only: config.isReadOnly,
    is_sensitive: config.isSensitive,
    synonyms: config.synonyms.map(sourceOf),
  };
}

export const configList: ListOptions<DescribedConfig> = {
  text: ({ name }) => name,
  sorts: { name: ({ name }) => name, source: ({ source }) => sourceNames[source] },
};
