// Typed settings for group coordinators and the offsets topic, and the overrides of individual
// groups.

import type { ConfigReader } from "./config-value.ts";
import { parseConfigValue } from "./config-value.ts";
import { brokerKeyOfGroupKey, groupKeys } from "./keys.ts";
import type { BrokerLevels, Properties } from "./sources.ts";
import { readerOf } from "./sources.ts";

export type GroupSettings = {
  /** `classic`, `consumer`, ... */
  readonly rebalanceProtocols: readonly string[];
  readonly initialRebalanceDelayMs: number;
  readonly sessionTimeoutMinMs: number;
  readonly sessionTimeoutMaxMs: number;
  /** Maximum members of a classic group. */
  readonly membersMax: number;
  readonly offsetMetadataBytesMax: number;
  readonly offsetsRetentionMs: number;
  readonly offsetsRetentionCheckIntervalMs: number;
  readonly offsetsCommitTimeoutMs: number;
  readonly offsetsLoadBufferBytes: number;
  readonly offsetsTopicPartitionCount: number;
  readonly offsetsTopicReplicationFactor: number;
  readonly offsetsTopicSegmentBytes: number;
  readonly consumer: ConsumerGroupSettings;
};

type Range = { readonly min: number; readonly max: number };

/** Settings for groups that use the consumer protocol (KIP-848). */
export type ConsumerGroupSettings = {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** Minimum time between two target assignments. */
  readonly assignmentIntervalMs: number;
  readonly membersMax: number;
  /** Assignor names. The first is the default. */
  readonly assignors: readonly string[];
  readonly patternRefreshIntervalMs: number;
  /** Allowed ranges for per-group overrides. */
  readonly bounds: Readonly<
    Record<"sessionTimeoutMs" | "heartbeatIntervalMs" | "assignmentIntervalMs", Range>
  >;
  /** Whether a live group may upgrade to this protocol, and downgrade to the classic one. */
  readonly mayUpgrade: boolean;
  readonly mayDowngrade: boolean;
};

const MINUTE_MS = 60_000;

export function groupSettings(reader: ConfigReader): GroupSettings {
  return {
    rebalanceProtocols: reader.list("group.coordinator.rebalance.protocols"),
    initialRebalanceDelayMs: reader.number("group.initial.rebalance.delay.ms"),
    sessionTimeoutMinMs: reader.number("group.min.session.timeout.ms"),
    sessionTimeoutMaxMs: reader.number("group.max.session.timeout.ms"),
    membersMax: reader.number("group.max.size"),
    offsetMetadataBytesMax: reader.number("offset.metadata.max.bytes"),
    offsetsRetentionMs: reader.number("offsets.retention.minutes") * MINUTE_MS,
    offsetsRetentionCheckIntervalMs: reader.number("offsets.retention.check.interval.ms"),
    offsetsCommitTimeoutMs: reader.number("offsets.commit.timeout.ms"),
    offsetsLoadBufferBytes: reader.number("offsets.load.buffer.size"),
    offsetsTopicPartitionCount: reader.number("offsets.topic.num.partitions"),
    offsetsTopicReplicationFactor: reader.number("offsets.topic.replication.factor"),
    offsetsTopicSegmentBytes: reader.number("offsets.topic.segment.bytes"),
    consumer: consumerGroupSettings(reader),
  };
}

/** Kafka also accepts its built-in assignors by class name. */
const assignorNames: Readonly<Record<string, string>> = {
  "org.apache.kafka.coordinator.group.assignor.UniformAssignor": "uniform",
  "org.apache.kafka.coordinator.group.assignor.RangeAssignor": "range",
};

function consumerGroupSettings(reader: ConfigReader): ConsumerGroupSettings {
  const range = (what: string): Range => ({
    min: reader.number(`group.consumer.min.${what}`),
    max: reader.number(`group.consumer.max.${what}`),
  });
  const migration = reader.string("group.consumer.migration.policy").toUpperCase();
  return {
    sessionTimeoutMs: reader.number("group.consumer.session.timeout.ms"),
    heartbeatIntervalMs: reader.number("group.consumer.heartbeat.interval.ms"),
    assignmentIntervalMs: reader.number("group.consumer.assignment.interval.ms"),
    membersMax: reader.number("group.consumer.max.size"),
    assignors: reader.list("group.consumer.assignors").map((name) => assignorNames[name] ?? name),
    patternRefreshIntervalMs: reader.number("group.consumer.regex.refresh.interval.ms"),
    bounds: {
      sessionTimeoutMs: range("session.timeout.ms"),
      heartbeatIntervalMs: range("heartbeat.interval.ms"),
      assignmentIntervalMs: range("assignment.interval.ms"),
    },
    mayUpgrade: migration === "UPGRADE" || migration === "BIDIRECTIONAL",
    mayDowngrade: migration === "DOWNGRADE" || migration === "BIDIRECTIONAL",
  };
}

// ------------------------------------------------------------------ per-group overrides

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
  const reader = readerOf(levels);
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
