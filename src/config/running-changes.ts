// Some changes are rejected although both values are valid (`DynamicBrokerConfig` and its
// reconfigurables). A thread count can at most halve or double at a time, and local retention can't
// exceed total retention.

import type { ConfigReader } from "./config-value.ts";
import { brokerKeys } from "./keys.ts";
import { readerOf } from "./readings.ts";
import type { BrokerLevels } from "./sources.ts";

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
