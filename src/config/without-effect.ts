// Settings that this node takes from Kafka's files and cannot act on. Who sets one that guards something
// must not believe that it does: that refuses the start, and a change while the node runs. Of others a
// warning tells; those that only steer Kafka's own threads are passed over in silence.

import { STANDARD_AUTHORIZER } from "./authorizer-config.ts";
import type { ConfigDefinition } from "./definition.ts";
import { brokerKeys } from "./keys.ts";
import { brokerDefinitionOf } from "./known-keys.ts";
import type { Properties } from "./sources.ts";

export type Neglect = { readonly isRefused: boolean; readonly line: string };

/** Key -> what would be missing without anyone being told. */
const guards: ReadonlyMap<string, string> = new Map([
  ["create.topic.policy.class.name", "new topics would not be checked by it"],
  ["alter.config.policy.class.name", "changes of configs would not be checked by it"],
  [
    "authorizer.class.name",
    `Gofka has the rules of ${STANDARD_AUTHORIZER} alone, and everyone could do everything`,
  ],
  ["client.quota.callback.class", "no client would be held to a quota"],
  ["principal.builder.class", "every client would be the same user"],
  ["ssl.engine.factory.class", "no connection would be secured by it"],
  ["sasl.server.callback.handler.class", "logins would not be checked by it"],
  ["cordoned.log.dirs", "new partitions would still be placed there"],
]);

/** Key -> what holds instead. */
const others: ReadonlyMap<string, string> = new Map([
  ["replica.selector.class", "consumers read from the leader"],
  ["leader.replication.throttled.rate", "replicas are copied as fast as they can be"],
  ["follower.replication.throttled.rate", "replicas are copied as fast as they can be"],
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

/** `name` may be a listener's own. Undefined: the value is acted on, or changes nothing. */
export function neglectOf(
  name: string,
  definition: ConfigDefinition,
  text: string,
): Neglect | undefined {
  const value = text.trim();
  if (value === "" || saysNothing(definition, value)) return undefined;
  const missing = guards.get(definition.name);
  if (missing !== undefined) {
    const line = `${name}=${value} is not supported: ${missing}; remove the setting to do without it`;
    return { isRefused: true, line };
  }
  const byName = definition.name === PER_ADDRESS ? limitsByName(value) : "";
  if (byName !== "") {
    const line = `${name}=${byName} has no effect: write the host's addresses instead of its name`;
    return { isRefused: false, line };
  }
  const isListeners = name !== definition.name && definition.name.startsWith("max.connection");
  const instead = isListeners
    ? `there are no limits for single listeners; set ${definition.name} for all of them together`
    : others.get(definition.name);
  if (instead === undefined) return undefined;
  return { isRefused: false, line: `${name}=${value} has no effect: ${instead}` };
}

/** Keys for Kerberos, for Kafka's own logins, and for Java's TLS libraries. */
const JAVAS_SECURITY =
  /^(sasl\.(kerberos|login)\.|ssl\.(protocol|provider|secure\.random\.implementation|(key|trust)manager\.algorithm)$)/;

/** Why a dynamic config is stored but never applied; undefined for all others. */
export function whyChangeIsIgnored(name: string): string | undefined {
  const key = brokerDefinitionOf(name)?.name;
  if (key === undefined) return "Gofka has no config of this name";
  if (JAVAS_SECURITY.test(key)) return "Gofka has no Kerberos and runs no Java code";
  if (key !== "ssl.cipher.suites") return undefined;
  return "set it in the settings that the node is started with, and restart the node";
}

const PER_ADDRESS = "max.connections.per.ip.overrides";

/** Of such limits those for hosts by name, which Kafka looks up. */
function limitsByName(value: string): string {
  const isByName = (limit: string): boolean => /^\s*[^:]*[g-z][^:]*:[^:]*$/i.test(limit);
  return value.split(",").filter(isByName).join().trim();
}

/** What Kafka needs to be told to check tokens as it is done here. */
const TOKEN_CHECK =
  "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler";

function saysNothing({ name, type, defaultValue }: ConfigDefinition, value: string): boolean {
  if (name === "sasl.server.callback.handler.class") return value === TOKEN_CHECK;
  if (value === defaultValue) return true;
  if (name === "authorizer.class.name") return value === STANDARD_AUTHORIZER;
  if (type === "boolean" && defaultValue !== "true") return value.toLowerCase() === "false";
  return type === "int" && Number(value) <= 1;
}

const tlsChoices = ["ssl.protocol", "ssl.enabled.protocols", "ssl.cipher.suites"];

/** Who speaks TLS: the controllers among themselves, and clients to a listener. */
export type TlsSpeakers = { readonly controllers: boolean; readonly clients: boolean };

export function tlsWarnings(properties: Properties, speak: TlsSpeakers): readonly string[] {
  return Object.entries(properties).flatMap(([name, text]) => {
    const key = name.slice(Math.max(0, name.lastIndexOf("ssl.")));
    const value = text.trim();
    const told = (why: string): readonly string[] => [`${name}=${value} has no effect: ${why}`];
    if (speak.clients) return [];
    if (key === "ssl.client.auth" && value !== "none" && !speak.controllers) {
      return told("no listener uses SSL, and clients are not asked for certificates");
    }
    if (!speak.controllers || !tlsChoices.includes(key) || value === "") return [];
    if (value === brokerKeys.get(key)?.defaultValue) return [];
    return told("nodes agree on protocol and ciphers by themselves, from TLS 1.2 on");
  });
}
