// The parts that all routes share: finding the cluster, validation and error responses.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { serveNode } from "./served-api.ts";

const api = await serveNode();
after(() => api.close());

test("finds a cluster by name and by id", async () => {
  const { body } = await api.call("GET", "");
  const byId = await fetch(`${api.url}/v3/clusters/${body.cluster_id}`);
  assert.deepEqual(await byId.json(), body);
  assert.equal((await fetch(`${api.url}/v3/clusters/other`)).status, 404);
});

test("rejects an unknown query parameter by name", async () => {
  assert.deepEqual(await api.call("GET", "?serach=a"), {
    status: 400,
    body: { error_code: 400, message: 'query has the unknown field "serach"' },
  });
});
