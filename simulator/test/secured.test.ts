// Worlds with client logins and node certificates must hold the same invariants as others.

import assert from "node:assert/strict";
import { it } from "node:test";
import { drawCluster } from "../src/worlds/cluster/plan.ts";
import { runPlan } from "../src/worlds/cluster/run.ts";

it("a secured cluster keeps everything that it acknowledged", () => {
  const replication = {
    replicas: 3,
    minInSync: 2,
    flushPolicy: "auto",
    offsetsReplicas: 3,
    lagTimeMaxMs: 5_000,
  } as const;
  const odds = { nodes: 3, faultyMs: 8_000, replication, isSecured: true, hasWitness: true };
  const means = { kill: 2_000, tear: 2_000 };
  const result = runPlan(drawCluster(1, { ...odds, means, producers: 2, administrators: 1 }));
  assert.equal(result.violation, undefined);
  assert.ok(result.records > 0, "no records were written");
});
