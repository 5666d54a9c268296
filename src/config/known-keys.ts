// Classifies broker keys as known, removed or unknown. Kafka ignores all unknown keys. Gofka
// rejects misspelled ones, and ignores those of other distributions and plugins with a warning.

import { editDistance } from "../../protocol/src/base/nearest-name.ts";
import { isOfAuthorizer } from "./authorizer-config.ts";
import type { ConfigDefinition } from "./definition.ts";
import { password } from "./definition.ts";
import { brokerKeyOf, brokerKeys, topicKeys } from "./keys.ts";
import { whyRemoved } from "./definitions/removed.ts";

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

export function judgeBrokerKey(key: string): KeyVerdict {
  if (brokerDefinitionOf(key) !== undefined) return { verdict: "known" };
  if (isOpen(key)) return { verdict: "open" };
  const removed = whyRemoved(key);
  if (removed !== undefined) {
    return { verdict: "removed", line: `${key} has no effect: ${removed}` };
  }
  return { verdict: "unknown", line: `unknown configuration ${key}${hint(key)}` };
}

function isOpen(key: string): boolean {
  return openFamilies.some((family) => key.startsWith(family)) || isOfAuthorizer(key);
}

/** A key within this edit distance of a known key is treated as a typo. */
const SLIP_EDITS_MAX = 2;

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
    if (nearestBrokerKey(key, SLIP_EDITS_MAX) !== undefined) return undefined;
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
  let bestDistance = (editsMax ?? Math.max(SLIP_EDITS_MAX, Math.floor(wanted.length / 4))) + 1;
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
