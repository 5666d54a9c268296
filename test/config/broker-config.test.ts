import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";

function problems(properties: Record<string, string>): readonly string[] {
  const resolved = resolveBrokerSettings(properties);
  return "problems" in resolved ? resolved.problems : [];
}

function settings(properties: Record<string, string>) {
  const resolved = resolveBrokerSettings(properties);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return resolved.settings;
}

/** Kafka 4.3's sample config/server.properties. */
const kafkasOwnFile = {
  "process.roles": "broker,controller",
  "node.id": "1",
  "controller.quorum.bootstrap.servers": "localhost:9093",
  listeners: "PLAINTEXT://:9092,CONTROLLER://:9093",
  "inter.broker.listener.name": "PLAINTEXT",
  "advertised.listeners": "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
  "controller.listener.names": "CONTROLLER",
  "listener.security.protocol.map":
    "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL",
  "num.network.threads": "3",
  "num.io.threads": "8",
  "socket.send.buffer.bytes": "102400",
  "socket.receive.buffer.bytes": "102400",
  "socket.request.max.bytes": "104857600",
  "log.dirs": "/tmp/kraft-combined-logs",
  "num.partitions": "1",
  "num.recovery.threads.per.data.dir": "2",
  "offsets.topic.replication.factor": "1",
  "share.coordinator.state.topic.replication.factor": "1",
  "share.coordinator.state.topic.min.isr": "1",
  "transaction.state.log.replication.factor": "1",
  "transaction.state.log.min.isr": "1",
  "log.retention.hours": "168",
  "log.segment.bytes": "1073741824",
  "log.retention.check.interval.ms": "300000",
};

describe("broker settings", () => {
  test("have defaults for everything", () => {
    const defaults = settings({});
    assert.equal(defaults.nodeId, 1);
    const loopback = { host: "127.0.0.1", port: 9092 };
    assert.deepEqual(defaults.listeners, [
      { name: "PLAINTEXT", ...loopback, advertised: loopback },
    ]);
    assert.equal(defaults.autoCreateTopics, true);
    assert.equal(defaults.numPartitions, 1);
    assert.equal(defaults.fetchMaxBytes, 57_671_680);
    assert.equal(defaults.socketRequestMaxBytes, 104_857_600);
    assert.ok(defaults.queuedMaxRequestBytes < 2 ** 30, "bounded");
    assert.equal(defaults.topicDefaults.flushPolicy, "group");
  });

  test("accept Kafka's sample server.properties", () => {
    const kafka = settings(kafkasOwnFile);
    const clientAddress = { host: "localhost", port: 9092 };
    assert.deepEqual(kafka.listeners, [
      { name: "PLAINTEXT", host: "::", port: 9092, advertised: clientAddress },
    ]);
    assert.equal(kafka.logDirectory, "/tmp/kraft-combined-logs");
    assert.equal(kafka.metadataLogDirectory, "/tmp/kraft-combined-logs");
    const resolved = resolveBrokerSettings(kafkasOwnFile);
    assert.deepEqual("warnings" in resolved && resolved.warnings, []);
  });

  test("survive a structured clone, so they can be sent to workers", () => {
    const kafka = settings(kafkasOwnFile);
    assert.deepEqual(structuredClone(kafka), kafka);
  });

  test("report all misspelled keys at once, each with a suggestion", () => {
    assert.deepEqual(
      problems({
        "num.partitons": "3",
        "retention.ms": "5",
        auto_create_topics_enable: "true",
        "gofka.unheard.of": "1",
        "listener.name.ssl.ssl.client.auht": "required",
        hello: "world",
        "remote.storage.enable": "true",
      }),
      [
        "unknown configuration num.partitons; did you mean num.partitions?",
        "unknown configuration retention.ms: it's a topic config; did you mean log.retention.ms?",
        "unknown configuration auto_create_topics_enable; did you mean auto.create.topics.enable?",
        "unknown configuration gofka.unheard.of",
        "unknown configuration listener.name.ssl.ssl.client.auht; did you mean listener.name.ssl.ssl.client.auth?",
        "unknown configuration hello",
        "unknown configuration remote.storage.enable: it's a topic config and can't be set for the whole broker",
      ],
    );
  });

  test("accept keys from other distributions, and list them in one warning", () => {
    const resolved = resolveBrokerSettings({
      "confluent.support.metrics.enable": "false",
      "log.unclean.leader.election.enable": "false",
      "confluent.license": "a secret",
    });
    assert.ok("settings" in resolved, JSON.stringify(resolved));
    assert.deepEqual(resolved.warnings, [
      "ignoring unknown settings: confluent.support.metrics.enable, " +
        "log.unclean.leader.election.enable (did you mean unclean.leader.election.enable?), confluent.license",
    ]);
  });

  test("accept removed keys with a warning", () => {
    const resolved = resolveBrokerSettings({
      "zookeeper.connect": "localhost:2181",
      "inter.broker.protocol.version": "3.5",
    });
    assert.ok("settings" in resolved);
    assert.equal(resolved.warnings.length, 2);
    assert.match(resolved.warnings[0]!, /^zookeeper.connect has no effect: /);
  });

  test("recognize per-listener keys and plugin keys", () => {
    const properties = {
      "listener.name.internal.ssl.keystore.type": "PEM",
      "listener.name.internal.plain.sasl.jaas.config": "x",
      "rsm.config.bucket": "b",
      "config.providers.file.class": "c",
    };
    assert.deepEqual(problems(properties), []);
    assert.equal(problems({ "listener.name.internal.max.conections": "1" }).length, 1);
    assert.equal(problems({ "listener.name.internal.max.connections": "x" }).length, 1);
  });

  const refused: readonly (readonly [string, Record<string, string>, RegExp])[] = [
    ["an invalid number", { "num.partitions": "many" }, /Not a number of type INT/],
    ["no partitions", { "num.partitions": "0" }, /Value must be at least 1/],
    ["a malformed listener", { listeners: "127.0.0.1:9092" }, /not of the form NAME:\/\/host:port/],
    ["a port out of range", { listeners: "PLAINTEXT://h:70000" }, /not a valid port/],
    ["a listener name without a protocol", { listeners: "OUTSIDE://h:1" }, /no security protocol/],
    ["TLS without a key", { listeners: "SSL://h:1" }, /SSL uses SSL: set ssl\.keystore\.location/],
    ["no listener for clients", { listeners: "CONTROLLER://h:1" }, /add one for clients/],
    [
      "two listeners on one port",
      { listeners: "PLAINTEXT://h:1,CONTROLLER://h:1" },
      /a different port/,
    ],
    ["an unreachable address", { "advertised.listeners": "PLAINTEXT://0.0.0.0:1" }, /0\.0\.0\.0/],
    ["a listener not advertised", { "advertised.listeners": "CONTROLLER://h:1" }, /is missing/],
    ["a queue smaller than one request", { "queued.max.request.bytes": "1000" }, /larger or equal/],
    ["two ids that differ", { "node.id": "1", "broker.id": "2" }, /differ/],
    ["zero retention", { "log.retention.ms": "0" }, /unlimited \(-1\)/],
    ["a jitter below 0", { "log.roll.jitter.ms": "-1" }, /jitter/],
    ["a controller-only node", { "process.roles": "controller" }, /process\.roles/],
    ["no directory", { "log.dirs": "" }, /'log.dirs' must not be empty/],
    ["a directory without a name", { "log.dirs": "/a," }, /'log.dirs' values must not be empty/],
    ["a limit without a count", { "max.connections.per.ip.overrides": "1.2.3.4" }, /address:count/],
    ["an invalid flush policy", { "gofka.flush.policy": "interval:0" }, /String must be one of/],
  ];
  for (const [what, properties, line] of refused) {
    test(`reject ${what}`, () => {
      const found = problems(properties);
      assert.equal(found.length, 1, JSON.stringify(found));
      assert.match(found[0]!, line);
    });
  }

  test("accept IPv6 addresses, named listeners and broker.id", () => {
    const six = settings({
      "broker.id": "7",
      listeners: "inside://[::1]:9000",
      "listener.security.protocol.map": "INSIDE:PLAINTEXT",
      "max.connections.per.ip.overrides": "127.0.0.1:200, ::1:5",
    });
    assert.equal(six.nodeId, 7);
    const loopback = { host: "::1", port: 9000 };
    assert.deepEqual(six.listeners, [{ name: "INSIDE", ...loopback, advertised: loopback }]);
    assert.deepEqual(six.maxConnectionsPerIpOverrides, { "127.0.0.1": 200, "::1": 5 });
  });

  test("always leave room for a request of the maximum size", () => {
    const large = settings({ "socket.request.max.bytes": "300000000" });
    assert.equal(large.queuedMaxRequestBytes, 300_000_000);
    const unbounded = settings({ "queued.max.request.bytes": "-1" });
    assert.equal(unbounded.queuedMaxRequestBytes, Number.MAX_SAFE_INTEGER);
  });
});
