// Streams applications that fail along with the nodes. Each word must be counted once, and planted
// bugs must be found.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { drawCluster, drawStreamsCluster } from "../src/worlds/cluster/plan.ts";
import { runCluster, runPlan } from "../src/worlds/cluster/run.ts";
import { streamsBugs } from "../src/bugs/streams.ts";

const SEEDS = 3;
const BUG_SEEDS_MAX = 50;

describe("worlds with a streams application", () => {
  it("count each word once", () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { violation } = runPlan(drawStreamsCluster(seed));
      const told = violation === undefined ? "" : `${violation.invariant}: ${violation.detail}`;
      assert.equal(told, "", `seed ${seed}`);
    }
  });

  it("lose no counts under at-least-once when processes pause", () => {
    const { provoke } = streamsBugs.find(({ name }) => name === "writes-for-others")!;
    for (let seed = 1; seed <= 2 * SEEDS; seed++) {
      const { violation } = runPlan(drawCluster(seed, provoke));
      assert.equal(violation?.detail, undefined, `seed ${seed}`);
    }
  });

  for (const bug of streamsBugs) {
    it(`find ${bug.name}: ${bug.what}`, (context) => {
      // Code changes alter a seed's world, so fall back to other seeds.
      const seeds = [bug.seed, ...Array.from({ length: BUG_SEEDS_MAX }, (_, at) => at + 1)];
      const seed = seeds.find((each) => runCluster(each, bug).violation !== undefined);
      assert.ok(seed !== undefined, `not found within ${BUG_SEEDS_MAX} seeds`);
      if (seed !== bug.seed)
        context.diagnostic(`found by seed ${seed}, but no longer by ${bug.seed}`);
    });
  }
});
