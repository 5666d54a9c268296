// A node's audit log: logins, denials and changes with the deciding rule. It contains no secrets,
// and summarizes bursts as counts.

import { strict as assert } from "node:assert";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { it, test } from "node:test";
import { changes } from "../../src/actors/front-door/audit/audit-log.ts";
import { handlers } from "../../src/actors/front-door/handlers/index.ts";
import { Gofka } from "../../src/library/index.ts";
import {
  CreateAclsRequest,
  CreateAclsResponse,
} from "../../protocol/src/kafka/messages/30-create-acls.ts";
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from "../../protocol/src/kafka/messages/44-incremental-alter-configs.ts";
import { needsOf } from "../../tools/access-table.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { scratchDirectory } from "../support/scratch.ts";

const alter = {
  request: IncrementalAlterConfigsRequest,
  response: IncrementalAlterConfigsResponse,
};
const createAcls = { request: CreateAclsRequest, response: CreateAclsResponse };
const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const TOPIC = 2;
const BROKER = 4;

type Line = Readonly<Record<string, unknown>>;

async function auditedNode(t: TestContext) {
  const scratch = scratchDirectory(t);
  const config = {
    listeners: "SASL_PLAINTEXT://127.0.0.1:0",
    "sasl.enabled.mechanisms": "PLAIN",
    "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_alice="hers" user_bob="his-own";`,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:alice",
    "gofka.audit.dir": join(scratch, "audit"),
  };
  const dataDir = join(scratch, "data");
  const node = await Gofka.start({ config, dataDir, logLevel: "silent" });
  const path = join(scratch, "audit/audit-0.log");
  const text = (): string => (existsSync(path) ? readFileSync(path, "utf8") : "");
  const as = (username: string, password: string) =>
    new TestClient(node.bootstrapServers, {
      credentials: { mechanism: "PLAIN", username, password },
    });
  const lines = (): readonly Line[] =>
    text()
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Line);
  return { node, as, text, lines };
}

async function configure(client: TestClient, resource: [number, string], name: string, to: string) {
  const configs = [{ name, configOperation: 0, value: to }];
  const [resourceType, resourceName] = resource;
  const resources = [{ resourceType, resourceName, configs }];
  const { responses } = await client.ask(alter, { resources, validateOnly: false });
  assert.equal(responses[0]!.errorCode, 0);
}

/** An ACL for all topics with this prefix. */
const acl = (principal: string, operation: number, permissionType: number, prefix: string) => ({
  ...{ resourceType: TOPIC, resourceName: prefix, resourcePatternType: 4, host: "*" },
  ...{ principal, operation, permissionType },
});

it("the audit log records logins, denials and changes, each with its rule", async (t) => {
  const { node, as, text, lines } = await auditedNode(t);
  await using _ = node;
  using alice = as("alice", "hers");
  await alice.createTopic("orders");
  await configure(alice, [TOPIC, "orders"], "retention.ms", "123456");
  const creations = [acl("User:bob", 5, 3, "his-"), acl("User:*", 5, 2, "his-secret")];
  await alice.ask(createAcls, { creations });

  using bob = as("bob", "his-own");
  await bob.createTopic("his-topic");
  await assert.rejects(bob.createTopic("his-secret"));
  for (let times = 0; times < 30; times++) await assert.rejects(bob.createTopic("secret"));
  await assert.rejects(bob.produce("secret", 0, ["x"]));
  using stranger = as("alice", "guessed");
  await assert.rejects(stranger.metadata());
  await until("the refused login is written", () => text().includes("login refused"));

  const shown = lines().map(({ event, user, api, of, need, errors, by }) =>
    JSON.stringify([event, user, api, of ?? need, errors, by].filter((each) => each !== undefined)),
  );
  const allowed = "ALLOW CREATE on TOPIC names with his- for User:bob from *";
  const denied = "DENY CREATE on TOPIC names with his-secret for User:* from *";
  const creating = (name: string) => `CREATE on TOPIC ${name} or CREATE on CLUSTER kafka-cluster`;
  const retention = { type: TOPIC, name: "orders", keys: ["retention.ms"] };
  const none = "no ACL allows it";
  for (const expected of [
    ["login", "User:alice"],
    ["change", "User:alice", "CreateTopics", ["orders"], [], ["super user"]],
    ["change", "User:alice", "IncrementalAlterConfigs", [retention], [], ["super user"]],
    ["change", "User:bob", "CreateTopics", ["his-topic"], [], [allowed]],
    ["denied", "User:bob", "CreateTopics", creating("his-secret"), [denied, none]],
    ["denied", "User:bob", "CreateTopics", creating("secret"), [none]],
    ["login refused", "User:ANONYMOUS"],
  ]) {
    assert.ok(
      shown.includes(JSON.stringify(expected)),
      `${JSON.stringify(expected)}\n${shown.join("\n")}`,
    );
  }
  const ofBob = () =>
    lines().filter(({ event, user }) => event === "denied" && user === "User:bob");
  assert.equal(ofBob().length, 10, "a burst is summarized");
  await node.stop();
  assert.ok(Number(ofBob().at(-1)!["notWritten"]) >= 21, "the count is written at shutdown");
  assert.doesNotMatch(text(), /hers|his-own|guessed|123456/);
});

it("the audit log records reads only if enabled, and counts repeats", async (t) => {
  const { node, as, lines } = await auditedNode(t);
  await using _ = node;
  using alice = as("alice", "hers");
  await alice.createTopic("orders");
  await alice.produce("orders", 0, ["unseen"]);
  await configure(alice, [BROKER, ""], "gofka.audit.reads", "true");
  for (const value of ["a", "b", "c"]) await alice.produce("orders", 0, [value]);
  await node.stop();
  const writes = lines().filter(({ event, api }) => event === "allowed" && api === "Produce");
  const entries = writes.map(({ user, need, by, notWritten }) => ({ user, need, by, notWritten }));
  const alike = { user: "User:alice", need: "WRITE on TOPIC orders" };
  assert.deepEqual(entries, [
    { ...alike, by: ["super user"], notWritten: undefined },
    { ...alike, by: undefined, notWritten: 2 },
  ]);
});

test("the audit log covers every API that changes shared state", () => {
  /** These only create topics implicitly or write transaction markers. */
  const others = ["Metadata", "WriteTxnMarkers"];
  const changing = handlers
    .filter(({ name }) => !others.includes(name))
    .filter((handler) => {
      const needs = [...needsOf(handler).keys()];
      return needs.some((need) =>
        /\b(CREATE|DELETE|ALTER|ALTER_CONFIGS|CREATE_TOKENS) /.test(need),
      );
    });
  assert.deepEqual(
    changing.filter(({ apiKey }) => !changes.has(apiKey)).map(({ name }) => name),
    [],
  );
});
