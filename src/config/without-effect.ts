// Kafka settings that Gofka accepts but can't act on. Those that would protect something are
// rejected, at startup and as dynamic changes, so that an operator doesn't rely on them. Others
// produce a warning. Those that only tune Kafka's own threads are silently ignored.

import { STANDARD_AUTHORIZER } from "./authorizer-config.ts";
import type { ConfigDefinition } from "./definition.ts";
import { brokerKeys } from "./keys.ts";
import { brokerDefinitionOf } from "./known-keys.ts";
import type { Properties } from "./sources.ts";

export type UnsupportedSetting = { readonly isRefused: boolean; readonly line: string };

/** Rejected keys, with the protection that would silently be missing. */
const rejectedKeys: ReadonlyMap<string, string> = new Map([
  ["create.topic.policy.class.name", "the policy wouldn't check new topics"],
  ["alter.config.policy.class.name", "the policy wouldn't check config changes"],
  [
    "authorizer.class.name",
    `Gofka implements only ${STANDARD_AUTHORIZER}, so all requests would be allowed`,
  ],
  ["client.quota.callback.class", "its quotas wouldn't be enforced"],
  ["principal.builder.class", "every client would be the same user"],
  ["ssl.engine.factory.class", "the factory wouldn't secure any connection"],
  ["sasl.server.callback.handler.class", "the handler wouldn't check logins"],
  ["cordoned.log.dirs", "new partitions would still be placed there"],
]);

/** Keys that produce a warning, with what Gofka does instead. */
const ignoredKeys: ReadonlyMap<string, string> = new Map([
  ["replica.selector.class", "consumers read from the leader"],
  ["leader.replication.throttled.rate", "replication isn't throttled"],
  ["follower.replication.throttled.rate", "replication isn't throttled"],
  ["security.providers", "Gofka runs no Java code"],
  ["metric.reporters", "Gofka loads no Java classes"],
  ["kafka.metrics.reporters", "Gofka loads no Java classes"],
  [
    "remote.log.storage.system.enable",
    "there is no tiered storage yet, and all data stays in log.dirs",
  ],
  [
    "transaction.partition.verification.enable",
    "a partition always asks the coordinator before the first write of a transaction",
  ],
]);

/**
 * Returns undefined if the value takes effect or changes nothing. `name` may have a listener
 * prefix.
 */
export function unsupportedSetting(
  name: string,
  definition: ConfigDefinition,
  text: string,
): UnsupportedSetting | undefined {
  const value = text.trim();
  if (value === "" || isHarmless(definition, value)) return undefined;
  const missing = rejectedKeys.get(definition.name);
  if (missing !== undefined) {
    const line = `${name}=${value} is not supported: ${missing}; remove the setting to run without it`;
    return { isRefused: true, line };
  }
  const byName = definition.name === PER_ADDRESS ? limitsByName(value) : "";
  if (byName !== "") {
    const line = `${name}=${byName} has no effect: write the host's addresses instead of its name`;
    return { isRefused: false, line };
  }
  const isListeners = name !== definition.name && definition.name.startsWith("max.connection");
  const instead = isListeners
    ? `per-listener limits aren't supported; set ${definition.name} for the whole node`
    : ignoredKeys.get(definition.name);
  if (instead === undefined) return undefined;
  return { isRefused: false, line: `${name}=${value} has no effect: ${instead}` };
}

/** Keys for Kerberos, Kafka's own logins, and Java's TLS libraries. */
const JAVAS_SECURITY =
  /^(sasl\.(kerberos|login)\.|ssl\.(protocol|provider|secure\.random\.implementation|(key|trust)manager\.algorithm)$)/;

/** Explains why a dynamic config is stored but never applied. Returns undefined if it's applied. */
export function whyChangeIsIgnored(name: string): string | undefined {
  const key = brokerDefinitionOf(name)?.name;
  if (key === undefined) return "Gofka has no config with this name";
  if (JAVAS_SECURITY.test(key)) return "Gofka has no Kerberos and runs no Java code";
  if (key !== "ssl.cipher.suites") return undefined;
  return "set it in the node's startup settings and restart the node";
}

const PER_ADDRESS = "max.connections.per.ip.overrides";

/** Returns the limits that name a host instead of an address. Only Kafka resolves those. */
function limitsByName(value: string): string {
  const isByName = (limit: string): boolean => /^\s*[^:]*[g-z][^:]*:[^:]*$/i.test(limit);
  return value.split(",").filter(isByName).join().trim();
}

/** The Kafka handler that validates tokens the same way as Gofka does. */
const TOKEN_CHECK =
  "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler";

function isHarmless({ name, type, defaultValue }: ConfigDefinition, value: string): boolean {
  if (name === "sasl.server.callback.handler.class") return value === TOKEN_CHECK;
  if (value === defaultValue) return true;
  if (name === "authorizer.class.name") return value === STANDARD_AUTHORIZER;
  if (type === "boolean" && defaultValue !== "true") return value.toLowerCase() === "false";
  return type === "int" && Number(value) <= 1;
}

const tlsChoices = ["ssl.protocol", "ssl.enabled.protocols", "ssl.cipher.suites"];

/** Which connections use TLS: those between controllers, and those from clients. */
export type TlsUse = { readonly controllers: boolean; readonly clients: boolean };

export function tlsWarnings(properties: Properties, uses: TlsUse): readonly string[] {
  return Object.entries(properties).flatMap(([name, text]) => {
    const key = name.slice(Math.max(0, name.lastIndexOf("ssl.")));
    const value = text.trim();
    const warn = (why: string): readonly string[] => [`${name}=${value} has no effect: ${why}`];
    if (uses.clients) return [];
    if (key === "ssl.client.auth" && value !== "none" && !uses.controllers) {
      return warn("no listener uses SSL, and clients are not asked for certificates");
    }
    if (!uses.controllers || !tlsChoices.includes(key) || value === "") return [];
    if (value === brokerKeys.get(key)?.defaultValue) return [];
    return warn("nodes negotiate the protocol and ciphers automatically, using TLS 1.2 or later");
  });
}
