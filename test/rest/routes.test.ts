// Rules for all routes, and the OpenAPI document that describes them.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import Type from "typebox";
import { createApi } from "../../src/rest/app.ts";
import type { OpenApiDocument } from "../../src/rest/openapi.ts";
import { route } from "../../src/rest/route.ts";
import { routes } from "../../src/rest/routes/index.ts";
import { nullable, oneOf, strict } from "../../src/rest/schemas.ts";
import { validate } from "../../src/rest/validation.ts";
import { openCluster, serveApi } from "./served-api.ts";

const PARAMETER = /\{(\w+)\}/g;

test("gives every route its own id and summary", () => {
  for (const field of ["id", "summary"] as const) {
    const texts = routes.map((each) => each[field]);
    assert.deepEqual(
      texts.filter((text, at) => text === "" || texts.indexOf(text) !== at),
      [],
    );
  }
});

test("declares exactly the parameters in each route's path", () => {
  for (const { id, path, params = {} } of routes) {
    const named = [...path.matchAll(PARAMETER)].map(([, name]) => name!);
    assert.deepEqual(Object.keys(params).sort(), named.sort(), id);
  }
});

test("reaches every route, so none hides another", async (t) => {
  const echoes = routes.map(({ id, method, path, tag, summary, params = {} }) => {
    const texts = Object.fromEntries(Object.keys(params).map((name) => [name, Type.String()]));
    return route(
      { id, method, path, tag, summary, params: texts, response: Type.String() },
      () => id,
    );
  });
  const api = await createApi({ clusters: [], onFailure: assert.ifError, routes: echoes });
  const server = createServer(api.handle).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const { id, method, path } of routes) {
    assert.equal(
      await (await fetch(url + path.replaceAll(PARAMETER, "a.1"), { method })).text(),
      id,
    );
  }
});

test("serves the document without asking a cluster, and redirects to its screen", async (t) => {
  const api = await serveApi(openCluster("unused", { logIn: () => assert.fail() }));
  t.after(() => api.close());
  const text = await (await fetch(`${api.url}/v3/openapi.json`)).text();
  const { servers, paths, components } = JSON.parse(text) as OpenApiDocument;
  assert.deepEqual(servers, [{ url: api.url }]);
  assert.equal(Object.values(paths).flatMap(Object.keys).length, routes.length);
  for (const [, name] of text.matchAll(/"#\/components\/schemas\/([^"]*)"/g)) {
    assert.ok(/^\w+$/.test(name!) && name! in components.schemas, name);
  }
  const { status, headers } = await fetch(`${api.url}/v3/docs`, { redirect: "manual" });
  assert.deepEqual([status, headers.get("location")], [302, `${api.url}/console/test/api`]);
});

test("explains a mismatch within the alternative that the client meant", () => {
  const shape = Type.Union([
    strict({ kind: Type.Literal("time"), ms: Type.Integer() }),
    strict({ kind: Type.Literal("edge"), edge: nullable(oneOf(["start", "end"])) }),
  ]);
  const cases: [unknown, string][] = [
    [{ kind: "edge", edge: "middle" }, "body.edge must be one of start, end"],
    [{ kind: "edge", edge: 1 }, "body.edge must be one of start, end or null"],
    [{ kind: "time" }, 'body needs the field "ms"'],
    [[], "body must be an object"],
  ];
  for (const [value, message] of cases)
    assert.throws(() => validate("body", shape, value), { message });
});
