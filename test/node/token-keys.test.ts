// Token signing keys from a server that is late, unresponsive, or has newer keys than the node.

import { strict as assert } from "node:assert";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { TestClient, until } from "../support/kafka-client.ts";
import { TokenIssuer } from "../support/token-issuer.ts";

const RETRY_MAX_MS = 400;

/** A key server that responds with `jwks` once it's set. `asked` counts the requests. */
async function publisher(t: TestContext) {
  const state = { jwks: "", isSilent: false, asked: 0 };
  const unanswered: ServerResponse[] = [];
  const server = createServer((_, response) => {
    state.asked += 1;
    if (state.isSilent) return void unanswered.push(response);
    response.statusCode = state.jwks === "" ? 503 : 200;
    response.end(state.jwks);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`;
  return { state, url };
}

function startNode(url: string): Promise<Gofka> {
  const config = {
    listeners: "SASL_PLAINTEXT://127.0.0.1:0",
    "sasl.enabled.mechanisms": "OAUTHBEARER",
    "sasl.oauthbearer.jwks.endpoint.url": url,
    "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms": String(RETRY_MAX_MS),
  };
  return Gofka.start({ config, logLevel: "silent" });
}

const clientOf = (node: Gofka, token: () => string): TestClient =>
  new TestClient(node.bootstrapServers, { credentials: { mechanism: "OAUTHBEARER", token } });

describe("token signing keys", () => {
  it("don't delay startup, and the first client waits for them", async (t) => {
    const issuer = new TokenIssuer();
    const { state, url } = await publisher(t);
    await using node = await startNode(url);
    using client = clientOf(node, () => issuer.token());
    const pending = client.metadata();
    state.jwks = issuer.jwks;
    await pending;
  });

  it("aren't required for the node to start", async (t) => {
    const { state, url } = await publisher(t);
    state.isSilent = true;
    await using node = await startNode(url);
    assert.ok(node.bootstrapServers !== "");
  });

  it("are refreshed immediately for an unknown key, but not for every forged token", async (t) => {
    const [first, second] = [new TokenIssuer("first"), new TokenIssuer("second")];
    const { state, url } = await publisher(t);
    state.jwks = first.jwks;
    await using node = await startNode(url);
    using early = clientOf(node, () => first.token());
    await early.metadata();
    const startedMs = performance.now();
    state.asked = 0;
    for (let count = 0; count < 40; count++) {
      using stranger = clientOf(node, () => first.token({}, { kid: `made up ${count}` }));
      await assert.rejects(stranger.metadata());
    }
    const most = Math.ceil((performance.now() - startedMs) / RETRY_MAX_MS) + 1;
    assert.ok(state.asked <= most, `${state.asked} times, at most ${most}`);

    state.jwks = second.jwks;
    using late = clientOf(node, () => second.token());
    await until("the new key is accepted before the hourly refresh", () =>
      late.metadata().then(
        () => true,
        () => false,
      ),
    );
  });
});
