// Builds DescribeConfigs results for topics, groups and brokers: each key's value, source,
// synonyms, type and description (`ConfigHelper`).

import { parseConfigValue } from "./config-value.ts";
import type { ConfigDefinition, ConfigType } from "./definition.ts";
import { brokerKeyOf, brokerKeyOfGroupKey, brokerKeys, groupKeys, topicKeys } from "./keys.ts";
import { brokerDefinitionOf } from "./known-keys.ts";
import type { BrokerLevels, Properties, Sourced } from "./sources.ts";
import { brokerSources, ConfigSource, groupSources, textOf, topicSources } from "./sources.ts";
import { dynamicDefinitionOf } from "./stored-configs.ts";

/** `DescribeConfigsResponse.ConfigType`. */
const typeCodes: Readonly<Record<ConfigType, number>> = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  class: 8,
  password: 9,
};

const UNKNOWN_TYPE = 0;

export type ConfigSynonym = {
  readonly name: string;
  /** Null for a secret. */
  readonly value: string | null;
  readonly source: ConfigSource;
};

export type DescribedConfig = {
  readonly name: string;
  /** Null if unset or secret. */
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly source: ConfigSource;
  readonly isSensitive: boolean;
  /** Every source of a value for this key, highest precedence first. */
  readonly synonyms: readonly ConfigSynonym[];
  readonly type: number;
  readonly documentation: string;
};

/** Describes `keys`, or all keys if it's null. Unknown keys are skipped, as in Kafka. */
export function describeTopicConfigs(
  levels: BrokerLevels,
  overrides: Properties,
  keys: readonly string[] | null,
): readonly DescribedConfig[] {
  return selectKeys(topicKeys, keys, overrides).map((definition) => {
    const sources = topicSources(levels, overrides, definition.name);
    const [first] = sources;
    const text = first === undefined ? definition.defaultValue : textOf(first);
    return described(
      definition,
      synonymsToList(sources, brokerKeyOf(definition.name)),
      text,
      false,
    );
  });
}

export function describeGroupConfigs(
  levels: BrokerLevels,
  overrides: Properties,
  keys: readonly string[] | null,
): readonly DescribedConfig[] {
  return selectKeys(groupKeys, keys, overrides).map((definition) => {
    const { name, defaultValue } = definition;
    const sources = groupSources(levels, overrides, name);
    const text = sources[0]?.value ?? defaultValue;
    return described(definition, synonymsToList(sources, brokerKeyOfGroupKey(name)), text, false);
  });
}

export function describeBrokerConfigs(
  levels: BrokerLevels,
  keys: readonly string[] | null,
): readonly DescribedConfig[] {
  const set = {
    ...levels.staticProperties,
    ...levels.dynamicDefaultProperties,
    ...levels.dynamicProperties,
  };
  return selectKeys(brokerKeys, keys, set).map((definition) => {
    const sources = brokerSources(levels, definition.name);
    // A broker key shows only its own value, in its own units. Its synonyms get their own entries.
    const text = sources.find(({ name }) => name === definition.name)?.value;
    const readOnly = definition.scope === "read-only";
    const value = text ?? definition.defaultValue;
    const config = described(definition, synonymsToList(sources, definition.name), value, readOnly);
    const isKnown = brokerDefinitionOf(definition.name) !== undefined;
    return isKnown ? config : { ...config, readOnly: true, type: UNKNOWN_TYPE };
  });
}

/** Describes the cluster-wide defaults. Lists only the keys that are set. */
export function describeBrokerDefaults(
  dynamicDefaultProperties: Properties,
  keys: readonly string[] | null,
): readonly DescribedConfig[] {
  const levels: BrokerLevels = {
    staticProperties: {},
    dynamicProperties: {},
    dynamicDefaultProperties,
  };
  return describeBrokerConfigs(levels, keys ?? Object.keys(dynamicDefaultProperties))
    .filter(({ name }) => Object.hasOwn(dynamicDefaultProperties, name))
    .map((config) => ({
      ...config,
      synonyms: config.synonyms.filter(
        ({ source }) => source === ConfigSource.DYNAMIC_DEFAULT_BROKER,
      ),
    }));
}

/**
 * Selects the keys to describe. Internal, per-listener and unknown keys are listed only when set.
 */
function selectKeys(
  definitions: ReadonlyMap<string, ConfigDefinition>,
  keys: readonly string[] | null,
  set: Properties,
): readonly ConfigDefinition[] {
  const shown = [...definitions.values()].filter(
    ({ name, internal }) => !internal || Object.hasOwn(set, name),
  );
  if (definitions === brokerKeys) {
    for (const name of Object.keys(set)) {
      const definition = brokerKeys.has(name) ? undefined : dynamicDefinitionOf(name);
      if (definition !== undefined) shown.push({ ...definition, name });
    }
  }
  if (keys === null) return shown;
  const wanted = new Set(keys);
  return shown.filter(({ name }) => wanted.has(name));
}

/** Lists a key's synonyms only after a source for the key itself (`ConfigHelper`). */
function synonymsToList(
  sources: readonly Sourced[],
  brokerKey: string | undefined,
): readonly Sourced[] {
  const first = sources.findIndex(({ name, source }) => name === brokerKey || isOverride(source));
  if (first < 0) return [];
  if (!isOverride(sources[first]!.source)) return sources.slice(first);
  return [...sources.slice(0, first + 1), ...synonymsToList(sources.slice(first + 1), brokerKey)];
}

function isOverride(source: ConfigSource): boolean {
  return source === ConfigSource.TOPIC || source === ConfigSource.GROUP;
}

function described(
  definition: ConfigDefinition,
  sources: readonly Sourced[],
  text: string | null,
  readOnly: boolean,
): DescribedConfig {
  const isSensitive = definition.type === "password";
  return {
    name: definition.name,
    value: text === null || isSensitive ? null : canonical(definition, text),
    readOnly,
    source: sources[0]?.source ?? ConfigSource.DEFAULT,
    isSensitive,
    synonyms: sources.map(({ name, value, source }) => ({
      name,
      value: isSensitive ? null : value,
      source,
    })),
    type: typeCodes[definition.type],
    documentation: definition.documentation,
  };
}

/** Formats a value as Kafka prints it: without whitespace, and with booleans in lowercase. */
function canonical(definition: ConfigDefinition, text: string): string {
  const checked = parseConfigValue(definition, text);
  if ("problem" in checked || checked.value === null) return text;
  const { value } = checked;
  if (typeof value === "boolean") return String(value);
  if (Array.isArray(value)) return value.join(",");
  const trimmed = text.trim();
  // Keep the digits as text, because a JavaScript number can't hold every 64-bit value.
  return definition.type === "double" ? trimmed : trimmed.replace(/^\+/, "");
}
