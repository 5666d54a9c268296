// Delegation tokens through `kafka.admin()`: one user creates a token, and another client
// authenticates with it until it expires.

import { strict as assert } from "node:assert";
import { after, before, describe, it } from "node:test";
import type { SaslOptions } from "../../src/index.ts";
import { ClientError, Kafka } from "../../src/index.ts";
import { Gofka } from "../../../../src/library/index.ts";

const PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const ann: SaslOptions = { mechanism: "plain", username: "ann", password: "a" };
const HOUR_MS = 3_600_000;

const hasCode =
  (code: string) =>
  (error: unknown): boolean =>
    error instanceof ClientError && error.code === code;

describe("delegation tokens", () => {
  let node: Gofka;
  const as = (sasl: SaslOptions) =>
    new Kafka({ brokers: node.bootstrapServers, sasl, retry: { retries: 1 } }).admin();
  before(async () => {
    node = await Gofka.start({
      logLevel: "silent",
      config: {
        listeners: "SASL_PLAINTEXT://127.0.0.1:0",
        "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256",
        "listener.name.sasl_plaintext.plain.sasl.jaas.config": `${PLAIN} user_ann="a" user_bob="b";`,
        "delegation.token.secret.key": "a secret of all nodes",
      },
    });
  });
  after(async () => await node.stop());

  it("can be created, described, renewed and expired, and authenticate while valid", async () => {
    await using admin = as(ann);
    const token = await admin.createDelegationToken({
      renewers: ["User:bob"],
      lifetimeMs: 3 * HOUR_MS,
    });
    assert.deepEqual([token.owner, token.requester], ["User:ann", "User:ann"]);
    assert.equal(token.endsMs - token.issuedMs, 3 * HOUR_MS);
    const seen = await admin.describeDelegationTokens(["User:ann"]);
    assert.deepEqual(
      seen.map(({ tokenId, renewers }) => ({ tokenId, renewers })),
      [{ tokenId: token.tokenId, renewers: ["User:bob"] }],
    );
    assert.deepEqual(await admin.describeDelegationTokens(["User:carl"]), []);

    const password = Buffer.from(token.hmac).toString("base64");
    const byToken: SaslOptions = {
      ...{ mechanism: "scram-sha-256", username: token.tokenId, password },
      delegationToken: true,
    };
    const passedOn = as(byToken);
    assert.deepEqual(await passedOn.listTopics(), []);
    // A client that authenticated with a token can't create another.
    await assert.rejects(
      passedOn.createDelegationToken(),
      hasCode("DELEGATION_TOKEN_REQUEST_NOT_ALLOWED"),
    );
    await passedOn.disconnect();

    await using bob = as({ mechanism: "plain", username: "bob", password: "b" });
    const renewed = await bob.renewDelegationToken(token.hmac, HOUR_MS);
    assert.ok(Math.abs(renewed - Date.now() - HOUR_MS) < 60_000);
    await admin.expireDelegationToken(token.hmac);
    await assert.rejects(
      admin.renewDelegationToken(token.hmac),
      hasCode("DELEGATION_TOKEN_NOT_FOUND"),
    );
    assert.deepEqual(await admin.describeDelegationTokens(), []);
    await assert.rejects(as(byToken).connect(), /authentication failed/);
  });

  it("reject a principal without a type", async () => {
    await using admin = as(ann);
    await assert.rejects(
      admin.createDelegationToken({ renewers: ["bob"] }),
      /"bob" is not a principal: write User:bob/,
    );
  });

  it("fail with a named error if the broker has no token secret or the client is anonymous", async () => {
    await using open = await Gofka.start({ logLevel: "silent" });
    await using admin = new Kafka({ brokers: open.bootstrapServers }).admin();
    for (const asked of [admin.createDelegationToken(), admin.describeDelegationTokens()]) {
      await assert.rejects(
        asked,
        (error: unknown) =>
          error instanceof ClientError && error.code.startsWith("DELEGATION_TOKEN_"),
      );
    }
  });
});
