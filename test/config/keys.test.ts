import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import type { ConfigDefinition } from "../../src/config/definition.ts";
import { parseConfigValue } from "../../src/config/config-value.ts";
import {
  brokerKeyOf,
  brokerKeys,
  deviations,
  kafkaBrokerKeys,
  kafkaTopicKeys,
  synonymsOf,
  topicKeys,
} from "../../src/config/keys.ts";

const vector = readFileSync(new URL("./kafka-4.3-keys.tsv", import.meta.url), "utf8")
  .trimEnd()
  .split("\n")
  .filter((line) => !line.startsWith("#"))
  .map((line) => line.split("\t"));

/** Dynamic quota keys that Kafka accepts but leaves out of its own table. */
const beyondKafkasTable = new Set([
  "follower.replication.throttled.rate",
  "leader.replication.throttled.rate",
  "replica.alter.log.dirs.io.max.bytes.per.second",
]);

function asVector(resource: string, definition: ConfigDefinition): readonly string[] {
  const { name, type, defaultValue, importance, scope, internal } = definition;
  return [
    resource,
    name,
    type.toUpperCase(),
    defaultValue === null ? "null" : `=${defaultValue}`,
    importance.toUpperCase(),
    resource === "broker" ? scope : "",
    internal ? "internal" : "",
  ];
}

function table(resource: string): readonly string[] {
  return vector
    .filter(([kind]) => kind === resource)
    .map(([kind, name, type, value, importance, scope = "", internal = ""]) =>
      // Keys that Kafka requires have no default until the deviations are applied.
      [kind, name, type, value === "required" ? "null" : value, importance, scope, internal].join(),
    );
}

describe("key tables", () => {
  test("broker keys match Kafka's names, types, defaults and scopes", () => {
    const ours = [...kafkaBrokerKeys.values()].filter(({ name }) => !beyondKafkasTable.has(name));
    assert.deepEqual(
      ours.map((definition) => asVector("broker", definition).join()).sort(),
      [...table("broker")].sort(),
    );
  });

  test("topic keys match Kafka's", () => {
    assert.deepEqual(
      [...kafkaTopicKeys.values()].map((definition) => asVector("topic", definition).join()).sort(),
      [...table("topic")].sort(),
    );
  });

  test("every difference from Kafka is in the list of deviations", () => {
    const differing = [...brokerKeys.values()]
      .filter(({ name }) => kafkaBrokerKeys.has(name))
      .filter(({ name, defaultValue }) => kafkaBrokerKeys.get(name)?.defaultValue !== defaultValue)
      .map(({ name }) => name);
    assert.deepEqual(differing, deviations.map(({ key }) => key).sort());
    const own = [...brokerKeys.keys(), ...topicKeys.keys()].filter(
      (name) => !kafkaBrokerKeys.has(name) && !kafkaTopicKeys.has(name),
    );
    const brokerOwn = [
      "gofka.advertise.reached.host",
      "gofka.audit.dir",
      "gofka.audit.reads",
      "gofka.cluster.id",
      "gofka.flush.policy",
      "gofka.http.api",
      "gofka.http.connect.url",
      "gofka.http.host",
      "gofka.http.login.listeners",
      "gofka.http.names",
      "gofka.http.port",
      "gofka.http.schema.registry.url",
      "gofka.http.tls.listener",
      "gofka.initial.users",
      "gofka.metrics.topics.max",
      "gofka.tracing.endpoint",
      "gofka.tracing.headers",
      "gofka.tracing.ratio",
      "internal.gofka.version.max",
    ];
    assert.deepEqual(own, [...brokerOwn, "gofka.flush.policy", "gofka.partition.bytes.max"]);
  });

  test("every default is valid, and every key has a description", () => {
    for (const definition of [...brokerKeys.values(), ...topicKeys.values()]) {
      const { name, defaultValue, documentation } = definition;
      assert.match(documentation, /^[^.].*\.$/, name);
      if (defaultValue === null) continue;
      const checked = parseConfigValue(definition, defaultValue);
      assert.ok("value" in checked, `${name}: ${JSON.stringify(checked)}`);
    }
  });

  test("every topic key's broker key exists and has the same type", () => {
    for (const [name, definition] of topicKeys) {
      const brokerKey = brokerKeyOf(name);
      if (brokerKey === undefined) continue;
      assert.equal(brokerKeys.get(brokerKey)?.type, definition.type, `${name} <- ${brokerKey}`);
      for (const synonym of synonymsOf(brokerKey)) assert.ok(brokerKeys.has(synonym.name));
    }
  });
});

test("rejects a value that is too long for a protocol string, naming the key and the limit", () => {
  const definition = topicKeys.get("compression.type");
  assert.ok(definition !== undefined);
  const checked = parseConfigValue(definition, "é".repeat(16_384));
  assert.match(JSON.stringify(checked), /compression.type.*a value may take 32767 bytes/);
});
