// ------------------------------------------------------------------ per-group overrides

import { ConfigReader, parseConfigValue } from "./config-value.ts";
import type { ConsumerGroupSettings, GroupSettings } from "./group-config.ts";
import { brokerKeyOfGroupKey, brokerKeys, groupKeys } from "./keys.ts";
import type { BrokerLevels, Properties } from "./sources.ts";
import { brokerText } from "./sources.ts";

/** Each group config with its setting, in the order that Kafka checks them. */
const bounded = [
  { name: "consumer.heartbeat.interval.ms", setting: "heartbeatIntervalMs" },
  { name: "consumer.session.timeout.ms", setting: "sessionTimeoutMs" },
  { name: "consumer.assignment.interval.ms", setting: "assignmentIntervalMs" },
] as const;

/** `consumer.x` is bounded by the broker's `group.consumer.min.x` and `group.consumer.max.x`. */
function boundKey(name: string, which: "min" | "max"): string {
  return name.replace("consumer.", `group.consumer.${which}.`);
}

/**
 * Validates a group's overrides. Returns the first error, in Kafka's wording
 * (`GroupConfig.validate`).
 */
export function groupOverridesProblem(
  levels: BrokerLevels,
  overrides: Properties,
): string | undefined {
  const values = new Map<string, number>();
  for (const [name, text] of Object.entries(overrides)) {
    const definition = groupKeys.get(name);
    if (definition === undefined) return `Unknown group config name: ${name}`;
    const checked = parseConfigValue(definition, text);
    if ("problem" in checked) return checked.problem;
    values.set(name, Number(checked.value));
  }
  const reader = new ConfigReader(
    (name) => brokerKeys.get(name),
    (name) => brokerText(levels, name),
  );
  const valueOf = (name: string): number =>
    values.get(name) ?? reader.number(brokerKeyOfGroupKey(name)!);
  for (const { name } of bounded) {
    const [min, max] = [boundKey(name, "min"), boundKey(name, "max")];
    if (valueOf(name) < reader.number(min))
      return `${name} must be greater than or equal to ${min}`;
    if (valueOf(name) > reader.number(max)) return `${name} must be less than or equal to ${max}`;
  }
  const [session, heartbeat] = ["consumer.session.timeout.ms", "consumer.heartbeat.interval.ms"];
  if (valueOf(session) > valueOf(heartbeat)) return undefined;
  return `${session} must be greater than ${heartbeat}`;
}

/**
 * Applies a group's overrides and never fails. Values are clamped to the broker's current bounds,
 * and invalid ones are ignored.
 */
export function withGroupOverrides(settings: GroupSettings, overrides: Properties): GroupSettings {
  const own: { -readonly [S in keyof ConsumerGroupSettings["bounds"]]?: number } = {};
  for (const { name, setting } of bounded) {
    const text = Object.hasOwn(overrides, name) ? overrides[name] : undefined;
    const checked = text === undefined ? undefined : parseConfigValue(groupKeys.get(name)!, text);
    if (checked === undefined || "problem" in checked) continue;
    const { min, max } = settings.consumer.bounds[setting];
    own[setting] = Math.max(min, Math.min(max, Number(checked.value)));
  }
  const consumer = { ...settings.consumer, ...own };
  if (consumer.sessionTimeoutMs > consumer.heartbeatIntervalMs) return { ...settings, consumer };
  // Otherwise, members would time out between two heartbeats.
  const { sessionTimeoutMs, heartbeatIntervalMs } = settings.consumer;
  return { ...settings, consumer: { ...consumer, sessionTimeoutMs, heartbeatIntervalMs } };
}
