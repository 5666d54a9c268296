// OAUTHBEARER authentication, with the token source configured in Kafka client properties.

import { strict as assert } from "node:assert";
import { unlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, it } from "node:test";
import type { TestContext } from "node:test";
import { pathToFileURL } from "node:url";
import { Kafka, kafkaOptionsFrom } from "../../src/index.ts";
import { Gofka } from "../../../../src/library/index.ts";
import { until } from "../../../../test/support/kafka-client.ts";
import { scratchDirectory } from "../../../../test/support/scratch.ts";
import { TokenIssuer } from "../../../../test/support/token-issuer.ts";

const MODULE = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

type TokenRequest = { readonly authorization: string | undefined; readonly body: string };

/** Starts an OAuth server that responds with the result of `answer`. */
async function tokenServer(t: TestContext, answer: () => { status?: number; body: string }) {
  const asked: TokenRequest[] = [];
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => (body += String(chunk)));
    request.on("end", () => {
      asked.push({ authorization: request.headers.authorization, body });
      const { status = 200, body: text } = answer();
      response.writeHead(status, { "content-type": "application/json" }).end(text);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/token`, asked };
}

const basic = (text: string): string => `Basic ${Buffer.from(text).toString("base64")}`;

/** Returns the token provider that these properties configure. */
function supplyOf(properties: Readonly<Record<string, string>>): () => Promise<string> {
  const { sasl } = kafkaOptionsFrom({
    "bootstrap.servers": "127.0.0.1:1",
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "OAUTHBEARER",
    ...properties,
  });
  assert.ok(sasl !== undefined && "oauthBearerProvider" in sasl);
  return async () => (await sasl.oauthBearerProvider()).value;
}

describe("a token configured by client properties", () => {
  it("is read from a file and authenticates against a node", async (t) => {
    const directory = scratchDirectory(t);
    const issuer = new TokenIssuer();
    const [jwks, token] = ["jwks.json", "token"].map((name) => join(directory, name));
    writeFileSync(jwks!, issuer.jwks);
    writeFileSync(token!, `${issuer.token()}\n`);
    const config = {
      listeners: "SASL_PLAINTEXT://127.0.0.1:0",
      "sasl.enabled.mechanisms": "OAUTHBEARER",
      "sasl.oauthbearer.jwks.endpoint.url": pathToFileURL(jwks!).href,
    };
    await using node = await Gofka.start({ config, logLevel: "silent" });
    const options = kafkaOptionsFrom(`
      bootstrap.servers=${node.bootstrapServers}
      security.protocol=SASL_PLAINTEXT
      sasl.mechanism=OAUTHBEARER
      sasl.jaas.config=${MODULE} ;
      sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
      sasl.oauthbearer.token.endpoint.url=${pathToFileURL(token!).href}`);
    await using admin = new Kafka(options).admin();
    assert.deepEqual(await admin.listTopics(), []);
    unlinkSync(token!);
    const late = new Kafka({ ...options, retry: { retries: 0 } }).admin();
    await assert.rejects(late.connect(), /the token provider failed: ENOENT/);
  });

  it("is fetched from an OAuth server once, and reused while it's valid", async (t) => {
    let number = 0;
    const { url, asked } = await tokenServer(t, () => ({
      body: JSON.stringify({ access_token: `token-${number++}`, expires_in: 3600 }),
    }));
    const supply = supplyOf({
      "sasl.oauthbearer.token.endpoint.url": url,
      "sasl.jaas.config": `${MODULE} clientId="ann" clientSecret="a b" scope="kafka";`,
    });
    assert.deepEqual(await Promise.all([supply(), supply()]), ["token-0", "token-0"]);
    assert.equal(await supply(), "token-0");
    const body = "grant_type=client_credentials&scope=kafka";
    assert.deepEqual(asked, [{ authorization: basic("ann:a b"), body }]);
  });

  it("is fetched again when it's about to expire or the server fails", async (t) => {
    let number = 0;
    const { url, asked } = await tokenServer(t, () => {
      if (number++ === 0) return { status: 503, body: "" };
      return { body: JSON.stringify({ access_token: `token-${number}`, expires_in: 0.001 }) };
    });
    const supply = supplyOf({
      "sasl.oauthbearer.token.endpoint.url": url,
      "sasl.oauthbearer.client.credentials.client.id": "ann",
      "sasl.oauthbearer.client.credentials.client.secret": "a b",
      "sasl.oauthbearer.header.urlencode": "true",
    });
    assert.equal(await supply(), "token-2");
    await until("another one", async () => (await supply()) !== "token-2");
    assert.equal(asked[0]?.authorization, basic("ann:a%20b"));
  });

  it("fails with the server's reason if the server rejects the request", async (t) => {
    const { url, asked } = await tokenServer(t, () => ({ status: 401, body: "who are you?" }));
    const credentials = `${MODULE} clientId="ann" clientSecret="wrong";`;
    const supply = supplyOf({
      "sasl.oauthbearer.token.endpoint.url": url,
      "sasl.jaas.config": credentials,
    });
    await assert.rejects(supply(), /\/token returned no token: HTTP status 401 who are you\?/);
    assert.equal(asked.length, 1);
  });

  it("is created locally for brokers that don't verify signatures", async () => {
    const claims = 'unsecuredLoginStringClaim_sub="ann" unsecuredLoginListClaim_scope="|a|b"';
    const token = await supplyOf({ "sasl.jaas.config": `${MODULE} ${claims};` })();
    const [head, body, signature] = token.split(".");
    const read = (text = ""): unknown => JSON.parse(Buffer.from(text, "base64url").toString());
    assert.deepEqual([read(head), signature], [{ alg: "none" }, ""]);
    const { iat, exp, ...rest } = read(body) as { iat: number; exp: number };
    assert.deepEqual([rest, Math.round(exp - iat)], [{ sub: "ann", scope: ["a", "b"] }, 3600]);
  });
});
