import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { brokerOverridesProblem } from "../../src/config/broker-changes.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";

const guards = {
  "create.topic.policy.class.name": "com.example.Policy",
  "alter.config.policy.class.name": "com.example.Policy",
  "authorizer.class.name": "com.example.Authorizer",
  "client.quota.callback.class": "com.example.Quotas",
  "principal.builder.class": "com.example.Principals",
  "listener.name.plaintext.principal.builder.class": "com.example.Principals",
  "ssl.engine.factory.class": "com.example.Engines",
  "sasl.server.callback.handler.class": "com.example.Ldap",
  "cordoned.log.dirs": "*",
};

const others = {
  "super.users": "User:admin",
  "allow.everyone.if.no.acl.found": "false",
  "ssl.client.auth": "required",
  "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
  "leader.replication.throttled.rate": "1000000",
  "follower.replication.throttled.rate": "1000000",
  "security.providers": "com.example.Provider",
  "metric.reporters": "com.example.Reporter",
  "kafka.metrics.reporters": "com.example.Reporter",
  "remote.log.storage.system.enable": "true",
  "transaction.partition.verification.enable": "false",
  "listener.name.plaintext.max.connections": "50",
};

describe("an unsupported protective setting prevents startup:", () => {
  for (const [name, value] of Object.entries(guards)) {
    test(name, () => {
      const resolved = resolveBrokerSettings({ [name]: value });
      assert.ok("problems" in resolved);
      assert.equal(resolved.problems.length, 1, resolved.problems.join("\n"));
      assert.ok(resolved.problems[0]!.startsWith(`${name}=${value} is not supported: `));
    });
  }

  test("and is also rejected as a dynamic change", () => {
    const resolved = resolveBrokerSettings({});
    assert.ok("settings" in resolved);
    const change = { "principal.builder.class": "com.example.Principals" };
    const problem = brokerOverridesProblem(resolved.settings, change, false);
    assert.match(problem ?? "", /every client would be the same user/);
  });
});

describe("a setting that has no effect, but that an operator may rely on, produces a warning:", () => {
  for (const [name, value] of Object.entries(others)) {
    test(name, () => {
      const resolved = resolveBrokerSettings({ [name]: value });
      assert.ok("warnings" in resolved, JSON.stringify(resolved));
      assert.equal(resolved.warnings.length, 1, resolved.warnings.join("\n"));
      assert.match(resolved.warnings[0]!, /has no effect: /);
      assert.ok(resolved.warnings[0]!.startsWith(name));
    });
  }
});

test("warns about connection limits by host name, but not by address", () => {
  const key = "max.connections.per.ip.overrides";
  const warningsOf = (value: string) => {
    const resolved = resolveBrokerSettings({ [key]: value });
    assert.ok("warnings" in resolved, JSON.stringify(resolved));
    return resolved.warnings;
  };
  assert.deepEqual(warningsOf("10.0.0.1:5,fe80::1:3,::1:2"), []);
  assert.deepEqual(warningsOf("10.0.0.1:5, db.example.com:100"), [
    `${key}=db.example.com:100 has no effect: write the host's addresses instead of its name`,
  ]);
});

test("warns that TLS protocol and cipher settings don't apply between nodes", () => {
  const resolved = resolveBrokerSettings({
    listeners: "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": "/node.pem",
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": "/authority.pem",
    "ssl.client.auth": "required",
    "ssl.enabled.protocols": "TLSv1.3",
    "listener.name.controller.ssl.cipher.suites": "TLS_AES_256_GCM_SHA384",
  });
  assert.ok("warnings" in resolved, JSON.stringify(resolved));
  assert.deepEqual(
    resolved.warnings.map((line) => line.slice(0, line.indexOf("="))),
    ["ssl.enabled.protocols", "listener.name.controller.ssl.cipher.suites"],
  );
});

describe("Kafka's StandardAuthorizer", () => {
  const chosen = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  };

  test("is accepted with its own settings", () => {
    const properties = {
      ...chosen,
      "super.users": "User:admin; User:CN=node 1,O=Example;",
      "allow.everyone.if.no.acl.found": "TRUE",
    };
    const resolved = resolveBrokerSettings(properties);
    assert.ok("settings" in resolved, JSON.stringify(resolved));
    assert.deepEqual(resolved.warnings, []);
    assert.deepEqual(resolved.settings.authorizer, {
      superUsers: ["User:admin", "User:CN=node 1,O=Example"],
      allowEveryoneIfNoAclFound: true,
    });
  });

  test("rejects a super user without a principal type", () => {
    const resolved = resolveBrokerSettings({ ...chosen, "super.users": "User:a;admin" });
    assert.ok("problems" in resolved);
    assert.deepEqual(resolved.problems, [
      "Invalid value admin for configuration super.users: write it as User:admin",
    ]);
  });

  test("is off by default", () => {
    const resolved = resolveBrokerSettings({});
    assert.ok("settings" in resolved);
    assert.equal(resolved.settings.authorizer, null);
  });
});

test("accepts unsupported settings silently if they equal the default", () => {
  const builder = "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder";
  const resolved = resolveBrokerSettings({
    "authorizer.class.name": "",
    "principal.builder.class": builder,
    "metric.reporters": "org.apache.kafka.common.metrics.JmxReporter",
    "remote.log.storage.system.enable": "FALSE",
    "max.connection.creation.rate": "2147483647",
    "security.inter.broker.protocol": "PLAINTEXT",
    "ssl.client.auth": "none",
  });
  assert.ok("warnings" in resolved, JSON.stringify(resolved));
  assert.deepEqual(resolved.warnings, []);
});
