// The relay between the HTTP thread and the API thread: streams pass in both directions with
// back-pressure, and the API can't take health checks down with it.

import assert from "node:assert/strict";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { connect } from "node:net";
import type { TestContext } from "node:test";
import { describe, it } from "node:test";
import type { Worker } from "node:worker_threads";
import { MessageChannel } from "node:worker_threads";
import type { ApiSettings } from "../../src/config/http-config.ts";
import { ApiRelay } from "../../src/http/api-relay.ts";
import { json } from "../../src/http/route.ts";
import { httpServer } from "../../src/http/server.ts";
import { until } from "../support/kafka-client.ts";
import { apiAt } from "./node-api.ts";

async function serve(t: TestContext, silentMs = 60_000) {
  const never = () => assert.fail();
  const workers: Worker[] = [];
  const started = (worker: Worker): void => void workers.push(worker);
  process.on("worker", started);
  const relay = new ApiRelay({
    module: new URL("stub-api-main.ts", import.meta.url).href,
    settings: { needsCertificate: false } as ApiSettings,
    newLink: () => new MessageChannel().port1,
    failed: never,
  });
  const routes = [{ method: "GET", path: "/health/live", answer: () => json(200, {}) }] as const;
  const own = { host: "127.0.0.1", names: [] };
  const server = httpServer(own, routes, never, never, silentMs, relay).listen(0, own.host);
  await once(server, "listening");
  t.after(async () => {
    process.off("worker", started);
    server.close().closeAllConnections();
    await Promise.all(workers.map((worker) => worker.terminate()));
  });
  const api = apiAt(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  /** Starts a request with an open body, and waits for the response's headers. */
  const open = async (path: string) => {
    const request = api.begin("POST", path).on("error", () => {});
    request.flushHeaders();
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return { request, response: response.on("error", () => {}) };
  };
  return { ...api, open, server, relay, workers };
}

describe("the relay to the API thread", () => {
  it("starts the thread at the first request for the API, and again after it has died", async (t) => {
    const { get, workers } = await serve(t);
    assert.equal((await get("/health/live")).status, 200);
    assert.equal((await get("/v33")).status, 404);
    assert.equal((await get("/v3/x", { headers: { host: "other.example" } })).status, 421);
    assert.equal(workers.length, 0);
    assert.equal((await get("/v3/exit")).body.error_code, 503);
    await until("a new thread responds", async () => (await get("/v3/x")).status === 200);
  });

  it("reuses a relayed connection for one client's requests, and never for another's", async (t) => {
    const { begin } = await serve(t);
    const agents = [new Agent({ keepAlive: true }), new Agent({ keepAlive: true })];
    const counts: string[] = [];
    // More requests than may run at once, so a request that stays counted would show.
    for (let at = 0; at < 520; at++) {
      const request = begin("POST", "/v3/connections", { agent: agents[at < 2 ? 0 : 1] });
      const [response] = await once(request.end("body"), "response");
      counts.push(String(await response.toArray()));
    }
    assert.deepEqual([counts.slice(0, 2), [...new Set(counts.slice(2))]], [["1", "1"], ["2"]]);
  });

  it("lets the client see that a response was cut off", async (t) => {
    const { open } = await serve(t);
    await assert.rejects(
      open("/v3/cut").then(({ response }) => response.toArray()),
      { code: "ECONNRESET" },
    );
  });

  it("streams both ways, and keeps a quiet stream open past the idle timeout", async (t) => {
    const { open, server } = await serve(t, 50);
    const timedOut = once(server, "connection").then(([socket]) => once(socket, "timeout"));
    const { request, response } = await open("/v3/echo");
    await timedOut;
    request.write("first");
    assert.equal(String((await once(response, "data"))[0]), "first");
    const rest = Buffer.alloc(3_000_000, "abc");
    request.end(rest);
    assert.ok(Buffer.concat(await response.toArray()).equals(rest));
  });

  it("holds the API back for a client that doesn't read, and then disconnects it", async (t) => {
    const { open, get, server } = await serve(t, 500);
    const accepted = once(server, "connection") as Promise<[Socket]>;
    await open("/v3/endless");
    await once((await accepted)[0], "close");
    assert.ok(Number((await get("/v3/sent")).text) < 32 * 2 ** 20);
  });

  it("delivers a rejection while the upload continues", async (t) => {
    const { begin } = await serve(t);
    const request = begin("POST", "/v3/reject", { headers: { connection: "keep-alive" } });
    request.end(Buffer.alloc(2 ** 24));
    const [[response]] = await Promise.all([once(request, "response"), once(request, "finish")]);
    assert.deepEqual([response.statusCode, String(await response.toArray())], [413, "too large"]);
    request.destroy();
  });

  it("rejects a request that can't be relayed, and keeps serving", async (t) => {
    const { server, get } = await serve(t);
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    socket.write("GET /v3/x HTTP/1.1\r\nhost: localhost\r\ntrailer: digest\r\n\r\n");
    assert.match(String(await socket.toArray()), /^HTTP\/1\.1 400 /);
    assert.equal((await get("/v3/x")).status, 200);
  });

  it("drops a request whose address is lost, since ACLs couldn't deny its host", async (t) => {
    const { server, workers } = await serve(t);
    const accepted = once(server, "connection") as Promise<[Socket]>;
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    const [[own]] = await Promise.all([accepted, once(socket, "connect")]);
    socket.write("DELETE /v3/x HTTP/1.1\r\nhost: localhost\r\n\r\n");
    socket.resetAndDestroy();
    await new Promise((resolve) => own.once("close", resolve));
    await new Promise(setImmediate);
    assert.equal(workers.length, 0);
  });

  it("explains a URL that is too long, and rejects garbage as Node does", async (t) => {
    const { server, get } = await serve(t);
    const { status, body } = await get(`/v3/${"a".repeat(500_000)}`);
    assert.deepEqual([status, body.error_code], [431, 431]);
    const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
    socket.write("\0\r\n\r\n");
    const expected = "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n";
    assert.equal(String(await socket.toArray()), expected);
  });

  it("answers health checks while many streams are open and the API thread is stuck", async (t) => {
    const { open, get, relay } = await serve(t);
    const streams = await Promise.all(Array.from({ length: 80 }, () => open("/v3/echo")));
    streams.push(await open("/v3/block"));
    assert.equal((await get("/health/live")).status, 200);
    for (const { request } of streams) request.destroy();
    await until("the connections are released", () => relay.connections === 0);
  });
});
