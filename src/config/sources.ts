// Looks up a key's value. A broker key is taken from this broker's dynamic configs, then the
// cluster defaults, then the startup settings, then its built-in default. Topic and group overrides
// come before all of these (KIP-226).

import { ConfigReader } from "./config-value.ts";
import { brokerKeyOf, brokerKeyOfGroupKey, brokerKeys, synonymsOf, topicKeys } from "./keys.ts";

/** `DescribeConfigsResponse.ConfigSource`. */
export const ConfigSource = {
  TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
  GROUP: 8,
} as const;
export type ConfigSource = (typeof ConfigSource)[keyof typeof ConfigSource];

export type Properties = Readonly<Record<string, string>>;

/** The three levels at which broker keys can be set. `BrokerSettings` includes them. */
export type BrokerLevels = {
  readonly staticProperties: Properties;
  readonly dynamicProperties: Properties;
  readonly dynamicDefaultProperties: Properties;
};

/** A value and its source. `factor` converts it to the unit of the requested key. */
export type Sourced = {
  readonly name: string;
  readonly value: string;
  readonly source: ConfigSource;
  readonly factor: number;
};

function own(properties: Properties, name: string): string | undefined {
  return Object.hasOwn(properties, name) ? properties[name] : undefined;
}

/** All sources of a broker key, highest precedence first. */
export function brokerSources(levels: BrokerLevels, name: string): readonly Sourced[] {
  const sources: Sourced[] = [];
  for (const { name: synonym, factor } of synonymsOf(name)) {
    const add = (value: string | null | undefined, source: ConfigSource): void => {
      if (value !== undefined && value !== null)
        sources.push({ name: synonym, value, source, factor });
    };
    add(own(levels.dynamicProperties, synonym), ConfigSource.DYNAMIC_BROKER);
    add(own(levels.dynamicDefaultProperties, synonym), ConfigSource.DYNAMIC_DEFAULT_BROKER);
    add(own(levels.staticProperties, synonym), ConfigSource.STATIC_BROKER);
    add(brokerKeys.get(synonym)?.defaultValue, ConfigSource.DEFAULT);
  }
  return sources;
}

/** All sources of a topic key, highest precedence first. */
export function topicSources(
  levels: BrokerLevels,
  overrides: Properties,
  name: string,
): readonly Sourced[] {
  const { TOPIC } = ConfigSource;
  return overriddenSources(levels, own(overrides, name), TOPIC, name, brokerKeyOf(name));
}

/** All sources of a group key, highest precedence first. */
export function groupSources(
  levels: BrokerLevels,
  overrides: Properties,
  name: string,
): readonly Sourced[] {
  const { GROUP } = ConfigSource;
  return overriddenSources(levels, own(overrides, name), GROUP, name, brokerKeyOfGroupKey(name));
}

function overriddenSources(
  levels: BrokerLevels,
  override: string | undefined,
  source: ConfigSource,
  name: string,
  brokerKey: string | undefined,
): readonly Sourced[] {
  const first = override === undefined ? [] : [{ name, value: override, source, factor: 1 }];
  return brokerKey === undefined ? first : [...first, ...brokerSources(levels, brokerKey)];
}

/** The value in the unit of the requested key. */
export function textOf({ value, factor }: Sourced): string {
  if (factor === 1) return value;
  const own = Number(value.trim());
  // -1 means "no limit" in every unit.
  return String(own < 0 ? own : own * factor);
}

export function brokerText(levels: BrokerLevels, name: string): string | null {
  const [first] = brokerSources(levels, name);
  return first === undefined ? null : textOf(first);
}

export function topicText(
  levels: BrokerLevels,
  overrides: Properties,
  name: string,
): string | null {
  const [first] = topicSources(levels, overrides, name);
  return first === undefined ? (topicKeys.get(name)?.defaultValue ?? null) : textOf(first);
}

/** Whether the broker key is set at any level, rather than using its built-in default. */
export function isBrokerKeySet(levels: BrokerLevels, name: string): boolean {
  return brokerSources(levels, name)[0]?.source !== ConfigSource.DEFAULT;
}

// ------------------------------------------------------------------ typed broker values

export function readerOf(levels: BrokerLevels): ConfigReader {
  return new ConfigReader(
    (name) => brokerKeys.get(name),
    (name) => brokerText(levels, name),
  );
}

export function nodeIdOf(reader: ConfigReader, levels: BrokerLevels): number {
  const older = !isBrokerKeySet(levels, "node.id") && isBrokerKeySet(levels, "broker.id");
  return reader.number(older ? "broker.id" : "node.id");
}

export function logDirectories(reader: ConfigReader): readonly string[] {
  const several = reader.list("log.dirs");
  const given = several.length > 0 ? several : reader.list("log.dir");
  const paths = given.map((path) => path.replace(/(?<=.)\/+$/, ""));
  return [...new Set(paths)].filter((path) => path !== "");
}

/** Parses `max.connections.per.ip.overrides`. Returns the limits or an error message. */
export function perIpOverrides(reader: ConfigReader): Readonly<Record<string, number>> | string {
  const limits: [string, number][] = [];
  for (const pair of reader.string("max.connections.per.ip.overrides").split(",")) {
    if (pair.trim() === "") continue;
    const match = /^\s*(?<address>.+?)\s*:\s*(?<count>\d{1,9})\s*$/.exec(pair);
    if (match?.groups === undefined) {
      return `max.connections.per.ip.overrides: ${pair.trim()} is not of the form address:count`;
    }
    limits.push([match.groups["address"] ?? "", Number(match.groups["count"])]);
  }
  return Object.fromEntries(limits);
}
