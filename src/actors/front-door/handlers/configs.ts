// Handlers that describe, list and alter the configs of topics, brokers and groups.

import { describeError, ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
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
import type { DescribedConfig } from "../../../config/describe.ts";
import {
  describeBrokerConfigs,
  describeBrokerDefaults,
  describeGroupConfigs,
  describeTopicConfigs,
} from "../../../config/describe.ts";
import { ResourceType } from "../../../metadata/image.ts";
import { topicNameProblem } from "../../../metadata/topic-names.ts";
import type { ReplyOf } from "../../../runtime/actor.ts";
import type { Need, Operation } from "../../../security/authorizer.ts";
import { onCluster, onGroup, onTopic } from "../../../security/authorizer.ts";
import type { ControllerProtocol } from "../../controller/messages.ts";
import { askControllerOrRefuse } from "../ask-controller.ts";
import type { RequestContext } from "../request-context.ts";
import { askedBy } from "../request-context.ts";
import { errorText } from "../responses.ts";
import { handler } from "./handler.ts";

type NamedResource = { readonly resourceType: number; readonly resourceName: string };

type AlterResponse = NamedResource & {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
};

/** Resources without their own ACLs, such as brokers, need the permission on the cluster. */
function needOfConfigs(operation: Operation, { resourceType, resourceName }: NamedResource): Need {
  if (resourceType === ResourceType.TOPIC) return onTopic(operation, resourceName);
  if (resourceType === ResourceType.GROUP) return onGroup(operation, resourceName);
  return onCluster(operation);
}

function refusedConfigs(
  errorCode: ErrorCode,
  { resourceType, resourceName }: NamedResource,
): AlterResponse {
  const errorMessage = describeError(errorCode).meaning;
  return { errorCode, errorMessage, resourceType, resourceName };
}

function alterResponses(
  results: ReplyOf<ControllerProtocol, "changeConfigs">["results"],
): readonly AlterResponse[] {
  return results.map(({ resource, errorCode, errorMessage }) => ({
    errorCode,
    errorMessage: errorText(errorMessage),
    resourceType: resource.type,
    resourceName: resource.name,
  }));
}

/** A broker only describes its own configs (`ConfigHelper`). */
function problemOfBrokerId(nodeId: number, resourceName: string): string | undefined {
  if (!/^[+-]?\d+$/.test(resourceName)) {
    return `Broker id must be an integer, but it is: ${resourceName}`;
  }
  if (Number(resourceName) !== nodeId) {
    return `Unexpected broker id, expected ${nodeId} or empty string, but received ${resourceName}`;
  }
  return undefined;
}

// ------------------------------------------------------------ DescribeConfigs
//
// Answered from the metadata image and this broker's settings.
// - v1: sources and synonyms (KIP-226)
// - v3: types and documentation (KIP-569)

type RequestedResource = DescribeConfigsRequest["resources"][number];
type DescribeResult =
  | { readonly configs: readonly DescribedConfig[] }
  | { readonly errorCode: ErrorCode; readonly errorMessage: string | null };

export const describeConfigs = handler({
  request: DescribeConfigsRequest,
  response: DescribeConfigsResponse,
  versions: [1, 4],
  access: ({ each }) => [
    each({
      of: "resources",
      into: "results",
      needs: (resource) => needOfConfigs("DESCRIBE_CONFIGS", resource),
      refused: (errorCode, resource) => ({ ...refusedConfigs(errorCode, resource), configs: [] }),
    }),
  ],

  *handle(context, request) {
    const { includeSynonyms, includeDocumentation } = request;
    const results = request.resources.map((resource) => {
      const { resourceType, resourceName } = resource;
      const { configurationKeys } = resource;
      // Kafka also treats an empty list as "all keys" (`ConfigHelper`).
      const keys = configurationKeys?.length === 0 ? null : configurationKeys;
      const described = describe(context, { ...resource, configurationKeys: keys });
      if ("errorCode" in described) {
        const errorMessage = errorText(described.errorMessage);
        const { errorCode } = described;
        return { errorCode, errorMessage, resourceType, resourceName, configs: [] };
      }
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: "",
        resourceType,
        resourceName,
        configs: described.configs.map((config) => ({
          name: config.name,
          value: config.value,
          readOnly: config.readOnly,
          configSource: config.source,
          isSensitive: config.isSensitive,
          synonyms: includeSynonyms ? config.synonyms : [],
          configType: config.type,
          documentation: includeDocumentation ? config.documentation : null,
        })),
      };
    });
    return { results };
  },
});

function describe(context: RequestContext, resource: RequestedResource): DescribeResult {
  switch (resource.resourceType) {
    case ResourceType.TOPIC:
      return describeTopic(context, resource);
    case ResourceType.BROKER:
      return describeBroker(context, resource);
    case ResourceType.GROUP:
      return describeGroup(context, resource);
    default:
      return refusal(
        ErrorCode.INVALID_REQUEST,
        `Unsupported resource type: ${resource.resourceType}`,
      );
  }
}

function describeTopic(
  { image, config }: RequestContext,
  resource: RequestedResource,
): DescribeResult {
  const { resourceName: name, configurationKeys } = resource;
  const problem = topicNameProblem(name);
  if (problem !== undefined) return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
  if (image.topicByName(name) === undefined) {
    return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "");
  }
  const overrides = image.configsOf(ResourceType.TOPIC, name);
  return { configs: describeTopicConfigs(config, overrides, configurationKeys) };
}

function describeBroker(
  { services, image, config }: RequestContext,
  resource: RequestedResource,
): DescribeResult {
  const { resourceName: name, configurationKeys } = resource;
  if (name === "") {
    // Includes stored keys that have no effect, so an operator can find and delete them.
    const stored = image.configsOf(ResourceType.BROKER, "");
    return { configs: describeBrokerDefaults(stored, configurationKeys) };
  }
  const problem = problemOfBrokerId(services.nodeId, name);
  if (problem !== undefined) return refusal(ErrorCode.INVALID_REQUEST, problem);
  return { configs: describeBrokerConfigs(config, configurationKeys) };
}

function describeGroup(
  { image, config }: RequestContext,
  resource: RequestedResource,
): DescribeResult {
  const { resourceName: name, configurationKeys } = resource;
  if (name === "") return refusal(ErrorCode.INVALID_REQUEST, "Group name must not be empty");
  const overrides = image.configsOf(ResourceType.GROUP, name);
  return { configs: describeGroupConfigs(config, overrides, configurationKeys) };
}

function refusal(errorCode: ErrorCode, errorMessage: string | null): DescribeResult {
  return { errorCode, errorMessage };
}

// ------------------------------------------------------------ ListConfigResources
//
// Lists the resources that can have configs (KIP-1142).
// - v0: client metrics subscriptions only
// - v1: any resource type; an empty list means all types

const BROKER_LOGGER = 8;
const ALL_TYPES: readonly number[] = [
  ResourceType.TOPIC,
  ResourceType.BROKER,
  BROKER_LOGGER,
  ResourceType.CLIENT_METRICS,
  ResourceType.GROUP,
];

export const listConfigResources = handler({
  request: ListConfigResourcesRequest,
  response: ListConfigResourcesResponse,
  versions: [0, 1],
  access: ({ whole }) => [
    whole({
      needs: () => onCluster("DESCRIBE_CONFIGS"),
      refused: (errorCode) => ({ errorCode, configResources: [] }),
    }),
  ],

  *handle(context, request) {
    const types = typesOf(context, request);
    const isKnown = types.every((type) => ALL_TYPES.includes(type));
    return {
      errorCode: isKnown ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION,
      configResources: isKnown ? types.flatMap((type) => resourcesOf(context, type)) : [],
    };
  },
});

function typesOf({ apiVersion }: RequestContext, request: ListConfigResourcesRequest) {
  if (apiVersion === 0) return [ResourceType.CLIENT_METRICS];
  const { resourceTypes } = request;
  return resourceTypes.length === 0 ? ALL_TYPES : [...new Set(resourceTypes)];
}

function resourcesOf({ image, services }: RequestContext, resourceType: number) {
  const named = (names: Iterable<string>) =>
    [...names].map((resourceName) => ({ resourceName, resourceType }));
  switch (resourceType) {
    case ResourceType.TOPIC:
      return named(image.topics().map(({ name }) => name));
    case ResourceType.BROKER:
    case BROKER_LOGGER:
      return named([...new Set([services.nodeId, ...image.brokers().keys()])].map(String));
    default:
      return named(image.configuredResources(resourceType));
  }
}

// ------------------------------------------------------------ AlterConfigs
//
// Replaces all configs of a resource. Omitted keys revert to their defaults.
// - v2: flexible

export const alterConfigs = handler({
  request: AlterConfigsRequest,
  response: AlterConfigsResponse,
  versions: [0, 2],
  access: ({ each }) => [
    each({
      of: "resources",
      into: "responses",
      needs: (resource) => needOfConfigs("ALTER_CONFIGS", resource),
      refused: refusedConfigs,
    }),
  ],

  *handle(context, request) {
    const args = {
      resources: request.resources.map(({ resourceType, resourceName, configs }) => ({
        resource: { type: resourceType, name: resourceName },
        configs: configs.map(({ name, value }) => ({ name, value })),
      })),
      validateOnly: request.validateOnly,
      askedBy: askedBy(context),
    };
    const { results } = yield* askControllerOrRefuse(
      context.services,
      "replaceConfigs",
      args,
      context.config.requestTimeoutMs,
    );
    return { responses: alterResponses(results) };
  },
});

// ------------------------------------------------------------ IncrementalAlterConfigs
//
// Edits individual keys (KIP-339). The operations are 0 set, 1 delete, 2 append and 3 subtract.
// - v1: flexible

export const incrementalAlterConfigs = handler({
  request: IncrementalAlterConfigsRequest,
  response: IncrementalAlterConfigsResponse,
  versions: [0, 1],
  access: ({ each }) => [
    each({
      of: "resources",
      into: "responses",
      needs: (resource) => needOfConfigs("ALTER_CONFIGS", resource),
      refused: refusedConfigs,
    }),
  ],

  *handle(context, request) {
    const args = {
      resources: request.resources.map(({ resourceType, resourceName, configs }) => ({
        resource: { type: resourceType, name: resourceName },
        changes: configs.map(({ name, configOperation, value }) => ({
          name,
          operation: configOperation,
          value,
        })),
      })),
      validateOnly: request.validateOnly,
      askedBy: askedBy(context),
    };
    const { results } = yield* askControllerOrRefuse(
      context.services,
      "changeConfigs",
      args,
      context.config.requestTimeoutMs,
    );
    return { responses: alterResponses(results) };
  },
});
