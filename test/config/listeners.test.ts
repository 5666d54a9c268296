// Listeners and their advertised addresses are resolved as in KafkaConfig.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";

const names = {
  "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT,SAFE:SSL,C:PLAINTEXT",
  "controller.listener.names": "C",
};
const two = { ...names, listeners: "PLAINTEXT://a:1,OUTSIDE://:2" };

function resolved(properties: Record<string, string>) {
  const outcome = resolveBrokerSettings(properties);
  assert.ok("settings" in outcome, JSON.stringify(outcome));
  const listeners = outcome.settings.listeners.map(({ name, host, port, advertised }) => {
    const address = advertised === null ? "nothing" : `${advertised.host}:${advertised.port}`;
    return `${name} ${host}:${port} ${address}`;
  });
  return { listeners, warnings: outcome.warnings };
}

describe("client listeners", () => {
  const taken: readonly (readonly [string, Record<string, string>, readonly string[]])[] = [
    ["to their own addresses by default", two, ["PLAINTEXT a:1 a:1", "OUTSIDE :::2 :2"]],
    [
      "to their advertised addresses, in any order",
      { ...two, "advertised.listeners": "OUTSIDE://o:9,PLAINTEXT://:8" },
      ["PLAINTEXT a:1 a:8", "OUTSIDE :::2 o:9"],
    ],
    [
      "separately from controller listeners",
      {
        ...names,
        listeners: "C://:3,OUTSIDE://b:2",
        "advertised.listeners": "OUTSIDE://b:7,C://c:1",
      },
      ["OUTSIDE b:2 b:7"],
    ],
    [
      "an IPv4 and an IPv6 address on one port",
      { ...names, listeners: "PLAINTEXT://127.0.0.1:1,OUTSIDE://[::1]:1" },
      ["PLAINTEXT 127.0.0.1:1 127.0.0.1:1", "OUTSIDE ::1:1 ::1:1"],
    ],
    [
      "several with port 0",
      { ...names, listeners: "PLAINTEXT://a:0,OUTSIDE://a:0" },
      ["PLAINTEXT a:0 a:0", "OUTSIDE a:0 a:0"],
    ],
    [
      "the inter-broker listener, ignoring case",
      { ...two, "inter.broker.listener.name": "outside" },
      ["PLAINTEXT a:1 a:1", "OUTSIDE :::2 :2"],
    ],
  ];
  for (const [what, properties, expected] of taken) {
    test(`resolve ${what}`, () => {
      const { listeners, warnings } = resolved(properties);
      assert.deepEqual(listeners, expected);
      assert.deepEqual(warnings, []);
    });
  }

  test("produce a warning if they can't be opened or aren't advertised", () => {
    const secured = resolved({ ...names, listeners: "PLAINTEXT://a:1,SAFE://a:2" });
    assert.deepEqual(secured.listeners, ["PLAINTEXT a:1 a:1"]);
    assert.match(secured.warnings.join("\n"), /SAFE uses SSL: .*; it is not opened/);
    const amongNodes = { "inter.broker.listener.name": "SAFE" };
    resolved({ ...names, listeners: "PLAINTEXT://a:1,SAFE://a:2", ...amongNodes });
    const silent = resolved({ ...two, "advertised.listeners": "PLAINTEXT://a:1" });
    assert.deepEqual(silent.listeners, ["PLAINTEXT a:1 a:1", "OUTSIDE :::2 nothing"]);
    assert.match(silent.warnings.join("\n"), /OUTSIDE is missing/);
  });

  test("have their own security settings", () => {
    const outcome = resolveBrokerSettings({
      ...names,
      listeners: "PLAINTEXT://a:1,SAFE://a:2",
      "ssl.keystore.location": "/all.pem",
      "ssl.client.auth": "required",
      "listener.name.safe.ssl.keystore.location": "/safe.pem",
      "listener.name.safe.ssl.truststore.location": "/authority.p12",
      "listener.name.safe.ssl.truststore.password": "secret",
      "listener.name.safe.ssl.enabled.protocols": "TLSv1.2,TLSv1.1",
      "listener.name.safe.ssl.cipher.suites":
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_RSA_WITH_AES_128_CBC_SHA,TLS_AES_128_GCM_SHA256",
    });
    assert.ok("settings" in outcome, JSON.stringify(outcome));
    const [open, safe] = outcome.settings.listeners;
    assert.equal(open?.security, undefined);
    assert.deepEqual(safe?.security, {
      protocol: "SSL",
      login: null,
      principalRules: "DEFAULT",
      checksHost: true,
      tls: {
        key: { file: "/safe.pem", password: null },
        certificates: { file: "/safe.pem", password: null },
        authorities: { file: "/authority.p12", password: "secret" },
        keyPassword: null,
        clientAuth: "required",
        versionMin: "TLSv1.2",
        versionMax: "TLSv1.2",
        ciphers: "ECDHE-RSA-AES256-GCM-SHA384:AES128-SHA:TLS_AES_128_GCM_SHA256",
        mayChange: { name: false, hosts: false },
      },
    });
  });

  const refused: readonly (readonly [string, Record<string, string>, RegExp])[] = [
    [
      "more names advertised than there are listeners",
      { ...two, "advertised.listeners": "PLAINTEXT://a:1,SAFE://a:2" },
      /^advertised\.listeners: there is no SAFE in listeners$/,
    ],
    [
      "an inter-broker listener that isn't advertised",
      { ...two, "inter.broker.listener.name": "SAFE" },
      /^inter\.broker\.listener\.name: SAFE is not among .* PLAINTEXT, OUTSIDE$/,
    ],
    ["one name twice", { ...names, listeners: "OUTSIDE://a:1,outside://a:2" }, /different name/],
    [
      "two IPv4 addresses on one port",
      { ...names, listeners: "PLAINTEXT://127.0.0.1:1,OUTSIDE://127.0.0.2:1" },
      /different port/,
    ],
    [
      "an unreachable address",
      { ...two, "advertised.listeners": "PLAINTEXT://a:1,OUTSIDE://[::]:2" },
      /^advertised\.listeners: clients cannot connect to ::;/,
    ],
  ];
  for (const [what, properties, line] of refused) {
    test(`reject ${what}`, () => {
      const outcome = resolveBrokerSettings(properties);
      assert.ok("problems" in outcome, "taken");
      assert.equal(outcome.problems.length, 1, JSON.stringify(outcome.problems));
      assert.match(outcome.problems[0]!, line);
    });
  }
});
