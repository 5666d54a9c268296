// When a node serves the REST API, and which logins it accepts there.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { parseProperties } from "../../protocol/src/properties/server-properties.ts";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";

type Properties = Readonly<Record<string, string>>;

const common = {
  "gofka.http.port": "0",
  "sasl.enabled.mechanisms": "SCRAM-SHA-256",
  "ssl.keystore.location": "/node.pem",
  "ssl.truststore.location": "/authority.pem",
};

function httpOf(properties: Properties) {
  const resolved = resolveBrokerSettings(properties);
  assert.ok("settings" in resolved, JSON.stringify(resolved));
  return resolved.settings.http!;
}

/** Returns the accepted logins, each with the listener that checks it. */
function loginsOf(protocols: readonly string[], more: Properties = {}): string {
  const listeners = protocols.map((name, at) => `${name}://:${9092 + at}`).join();
  const api = httpOf({ ...common, listeners, ...more }).api!;
  const all = {
    anonymous: api.anonymous,
    password: api.passwords.join(),
    certificate: api.certificates?.listener,
    both: api.needsCertificate,
  };
  return Object.entries(all)
    .flatMap(([kind, listener]) => (listener ? `${kind} ${listener}` : []))
    .join(", ");
}

describe("the REST API of a node", () => {
  it("is on by default only on a loopback address", () => {
    const isOn = (host: string, more = {}) =>
      httpOf({ ...common, "gofka.http.host": host, ...more }).api !== null;
    for (const host of ["127.0.0.1", "localhost", "[::1]"]) assert.ok(isOn(host), host);
    for (const host of ["::", "0.0.0.0", "10.0.0.1", "127.example"]) assert.ok(!isOn(host), host);
    assert.ok(isOn("::", { "gofka.http.api": "true" }));
    assert.ok(!isOn("127.0.0.1", { "gofka.http.api": "false" }));
  });

  it("stays off with the released and current settings that open the port to the network", () => {
    for (const folder of ["../released/programs-2", "../../deploy"]) {
      for (const name of ["container", "node-1", "node-2", "node-3"]) {
        const file = join(import.meta.dirname, folder, `${name}.properties`);
        const parsed = parseProperties(readFileSync(file, "utf8"));
        assert.ok("properties" in parsed);
        const { host, api } = httpOf(parsed.properties);
        assert.deepEqual({ host, api }, { host: "::", api: null }, file);
      }
    }
  });

  it("allows anonymous access only if no listener requires a login, or on request", () => {
    const mixed = ["PLAINTEXT", "SASL_SSL"];
    assert.equal(loginsOf(["PLAINTEXT"]), "anonymous PLAINTEXT");
    assert.equal(loginsOf(["SSL"]), "anonymous SSL");
    assert.equal(loginsOf(mixed), "password SASL_SSL");
    assert.equal(loginsOf(["PLAINTEXT", "SSL"], { "ssl.client.auth": "required" }), "");
    const only = (names: string) => loginsOf(mixed, { "gofka.http.login.listeners": names });
    assert.equal(only("plaintext"), "anonymous PLAINTEXT");
    assert.equal(only("SASL_SSL"), "password SASL_SSL");
    assert.equal(only("SASL_SSL,PLAINTEXT"), "anonymous PLAINTEXT, password SASL_SSL");
  });

  it("accepts certificates only with the authorities of their listener", () => {
    const https = { "gofka.http.tls.listener": "SSL" };
    const asking = (auth: string) => loginsOf(["SSL"], { ...https, "ssl.client.auth": auth });
    assert.equal(asking("none"), "anonymous SSL");
    assert.equal(asking("requested"), "anonymous SSL, certificate SSL");
    assert.equal(asking("required"), "certificate SSL");
  });

  it("doesn't accept a password alone if the listener requires a certificate too", () => {
    const both = { "listener.name.sasl_ssl.ssl.client.auth": "required" };
    assert.equal(loginsOf(["SASL_SSL"], both), "");
    const https = { ...both, "gofka.http.tls.listener": "SASL_SSL" };
    assert.equal(loginsOf(["SASL_SSL"], https), "password SASL_SSL, both true");
  });

  it("doesn't quote an invalid URL, which may include a password", () => {
    const problem =
      "Invalid value [hidden] for configuration gofka.http.connect.url: String must be a URL such as http://connect:8083";
    assert.deepEqual(resolveBrokerSettings({ "gofka.http.connect.url": "htp://ann:secret@a" }), {
      problems: [problem],
    });
  });

  it("rejects settings that name an unusable listener", () => {
    const wrong = { "gofka.http.login.listeners": "NONE", "gofka.http.tls.listener": "PLAINTEXT" };
    assert.deepEqual(resolveBrokerSettings({ "gofka.http.port": "0", ...wrong }), {
      problems: [
        "gofka.http.login.listeners: there is no advertised listener named NONE",
        "gofka.http.tls.listener: PLAINTEXT is not a listener that uses SSL or SASL_SSL",
      ],
    });
  });
});
