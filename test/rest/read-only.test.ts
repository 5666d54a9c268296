// Every route that isn't known to be harmless must reject a caller of a read-only cluster.

import assert from "node:assert/strict";
import { it } from "node:test";
import { Gofka } from "../../src/library/index.ts";
import { Caller } from "../../src/rest/caller.ts";
import type { ApiRequest } from "../../src/rest/route.ts";
import { routes } from "../../src/rest/routes/index.ts";
import { openCluster } from "./served-api.ts";

it("allows only reads, previews and sessions on a read-only cluster", async (t) => {
  await using node = await Gofka.start();
  const cluster = openCluster(node.bootstrapServers, { isReadOnly: true });
  const caller = await Caller.connect(cluster, await cluster.logIn({ kind: "none" }, ""));
  t.after(() => caller.close());
  // The request has no input, so a handler that doesn't reject the caller fails in another way.
  const callers = { clusters: [cluster], of: async () => caller };
  const request = { params: {}, callers } as unknown as ApiRequest;
  const allowed: string[] = [];
  for (const { id, handle } of routes.filter(({ method }) => method !== "GET")) {
    const result: unknown = await Promise.resolve(request).then(handle).catch(String);
    if (!String(result).includes("is read-only")) allowed.push(id);
  }
  const previews = ["planReassignments", "previewDeleteRecords", "previewOffsetReset"];
  assert.deepEqual(allowed.sort(), [...previews, "signIn", "signOut"]);
});
