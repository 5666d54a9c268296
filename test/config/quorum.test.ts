import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import type { QuorumSettings } from "../../src/config/quorum.ts";

function quorumOf(properties: Record<string, string>): QuorumSettings {
  const resolved = resolveBrokerSettings(properties);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return resolved.settings.quorum;
}

function problemsOf(properties: Record<string, string>): string {
  const resolved = resolveBrokerSettings(properties);
  assert.ok("problems" in resolved);
  return resolved.problems.join("\n");
}

const three = "1@one:9093,2@two:9093,3@[::1]:9093";

describe("controller.quorum.voters", () => {
  test("gives a single-node quorum if it's unset or names only this node", () => {
    for (const properties of [{}, { "controller.quorum.voters": "1@localhost:9093" }]) {
      const { voters, listen, clusterId } = quorumOf(properties);
      assert.deepEqual(
        voters.map(({ nodeId }) => nodeId),
        [1],
      );
      assert.deepEqual([listen, clusterId], [null, null]);
    }
  });

  test("defines the voters and this node's listen address", () => {
    const properties = { "node.id": "2", "controller.quorum.voters": three };
    const { voters, listen, clusterId } = quorumOf(properties);
    assert.deepEqual(voters[2], { nodeId: 3, host: "::1", port: 9093 });
    assert.deepEqual(listen, { host: "two", port: 9093 });
    const listeners = "PLAINTEXT://two:9092,CONTROLLER://:9093";
    const bound = quorumOf({ ...properties, listeners });
    assert.deepEqual(bound.listen, { host: "::", port: 9093 });
    // All voters must derive the same cluster id, and a different set of voters a different one.
    const first = {
      "node.id": "1",
      "controller.quorum.voters": "3@[::1]:9093,2@two:9093,1@one:9093",
    };
    assert.equal(quorumOf(first).clusterId, clusterId);
    const other = { "node.id": "1", "controller.quorum.voters": "1@one:9093,2@two:9093" };
    assert.notEqual(quorumOf(other).clusterId, clusterId);
  });

  test("is rejected with one clear message if it's invalid", () => {
    const wrong = (voters: string, nodeId = "1"): string =>
      problemsOf({ "node.id": nodeId, "controller.quorum.voters": voters });
    assert.match(wrong("one:9093"), /one:9093 is not of the form id@host:port/);
    assert.match(wrong("1@one:0,2@two:9093"), /0 in 1@one:0 is not a valid port/);
    assert.match(wrong("1@one:70000,2@two:9093"), /70000 in .* is not a valid port/);
    assert.match(wrong("1@one:9093,1@two:9093"), /each voter must have a different id/);
    assert.match(wrong(three, "9"), /does not name node 9, which is a controller/);
    const broker = { "process.roles": "broker", "controller.quorum.voters": three };
    assert.match(problemsOf(broker), /names node 1, which isn't a controller/);
  });

  test("doesn't have to name a controller that joins automatically", () => {
    const joining = { "controller.quorum.auto.join.enable": "true", "node.id": "9" };
    const { joins, clusterId } = quorumOf({ ...joining, "controller.quorum.voters": three });
    const first = quorumOf({ "node.id": "1", "controller.quorum.voters": three });
    assert.deepEqual([joins, clusterId], [true, first.clusterId]);
  });

  test("doesn't name broker-only nodes", () => {
    const properties = {
      "node.id": "9",
      "process.roles": "broker",
      "controller.quorum.voters": three,
    };
    const { voters, listen, clusterId, joins, begins } = quorumOf(properties);
    assert.equal(voters.length, 3);
    assert.deepEqual(listen, { host: "127.0.0.1", port: 0 });
    const first = { "node.id": "1", "controller.quorum.voters": three };
    assert.equal(clusterId, quorumOf(first).clusterId);
    assert.deepEqual([joins, begins], [false, true]);
  });
});

/** Nodes negotiate the rest automatically. */
const amongNodes = {
  listener: "CONTROLLER",
  clientAuth: "required",
  versionMin: "TLSv1.2",
  versionMax: "TLSv1.3",
  ciphers: null,
  mayChange: { name: false, hosts: false },
};
const stored = (file: string) => ({ file, password: null });

describe("SSL on the controller listener", () => {
  const secured = {
    "controller.quorum.voters": three,
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL",
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": "/node.pem",
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": "/authority.pem",
  };

  test("reads keys and certificates from files or inline settings", () => {
    assert.deepEqual(quorumOf(secured).tls, {
      key: stored("/node.pem"),
      certificates: stored("/node.pem"),
      authorities: stored("/authority.pem"),
      keyPassword: null,
      checksHost: true,
      ...amongNodes,
    });
    const inline = quorumOf({
      ...secured,
      "ssl.keystore.key": "key",
      "ssl.keystore.certificate.chain": "chain",
      "ssl.truststore.certificates": "authority",
      "ssl.key.password": "secret",
      "ssl.endpoint.identification.algorithm": "",
    });
    assert.deepEqual(inline.tls, {
      key: { text: "key", password: null },
      certificates: { text: "chain", password: null },
      authorities: { text: "authority", password: null },
      keyPassword: "secret",
      checksHost: false,
      ...amongNodes,
    });
    const plain = quorumOf({ ...secured, "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT" });
    assert.equal(plain.tls, null);
  });

  test("can be overridden per listener, one setting at a time", () => {
    const own = quorumOf({
      ...secured,
      "ssl.key.password": "everybody's",
      "listener.name.controller.ssl.keystore.location": "/controller.pem",
      "listener.name.controller.ssl.key.password": "its own",
      "listener.name.controller.ssl.endpoint.identification.algorithm": "",
      "listener.name.plaintext.ssl.truststore.location": "/somebody-else's.pem",
    });
    assert.deepEqual(own.tls, {
      key: stored("/controller.pem"),
      certificates: stored("/controller.pem"),
      authorities: stored("/authority.pem"),
      keyPassword: "its own",
      checksHost: false,
      ...amongNodes,
    });
    const named = quorumOf({
      "controller.quorum.voters": three,
      "controller.listener.names": "Inner",
      "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,INNER:SSL",
      "listener.name.inner.ssl.keystore.type": "PEM",
      "listener.name.inner.ssl.keystore.location": "/node.pem",
      "listener.name.inner.ssl.truststore.type": "PEM",
      "listener.name.inner.ssl.truststore.location": "/authority.pem",
      "ssl.keystore.type": "JKS",
    });
    assert.deepEqual(named.tls?.key, stored("/node.pem"));
  });

  test("reports each missing setting with one clear message", () => {
    const { "ssl.keystore.location": _, ...keyless } = secured;
    assert.match(problemsOf(keyless), /set ssl\.keystore\.location/);
    const { "ssl.truststore.location": __, ...trustless } = secured;
    assert.match(problemsOf(trustless), /set ssl\.truststore\.location/);
    const map = "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL";
    const other = { ...secured, "listener.security.protocol.map": map };
    assert.match(problemsOf(other), /controllers can use PLAINTEXT or SSL, not SASL_SSL/);
  });
});

const id = "4-4snPokD9ekjrkuec-S8Q";
/** An empty host is replaced with the machine's name at startup. */
const ofThisMachine = { host: "", port: 9093 };

describe("controller.quorum.bootstrap.servers", () => {
  const servers = { "controller.quorum.bootstrap.servers": "one:9093,[::1]:9094" };

  test("give a single-node quorum when set as in Kafka's sample file", () => {
    const { voters, listen, bootstrap } = quorumOf(servers);
    assert.equal(voters.length, 1);
    assert.deepEqual([listen, bootstrap], [null, []]);
  });

  test("aren't needed by a single node whose listener others can join", () => {
    const listeners = "PLAINTEXT://10.0.0.4:9092,CONTROLLER://:9093";
    const names = { "controller.listener.names": "CONTROLLER" };
    const { voters, listen, begins, joins } = quorumOf({ ...servers, ...names, listeners });
    assert.deepEqual(voters, [{ nodeId: voters[0]!.nodeId, ...ofThisMachine }]);
    assert.deepEqual([listen, begins, joins], [{ host: "::", port: 9093 }, true, false]);
  });

  test("let a broker or an auto-joining controller find the quorum", () => {
    const broker = { ...servers, "process.roles": "broker" };
    const joining = { ...servers, "controller.quorum.auto.join.enable": "true" };
    for (const properties of [broker, joining]) {
      const { voters, bootstrap, begins } = quorumOf(properties);
      assert.deepEqual([voters, begins], [[], false]);
      assert.deepEqual(bootstrap, [
        { host: "one", port: 9093 },
        { host: "::1", port: 9094 },
      ]);
      const named = quorumOf({ ...properties, "gofka.cluster.id": id });
      assert.deepEqual([named.clusterId, named.isNamed, named.begins], [id, true, true]);
    }
    assert.equal(quorumOf(broker).joins, false);
    assert.equal(quorumOf(joining).joins, true);
  });

  test("give a joining controller an advertised address", () => {
    const listeners = "PLAINTEXT://10.0.0.4:9092,CONTROLLER://:9093";
    const joining = { ...servers, "controller.quorum.auto.join.enable": "true", listeners };
    assert.deepEqual(quorumOf(joining).advertised, ofThisMachine);
    const advertised = "PLAINTEXT://10.0.0.4:9092,CONTROLLER://10.0.0.4:19093";
    const withAddress = quorumOf({ ...joining, "advertised.listeners": advertised });
    assert.deepEqual(withAddress.advertised, { host: "10.0.0.4", port: 19093 });
    assert.deepEqual(withAddress.listen, { host: "::", port: 9093 });
  });

  test("are rejected with one clear message if they're invalid", () => {
    const at = (text: string) => problemsOf({ "controller.quorum.bootstrap.servers": text });
    assert.match(at("1@one:9093x"), /1@one:9093x is not of the form host:port/);
    assert.match(at("one:0"), /0 in one:0 is not a valid port/);
    const broker = { ...servers, "process.roles": "broker" };
    const joining = { ...broker, "controller.quorum.auto.join.enable": "true" };
    assert.match(problemsOf(joining), /only controllers can become voters/);
    assert.match(
      problemsOf({ "gofka.cluster.id": "short" }),
      /must be a cluster id: 22 characters/,
    );
  });
});
