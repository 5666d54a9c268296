import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { plantedBugs } from "../src/bugs/single-node.ts";
import { provokingConfigOf, runSeed } from "../src/worlds/single/run.ts";

/**
 * Most bugs need only a few seeds. A power cut at the right moment of a swap can take a hundred.
 */
const SEEDS_MAX = 250;

/**
 * First seed to try for some bugs. Earlier seeds don't trigger them, and skipping those saves a
 * minute.
 */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  "ack-before-sync": 25,
  "opened-once": 5,
  "ack-before-name": 27,
  "recovery-point-too-far": 22,
  "sequence-gap-taken": 7,
  "swap-not-durable": 7,
  "decision-forgotten-at-failover": 8,
  "never-timed-out": 8,
  "open-transactions-not-in-snapshot": 5,
};

describe("planted bugs", () => {
  for (const bug of plantedBugs) {
    it(`finds ${bug.name}: ${bug.what}`, (context) => {
      const first = FIRST_SEEDS[bug.name] ?? 1;
      for (let seed = first; seed < first + SEEDS_MAX; seed++) {
        const { violation } = runSeed(seed, { bug, config: provokingConfigOf(seed, bug) });
        if (violation === undefined) continue;
        context.diagnostic(`seed ${seed}: ${violation.invariant}`);
        return;
      }
      assert.fail(`not found within ${SEEDS_MAX} seeds`);
    });
  }

  it("has at least ten bugs with unique names", () => {
    assert.ok(plantedBugs.length >= 10);
    assert.equal(new Set(plantedBugs.map(({ name }) => name)).size, plantedBugs.length);
  });
});
