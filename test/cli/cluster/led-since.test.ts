// The time of the quorum leader's election, from the protocol or from an earlier release's log.

import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { logOf } from "../../../src/cli/cluster/plan.ts";
import type { QuorumView } from "../../../src/cli/cluster/cluster-view.ts";
import { ledSince } from "../../../src/cli/cluster/cluster-view.ts";
import { scratchDirectory } from "../../support/scratch.ts";

const view: QuorumView = {
  ...{ clusterId: "c", leaderId: 2, leaderSinceMs: -1, term: 5, highWatermark: 9 },
  ...{ members: [], gofkaVersion: 2, aliveBrokers: [] },
};

test("prefers the election time that the node reports", (t) => {
  const reported = { ...view, leaderSinceMs: Date.UTC(2026, 0, 2) };
  assert.equal(ledSince(scratchDirectory(t), reported), "2026-01-02T00:00:00.000Z");
});

test("falls back to the log line of the current term for an earlier release", (t) => {
  const folder = scratchDirectory(t);
  assert.equal(ledSince(folder, view), undefined);
  const line = (term: number, time: string): string =>
    JSON.stringify({ level: "info", time, msg: "leads", term });
  const lines = [line(3, "2025-12-01T00:00:00.000Z"), line(5, "2025-12-02T00:00:00.000Z")];
  writeFileSync(logOf(folder, 2), `${lines.join("\n")}\nGofka 0.1.0 ready at 127.0.0.1:1\n`);
  assert.equal(ledSince(folder, view), "2025-12-02T00:00:00.000Z");
  assert.equal(ledSince(folder, { ...view, term: 6 }), undefined);
});
