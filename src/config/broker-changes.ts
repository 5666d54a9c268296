// Validates changes to dynamic broker configs (KIP-226): which keys may change while the node runs,
// and to which values.

import type { BrokerSettings } from "./broker-config.ts";
import type { ConfigReader } from "./config-value.ts";
import { contradictions } from "./contradictions.ts";
import { brokerKeys } from "./keys.ts";
import type { BrokerLevels, Properties } from "./sources.ts";
import { brokerText, readerOf } from "./sources.ts";
import { dynamicDefinitionOf, dynamicValueProblem, startOnlyKeys } from "./stored-configs.ts";
import { whyChangeIsIgnored } from "./without-effect.ts";

/** Keys and stores can be changed only per listener (`SslConfigs.RECONFIGURABLE_CONFIGS`). */
const perListenerKey = /^ssl\.(key\.password|(keystore|truststore)\.)/;

/**
 * Validates the dynamic configs of this broker, or the cluster defaults if `allBrokers` is set.
 * Returns the first error, in Kafka's wording (`DynamicBrokerConfig.validate`).
 */
export function brokerOverridesProblem(
  settings: BrokerSettings,
  overrides: Properties,
  allBrokers: boolean,
): string | undefined {
  const names = Object.keys(overrides);
  const named = (what: string, found: readonly string[]): string | undefined =>
    found.length === 0 ? undefined : `${what}: [${found.join(", ")}]`;
  const scopeOf = (name: string): string | undefined => dynamicDefinitionOf(name)?.scope;
  const isPrefixed = (name: string): boolean => name.startsWith("listener.name.");

  const unknown = names.find((name) => scopeOf(name) === undefined);
  if (unknown !== undefined) return `Unknown broker config name: ${unknown}`;
  return (
    named(
      "Cannot update these configs dynamically",
      names.filter((name) => scopeOf(name) === "read-only"),
    ) ??
    named(
      "These security configs can be dynamically updated only per-listener using the listener prefix",
      names.filter((name) => perListenerKey.test(name)),
    ) ??
    (allBrokers
      ? named(
          "Cannot update these configs at default cluster level, broker id must be specified",
          names.filter((name) => scopeOf(name) === "per-broker" || isPrefixed(name)),
        )
      : undefined) ??
    valueProblem(settings, overrides) ??
    problemUnder(settings, overrides, allBrokers)
  );
}

function valueProblem(settings: BrokerSettings, overrides: Properties): string | undefined {
  for (const [name, text] of Object.entries(overrides)) {
    const definition = dynamicDefinitionOf(name);
    if (definition === undefined) continue;
    const problem = dynamicValueProblem(name, definition, text);
    if (problem !== undefined) return problem;
    if (!isFixed(settings, name) || text.trim() === brokerText(settings, name)?.trim()) continue;
    return `${name} cannot change while the node runs: change it in the node's startup settings and restart the node`;
  }
  return undefined;
}

/** Listeners, client authentication and authentication between nodes can't change at runtime. */
function isFixed({ staticProperties, listeners }: BrokerSettings, name: string): boolean {
  if (startOnlyKeys.has(name)) return true;
  if (whyChangeIsIgnored(name) !== undefined) return false;
  const own = /^listener\.name\.([^.]+)\.(?=.*\b(ssl|sasl)\.)/.exec(name);
  const isForAll = own === null && /^(ssl|sasl)\./.test(name);
  const guarded = listeners.filter(({ security }) => security !== undefined);
  if (isForAll) return guarded.length > 0;
  const listener = own?.[1];
  if (listener === undefined) return false;
  const isGuarded = guarded.some((each) => each.name.toLowerCase() === listener.toLowerCase());
  if (isGuarded) return true;
  const controllers = brokerText(
    { staticProperties, dynamicProperties: {}, dynamicDefaultProperties: {} },
    "controller.listener.names",
  );
  return (controllers ?? "")
    .toLowerCase()
    .split(/\s*,\s*/)
    .includes(listener.toLowerCase());
}

function problemUnder(
  settings: BrokerSettings,
  overrides: Properties,
  allBrokers: boolean,
): string | undefined {
  const { staticProperties, dynamicProperties, dynamicDefaultProperties } = settings;
  const levels = {
    staticProperties,
    dynamicProperties: allBrokers ? dynamicProperties : overrides,
    dynamicDefaultProperties: allBrokers ? overrides : dynamicDefaultProperties,
  };
  return contradictions(levels)[0] ?? changeProblem(settings, levels);
}

// Some changes are rejected although both values are valid (`DynamicBrokerConfig` and its
// reconfigurables). A thread count can at most halve or double at a time, and local retention can't
// exceed total retention.

const threadCounts = [...brokerKeys.values()]
  .filter(({ name, scope }) => scope === "cluster-wide" && /threads|fetchers|pool\.size/.test(name))
  .map(({ name }) => name)
  .filter((name) => name !== "log.cleaner.threads");

/** Returns the first reason why a running node can't make this change, in Kafka's wording. */
export function changeProblem(before: BrokerLevels, after: BrokerLevels): string | undefined {
  const [old, next] = [readerOf(before), readerOf(after)];
  for (const name of threadCounts) {
    const problem = threadsProblem(name, old.number(name), next.number(name));
    if (problem !== undefined) return problem;
  }
  return cleanerProblem(old, next) ?? localRetentionProblem(old, next);
}

function threadsProblem(name: string, old: number, next: number): string | undefined {
  const refused = `Dynamic thread count update validation failed for ${name}=${next}, value should`;
  if (next < Math.floor(old / 2)) return `${refused} be at least half the current value ${old}`;
  if (next > old * 2) return `${refused} not be greater than double the current value ${old}`;
  return undefined;
}

const MEBIBYTE = 1024 * 1024;

function cleanerProblem(old: ConfigReader, next: ConfigReader): string | undefined {
  const [threadsKey, memoryKey] = ["log.cleaner.threads", "log.cleaner.dedupe.buffer.size"];
  const [before, threads] = [old.number(threadsKey), next.number(threadsKey)];
  const memory = next.number(memoryKey);
  if (threads === before && memory === old.number(memoryKey)) return undefined;
  // Zero threads turns compaction off.
  if (threads === 0) return undefined;
  if (Math.floor(memory / threads) <= MEBIBYTE) {
    return `${memoryKey} must be at least 1MB per cleaner thread.`;
  }
  if (before === 0) return undefined;
  if (threads < Math.floor(before / 2)) {
    return `Log cleaner threads cannot be reduced to less than half the current value ${before}`;
  }
  if (threads > before * 2) {
    return `Log cleaner threads cannot be increased to more than double the current value ${before}`;
  }
  return undefined;
}

const asRetention = -2;

function localRetentionProblem(old: ConfigReader, next: ConfigReader): string | undefined {
  for (const [local, all] of [
    ["log.local.retention.ms", "log.retention.ms"],
    ["log.local.retention.bytes", "log.retention.bytes"],
  ] as const) {
    const [own, most] = [next.number(local), next.number(all)];
    if (own === old.number(local) && most === old.number(all)) continue;
    if (own === asRetention || most === -1) continue;
    const refused = `Invalid value ${own} for configuration ${local}: Value must not be`;
    if (own === -1) return `${refused} -1 as ${all} value is set as ${most}.`;
    if (own > most) return `${refused} more than ${all} property value: ${most}`;
  }
  return undefined;
}
