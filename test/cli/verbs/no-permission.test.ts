// Errors for a user without the required ACLs.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofka } from "./stage.ts";

const module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const users = `username="admin" password="b" user_admin="b" user_alice="secret"`;

it("fails with the authorization error instead of waiting", async (t) => {
  await using node = await Gofka.start({
    config: {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "security.inter.broker.protocol": "SASL_PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "sasl.mechanism.inter.broker.protocol": "PLAIN",
      "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${module} ${users};`,
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin",
    },
  });
  const directory = scratchDirectory(t);
  const as = (name: string, password: string) => {
    const file = join(directory, name);
    const login = `sasl.jaas.config=${module} username="${name}" password="${password}";`;
    const way = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN";
    writeFileSync(file, `bootstrap.servers=${node.bootstrapServers}\n${way}\n${login}\n`);
    return (line: string, typed = {}) =>
      gofka(line, { ...typed, set: { GOFKA_COMMAND_CONFIG: file, GOFKA_TIMEOUT: "10" } });
  };
  const [admin, alice] = [as("admin", "b"), as("alice", "secret")];
  await admin("topics create orders");
  const refusals: readonly (readonly [string, RegExp])[] = [
    ["consume orders", /TOPIC_AUTHORIZATION_FAILED.*gofka acls list/],
    ["consume orders --group billing", /AUTHORIZATION_FAILED.*gofka acls list/],
    ["produce orders", /TOPIC_AUTHORIZATION_FAILED.*gofka acls list/],
    ["bench produce orders --records 1", /TOPIC_AUTHORIZATION_FAILED/],
    ["topics describe orders", /topic "orders" not found; .* all that you can access/],
  ];
  for (const [line, sentence] of refusals) {
    const { code, err } = await alice(line, { stdin: "x\n" });
    assert.equal(code, 1, line);
    assert.match(err, sentence);
  }
  await admin("acls create --allow User:alice --operation read --topic orders");
  const { code, err } = await alice("consume orders --group billing");
  assert.equal(code, 1);
  assert.match(err, /GROUP_AUTHORIZATION_FAILED.*gofka acls list/);
});
