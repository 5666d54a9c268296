// Describes and changes the configs of topics, brokers and groups.

import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from "../../../../protocol/src/kafka/messages/32-describe-configs.ts";
import {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from "../../../../protocol/src/kafka/messages/33-alter-configs.ts";
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from "../../../../protocol/src/kafka/messages/44-incremental-alter-configs.ts";
import {
  ListConfigResourcesRequest,
  ListConfigResourcesResponse,
} from "../../../../protocol/src/kafka/messages/74-list-config-resources.ts";
import { ClientError } from "../client-error.ts";
import { accept, errorIn, isNotServed } from "./answers.ts";
import { inParts } from "./parts.ts";
import type { AdminRequests } from "./requests.ts";
import { wholeConfigs } from "./whole-configs.ts";

const describeApi = { request: DescribeConfigsRequest, response: DescribeConfigsResponse };
const alterApi = {
  request: IncrementalAlterConfigsRequest,
  response: IncrementalAlterConfigsResponse,
};
const replaceApi = { request: AlterConfigsRequest, response: AlterConfigsResponse };
const listApi = { request: ListConfigResourcesRequest, response: ListConfigResourcesResponse };

/** Kinds of resources that have configs, with Kafka's codes. */
export const ConfigResourceType = {
  topic: 2,
  broker: 4,
  "broker-logger": 8,
  "client-metrics": 16,
  group: 32,
} as const;
export type ConfigResourceType = keyof typeof ConfigResourceType;

/** A resource that has configs. */
export type ConfigResource = {
  /** Kind of resource. */
  readonly type: ConfigResourceType;
  /** Topic name, group id or broker id. An empty name means the defaults for all brokers. */
  readonly name: string;
};

const sources = [
  "unknown",
  "topic",
  "broker",
  "all brokers",
  "file",
  "default",
  "logger",
  "client metrics",
  "group",
] as const;
/** Origin of a config value. */
export type ConfigSource = (typeof sources)[number];

export type DescribedConfig = {
  readonly name: string;
  /** Null if the value is sensitive or unset. */
  readonly value: string | null;
  readonly source: ConfigSource;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  readonly documentation: string | null;
  /** Every source that could supply the value, highest precedence first. */
  readonly synonyms: readonly {
    readonly name: string;
    readonly value: string | null;
    readonly source: ConfigSource;
  }[];
};

export type DescribedResource = ConfigResource & {
  readonly configs: readonly DescribedConfig[];
  readonly error: ClientError | null;
};

const RESOURCES_MAX = 1_000;

export async function describeConfigs(
  requests: AdminRequests,
  resources: readonly (ConfigResource & { readonly keys?: readonly string[] })[],
  { includeSynonyms = false, includeDocumentation = false } = {},
): Promise<DescribedResource[]> {
  const described: DescribedResource[] = [];
  for (const { nodeId, part } of byDestination(resources)) {
    const asked = part.map(({ type, name, keys }) => ({
      resourceType: ConfigResourceType[type],
      resourceName: name,
      configurationKeys: keys ?? null,
    }));
    const body = { resources: asked, includeSynonyms, includeDocumentation };
    const { results } = await (nodeId === undefined
      ? requests.any(describeApi, body, { mayRepeat: true })
      : requests.broker(nodeId, describeApi, body, { mayRepeat: true }));
    for (const result of results) {
      const { resourceName: name } = result;
      described.push({
        type: typeOf(result.resourceType),
        name,
        configs: result.configs.map(describedConfig),
        error: errorIn(result, name),
      });
    }
  }
  return described;
}

function describedConfig(
  config: DescribeConfigsResponse["results"][number]["configs"][number],
): DescribedConfig {
  return {
    name: config.name,
    value: config.value,
    source: sourceOf(config.configSource),
    isReadOnly: config.readOnly,
    isSensitive: config.isSensitive,
    documentation: config.documentation || null,
    synonyms: config.synonyms.map(({ name, value, source }) => ({
      name,
      value,
      source: sourceOf(source),
    })),
  };
}

export function sourceOf(code: number): ConfigSource {
  return sources[code] ?? "unknown";
}

function typeOf(code: number): ConfigResourceType {
  const types = Object.keys(ConfigResourceType) as ConfigResourceType[];
  return types.find((type) => ConfigResourceType[type] === code) ?? "topic";
}

/**
 * Groups resources by destination. A broker's own configs go to that broker, the rest to any
 * broker.
 */
function byDestination<T extends ConfigResource>(
  resources: readonly T[],
): { readonly nodeId: number | undefined; readonly part: readonly T[] }[] {
  const isOwn = ({ type, name }: T): boolean =>
    (type === "broker" || type === "broker-logger") && name !== "";
  const shared = inParts(
    resources.filter((each) => !isOwn(each)),
    () => 1 / RESOURCES_MAX,
  );
  const own = resources.filter(isOwn).map((each) => ({ nodeId: Number(each.name), part: [each] }));
  return [...shared.map((part) => ({ nodeId: undefined, part })), ...own];
}

const operations = { set: 0, delete: 1, append: 2, subtract: 3 } as const;
export type ConfigChange = {
  readonly name: string;
  /** `append` and `subtract` apply to list configs. */
  readonly operation: keyof typeof operations;
  readonly value: string | null;
};

export type ChangedResource = ConfigResource & { readonly error: ClientError | null };

type ChangedConfigs = ConfigResource & { readonly configs: readonly ConfigChange[] };
/**
 * Changes for one request. `nodeId` is the broker they belong to, or undefined for the controller.
 */
type ConfigRequest = {
  readonly nodeId: number | undefined;
  readonly part: readonly ChangedConfigs[];
};
type AlterReply = {
  readonly responses: readonly IncrementalAlterConfigsResponse["responses"][number][];
};

const codesIn = ({ responses }: AlterReply) => responses.map(({ errorCode }) => errorCode);

/** Leaves other configs unchanged. */
export async function alterConfigs(
  requests: AdminRequests,
  changes: readonly ChangedConfigs[],
  { validateOnly = false } = {},
): Promise<ChangedResource[]> {
  const changed: ChangedResource[] = [];
  for (const place of byDestination(changes)) {
    try {
      changed.push(...(await alterSome(requests, place, validateOnly)));
    } catch (error) {
      if (!isNotServed(error)) throw error;
      changed.push(...(await replaceAll(requests, place, validateOnly)));
    }
  }
  return changed;
}

async function alterSome(
  requests: AdminRequests,
  { nodeId, part }: ConfigRequest,
  validateOnly: boolean,
): Promise<ChangedResource[]> {
  const resources = part.map(({ type, name, configs }) => ({
    resourceType: ConfigResourceType[type],
    resourceName: name,
    configs: configs.map(({ operation, ...config }) => ({
      ...config,
      configOperation: operations[operation],
    })),
  }));
  const body = { resources, validateOnly };
  const answer = await (nodeId === undefined
    ? requests.controller(alterApi, body, codesIn)
    : requests.broker(nodeId, alterApi, body));
  return changedIn(answer);
}

/** Fallback for brokers before Kafka 2.3: resends the current configs along with the change. */
async function replaceAll(
  requests: AdminRequests,
  { nodeId, part }: ConfigRequest,
  validateOnly: boolean,
): Promise<ChangedResource[]> {
  const refused: ChangedResource[] = [];
  const described = await describeConfigs(requests, part);
  const resources = part.flatMap(({ type, name, configs }) => {
    const found = described.find((each) => each.type === type && each.name === name);
    const source = type === "topic" ? "topic" : name === "" ? "all brokers" : "broker";
    const own = found?.configs.filter((each) => each.source === source) ?? [];
    const all = found?.error ?? wholeConfigs(name, own, configs);
    if (!(all instanceof ClientError)) {
      return { resourceType: ConfigResourceType[type], resourceName: name, configs: all };
    }
    refused.push({ type, name, error: all });
    return [];
  });
  if (resources.length === 0) return refused;
  const body = { resources, validateOnly };
  const answer = await (nodeId === undefined
    ? requests.controller(replaceApi, body, codesIn)
    : requests.broker(nodeId, replaceApi, body));
  return [...refused, ...changedIn(answer)];
}

function changedIn({ responses }: AlterReply): ChangedResource[] {
  return responses.map((each) => {
    const { resourceName: name } = each;
    return { type: typeOf(each.resourceType), name, error: errorIn(each, name) };
  });
}

/** Lists the resources that have configs. */
export async function listConfigResources(
  requests: AdminRequests,
  types: readonly ConfigResourceType[] = [],
): Promise<ConfigResource[]> {
  const body = { resourceTypes: types.map((type) => ConfigResourceType[type]) };
  const answer = accept(await requests.any(listApi, body, { mayRepeat: true }));
  return answer.configResources.map(({ resourceName, resourceType }) => ({
    type: typeOf(resourceType),
    name: resourceName,
  }));
}
