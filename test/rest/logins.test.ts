// Credentials, sessions and the pool of callers. The cluster's check of a password is a stand-in.

import assert from "node:assert/strict";
import { once } from "node:events";
import type { TestContext } from "node:test";
import { after, describe, it } from "node:test";
import Type from "typebox";
import { Gofka } from "../../src/library/index.ts";
import type { Caller } from "../../src/rest/caller.ts";
import type { Cluster } from "../../src/rest/cluster.ts";
import { ApiError } from "../../src/rest/errors.ts";
import type { Limits } from "../../src/rest/limits.ts";
import { clusterRoute, eventStream } from "../../src/rest/route.ts";
import { sessionRoutes } from "../../src/rest/routes/session/index.ts";
import { until } from "../support/kafka-client.ts";
import { basic, cookiesOf, send } from "./raw-http.ts";
import { openCluster, serveApiWith } from "./served-api.ts";

const node = await Gofka.start();
after(() => node.stop());

const [ann, bob] = [basic("ann", "a:ä"), basic("bob", "b")];

async function serve(t: TestContext, limits: Partial<Limits> = {}, ...others: Cluster[]) {
  const passwords = new Map([
    ["ann", "a:ä"],
    ["bob", "b"],
  ]);
  const logins: string[] = [];
  const open = new Set<Caller>();
  class Tracker {
    readonly close: () => void;
    constructor(caller: Caller) {
      open.add(caller);
      this.close = () => void open.delete(caller);
    }
  }
  const cluster = openCluster(node.bootstrapServers, {
    logins: ["password", "token"],
    async logIn(credentials, address) {
      const isRight =
        credentials.kind === "password" &&
        passwords.get(credentials.username) === credentials.password;
      const name = isRight
        ? credentials.username
        : credentials.kind === "token" && credentials.token === "t" && "app";
      logins.push(`${name} ${address}`);
      if (!name) throw new ApiError(401, "wrong");
      return {
        principal: `User:${name}`,
        options: { brokers: node.bootstrapServers },
        expiresMs: Infinity,
      };
    },
  });
  const about = { id: "", tag: "", summary: "", method: "GET" } as const;
  const routes = [
    ...sessionRoutes,
    clusterRoute({ ...about, path: "/me", response: Type.Unknown() }, ({ caller }) => {
      caller.state(Tracker);
      return { principal: caller.principal };
    }),
    clusterRoute({ ...about, path: "/events", streamedResponse: [] }, ({ caller, signal }) => {
      caller.state(Tracker);
      return eventStream(
        (async function* () {
          yield "open";
          await once(signal, "abort");
        })(),
      );
    }),
  ];
  const api = await serveApiWith({ clusters: [cluster, ...others], routes, limits });
  t.after(() => api.close());
  const session = (method: string, headers = {}, body?: object) =>
    send(
      `${api.url}/v3/session`,
      { method, headers: { "content-type": "application/json", ...headers } },
      body && JSON.stringify(body),
    );
  return {
    ...{ url: api.url, passwords, logins, open, session },
    me: (headers = {}, localAddress = "127.0.0.1") =>
      send(`${api.clusterUrl}/me`, { headers, localAddress }),
    events: (headers: Record<string, string>) => fetch(`${api.clusterUrl}/events`, { headers }),
    signIn: (headers = {}) =>
      session("POST", headers, { cluster: "test", username: "bob", password: "b" }),
  };
}

describe("credentials", () => {
  it("accepts a password or a token, and challenges programs but not browsers", async (t) => {
    const { me } = await serve(t);
    assert.equal((await me(ann)).body.principal, "User:ann");
    assert.equal((await me({ authorization: "bearer t" })).body.principal, "User:app");
    for (const headers of [{}, basic("ann", "b"), { authorization: "Basic !" }]) {
      const { status, headers: got } = await me(headers);
      assert.deepEqual([status, got["www-authenticate"]?.split(" ")[0]], [401, "Basic"]);
    }
    const browser = await me({ "user-agent": "Mozilla/5.0 (X11) Gecko/20100101 Firefox/140.0" });
    assert.match(browser.headers["www-authenticate"]!, /^Bearer /);
  });

  it("ignores credentials on a cluster without logins", async (t) => {
    const { url } = await serve(t, {}, openCluster(node.bootstrapServers, { name: "open" }));
    assert.equal((await send(`${url}/v3/clusters/open/me`, { headers: ann })).status, 200);
  });

  it("checks at most ten wrong passwords a second from one address", async (t) => {
    const { me, signIn, logins } = await serve(t);
    const cookie = cookiesOf(await signIn());
    logins.length = 0;
    const beganMs = performance.now();
    const guesses = await Promise.all(
      Array.from({ length: 40 }, (_, n) => me(basic("ann", `${n}`))),
    );
    assert.ok(logins.length <= 10 * Math.ceil((performance.now() - beganMs) / 1000));
    assert.ok(guesses.some(({ status }) => status === 429));
    assert.equal((await me(cookie)).status, 200);
    await until("the limit's end", async () => (await me(ann)).status === 200);
  });
});

describe("the pool of callers", () => {
  it(
    "shares a caller only between equal credentials from the same address",
    { skip: process.platform !== "linux" },
    async (t) => {
      const { me, logins } = await serve(t);
      await Promise.all([me(ann), me(ann)]);
      await me(ann);
      await me(ann, "127.0.0.2");
      await me(bob);
      assert.deepEqual(logins, ["ann 127.0.0.1", "ann 127.0.0.2", "bob 127.0.0.1"]);
    },
  );

  it("closes an idle caller, but not one with an open stream", async (t) => {
    const { me, events, open } = await serve(t, { idleMs: 30 });
    const stream = await events(ann);
    await me(bob);
    await until("one caller", () => open.size === 1);
    assert.equal([...open][0]!.principal, "User:ann");
    await stream.body!.cancel();
    await until("no caller", () => open.size === 0);
  });

  it("replaces an unused caller when it's full, and rejects if all are in use", async (t) => {
    const { me, events, open } = await serve(t, { callers: 1 });
    await me(bob);
    const stream = await events(ann);
    assert.deepEqual([stream.status, open.size], [200, 1]);
    assert.equal((await me(bob)).status, 503);
    await stream.body!.cancel();
  });

  it("ends the streams and the session of a user whose password has changed", async (t) => {
    const { me, events, signIn, session, passwords, logins, open } = await serve(t, {
      recheckMs: 30,
    });
    const cookie = cookiesOf(await signIn());
    const stream = await events(cookie);
    await me(ann);
    await until(
      "a check that passes",
      () => logins.filter((each) => each.startsWith("bob")).length > 3,
    );
    passwords.clear();
    assert.match(await stream.text(), /event: error\ndata: \{"error_code":401,/);
    assert.equal((await me(ann)).status, 401);
    assert.equal((await session("GET", cookie)).body.clusters[0].can_sign_out, false);
    await until("no caller", () => open.size === 0);
  });
});

describe("sessions", () => {
  it("signs in with a cookie, and ends open streams on signing out", async (t) => {
    const { url, me, events, signIn, session } = await serve(t);
    const [before] = (await session("GET")).body.clusters;
    assert.deepEqual(
      [before.is_reachable, before.is_signed_in, before.cluster_id],
      [true, false, null],
    );
    const signedIn = await signIn();
    const [cluster] = signedIn.body.clusters;
    assert.deepEqual(
      [cluster.principal, cluster.is_gofka, cluster.can_sign_out],
      ["User:bob", true, true],
    );
    const attributes = "=[\\w-]{43}; Path=/; Max-Age=43200; HttpOnly; SameSite=Lax$";
    assert.match(
      signedIn.headers["set-cookie"]![0]!,
      new RegExp(`^gofka_session_${new URL(url).port}${attributes}`),
    );
    const cookie = cookiesOf(signedIn);
    const stream = await events(cookie);
    assert.equal((await session("DELETE", cookie)).body.clusters[0].is_signed_in, false);
    assert.match(await stream.text(), /the session has ended/);
    assert.equal((await me(cookie)).status, 401);
    assert.match(
      (await signIn({ "x-forwarded-proto": "https" })).headers["set-cookie"]![0]!,
      /; Secure$/,
    );
  });

  it("rejects a wrong or incomplete sign-in without setting a cookie", async (t) => {
    const { session } = await serve(t);
    const cases = [
      [{ cluster: "test", username: "bob", password: "x" }, 401],
      [{ cluster: "test", username: "bob" }, 400],
      [{ cluster: "test", username: "bob", token: "t" }, 400],
      [{ cluster: "other", token: "t" }, 404],
    ] as const;
    for (const [body, expected] of cases) {
      const { status, headers } = await session("POST", {}, body);
      assert.deepEqual([status, headers["set-cookie"]], [expected, undefined]);
    }
  });

  it("changes the id on every sign-in, and drops the oldest session when full", async (t) => {
    const { me, signIn } = await serve(t, { sessions: 2 });
    const first = cookiesOf(await signIn());
    const renewed = cookiesOf(await signIn(first));
    assert.deepEqual([(await me(first)).status, (await me(renewed)).status], [401, 200]);
    const second = cookiesOf(await signIn());
    await signIn();
    assert.deepEqual([(await me(renewed)).status, (await me(second)).status], [401, 200]);
  });

  it("expires a session", async (t) => {
    const { me, signIn } = await serve(t, { sessionMs: 100 });
    const cookie = cookiesOf(await signIn());
    await until("the expiry", async () => (await me(cookie)).status === 401);
  });

  it("serves the other clusters while one hangs and one is down", async (t) => {
    const hanging = openCluster("", { name: "hanging", logIn: () => new Promise(() => {}) });
    const down = openCluster("", {
      name: "down",
      probe: () => Promise.reject(new ApiError(503, "nothing is listening")),
    });
    const { url, session } = await serve(t, {}, hanging, {
      ...down,
      logIn: () => down.probe!() as Promise<never>,
    });
    const { clusters } = (await session("GET", ann)).body;
    assert.deepEqual(
      clusters.map(({ problem }: { problem: string | null }) => problem),
      [null, 'cluster "hanging" isn\'t responding', "nothing is listening"],
    );
    const byId = await send(`${url}/v3/clusters/${clusters[0].cluster_id}/me`, { headers: ann });
    assert.equal(byId.status, 200);
  });
});
