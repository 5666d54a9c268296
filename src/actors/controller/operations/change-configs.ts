// AlterConfigs and IncrementalAlterConfigs, with Kafka's checks, order, error codes and messages
// (`ConfigAdminManager`, `ConfigurationControlManager`, `ControllerConfigurationValidator`). Each
// resource is changed completely or not at all.

import { brokerOverridesProblem } from "../../../config/broker-changes.ts";
import { groupOverridesProblem } from "../../../config/group-config.ts";
import { groupKeys, topicKeys } from "../../../config/keys.ts";
import { brokerDefinitionOf } from "../../../config/known-keys.ts";
import type { Properties } from "../../../config/sources.ts";
import { brokerText, topicText } from "../../../config/sources.ts";
import { topicOverridesProblem } from "../../../config/topic-config.ts";
import { ResourceType } from "../../../metadata/image.ts";
import { topicNameProblem } from "../../../metadata/topic-names.ts";
import { ErrorCode } from "../../../../protocol/src/kafka/error-codes.ts";
import type { MetadataRecord } from "../../../../protocol/src/kafka/records/metadata-record.ts";
import { clearEligibleReplicas } from "../partition-planner.ts";
import { planned } from "../operation.ts";
import type { Plan, PlanContext, Refusal } from "../plan.ts";
import { accepted, duplicates, isRefusal, listed, recordsPerRequestMax, refusal } from "../plan.ts";
import type { ValueOf } from "../shape.ts";

/** Numeric type as on the wire: 2 topic, 4 broker (`ConfigResource.Type`). */
const configResource = { type: "number", name: "string" } as const;
type ConfigResource = ValueOf<typeof configResource>;

/** Replaces all of a resource's configs. */
const replacement = {
  resource: configResource,
  configs: [{ name: "string", value: "string?" }],
} as const;
type ConfigReplacement = ValueOf<typeof replacement>;

/** 0 SET, 1 DELETE, 2 APPEND, 3 SUBTRACT (KIP-339). */
const change = { name: "string", operation: "number", value: "string?" } as const;
export type ConfigChange = ValueOf<typeof change>;

/** Changes individual configs of a resource. */
const edits = { resource: configResource, changes: [change] } as const;
export type ConfigEdits = ValueOf<typeof edits>;

type ResourceResult = Refusal & { readonly resource: ConfigResource };

/** AlterConfigs. */
export const replaceConfigs = planned({
  message: { resources: [replacement], validateOnly: "boolean" },
  askedBy: "anyNode",
  plan: (context, { resources }) => listed(planReplaceConfigs(context, resources)),
  refuse: refuseEach,
  answeredWhen: "applied",
  ifLost: "retry",
});

/** IncrementalAlterConfigs. */
export const changeConfigs = planned({
  message: { resources: [edits], validateOnly: "boolean" },
  askedBy: "anyNode",
  plan: (context, { resources }) => listed(planChangeConfigs(context, resources)),
  refuse: refuseEach,
  answeredWhen: "applied",
  ifLost: "retry",
});

function refuseEach(
  { resources }: { readonly resources: readonly { readonly resource: ConfigResource }[] },
  why: Refusal,
): { readonly results: Results } {
  return { results: resources.map(({ resource }) => ({ resource, ...why })) };
}

/** `AlterConfigOp.OpType`. */
const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

type Results = readonly ResourceResult[];

export function planReplaceConfigs(
  context: PlanContext,
  resources: readonly ConfigReplacement[],
): Plan<Results> {
  const asked = (entry: ConfigReplacement) => entry.configs.map(({ name }) => name);
  return planEach(context, resources, asked, ({ resource, configs }) => {
    const names = configs.map(({ name }) => name);
    const unset = configs.filter(({ value }) => value === null).map(({ name }) => name);
    const problem = entriesProblem(names, unset) ?? resourceProblem(context, resource);
    if (problem !== undefined) return problem;
    return Object.fromEntries(configs.map(({ name, value }) => [name, value ?? ""]));
  });
}

export function planChangeConfigs(
  context: PlanContext,
  resources: readonly ConfigEdits[],
): Plan<Results> {
  const asked = (entry: ConfigEdits) => entry.changes.map(({ name }) => name);
  return planEach(context, resources, asked, ({ resource, changes }) => {
    const names = changes.map(({ name }) => name);
    const unset = changes
      .filter(({ operation, value }) => operation !== Operation.DELETE && value === null)
      .map(({ name }) => name);
    const problem = entriesProblem(names, unset) ?? resourceProblem(context, resource);
    return problem ?? edited(context, resource, changes);
  });
}

/**
 * Validates the configs that `wanted` returns for each resource, and builds the records that set
 * them.
 */
function planEach<T extends { readonly resource: ConfigResource }>(
  context: PlanContext,
  resources: readonly T[],
  asked: (entry: T) => readonly string[],
  wanted: (entry: T) => Properties | Refusal,
): Plan<Results> {
  const keyOf = ({ type, name }: ConfigResource): string => `${type}/${name}`;
  const twice = duplicates(resources.map(({ resource }) => keyOf(resource)));
  const records: MetadataRecord[] = [];
  const results = resources.map((entry): ResourceResult => {
    const { resource } = entry;
    const after = twice.has(keyOf(resource))
      ? refusal(ErrorCode.INVALID_REQUEST, "Each resource must appear at most once.")
      : wanted(entry);
    if (isRefusalOf(after)) return { resource, ...after };
    const problem = propertiesProblem(context, resource, after, new Set(asked(entry)));
    if (problem !== undefined) return { resource, ...problem };
    const difference = recordsTo(context, resource, after);
    if (records.length + difference.length > recordsPerRequestMax) {
      const message = "Excessively large number of changes per request.";
      return { resource, ...refusal(ErrorCode.POLICY_VIOLATION, message) };
    }
    records.push(...difference);
    return { resource, ...accepted };
  });
  return { records: [...records, ...clearEligibleReplicas(context, records)], results };
}

/** Config values are strings, so a numeric `errorCode` can't be a config. */
function isRefusalOf(value: Properties | Refusal): value is Refusal {
  return isRefusal(value) && typeof value.errorCode === "number";
}

function entriesProblem(names: readonly string[], unset: readonly string[]): Refusal | undefined {
  if (duplicates(names).size > 0) {
    return refusal(ErrorCode.INVALID_REQUEST, "Error due to duplicate config keys");
  }
  if (unset.length === 0) return undefined;
  return refusal(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${unset.join(", ")}`);
}

/** Validates the resource itself, regardless of its configs. */
function resourceProblem(
  { nodeId, image }: PlanContext,
  { type, name }: ConfigResource,
): Refusal | undefined {
  const invalid = (message: string): Refusal => refusal(ErrorCode.INVALID_REQUEST, message);
  if (type === ResourceType.TOPIC || type === ResourceType.GROUP) return undefined;
  if (type !== ResourceType.BROKER) return invalid(`Unknown resource type ${type}`);
  if (name === "" || name === String(nodeId)) return undefined;
  if (!/^[+-]?\d+$/.test(name)) return invalid(`Node id must be an integer, but it is: ${name}`);
  // The request was forwarded by the broker that it names.
  if (image.brokers().has(Number(name))) return undefined;
  return invalid(`Unexpected broker id, expected ${nodeId}, but received ${name}`);
}

function edited(
  context: PlanContext,
  resource: ConfigResource,
  changes: readonly ConfigChange[],
): Properties | Refusal {
  const now = context.image.configsOf(resource.type, resource.name);
  const after = new Map(Object.entries(now));
  for (const { name, operation, value } of changes) {
    switch (operation) {
      case Operation.SET:
        after.set(name, value ?? "");
        break;
      case Operation.DELETE:
        after.delete(name);
        break;
      case Operation.APPEND:
      case Operation.SUBTRACT: {
        const problem = listProblem(resource, name, operation);
        if (problem !== undefined) return problem;
        const old = after.get(name) ?? inherited(context, resource, name);
        after.set(name, combined(old, value ?? "", operation === Operation.APPEND));
        break;
      }
      default:
        return refusal(ErrorCode.INVALID_REQUEST, `Unknown operations type ${operation}`);
    }
  }
  return Object.fromEntries(after);
}

function listProblem(
  { type }: ConfigResource,
  name: string,
  operation: number,
): Refusal | undefined {
  const isBroker = type === ResourceType.BROKER;
  const keys = type === ResourceType.TOPIC ? topicKeys : groupKeys;
  const definition = isBroker ? brokerDefinitionOf(name) : keys.get(name);
  if (definition?.type === "list") return undefined;
  const word = operation === Operation.APPEND ? "append" : "subtract";
  return refusal(
    ErrorCode.INVALID_CONFIG,
    isBroker
      ? `Config value ${word} is not allowed for config key: ${name}`
      : `Can't ${word.toUpperCase()} to key ${name} because its type is not LIST.`,
  );
}

/** The default value of an unset list, which APPEND and SUBTRACT start from. */
function inherited({ config }: PlanContext, { type }: ConfigResource, name: string): string {
  const text = type === ResourceType.TOPIC ? topicText(config, {}, name) : brokerText(config, name);
  return text ?? "";
}

function combined(old: string, value: string, append: boolean): string {
  const parts = (text: string): string[] =>
    text
      .split(",")
      .map((part) => part.trim())
      .filter((part) => part !== "");
  const operand = new Set(parts(value));
  const kept = parts(old);
  if (!append) return kept.filter((part) => !operand.has(part)).join(",");
  return [...kept, ...[...operand].filter((part) => !kept.includes(part))].join(",");
}

/** Validates the resource's resulting configs as a whole. */
function propertiesProblem(
  context: PlanContext,
  { type, name }: ConfigResource,
  properties: Properties,
  asked: ReadonlySet<string>,
): Refusal | undefined {
  const { image, config } = context;
  const now = image.configsOf(type, name);
  const problemOf = (asked: Properties): string | undefined => {
    if (type === ResourceType.BROKER) return brokerOverridesProblem(config, asked, name === "");
    if (type === ResourceType.GROUP) return groupOverridesProblem(config, asked);
    return topicOverridesProblem(config, asked);
  };
  if (type === ResourceType.BROKER) {
    const problem = problemOfChange(problemOf, now, properties, asked);
    // INVALID_CONFIG would be more accurate, but clients expect INVALID_REQUEST (KAFKA-13609).
    return problem === undefined ? undefined : refusal(ErrorCode.INVALID_REQUEST, problem);
  }
  if (name === "") {
    const kind = type === ResourceType.GROUP ? "group" : "topic";
    const message = `Default ${kind} resources are not allowed.`;
    return refusal(ErrorCode.INVALID_REQUEST, message);
  }
  const illegal = type === ResourceType.TOPIC ? topicNameProblem(name) : undefined;
  if (illegal !== undefined) return refusal(ErrorCode.INVALID_TOPIC_EXCEPTION, illegal);
  const problem = problemOfChange(problemOf, now, properties, asked);
  if (problem !== undefined) return refusal(ErrorCode.INVALID_CONFIG, problem);
  if (type === ResourceType.GROUP || image.topicByName(name) !== undefined) return undefined;
  const message = `The topic '${name}' does not exist.`;
  return refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
}

/**
 * The metadata log may hold values that this release rejects. They must not block other changes, so
 * invalid values that the request doesn't touch are left out of the check. They're ignored anyway.
 */
function problemOfChange(
  problemOf: (properties: Properties) => string | undefined,
  now: Properties,
  after: Properties,
  asked: ReadonlySet<string>,
): string | undefined {
  const problem = problemOf(after);
  if (problem === undefined || problemOf(now) === undefined) return problem;
  const judged = Object.entries(after).filter(
    ([name, value]) => asked.has(name) || problemOf({ [name]: value }) === undefined,
  );
  return problemOf(Object.fromEntries(judged));
}

function recordsTo(
  { image }: PlanContext,
  { type: resourceType, name: resourceName }: ConfigResource,
  after: Properties,
): readonly MetadataRecord[] {
  const now = image.configsOf(resourceType, resourceName);
  const record = (name: string, value: string | null): MetadataRecord => ({
    kind: "ConfigRecord",
    value: { resourceType, resourceName, name, value },
  });
  const changed = Object.entries(after).filter(([name, value]) => now[name] !== value);
  const removed = Object.keys(now).filter((name) => !Object.hasOwn(after, name));
  return [
    ...changed.map(([name, value]) => record(name, value)),
    ...removed.map((name) => record(name, null)),
  ];
}
