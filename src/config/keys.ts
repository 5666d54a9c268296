// All config keys by name, and their fallbacks: a topic key falls back to its broker key, and a
// broker key in milliseconds to the one in minutes or hours.
//
// The tables in definitions/ hold Kafka's defaults. Gofka's differences are all listed here.

import type { ConfigDefinition } from "./definition.ts";
import { gofkaBrokerDefinitions } from "./definitions/gofka.ts";
import { groupDefinitions, groupKeyDefinitions, shareDefinitions } from "./definitions/group.ts";
import { networkDefinitions } from "./definitions/network.ts";
import { nodeDefinitions } from "./definitions/node.ts";
import { quorumDefinitions } from "./definitions/quorum.ts";
import { replicationDefinitions } from "./definitions/replication.ts";
import { saslDefinitions, tlsDefinitions } from "./definitions/security.ts";
import { tieredDefinitions } from "./definitions/tiered.ts";
import {
  gofkaTopicDefinitions,
  logDefinitions,
  topicDefaultDefinitions,
  topicKeyDefinitions,
} from "./definitions/topics.ts";
import { transactionDefinitions } from "./definitions/transaction.ts";

// ------------------------------------------------------------------ defaults that differ from
// Kafka's

export type Deviation = { readonly key: string; readonly value: string; readonly why: string };

export const deviations: readonly Deviation[] = [
  {
    key: "node.id",
    value: "1",
    why: "Required in Kafka. A single node should start without a config file.",
  },
  {
    key: "process.roles",
    value: "broker,controller",
    why: "Required in Kafka. A single node has both roles.",
  },
  {
    key: "controller.listener.names",
    value: "CONTROLLER",
    why: "Required in Kafka. Gofka provides a default.",
  },
  {
    key: "listeners",
    value: "PLAINTEXT://127.0.0.1:9092",
    why: "Kafka listens on every interface. Without authentication, only loopback is safe.",
  },
  {
    key: "log.dir",
    value: "gofka-data",
    why: "Kafka's /tmp/kafka-logs doesn't survive a reboot.",
  },
  {
    key: "queued.max.request.bytes",
    value: "134217728",
    why: "Kafka's -1 lets requests exhaust memory. Gofka bounds every buffer.",
  },
  {
    key: "sasl.server.max.receive.size",
    value: "65536",
    why: "Kafka accepts 512 KiB from unauthenticated clients. No login needs more than 64 KiB.",
  },
  {
    key: "socket.listen.backlog.size",
    value: "511",
    why: "Kafka's 50 suits its dedicated acceptor thread. In Gofka, clients that all reconnect at once would overflow it and wait a second for TCP to retry.",
  },
];

// ------------------------------------------------------------------ keys by name

function byName(definitions: readonly ConfigDefinition[]): ReadonlyMap<string, ConfigDefinition> {
  const sorted = [...definitions].sort((a, b) => (a.name < b.name ? -1 : 1));
  return new Map(sorted.map((definition) => [definition.name, definition]));
}

const gofkaDefaults = new Map(deviations.map(({ key, value }) => [key, value]));

function withOurDefault(definition: ConfigDefinition): ConfigDefinition {
  const defaultValue = gofkaDefaults.get(definition.name) ?? definition.defaultValue;
  return { ...definition, defaultValue };
}

/** Kafka's broker keys with Kafka's defaults. */
export const kafkaBrokerKeys: ReadonlyMap<string, ConfigDefinition> = byName([
  ...nodeDefinitions,
  ...networkDefinitions,
  ...logDefinitions,
  ...topicDefaultDefinitions,
  ...replicationDefinitions,
  ...quorumDefinitions,
  ...groupDefinitions,
  ...shareDefinitions,
  ...transactionDefinitions,
  ...tieredDefinitions,
  ...tlsDefinitions,
  ...saslDefinitions,
]);

/** Kafka's topic keys. */
export const kafkaTopicKeys: ReadonlyMap<string, ConfigDefinition> = byName(topicKeyDefinitions);

/** All broker keys with Gofka's defaults, sorted by name. */
export const brokerKeys: ReadonlyMap<string, ConfigDefinition> = byName([
  ...[...kafkaBrokerKeys.values()].map(withOurDefault),
  ...gofkaBrokerDefinitions,
]);

/** All topic keys, sorted by name. */
export const topicKeys: ReadonlyMap<string, ConfigDefinition> = byName([
  ...topicKeyDefinitions,
  ...gofkaTopicDefinitions,
]);

/** All per-group keys, sorted by name. */
export const groupKeys: ReadonlyMap<string, ConfigDefinition> = byName(groupKeyDefinitions);

// ------------------------------------------------------------------ synonyms

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/**
 * A broker key that can substitute for another. `factor` converts its values to the other's unit.
 */
export type Synonym = { readonly name: string; readonly factor: number };

const brokerSynonyms: readonly (readonly Synonym[])[] = [
  [
    { name: "log.retention.ms", factor: 1 },
    { name: "log.retention.minutes", factor: minuteMs },
    { name: "log.retention.hours", factor: hourMs },
  ],
  [
    { name: "log.roll.ms", factor: 1 },
    { name: "log.roll.hours", factor: hourMs },
  ],
  [
    { name: "log.roll.jitter.ms", factor: 1 },
    { name: "log.roll.jitter.hours", factor: hourMs },
  ],
  [
    { name: "log.flush.interval.ms", factor: 1 },
    { name: "log.flush.scheduler.interval.ms", factor: 1 },
  ],
];

/** The key itself and its fallbacks, in order of precedence. */
export function synonymsOf(brokerKey: string): readonly Synonym[] {
  const family = brokerSynonyms.find(([first]) => first?.name === brokerKey);
  return family ?? [{ name: brokerKey, factor: 1 }];
}

/** The broker key that provides a topic key's default . */
export function brokerKeyOf(topicKey: string): string | undefined {
  return topicKeys.get(topicKey)?.brokerKey;
}

/** The broker key that provides a group key's default. */
export function brokerKeyOfGroupKey(groupKey: string): string | undefined {
  return groupKeys.has(groupKey) ? `group.${groupKey}` : undefined;
}
