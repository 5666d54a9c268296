// SASL settings from Kafka's keys: which ones enable logins on a listener, and the errors for
// invalid ones.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { resolveBrokerSettings } from "../../src/config/broker-config.ts";
import { parseJaas } from "../../protocol/src/properties/jaas.ts";

const KAFKAS = "org.apache.kafka.common.security";
const plainUsers = `${KAFKAS}.plain.PlainLoginModule required username="n" password="x" user_alice="a;b=\\"c\\"" user_bob='d';`;
const sasl = { listeners: "SASL_PLAINTEXT://127.0.0.1:1" };
const plainKey = "listener.name.sasl_plaintext.plain.sasl.jaas.config";

describe("a SASL listener", () => {
  test("accepts PLAIN and SCRAM from an existing server.properties", () => {
    const outcome = resolveBrokerSettings({
      ...sasl,
      "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
      [plainKey]: plainUsers,
      "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config": `${KAFKAS}.scram.ScramLoginModule required;`,
      "connections.max.reauth.ms": "1000",
    });
    assert.ok("settings" in outcome, JSON.stringify(outcome));
    const { security } = outcome.settings.listeners[0]!;
    assert.deepEqual(security?.login, {
      mechanisms: ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"],
      users: [
        ["alice", 'a;b="c"'],
        ["bob", "d"],
      ],
      tokens: null,
      frameBytesMax: 65_536,
      reauthenticationMs: 1000,
      failureDelayMs: 100,
    });
  });

  const refused: readonly (readonly [string, Record<string, string>, RegExp])[] = [
    [
      "Kerberos, which is the default",
      {},
      /GSSAPI is not supported; use one of PLAIN, SCRAM-SHA-256/,
    ],
    [
      "PLAIN without users",
      { "sasl.enabled.mechanisms": "PLAIN" },
      /PLAIN has no users: set listener\.name\.sasl_plaintext\.plain\.sasl\.jaas\.config=/,
    ],
    [
      "another login module",
      { "sasl.enabled.mechanisms": "PLAIN", [plainKey]: 'com.example.Ldap required user_a="b";' },
      /the module com\.example\.Ldap is not supported/,
    ],
    [
      "a truncated line",
      { "sasl.enabled.mechanisms": "PLAIN", [plainKey]: plainUsers.slice(0, -1) },
      /must end with a semicolon/,
    ],
    [
      "tokens without keys",
      { "sasl.enabled.mechanisms": "OAUTHBEARER" },
      /set sasl\.oauthbearer\.jwks\.endpoint\.url/,
    ],
  ];
  for (const [what, properties, line] of refused) {
    test(`rejects ${what}`, () => {
      const outcome = resolveBrokerSettings({ ...sasl, ...properties });
      assert.ok("problems" in outcome, "taken");
      assert.match(outcome.problems.join("\n"), line);
      assert.ok(!outcome.problems.join().includes("a;b"), "the message contains a password");
    });
  }
});

test("parses JAAS configs as Java does, and reports errors without quoting them", () => {
  const entry = parseJaas(` a.B  required\n x = "1 2"\ty='3"' z=4 ; `);
  assert.ok(typeof entry !== "string", JSON.stringify(entry));
  assert.deepEqual(
    [...entry.options],
    [
      ["x", "1 2"],
      ["y", '3"'],
      ["z", "4"],
    ],
  );
  for (const wrong of [
    "",
    ";",
    "a.B;",
    "a.B required",
    'a.B required x="1;',
    "a.B required x;",
    "a.B required =x;",
    "a.B required x==;",
  ]) {
    assert.equal(typeof parseJaas(wrong), "string", wrong);
  }
});
