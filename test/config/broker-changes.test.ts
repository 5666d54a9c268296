import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { brokerOverridesProblem } from "../../src/config/broker-changes.ts";
import { resolveBrokerSettings, withDynamicConfigs } from "../../src/config/broker-config.ts";

const resolved = resolveBrokerSettings({});
assert.ok("settings" in resolved);
const { settings } = resolved;

describe("dynamic broker configs", () => {
  // The messages match Kafka 4.3.1, except that Kafka also stores misspelled keys.
  const refused: readonly (readonly [Record<string, string>, boolean, string])[] = [
    [{ "log.retention.sm": "1" }, false, "Unknown broker config name: log.retention.sm"],
    [{ "gofka.no.such.key": "1" }, false, "Unknown broker config name: gofka.no.such.key"],
    [{ "retention.ms": "1" }, false, "Unknown broker config name: retention.ms"],
    [{ "num.partitions": "3" }, false, "Cannot update these configs dynamically: [num.partitions]"],
    [
      { listeners: "PLAINTEXT://127.0.0.1:1" },
      true,
      "Cannot update these configs at default cluster level, broker id must be specified: [listeners]",
    ],
    [
      { "ssl.keystore.password": "5" },
      false,
      "These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.password]",
    ],
    [
      { "log.retention.ms": "x" },
      false,
      "Invalid value x for configuration log.retention.ms: Not a number of type LONG",
    ],
    [
      { "num.io.threads": "0" },
      true,
      "Invalid value 0 for configuration num.io.threads: Value must be at least 1",
    ],
    [
      { "log.retention.ms": "0" },
      true,
      "log.retention.ms must be unlimited (-1) or, greater than or equal to 1",
    ],
  ];
  for (const [overrides, allBrokers, words] of refused) {
    test(`reject ${JSON.stringify(overrides)}${allBrokers ? " as cluster defaults" : ""}`, () =>
      assert.equal(brokerOverridesProblem(settings, overrides, allBrokers), words));
  }

  test("accept valid changes", () => {
    const one = { "log.retention.ms": "5000", "listener.name.plaintext.ssl.keystore.type": "PEM" };
    assert.equal(brokerOverridesProblem(settings, one, false), undefined);
    const all = { "log.retention.ms": "-1", "gofka.flush.policy": "os" };
    assert.equal(brokerOverridesProblem(settings, all, true), undefined);
  });

  test("accept keys from other distributions and older releases", () => {
    const unknown = { "no.such.key": "1", foo: "2", "log.message.format.version": "3.0" };
    assert.equal(brokerOverridesProblem(settings, unknown, false), undefined);
    assert.equal(brokerOverridesProblem(settings, unknown, true), undefined);
    assert.match(brokerOverridesProblem(settings, { foo: "x".repeat(40_000) }, true)!, /hidden/);
  });

  test("accept security keys that have no effect on a node with TLS and logins", () => {
    const resolved = resolveBrokerSettings({
      listeners: "SASL_SSL://127.0.0.1:1",
      "ssl.keystore.location": "/node.pem",
      "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    });
    assert.ok("settings" in resolved, JSON.stringify(resolved));
    const changes = {
      "sasl.kerberos.ticket.renew.jitter": "0.1",
      "sasl.login.refresh.window.factor": "0.7",
      "listener.name.sasl_ssl.gssapi.sasl.kerberos.service.name": "kafka",
      "ssl.cipher.suites": "TLS_AES_128_GCM_SHA256",
      "ssl.provider": "SunJSSE",
    };
    assert.equal(brokerOverridesProblem(resolved.settings, changes, false), undefined);
    const changed = withDynamicConfigs(resolved.settings, changes, {});
    assert.deepEqual(changed.listeners, resolved.settings.listeners);
  });

  // A user who may change configs must not be able to make the node read another file, trust
  // another issuer, or accept other users (CVE-2023-25194, CVE-2025-27817).
  test("can't change how a listener authenticates clients", () => {
    const resolved = resolveBrokerSettings({
      listeners: "SASL_SSL://127.0.0.1:1",
      "ssl.keystore.location": "/node.pem",
      "sasl.enabled.mechanisms": "SCRAM-SHA-512",
    });
    assert.ok("settings" in resolved, JSON.stringify(resolved));
    for (const [name, value] of [
      ["sasl.oauthbearer.jwks.endpoint.url", "https://somebody.example/keys"],
      ["sasl.enabled.mechanisms", "PLAIN"],
      ["listener.name.sasl_ssl.plain.sasl.jaas.config", "a.B required;"],
      ["listener.name.sasl_ssl.sasl.oauthbearer.jwks.endpoint.url", "file:///etc/passwd"],
      ["listener.name.sasl_ssl.ssl.keystore.location", "/etc/passwd"],
      ["gofka.initial.users", ""],
      ["super.users", "User:mallory"],
    ] as const) {
      const problem = brokerOverridesProblem(resolved.settings, { [name]: value }, false);
      assert.ok(problem !== undefined, name);
    }
  });
});
