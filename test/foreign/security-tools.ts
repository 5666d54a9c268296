// Runs Apache's ACL, user and delegation token tools against Gofka and Kafka and compares the
// output. Both brokers require a login.
//
//   node test/foreign/security-tools.ts [--left gofka|kafka] [--only WORD,...] [--show]

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { Broker } from "../../bench/broker.ts";
import {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse,
} from "../../protocol/src/kafka/messages/38-create-delegation-token.ts";
import { server, tools } from "./apache-steps.ts";
import type { Which } from "./harness.ts";
import { Checks, scratch, startBroker } from "./harness.ts";
import { adminProperties, loggingIn, openAs, tokenProperties } from "./sasl-settings.ts";
import type { Step } from "./side-by-side.ts";
import { compare, java } from "./side-by-side.ts";

const { values: given } = parseArgs({
  strict: false,
  options: {
    left: { type: "string", default: "gofka" },
    only: { type: "string", default: "" },
    show: { type: "boolean", default: false },
  },
});

const admin = join(scratch, "admin.properties");
writeFileSync(admin, adminProperties);

function stepOf(main: string, name: string, words: readonly string[], expect?: RegExp): Step {
  return {
    name: `${main.split(".").at(-1)}: ${name}`,
    main,
    words: (broker) => [...server(broker), "--command-config", admin, ...words],
    anyOrder: true,
    ...(expect !== undefined && { expect }),
  };
}

const acls = (name: string, words: string, expect?: RegExp): Step => ({
  ...stepOf(`${tools}.AclCommand`, name, words.split(" "), expect),
  // The order of Java's sets varies between runs.
  normalise: (text) =>
    text.replaceAll(/(?<=operations \[)[^\]]+/g, (list) => list.split(", ").toSorted().join(", ")),
});
const users = (name: string, words: string, expect?: RegExp): Step =>
  stepOf(
    "kafka.admin.ConfigCommand",
    name,
    ["--entity-type", "users", ...words.split(" ")],
    expect,
  );

/** Masks ids, HMACs, times and column widths, which differ between brokers. */
const tokens = (name: string, words: string, expect?: RegExp): Step => ({
  ...stepOf(`${tools}.DelegationTokenCommand`, name, words.split(" "), expect),
  normalise: (text) =>
    text
      .replaceAll(/[\w+/-]{86}==/g, "CODE")
      .replaceAll(/\b[\w-]{22}\b/g, "ID")
      .replaceAll(/\d{4}-\d\d-\d\dT\d\d:\d\d/g, "TIME")
      .replaceAll(/[A-Z][a-z]{2} [A-Z][a-z]{2} \d\d [\d:]{8} \w+ \d{4}/g, "TIME")
      .replaceAll(/ +/g, " "),
});

const steps: readonly Step[] = [
  acls("add", "--add --allow-principal User:a --operation Read --topic t", /User:a/),
  acls("add for a producer", "--add --allow-principal User:b --producer --topic t --idempotent"),
  acls("add for a consumer", "--add --allow-principal User:b --consumer --topic t --group g"),
  acls(
    "add a prefixed deny rule for one host",
    "--add --deny-principal User:* --deny-host 10.0.0.1 --operation All --topic se --resource-pattern-type prefixed",
  ),
  acls("add for the cluster", "--add --allow-principal User:c --operation Describe --cluster"),
  acls(
    "add for a user",
    "--add --allow-principal User:c --operation CreateTokens --user-principal User:a",
  ),
  acls(
    "add an operation that topics don't have",
    "--add --allow-principal User:a --operation ClusterAction --topic t",
  ),
  acls("list", "--list", /User:b/),
  acls(
    "list the ACLs that match a topic",
    "--list --topic secret --resource-pattern-type match",
    /10\.0\.0\.1/,
  ),
  acls("remove", "--remove --force --allow-principal User:a --operation Read --topic t"),
  acls("list the remaining ACLs", "--list", /User:c/),

  users("none", "--describe"),
  users(
    "set a password",
    "--alter --entity-name ann --add-config SCRAM-SHA-256=[iterations=8192,password=p]",
    /Completed/,
  ),
  users(
    "set two passwords at once",
    "--alter --entity-name ann --add-config SCRAM-SHA-256=[password=p],SCRAM-SHA-512=[password=p]",
  ),
  users("describe", "--describe --entity-name ann", /iterations=8192/),
  users("remove a password", "--alter --entity-name ann --delete-config SCRAM-SHA-256"),
  users("describe after removing", "--describe --entity-name ann"),

  tokens(
    "create",
    "--create --max-life-time-period -1 --renewer-principal User:ann",
    /CODE|User:ann/,
  ),
  tokens(
    "create for another user",
    "--create --max-life-time-period 3600000 --owner-principal User:ann",
  ),
  tokens("describe", "--describe"),
  tokens("describe by owner", "--describe --owner-principal User:ann", /User:ann/),
  tokens("renew an unknown token", "--renew --renew-time-period -1 --hmac AAAA"),
];

const create = { request: CreateDelegationTokenRequest, response: CreateDelegationTokenResponse };

/**
 * Logs in from Java with a token that admin created for ann. She has no ACLs and sees no topics.
 */
async function logInByToken(broker: Broker): Promise<void> {
  const connection = await openAs(broker.bootstrap, "admin", "admin-secret");
  const owner = { ownerPrincipalType: "User", ownerPrincipalName: "ann" };
  const body = { ...owner, renewers: [], maxLifetimeMs: -1 };
  const { tokenId, hmac, errorCode } = await connection.ask(create, 3, body);
  connection.end();
  assert.equal(errorCode, 0);
  const file = join(scratch, `token-${broker.name}.properties`);
  writeFileSync(file, tokenProperties(tokenId, Buffer.from(hmac).toString("base64")));
  const words = [...server(broker), "--command-config", file, "--list"];
  const { code, stdout, stderr } = await java(`${tools}.TopicCommand`, words);
  assert.equal(code, 0, stdout + stderr);
}

const words = String(given.only).split(",");
const checks = new Checks();
const [left, right] = await Promise.all([
  startBroker(given.left as Which, { settings: { "node.id": "1", ...loggingIn } }),
  startBroker("kafka", { settings: loggingIn }),
]);
try {
  for (const step of steps) {
    if (!words.some((word) => step.name.includes(word))) continue;
    await compare(checks, step, [left, right], given.show === true);
  }
  for (const broker of [left, right]) {
    await checks.check(`a client logs in with a token: ${broker.name}`, () => logInByToken(broker));
  }
} finally {
  await left.stop();
  await right.stop();
}
checks.finish();
