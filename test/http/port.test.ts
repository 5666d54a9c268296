// A node's HTTP port: off by default, protected by a Host check, and limited in request size.

import assert from "node:assert/strict";
import { once } from "node:events";
import { request } from "node:http";
import type { AddressInfo } from "node:net";
import type { Socket } from "node:net";
import { connect, createServer } from "node:net";
import { describe, it } from "node:test";
import { httpServer, isOwnName } from "../../src/http/server.ts";
import { json, Routes } from "../../src/http/route.ts";
import { reasonsAgainst } from "../../src/node/health.ts";
import { Gofka } from "../../src/library/index.ts";
import type { NodeHealth } from "../../src/node/health.ts";

async function startNode(config = {}) {
  const node = await Gofka.start({ config: { "gofka.http.port": "0", ...config } });
  return { port: node["node"].http!.port, [Symbol.asyncDispose]: () => node.stop() };
}

/** Uses `node:http`, because `fetch` doesn't allow setting the Host header. */
async function ask(port: number, path: string, { method = "GET", headers = {}, body = "" } = {}) {
  const asked = request({ host: "127.0.0.1", port, path, method, headers });
  asked.end(body);
  const [answer] = await once(asked, "response");
  const chunks = await answer.toArray();
  return {
    status: answer.statusCode,
    headers: answer.headers,
    text: Buffer.concat(chunks).toString(),
  };
}

describe("the HTTP port", () => {
  it("is closed by default", async () => {
    await using node = await Gofka.start();
    assert.equal(node["node"].http, null);
  });

  it("listens on 127.0.0.1 and accepts only this node's host names", async () => {
    await using running = await startNode({ "gofka.http.names": "metrics.example" });
    const { port } = running;
    const live = await ask(port, "/health/live");
    assert.equal(live.status, 200);
    assert.deepEqual(JSON.parse(live.text), { status: "live", phase: "running" });
    const ready = await ask(port, "/health/ready");
    assert.deepEqual([ready.status, JSON.parse(ready.text)], [200, { status: "ready" }]);
    for (const host of ["localhost", `metrics.example:${port}`, "[::1]:1"]) {
      assert.equal((await ask(port, "/health/live", { headers: { host } })).status, 200, host);
    }
    const foreign = await ask(port, "/health/live", { headers: { host: "evil.example" } });
    assert.equal(foreign.status, 421);
    assert.match(foreign.text, /gofka\.http\.names/);
  });

  it("accepts load balancer requests without a Host header", async () => {
    await using running = await startNode();
    const socket = connect(running.port, "127.0.0.1");
    socket.write("GET /health/ready HTTP/1.0\r\n\r\n");
    assert.match(Buffer.concat(await socket.toArray()).toString(), /^HTTP\/1\.1 200 OK\r\n/);
  });

  it("disconnects a client that doesn't read its response", async () => {
    const answer = () => ({ status: 200, headers: {}, body: [new Uint8Array(32 * 2 ** 20)] });
    const settings = { host: "127.0.0.1", port: 0, names: [], metricsTopicsMax: 1 };
    const never = () => assert.fail();
    const routes = [{ method: "GET", path: "/", answer }] as const;
    const server = httpServer(settings, routes, never, never, 100);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    connect(port, "127.0.0.1").pause().write("GET / HTTP/1.1\r\nhost: localhost\r\n\r\n");
    const [accepted] = (await once(server, "connection")) as [Socket];
    await once(accepted, "close");
    server.close();
  });

  it("rejects unknown paths and methods, unexpected bodies and oversized headers", async () => {
    await using running = await startNode();
    const { port } = running;
    assert.equal((await ask(port, "/nothing")).status, 404);
    const posted = await ask(port, "/health/live", { method: "POST" });
    assert.deepEqual([posted.status, posted.headers.allow], [405, "GET"]);
    assert.equal((await ask(port, "/health/live", { method: "HEAD" })).text, "");
    assert.equal(
      (await ask(port, "/health/live", { body: "much", headers: { "content-length": 4 } })).status,
      413,
    );
    assert.equal(
      (await ask(port, "/health/live", { headers: { long: "x".repeat(20_000) } })).status,
      431,
    );
    // Garbage on one connection doesn't affect the next.
    const socket = connect(port, "127.0.0.1").end("\0\x01\x02\r\n\r\n").resume();
    await once(socket, "close");
    assert.equal((await ask(port, "/health/live")).status, 200);
  });

  it("names the setting to change when the port is in use", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    try {
      const start = Gofka.start({ config: { "gofka.http.port": String(port) } });
      await assert.rejects(start, /gofka\.http\.port \d+.*EADDRINUSE/);
    } finally {
      server.close();
    }
  });
});

describe("a node that is not ready", () => {
  const worker = { isFenced: false, replicas: 7, behind: 0, offline: 0, failedDirectories: [] };
  const quorum = { nodeId: 2, leaderId: 1, lacksVote: false, blockedDirectories: [] };
  const healthy = { ...quorum, phase: "running", workers: [worker, worker] } as const;
  const reasons: [NodeHealth, RegExp][] = [
    [{ ...healthy, phase: "starting", workers: [], leaderId: -1 }, /^the node is starting$/],
    [{ ...healthy, workers: [worker, null] }, /^worker 1 isn't responding$/],
    [{ ...healthy, leaderId: -1 }, /controller\.quorum\.voters/],
    [{ ...healthy, lacksVote: true }, /no vote yet.* gofka cluster quorum add 2$/],
    [{ ...healthy, workers: [{ ...worker, offline: 2 }] }, /^2 of its 7 replicas are offline/],
    [{ ...healthy, workers: [{ ...worker, isFenced: true }] }, /fenced/],
    [
      { ...healthy, workers: [worker, { ...worker, behind: 3 }] },
      /^3 of its 14 replicas are not in sync$/,
    ],
    [{ ...healthy, workers: [{ ...worker, failedDirectories: ["/a"] }] }, /\/a is offline/],
  ];

  it("reports one reason for each problem", () => {
    assert.deepEqual(reasonsAgainst(healthy), []);
    assert.deepEqual(reasonsAgainst({ ...healthy, blockedDirectories: ["/a"] }), []);
    for (const [health, reason] of reasons) {
      const found = reasonsAgainst(health);
      assert.equal(found.length, 1);
      assert.match(found[0]!, reason);
    }
  });
});

describe("the Host header", () => {
  const here = { host: "127.0.0.1", names: ["node-1.example"] };
  const everywhere = { ...here, host: "0.0.0.0" };

  it("is accepted for the node's names and for reachable addresses", () => {
    for (const host of [
      "127.0.0.1:9",
      "LocalHost",
      "[::1]:80",
      "node-1.example.",
      "Node-1.Example:80",
    ])
      assert.equal(isOwnName(host, here), true, host);
    assert.equal(isOwnName("10.1.2.3:9", here), false);
    assert.equal(isOwnName("10.1.2.3:9", everywhere), true);
    assert.equal(isOwnName("[fe80::1]", everywhere), true);
  });

  it("is rejected for foreign or malformed names", () => {
    for (const host of [
      "",
      ":80",
      "evil.example",
      "127.0.0.1.evil.example",
      "a b",
      "[",
      "localhost:1:2",
    ])
      assert.equal(isOwnName(host, everywhere), false, host);
  });
});

describe("routes", () => {
  const answer = () => json(200, {});
  const routes = new Routes([
    { method: "GET", path: "/a", answer },
    { method: "GET", path: "/t/:topic/x", answer },
    { method: "POST", path: "/a", answer },
  ]);

  it("match by method and path, and decode path parameters", () => {
    const found = routes.find("GET", "/t/a%2Fb%20c/x");
    assert.deepEqual("parts" in found && found.parts, { topic: "a/b c" });
    const posted = routes.find("POST", "/a");
    assert.equal("route" in posted && posted.route.method, "POST");
  });

  it("don't match a partial or undecodable path", () => {
    for (const path of ["", "/", "/t", "/t//x", "/t/%zz/x", "/a/"])
      assert.deepEqual(routes.find("GET", path), { methods: [] }, path);
    assert.deepEqual(routes.find("PUT", "/a"), { methods: ["GET", "POST"] });
  });
});
