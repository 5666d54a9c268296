// Delegation tokens by `kafka.admin()`, with the properties files that Kafka's own tools take: made, logged in with,
// renewed and ended.
//
//   node test/foreign/client-tokens.ts [--against gofka|kafka]

import assert from "node:assert/strict";
import { ClientError, Kafka, kafkaOptionsFrom } from "../../clients/node/src/index.ts";
import { until } from "../support/kafka-client.ts";
import { against } from "./harness.ts";
import { adminProperties, loggingIn, tokenProperties } from "./logged-in.ts";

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
    await checks.check("a token lets somebody in until it ends", async () => {
      const renewers = ["User:alice"];
      const token = await admin.createDelegationToken({ renewers, lifetimeMs: 2 * HOUR_MS });
      assert.deepEqual([token.owner, token.endsMs - token.issuedMs], ["User:admin", 2 * HOUR_MS]);
      const seen = () => admin.describeDelegationTokens(["User:admin"]);
      await until("the brokers know it", async () => (await seen()).length === 1);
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
      await until("it is gone", async () => (await seen()).length === 0);
      assert.equal(await codeOf(as(bearer).connect()), "refused");
    });
    await checks.check("one that nobody knows", async () => {
      const refusal = await codeOf(admin.renewDelegationToken(new Uint8Array(64)));
      assert.equal(refusal, "DELEGATION_TOKEN_NOT_FOUND");
    });
  },
  { settings: loggingIn },
);
