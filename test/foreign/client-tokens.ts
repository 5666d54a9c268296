// Creates, logs in with, renews and expires delegation tokens through `kafka.admin()`, configured
// from the same properties files as Kafka's tools.
//
//   node test/foreign/client-tokens.ts [--against gofka|kafka]

import assert from "node:assert/strict";
import { ClientError, Kafka, kafkaOptionsFrom } from "../../clients/node/src/index.ts";
import { until } from "../support/kafka-client.ts";
import { against } from "./harness.ts";
import { adminProperties, loggingIn, tokenProperties } from "./sasl-settings.ts";

const HOUR_MS = 3_600_000;

const codeOf = async (asked: Promise<unknown>): Promise<string> =>
  await asked.then(
    () => "none",
    (error: unknown) => (error instanceof ClientError ? error.code : String(error)),
  );

await against(
  async (checks, brokers) => {
    const as = (properties: string) => {
      const own = { brokers, retry: { retries: 0 } };
      return new Kafka(kafkaOptionsFrom(properties, own)).admin();
    };
    await using admin = as(adminProperties);
    await checks.check("accepts logins with a token until it expires", async () => {
      const renewers = ["User:alice"];
      const token = await admin.createDelegationToken({ renewers, lifetimeMs: 2 * HOUR_MS });
      assert.deepEqual([token.owner, token.endsMs - token.issuedMs], ["User:admin", 2 * HOUR_MS]);
      const seen = () => admin.describeDelegationTokens(["User:admin"]);
      await until("the brokers have the token", async () => (await seen()).length === 1);
      assert.deepEqual((await seen())[0]!.renewers, renewers);
      const code = Buffer.from(token.hmac).toString("base64");
      const bearer = tokenProperties(token.tokenId, code);
      {
        await using guest = as(bearer);
        assert.deepEqual(await guest.listTopics(), []);
        const refusal = await codeOf(guest.createDelegationToken());
        assert.equal(refusal, "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED");
      }
      const untilMs = await admin.renewDelegationToken(token.hmac, HOUR_MS);
      assert.ok(Math.abs(untilMs - Date.now() - HOUR_MS) < 60_000);
      await admin.expireDelegationToken(token.hmac);
      await until("the token is removed", async () => (await seen()).length === 0);
      assert.equal(await codeOf(as(bearer).connect()), "refused");
    });
    await checks.check("returns DELEGATION_TOKEN_NOT_FOUND for an unknown token", async () => {
      const refusal = await codeOf(admin.renewDelegationToken(new Uint8Array(64)));
      assert.equal(refusal, "DELEGATION_TOKEN_NOT_FOUND");
    });
  },
  { settings: loggingIn },
);
