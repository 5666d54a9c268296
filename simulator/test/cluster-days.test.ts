// What is due once an hour comes due while nobody looks: records expire, a topic is compacted, offsets of a group
// that is gone are forgotten. `npm run sim -- --cluster --days 7` runs for a week.

import assert from "node:assert/strict";
import { it } from "node:test";
import { liveFor } from "../src/worlds/cluster/days.ts";

it("a cluster stays within bounds, and right, for hours", () => {
  const { violation, expired, compacted, deaths } = liveFor(6);
  assert.equal(violation?.detail ?? "", "", violation?.invariant);
  assert.ok(expired >= 3, `records expired in ${expired} of 6 hours`);
  assert.ok(compacted >= 3, `the compacted topic got smaller in ${compacted} of 6 hours`);
  assert.ok(deaths >= 1);
});
