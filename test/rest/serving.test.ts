// The API's handling of HTTP itself: bodies, streams, limits, origins, proxies and static files.

import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:http";
import { text } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import { brotliDecompressSync, gunzipSync } from "node:zlib";
import Type from "typebox";
import type { ApiOptions } from "../../src/rest/app.ts";
import { ApiError } from "../../src/rest/errors.ts";
import { eventStream, route, StreamedResponse } from "../../src/rest/route.ts";
import { until } from "../support/kafka-client.ts";
import { openSocket, send } from "./raw-http.ts";
import { serveApiWith } from "./served-api.ts";

const json = { "content-type": "application/json" };
const named = (id: string) => ({ id, tag: "", summary: "", path: `/v3/${id}` });

/** Serves routes that need no cluster. `state.open` counts the streams that haven't ended. */
async function serve(t: TestContext, options: Partial<ApiOptions> = {}) {
  const state = { open: 0 };
  async function* chunks(kind: string, signal: AbortSignal) {
    state.open += 1;
    try {
      if (kind !== "rejected") yield "first";
      while (kind === "endless") yield "x".repeat(1 << 20);
      if (kind === "quiet") await once(signal, "abort");
      else throw new ApiError(503, "the cluster is gone");
    } finally {
      state.open -= 1;
    }
  }
  const [params, response] = [{ name: Type.String() }, Type.Unknown()];
  const stream = { method: "GET", params, streamedResponse: ["text/plain"] } as const;
  const routes = [
    route({ ...named("echo"), method: "POST", body: Type.Unknown(), response }, ({ body }) => ({
      body,
    })),
    route({ ...named("echo"), method: "DELETE" }, () => {}),
    route({ ...named("self/{name}"), method: "GET", params, response }, (request) => ({
      self: request.baseUrl + request.raw.url!,
      name: request.params.name,
    })),
    route({ ...named("events/{name}"), ...stream }, ({ params, signal }) =>
      eventStream(chunks(params.name, signal)),
    ),
    route(
      { ...named("file/{name}"), ...stream },
      ({ params, signal }) => new StreamedResponse({}, chunks(params.name, signal)),
    ),
  ];
  const api = await serveApiWith({ clusters: [], routes, ...options });
  t.after(() => api.close());
  const post = (body: string | Buffer, headers: object = {}) =>
    send(`${api.url}/v3/echo`, { method: "POST", headers: { ...json, ...headers } }, body);
  return { url: api.url, post, state };
}

const upload = (length: number, start: string): string =>
  `POST /v3/echo HTTP/1.1\r\nhost: a\r\ncontent-type: application/json\r\ncontent-length: ${length}\r\n\r\n${start}`;

describe("request bodies", () => {
  it("rejects JSON that is malformed, too deep or has __proto__", async (t) => {
    const { post } = await serve(t);
    const cases = [
      ["{", /isn't valid JSON/],
      [Buffer.of(0x22, 0xff, 0x22), /isn't valid JSON/],
      ["[".repeat(10_000) + "]".repeat(10_000), /more than 256 levels/],
      ['{"a":[{"\\u005f_proto__":{"admin":true}}]}', /__proto__/],
    ] as const;
    for (const [body, message] of cases) {
      const response = await post(body);
      assert.equal(response.status, 400);
      assert.match(response.body.message, message);
    }
    assert.equal((await post("{}", { "content-type": "text/plain" })).status, 415);
    assert.deepEqual((await post('\ufeff{"a":1}')).body, { body: { a: 1 } });
  });

  it("answers 413 to a 200 MiB body, with and without a length", async (t) => {
    const { url, post } = await serve(t);
    const megabyte = Buffer.alloc(1 << 20, " ");
    for (const length of [{ "content-length": 200 << 20 }, {}]) {
      const sent = request(`${url}/v3/echo`, { method: "POST", headers: { ...json, ...length } });
      for (let count = 0; count < 200; count++) sent.write(megabyte);
      const [response] = await once(sent, "response");
      assert.equal(response.statusCode, 413);
      sent.on("error", () => {}).destroy();
    }
    assert.equal((await post("1")).status, 200);
  });

  it("accepts an empty body with a JSON content type", async (t) => {
    const { url, post } = await serve(t);
    assert.equal((await send(`${url}/v3/echo`, { method: "DELETE", headers: json })).status, 204);
    assert.deepEqual((await post("")).body, {});
  });

  it("ends an upload that stalls", async (t) => {
    const { url } = await serve(t, { limits: { stallMs: 50 } });
    await once(openSocket(url, upload(100, "{")).resume(), "close");
  });

  it("bounds the memory of unfinished uploads, and frees it when they're abandoned", async (t) => {
    const { url, post } = await serve(t, { limits: { uploadBytes: 100 } });
    const body = `"${"a".repeat(40)}"`;
    const socket = openSocket(url, upload(1_000, " ".repeat(100)));
    await until("no room", async () => (await post(body)).status === 503);
    socket.destroy();
    await until("room again", async () => (await post(body)).status === 200);
  });

  it("answers 405 with the allowed methods, and sets security headers on errors", async (t) => {
    const { url } = await serve(t);
    const { status, headers } = await send(`${url}/v3/echo`, { method: "PUT", headers: json });
    assert.deepEqual([status, headers.allow], [405, "POST, DELETE"]);
    for (const path of ["/v3/none", "/v3/self/%zz"]) {
      const response = await send(url + path);
      assert.equal(response.body.error_code, response.status);
      assert.equal(response.headers["x-content-type-options"], "nosniff");
      assert.match(String(response.headers["content-security-policy"]), /default-src 'none'/);
    }
  });
});

describe("streams", () => {
  it("reports an error as a status, as a last event, or by cutting the response off", async (t) => {
    const { url } = await serve(t);
    assert.equal((await send(`${url}/v3/events/rejected`)).status, 503);
    assert.equal(
      (await send(`${url}/v3/events/failing`)).text,
      'data: "first"\n\nevent: error\ndata: {"error_code":503,"message":"the cluster is gone"}\n\n',
    );
    await assert.rejects(send(`${url}/v3/file/failing`), { code: "ECONNRESET" });
  });

  it("ends a stream whose reader stalls, but keeps a quiet one alive", async (t) => {
    const { url, state } = await serve(t, { limits: { stallMs: 50, heartbeatMs: 120 } });
    const stalled = openSocket(url, "GET /v3/events/endless HTTP/1.1\r\nhost: a\r\n\r\n");
    await once(stalled, "readable");
    await until("the stream's end", () => state.open === 0);
    stalled.destroy();
    let received = "";
    const quiet = openSocket(url, "GET /v3/events/quiet HTTP/1.1\r\nhost: a\r\n\r\n");
    quiet.on("data", (chunk) => (received += String(chunk)));
    await until("two pings", () => received.split(": ping\n\n").length > 2);
    assert.equal(state.open, 1);
    quiet.destroy();
    await until("the stream's end", () => state.open === 0);
  });

  it("bounds streams and requests separately, and frees their places", async (t) => {
    const { url, post, state } = await serve(t, { limits: { streams: 1, requests: 2 } });
    const stream = openSocket(url, "GET /v3/events/quiet HTTP/1.1\r\nhost: a\r\n\r\n");
    await until("the stream", () => state.open === 1);
    assert.match((await send(`${url}/v3/events/quiet`)).body.message, /^1 streams are already/);
    assert.equal((await post("1")).status, 200);
    const slow = openSocket(url, upload(9, "1"));
    await until("no place", async () => (await post("1")).status === 503);
    slow.destroy();
    stream.destroy();
    await until("a place", async () => (await send(`${url}/v3/events/failing`)).status === 200);
  });

  it("doesn't run an endless stream for a HEAD request", async (t) => {
    const { url, state } = await serve(t);
    assert.equal((await send(`${url}/v3/events/endless`, { method: "HEAD" })).status, 200);
    assert.equal(state.open, 0);
  });
});

describe("origins and proxies", () => {
  it("rejects writes from other origins, including other ports", async (t) => {
    const { url, post } = await serve(t);
    const cases = [
      [{}, 200],
      [{ origin: url }, 200],
      [{ origin: "https://tools.example", "sec-fetch-site": "same-origin" }, 200],
      [{ origin: "http://tools.example", "x-forwarded-host": "tools.example" }, 200],
      [{ origin: "http://127.0.0.1:1" }, 403],
      [{ origin: "http://127.0.0.1:1", "sec-fetch-site": "same-site" }, 403],
      [{ origin: "https://other.example" }, 403],
      [{ origin: "null" }, 403],
      [{ "sec-fetch-site": "cross-site" }, 403],
    ] as const;
    for (const [headers, status] of cases) {
      assert.equal((await post("1", headers)).status, status, JSON.stringify(headers));
    }
  });

  it("explains a rejected write that a proxy without the Host header causes", async (t) => {
    const { post } = await serve(t);
    const { body } = await post("1", { origin: "http://tools.example" });
    assert.match(body.message, /a proxy must pass on the Host header with its port/);
  });

  it("builds absolute links from the address that the client used", async (t) => {
    const { url } = await serve(t, { basePath: "/kafka" });
    const cases = [
      ["/kafka/v3/self/a", {}, url],
      ["/v3/self/a", { host: "[::1]:81" }, "http://[::1]:81"],
      ["/v3/self/a", { host: "a/b@c" }, url],
      ["/v3/self/a", { host: "a:99999" }, url],
      ["/v3/self/a", { "x-forwarded-host": "a, b", "x-forwarded-proto": "https" }, "https://a"],
      ["/v3/self/a", { host: "a", "x-forwarded-port": "81" }, "http://a:81"],
      ["/v3/self/a", { forwarded: 'for=1.2.3.4;host="a:8443";proto=https' }, "https://a:8443"],
    ] as const;
    for (const [path, headers, origin] of cases) {
      assert.equal((await send(url + path, { headers })).body.self, `${origin}/kafka/v3/self/a`);
    }
    const withoutHost = await text(openSocket(url, "GET http://a/v3/self/a HTTP/1.0\r\n\r\n"));
    assert.ok(withoutHost.includes(`"${url}/kafka/v3/self/a"`), withoutHost);
  });

  it("takes only the names that a browser can't put in a path from a header", async (t) => {
    const { url } = await serve(t);
    const nameOf = async (segment: string, header: string) =>
      (await send(`${url}/v3/self/${segment}`, { headers: { "gofka-path-parameters": header } }))
        .body.name;
    assert.equal(await nameOf("-", "name=.."), "..");
    assert.equal(await nameOf("-", "name=orders"), "-");
    assert.equal(await nameOf("orders", "name=.."), "orders");
  });
});

it("serves the console's files below the base path", async (t) => {
  const script = "export {};".repeat(100);
  const files = new Map([
    ["index.html", Buffer.from('<base href="/console/">')],
    ["assets/main-AB12CD34.js", Buffer.from(script)],
  ]);
  const { url } = await serve(t, { basePath: "/kafka", consoleFiles: async () => files });
  assert.equal((await send(`${url}/kafka`)).headers.location, "/kafka/console/");
  for (const path of ["", "/", "/test/topics/orders.js", "/a%2Fb", "/..%2F..%2Fpackage.json"]) {
    const { text: page, headers } = await send(`${url}/kafka/console${path}`);
    assert.equal(page, '<base href="/kafka/console/">');
    assert.equal(headers["cache-control"], "no-cache");
    assert.match(
      String(headers["content-security-policy"]),
      /script-src 'self'; style-src 'self';/,
    );
  }
  const asset = (encodings: string) =>
    send(`${url}/console/assets/main-AB12CD34.js`, { headers: { "accept-encoding": encodings } });
  assert.equal(String(brotliDecompressSync((await asset("gzip, br")).bytes)), script);
  assert.equal(String(gunzipSync((await asset("gzip, br;q=0")).bytes)), script);
  const plain = await asset("identity");
  assert.equal(plain.text, script);
  assert.match(plain.headers["cache-control"]!, /immutable/);
  assert.equal((await send(`${url}/console/assets/gone.js`)).status, 404);
});

it("compresses large JSON, except over loopback", async (t) => {
  const list = Array.from({ length: 5_000 }, (_, n) => `topic-${n}`);
  const query = { from: Type.String() };
  const large = route(
    { ...named("large"), method: "GET", query, response: Type.Unknown() },
    (request) => {
      Object.defineProperty(request.raw.socket, "remoteAddress", { value: request.query.from });
      return list;
    },
  );
  const { url } = await serve(t, { routes: [large] });
  const options = { headers: { "accept-encoding": "gzip" }, agent: false };
  const remote = await send(`${url}/v3/large?from=192.0.2.1`, options);
  assert.deepEqual(JSON.parse(String(gunzipSync(remote.bytes))), list);
  assert.match(remote.headers["content-type"]!, /^application\/json/);
  assert.deepEqual((await send(`${url}/v3/large?from=::ffff:127.0.0.1`, options)).body, list);
});
