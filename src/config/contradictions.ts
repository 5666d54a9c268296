// Checks that go beyond a single key's definition: values that conflict with each other, or that
// make no sense for their purpose. The rules and messages come from Kafka's `KafkaConfig`,
// `GroupCoordinatorConfig` and `LogConfig`. They apply at startup and to dynamic changes.

import type { ConfigReader } from "./config-value.ts";
import { parseConfigValue } from "./config-value.ts";
import { brokerKeyOf, topicKeys } from "./keys.ts";
import { quorumProblems } from "./quorum.ts";
import type { BrokerLevels } from "./sources.ts";
import {
  isBrokerKeySet,
  logDirectories,
  nodeIdOf,
  perIpOverrides,
  readerOf,
  topicSources,
  topicText,
} from "./sources.ts";

/** Expects that each value has already been validated against its own definition. */
export function contradictions(levels: BrokerLevels): readonly string[] {
  const reader = readerOf(levels);
  const isSet = (name: string): boolean => isBrokerKeySet(levels, name);
  const nodeId = nodeIdOf(reader, levels);
  return [
    ...identityProblems(reader, nodeId, isSet),
    ...logProblems(reader, levels),
    ...connectionProblems(reader, isSet),
    ...replicationProblems(reader),
    ...groupRangeProblems(reader),
    ...quorumProblems(reader, nodeId),
  ];
}

type Rule = readonly [isBroken: boolean, line: string];

function broken(rules: readonly Rule[]): readonly string[] {
  return rules.filter(([isBroken]) => isBroken).map(([, line]) => line);
}

function identityProblems(
  reader: ConfigReader,
  nodeId: number,
  isSet: (name: string) => boolean,
): readonly string[] {
  const differ = (): boolean => reader.number("node.id") !== reader.number("broker.id");
  return broken([
    [
      isSet("node.id") && isSet("broker.id") && differ(),
      "node.id and broker.id are set to different values: remove broker.id",
    ],
    [nodeId < 0, `node.id must be at least 0, not ${nodeId}`],
    [
      !reader.list("process.roles").includes("broker"),
      "process.roles must contain broker: Gofka doesn't support controller-only nodes yet",
    ],
    [
      logDirectories(reader).length === 0,
      "log.dirs names no directory: set it to the path where data is kept",
    ],
    [
      reader.stringOrNull("inter.broker.listener.name") !== null &&
        isSet("security.inter.broker.protocol"),
      "Only one of inter.broker.listener.name and security.inter.broker.protocol should be set.",
    ],
  ]);
}

function logProblems(reader: ConfigReader, levels: BrokerLevels): readonly string[] {
  const retentionMs = reader.number("log.retention.ms");
  const named = broken([
    [reader.number("log.roll.ms") < 1, "log.roll.ms must be greater than or equal to 1"],
    [
      reader.number("log.roll.jitter.ms") < 0,
      "log.roll.jitter.ms must be greater than or equal to 0",
    ],
    [
      retentionMs === 0 || retentionMs < -1,
      "log.retention.ms must be unlimited (-1) or, greater than or equal to 1",
    ],
  ]);
  if (named.length > 0) return named;
  const [least, most] = ["min", "max"].map((which) =>
    reader.number(`log.cleaner.${which}.compaction.lag.ms`),
  ) as [number, number];
  return [
    ...topicDefaultProblems(levels),
    ...broken([
      [
        reader.number("log.cleaner.dedupe.buffer.size") < 1,
        "log.cleaner.dedupe.buffer.size must be at least 1",
      ],
      [
        least > most,
        `log.cleaner.min.compaction.lag.ms (${least}) must not exceed ` +
          `log.cleaner.max.compaction.lag.ms (${most})`,
      ],
    ]),
  ];
}

/** The broker's default for a topic config must also be valid as that topic config. */
function topicDefaultProblems(levels: BrokerLevels): readonly string[] {
  const problems: string[] = [];
  for (const [name, definition] of topicKeys) {
    const text = topicText(levels, {}, name);
    if (text === null || brokerKeyOf(name) === undefined) continue;
    const source = topicSources(levels, {}, name)[0]!;
    const checked = parseConfigValue({ ...definition, name: source.name }, text);
    if ("problem" in checked) problems.push(checked.problem);
  }
  return problems;
}

function connectionProblems(
  reader: ConfigReader,
  isSet: (name: string) => boolean,
): readonly string[] {
  const queued = reader.number("queued.max.request.bytes");
  const delayMs = reader.number("connection.failed.authentication.delay.ms");
  const idleMs = reader.number("connections.max.idle.ms");
  const overrides = perIpOverrides(reader);
  const mustNotBeZero = (name: string): Rule => [
    reader.number(name) === 0,
    `Invalid ${name} 0: no client could connect; remove the setting for no limit`,
  ];
  return [
    ...(typeof overrides === "string" ? [overrides] : []),
    ...broken([
      [
        isSet("queued.max.request.bytes") &&
          queued > 0 &&
          queued < reader.number("socket.request.max.bytes"),
        "queued.max.request.bytes must be larger or equal to socket.request.max.bytes",
      ],
      mustNotBeZero("max.connections"),
      mustNotBeZero("max.connection.creation.rate"),
      [
        reader.number("max.connections.per.ip") === 0 &&
          reader.string("max.connections.per.ip.overrides").trim() === "",
        "max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.",
      ],
      [
        idleMs >= 0 && delayMs >= idleMs,
        `connection.failed.authentication.delay.ms=${delayMs} should always be less than ` +
          `connections.max.idle.ms=${idleMs} to prevent failed authentication responses from timing out`,
      ],
    ]),
  ];
}

function replicationProblems(reader: ConfigReader): readonly string[] {
  const waitMs = reader.number("replica.fetch.wait.max.ms");
  return broken([
    [
      reader.number("replica.socket.timeout.ms") < waitMs,
      "replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts",
    ],
    [
      waitMs > reader.number("replica.lag.time.max.ms"),
      "replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent changes in ISR",
    ],
  ]);
}

// Group defaults must lie within the bounds for per-group overrides, and a session timeout must
// exceed the heartbeat interval (`GroupCoordinatorConfig`, `ShareGroupConfig`).

const intervals = ["heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms"];

const shareLimits = [
  "delivery.count.limit",
  "partition.max.record.locks",
  "record.lock.duration.ms",
];

function groupRangeProblems(reader: ConfigReader): readonly string[] {
  const problems: string[] = [];
  const report = (name: string, rule: string, bound: string): void =>
    void problems.push(`${name} must be ${rule} ${bound}, which is ${reader.number(bound)}`);
  const atLeast = (name: string, bound: string): void => {
    if (reader.number(name) < reader.number(bound)) report(name, "greater than or equal to", bound);
  };
  const atMost = (name: string, bound: string): void => {
    if (reader.number(name) > reader.number(bound)) report(name, "less than or equal to", bound);
  };
  const within = (kind: string, what: string): void => {
    const own = `group.${kind}.${what}`;
    const [min, max] = [`group.${kind}.min.${what}`, `group.${kind}.max.${what}`];
    atLeast(max, min);
    atLeast(own, min);
    atMost(own, max);
  };
  for (const kind of ["consumer", "share", "streams"]) {
    for (const what of intervals) within(kind, what);
    const [heartbeat, session] = intervals.map((what) => `group.${kind}.${what}`);
    if (reader.number(heartbeat!) >= reader.number(session!)) {
      report(heartbeat!, "less than", session!);
    }
  }
  for (const what of shareLimits) within("share", what);
  atLeast("group.share.max.share.sessions", "group.share.max.size");
  atMost("group.streams.num.standby.replicas", "group.streams.max.standby.replicas");
  if (!reader.list("group.coordinator.rebalance.protocols").includes("classic")) {
    problems.push("Disabling the 'classic' protocol is not supported.");
  }
  return problems;
}
