// Group defaults must lie within the bounds for per-group overrides, and a session timeout must
// exceed the heartbeat interval (`GroupCoordinatorConfig`, `ShareGroupConfig`).

import type { ConfigReader } from "./config-value.ts";

const intervals = ["heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms"];

const shareLimits = [
  "delivery.count.limit",
  "partition.max.record.locks",
  "record.lock.duration.ms",
];

export function groupRangeProblems(reader: ConfigReader): readonly string[] {
  const problems: string[] = [];
  const told = (name: string, rule: string, bound: string): void =>
    void problems.push(`${name} must be ${rule} ${bound}, which is ${reader.number(bound)}`);
  const atLeast = (name: string, bound: string): void => {
    if (reader.number(name) < reader.number(bound)) told(name, "greater than or equal to", bound);
  };
  const atMost = (name: string, bound: string): void => {
    if (reader.number(name) > reader.number(bound)) told(name, "less than or equal to", bound);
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
      told(heartbeat!, "less than", session!);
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
