// Classifies broker keys as known, removed or unknown. Kafka ignores all unknown keys. Gofka
// rejects misspelled ones, and ignores those of other distributions and plugins with a warning.

import { editDistance } from "../../protocol/src/base/nearest-name.ts";
import { isAuthorizerKey } from "./authorizer-config.ts";
import type { ConfigDefinition } from "./definition.ts";
import { password } from "./definition.ts";
import { brokerKeyOf, brokerKeys, topicKeys } from "./keys.ts";

/** Prefixes of keys that are passed to plugins, and so can't be listed. */
const openFamilies = ["config.providers.", "rlmm.config.", "rsm.config."];

/**
 * Returns the definition that validates a key. `listener.name.<listener>.[<mechanism>.]<key>` sets
 * a broker key for a single listener.
 */
export function brokerDefinitionOf(key: string): ConfigDefinition | undefined {
  const definition = brokerKeys.get(key);
  if (definition !== undefined) return definition;
  const listener = /^listener\.name\.[^.]+\.(?<rest>.+)$/.exec(key)?.groups?.["rest"];
  if (listener === undefined) return undefined;
  return brokerKeys.get(listener) ?? brokerKeys.get(listener.slice(listener.indexOf(".") + 1));
}

export type KeyVerdict =
  | { readonly verdict: "known" }
  /** Passed through without validation. */
  | { readonly verdict: "open" }
  /** Accepted, but has no effect. */
  | { readonly verdict: "removed"; readonly line: string }
  | { readonly verdict: "unknown"; readonly line: string };

export function classifyBrokerKey(key: string): KeyVerdict {
  if (brokerDefinitionOf(key) !== undefined) return { verdict: "known" };
  if (isOpen(key)) return { verdict: "open" };
  const removed = whyRemoved(key);
  if (removed !== undefined) {
    return { verdict: "removed", line: `${key} has no effect: ${removed}` };
  }
  return { verdict: "unknown", line: `unknown configuration ${key}${hint(key)}` };
}

function isOpen(key: string): boolean {
  return openFamilies.some((family) => key.startsWith(family)) || isAuthorizerKey(key);
}

/** A key within this edit distance of a known key is treated as a typo. */
const TYPO_EDITS_MAX = 2;

/**
 * Returns a definition for an unknown key that Gofka accepts anyway. Its value is treated as a
 * secret. Returns undefined for known keys and for mistakes: typos, topic keys and unknown `gofka.`
 * keys.
 */
export function ignoredDefinitionOf(key: string): ConfigDefinition | undefined {
  const isWellFormed = /^[a-z][\w.-]{0,248}$/i.test(key);
  if (!isWellFormed || brokerDefinitionOf(key) !== undefined || isOpen(key)) return undefined;
  if (whyRemoved(key) === undefined) {
    if (/^gofka[._-]/i.test(key) || topicKeys.has(key)) return undefined;
    if (nearestBrokerKey(key, TYPO_EDITS_MAX) !== undefined) return undefined;
  }
  return password(key, null, "low", "", { scope: "cluster-wide" });
}

/** A single startup warning that lists all ignored keys. */
export function ignoredKeysWarning(keys: readonly string[]): string {
  const listed = keys.map((key) => {
    const nearest = nearestBrokerKey(key);
    return nearest === undefined ? key : `${key} (did you mean ${nearest}?)`;
  });
  return `ignoring unknown settings: ${listed.join(", ")}`;
}

/** Preserves a listener or mechanism prefix. */
function nearestBrokerKey(key: string, editsMax?: number): string | undefined {
  const prefix = /^listener\.name\.[^.]+\.(?:[^.]+\.(?=sasl\.))?/.exec(key)?.[0] ?? "";
  const nearest = nearestKey(key.slice(prefix.length), [...brokerKeys.keys()], editsMax);
  return nearest === undefined ? undefined : prefix + nearest;
}

function hint(key: string): string {
  if (topicKeys.has(key)) {
    const brokerKey = brokerKeyOf(key);
    return brokerKey === undefined
      ? ": it's a topic config and can't be set for the whole broker"
      : `: it's a topic config; did you mean ${brokerKey}?`;
  }
  const nearest = nearestBrokerKey(key);
  return nearest === undefined ? "" : `; did you mean ${nearest}?`;
}

/**
 * Returns the known key with the smallest edit distance. `editsMax` defaults to a quarter of the
 * key's length.
 */
export function nearestKey(
  key: string,
  known: readonly string[],
  editsMax?: number,
): string | undefined {
  const wanted = key.slice(0, 200).toLowerCase().replaceAll(/[_-]/g, ".");
  let best: string | undefined;
  let bestDistance = (editsMax ?? Math.max(TYPO_EDITS_MAX, Math.floor(wanted.length / 4))) + 1;
  for (const candidate of known) {
    if (Math.abs(candidate.length - wanted.length) >= bestDistance) continue;
    const distance = editDistance(wanted, candidate);
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

// Keys that Kafka 4 has removed. They're accepted with a warning, because an upgrade shouldn't fail
// over a setting that has no effect.

const zookeeper = "ZooKeeper is no longer used";
const formats = "the record format is always v2";
const levels = "the metadata version of the cluster decides";

const removedKeys: ReadonlyMap<string, string> = new Map([
  ["advertised.host.name", "see `advertised.listeners`"],
  ["advertised.port", "see `advertised.listeners`"],
  ["host.name", "see `listeners`"],
  ["port", "see `listeners`"],
  ["auto.include.jmx.reporter", "Gofka runs without Java, and so without JMX"],
  ["broker.id.generation.enable", "set `node.id`"],
  ["reserved.broker.max.id", "set `node.id`"],
  ["control.plane.listener.name", "see `controller.listener.names`"],
  ["controlled.shutdown.max.retries", zookeeper],
  ["controlled.shutdown.retry.backoff.ms", zookeeper],
  ["eligible.leader.replicas.enable", levels],
  ["group.coordinator.new.enable", "the newer group coordinator is the only one"],
  ["inter.broker.protocol.version", levels],
  ["leader.imbalance.per.broker.percentage", zookeeper],
  ["log.message.downconversion.enable", formats],
  ["log.message.format.version", formats],
  [
    "log.message.timestamp.difference.max.ms",
    "see `log.message.timestamp.before.max.ms` and `log.message.timestamp.after.max.ms`",
  ],
  ["offsets.commit.required.acks", "commits always wait for all in-sync replicas"],
  ["quota.consumer.default", "quotas are set with AlterClientQuotas"],
  ["quota.producer.default", "quotas are set with AlterClientQuotas"],
]);

/** Explains why a removed key has no effect. Returns undefined for any other key. */
export function whyRemoved(key: string): string | undefined {
  if (key.startsWith("zookeeper.") || key.startsWith("password.encoder.")) return zookeeper;
  return removedKeys.get(key);
}
