// `gofka console` in front of real nodes.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { after, describe, it } from "node:test";
import { Gofka } from "../../../src/library/index.ts";
import { plainUsers } from "../../http/node-api.ts";
import { basic, cookiesOf, send } from "../../rest/raw-http.ts";
import { Authority } from "../../support/authority.ts";
import { until } from "../../support/kafka-client.ts";
import { scratchDirectory } from "../../support/scratch.ts";
import { gofka } from "../verbs/stage.ts";
import { runConsole, startGuardedNode } from "./guarded-node.ts";

const guarded = await startGuardedNode();
const { brokers, provider } = guarded;
after(() => guarded.close());

async function serve(t: TestContext, line: string, set = {}) {
  const running = await runConsole(line, set);
  t.after(async () => {
    await running.stop();
    assert.deepEqual(
      running.said.filter((text) => text.includes("internal error")),
      [],
    );
  });
  const clusters = async (headers = {}) =>
    (await send(`${running.url}/v3/session`, { headers })).body.clusters;
  /** Returns the names of the first cluster's topics, or the status of the failure. */
  const topics = async (headers = {}) => {
    const [{ name }] = await clusters();
    const { status, body } = await send(`${running.url}/v3/clusters/${name}/topics`, { headers });
    return body.data?.map(({ topic_name }: { topic_name: string }) => topic_name) ?? status;
  };
  return { ...running, clusters, topics };
}

const bearer = (token: string) => ({ authorization: `Bearer ${token}` });

describe("logins", () => {
  it("finds the mechanism for each caller, and leaves access to the cluster's ACLs", async (t) => {
    const { clusters, topics, startLink } = await serve(t, `-b ${brokers}`);
    assert.deepEqual([(await clusters())[0].logins, startLink], [["password", "token"], undefined]);
    assert.deepEqual(await topics(basic("admin", "admin-secret")), ["orders"]);
    assert.deepEqual(await topics(basic("carol", "carol-secret")), []);
    assert.deepEqual(await topics(bearer(provider.issuer.token({ sub: "admin" }))), ["orders"]);
    const wrong = [
      {},
      basic("admin", "carol-secret"),
      bearer("a.b.c"),
      bearer(provider.issuer.token({ exp: 1 })),
    ];
    for (const headers of wrong) assert.equal(await topics(headers), 401);
  });

  it("uses its own login only for the holder of the printed address", async (t) => {
    const { url, clusters, topics, startLink, greeting } = await serve(
      t,
      `-b ${brokers} ${guarded.asAdmin}`,
    );
    assert.doesNotMatch(greeting, /admin-secret/);
    assert.match((await clusters())[0].notice, /only for the person who started it/);
    assert.equal(await topics(), 401);
    assert.deepEqual(await topics(basic("carol", "carol-secret")), []);
    const guessed = await send(`${url}/login?token=guess`);
    assert.deepEqual(
      [guessed.headers.location, cookiesOf(guessed).cookie],
      ["/console/#sign-in-failed=link", ""],
    );
    const opened = await send(startLink!);
    assert.equal(opened.headers.location, "/console/");
    assert.deepEqual(await topics(cookiesOf(opened)), ["orders"]);
    assert.deepEqual(await topics(bearer(startLink!.split("=")[1]!)), ["orders"]);
  });

  it("serves HTTPS, and keeps its client certificate from everyone else", async (t) => {
    const directory = scratchDirectory(t);
    const authority = await Authority.create(directory);
    const [server, client] = [await authority.sign("server"), await authority.sign("client")];
    const stores = (own: string) => ({
      ...{ "ssl.keystore.type": "PEM", "ssl.keystore.location": own },
      ...{ "ssl.truststore.type": "PEM", "ssl.truststore.location": authority.file },
    });
    const config = {
      listeners: "SSL://127.0.0.1:0",
      "ssl.client.auth": "required",
      ...stores(server),
    };
    await using node = await Gofka.start({ config, logLevel: "silent" });
    const file = join(directory, "client.properties");
    const properties = Object.entries({ "security.protocol": "SSL", ...stores(client) });
    writeFileSync(file, properties.map((pair) => pair.join("=")).join("\n"));
    const { url, startLink } = await serve(
      t,
      `-b ${node.bootstrapServers} --command-config ${file} --tls-cert ${server}`,
    );
    const ca = readFileSync(authority.file);
    const opened = await send(startLink!, { ca });
    assert.match(opened.headers["set-cookie"]![0]!, /; Secure$/);
    const statuses = [cookiesOf(opened), {}, basic("a", "b"), bearer("a")].map(
      async (headers) => (await send(`${url}/v3/clusters`, { ca, headers })).status,
    );
    assert.deepEqual(await Promise.all(statuses), [200, 401, 401, 401]);
  });
});

describe("OpenID Connect", () => {
  async function signIn(url: string, page = "", edit = (callback: string) => callback) {
    const [{ name }] = (await send(`${url}/v3/session`)).body.clusters;
    const query = new URLSearchParams({ cluster: name, page });
    const begun = await send(`${url}/login/openid?${query.toString()}`);
    const callback = (await send(begun.headers.location!)).headers.location!;
    const finished = await send(edit(callback), { headers: cookiesOf(begun) });
    return { location: finished.headers.location, cookie: cookiesOf(finished) };
  }

  it("signs in, returns to the page, and passes the access token to the cluster", async (t) => {
    const { url, clusters, topics } = await serve(
      t,
      `-b ${brokers} ${guarded.withOpenId} --base-path kafka/`,
    );
    const { location, cookie } = await signIn(url, "a/topics?search=%26");
    assert.equal(location, "/kafka/console/a/topics?search=%26");
    const [{ principal, logins }] = await clusters(cookie);
    assert.deepEqual(
      [principal, logins.at(-1), await topics(cookie)],
      ["User:alice", "openid", []],
    );
    assert.equal((await signIn(url, "../..//other.example")).location, "/kafka/console/");
  });

  it("rejects a wrong state, code or nonce, and a token that the cluster rejects", async (t) => {
    const { url, said } = await serve(t, `-b ${brokers} ${guarded.withOpenId}`);
    t.after(() => Object.assign(provider, { idClaims: {}, accessClaims: {} }));
    const failure = async (edit?: (callback: string) => string) => {
      const { location, cookie } = await signIn(url, "", edit);
      assert.doesNotMatch(cookie.cookie, /gofka_session/);
      return location!.split("=")[1];
    };
    assert.equal(await failure((callback) => callback.replace("state=", "state=x")), "attempt");
    assert.equal(await failure((callback) => callback.replace("code=", "code=x")), "provider");
    assert.match(said.at(-1)!, /invalid_grant/);
    provider.accessClaims = { sub: undefined };
    assert.equal(await failure(), "cluster");
    provider.idClaims = { nonce: "other" };
    assert.equal(await failure(), "provider");
  });

  it("refreshes the token, and ends the session when the provider does", async (t) => {
    const { url, topics } = await serve(t, `-b ${brokers} ${guarded.withOpenId}`);
    provider.lifetimeSeconds = 1;
    t.after(() => (provider.lifetimeSeconds = 3_600));
    const { cookie } = await signIn(url);
    await until("a refresh", async () => {
      assert.deepEqual(await topics(cookie), []);
      return provider.refreshes > 0;
    });
    provider.refreshTokens.clear();
    await until("the session's end", async () => (await topics(cookie)) === 401);
  });

  it("rejects an expired access token, even while its session is being refreshed", async (t) => {
    const { url, topics } = await serve(t, `-b ${brokers} ${guarded.withOpenId}`);
    provider.lifetimeSeconds = 1;
    t.after(() => (provider.lifetimeSeconds = 3_600));
    const { cookie } = await signIn(url);
    const first = bearer(provider.lastAccessToken);
    provider.lifetimeSeconds = 3_600;
    assert.deepEqual(await topics(cookie), []);
    await until("the token's expiry", async () => (await topics(first)) === 401);
    assert.deepEqual(await topics(cookie), []);
  });

  it("guards a cluster without logins", async (t) => {
    await using open = await Gofka.start();
    const { url, clusters, topics } = await serve(
      t,
      `-b ${open.bootstrapServers} ${guarded.withOpenId}`,
    );
    assert.deepEqual([(await clusters())[0].logins, await topics()], [["openid"], 401]);
    const { cookie } = await signIn(url);
    assert.deepEqual(await topics(cookie), []);
    // Such a cluster can't verify a token, so only the provider's own response counts.
    for (const headers of [bearer(provider.lastAccessToken), basic("a", "b")]) {
      assert.equal(await topics(headers), 401);
    }
  });

  it("logs a visitor's error text on one short line", async (t) => {
    const { url, said } = await serve(t, `-b ${brokers} ${guarded.withOpenId}`);
    await signIn(url, "", (callback) => `${callback}&error=a%0A${"b".repeat(5_000)}`);
    assert.match(said.at(-1)!, /^gofka: OpenID Connect .{1,300}$/);
  });
});

describe("serving", () => {
  it("serves several profiles, starts while a cluster is down, and recovers", async (t) => {
    const gone = await Gofka.start();
    await gone.stop();
    const set = { XDG_CONFIG_HOME: scratchDirectory(t) };
    await gofka(
      `profile create late -b ${gone.bootstrapServers} --read-only --connect http://127.0.0.1:1`,
      { set },
    );
    await gofka(`profile create guarded -b ${brokers}`, { set });
    const { url, clusters, topics, said } = await serve(t, "--profile late --profile guarded", set);
    const [late, other] = await clusters();
    assert.match(late.problem, /^nothing is listening/);
    assert.deepEqual([late.has_connect, other.is_reachable, await topics()], [true, true, 503]);
    assert.match(said.join(), /cannot reach late yet/);
    await using _node = await Gofka.start({ port: gone.port });
    assert.deepEqual([(await clusters())[0].logins, await topics()], [["none"], []]);
    const deleted = await send(`${url}/v3/clusters/late/topics/a`, { method: "DELETE" });
    assert.match(deleted.body.message, /read-only/);
  });

  it("asks for a login once the cluster does, even if it never saw it down", async (t) => {
    await using open = await Gofka.start();
    const { clusters } = await serve(t, `-b ${open.bootstrapServers}`);
    assert.deepEqual((await clusters())[0].logins, ["none"]);
    await open.stop();
    const listeners = `SASL_PLAINTEXT://127.0.0.1:${open.port}`;
    await using _node = await Gofka.start({ config: { listeners, ...plainUsers("ann") } });
    const [{ logins, is_reachable, is_signed_in }] = await clusters();
    assert.deepEqual([logins, is_reachable, is_signed_in], [["password"], true, false]);
  });

  it("warns once if a cluster without logins is served through a proxy", async (t) => {
    await using open = await Gofka.start();
    const warnings = async (options: string) => {
      const { clusters, said } = await serve(t, `-b ${open.bootstrapServers}${options}`);
      await clusters();
      await clusters();
      return said.filter((text) => text.includes("has no logins")).length;
    };
    assert.equal(await warnings(""), 0);
    assert.equal(await warnings(" --allow-host tools.example"), 1);
    assert.equal(await warnings(` ${guarded.withOpenId}`), 1);
  });

  it("rejects unknown Host headers", async (t) => {
    const { url } = await serve(t, `-b ${brokers} --allow-host tools.example`);
    const statuses = ["localhost:1", "tools.example", "other.example", "a b"].map(
      async (host) => (await send(`${url}/v3/session`, { headers: { host } })).status,
    );
    assert.deepEqual(await Promise.all(statuses), [200, 200, 421, 421]);
  });

  it("answers 431 to a URL that's too long", async (t) => {
    const { url } = await serve(t, `-b ${brokers}`);
    assert.equal((await send(`${url}/${"a".repeat(100_000)}`)).body.error_code, 431);
  });

  it("explains invalid options and a port that's in use", async (t) => {
    const { url } = await serve(t, `-b ${brokers}`);
    const cases = [
      [`--port ${new URL(url).port}`, /it's in use; pick another with --port/],
      ["--base-path /a/../b", /--base-path must be a path/],
      ["--allow-host https://a", /without a scheme or a port/],
      ["--schema-registry registry:8081", /--schema-registry must be one URL/],
      ["--tls-cert package.json", /cannot use the certificate/],
      ["--oidc-client-id a", /requires --oidc-issuer/],
      ["--oidc-issuer http://login.example", /must start with https/],
    ] as const;
    for (const [options, message] of cases) {
      assert.match((await gofka(`console -b ${brokers} ${options}`)).err, message);
    }
  });
});
