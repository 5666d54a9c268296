// Runs a cluster long enough for hourly tasks to fire: retention, compaction and offset expiry.
// `npm run sim -- --cluster --days 7` runs for a week.

import assert from "node:assert/strict";
import { it } from "node:test";
import { runForHours } from "../src/worlds/cluster/days.ts";

it("a cluster stays correct and bounded for six virtual hours", () => {
  const { violation, expired, compacted, deaths } = runForHours(6);
  assert.equal(violation?.detail ?? "", "", violation?.invariant);
  assert.ok(expired >= 3, `records expired in ${expired} of 6 hours`);
  assert.ok(compacted >= 3, `the compacted topic got smaller in ${compacted} of 6 hours`);
  assert.ok(deaths >= 1);
});
