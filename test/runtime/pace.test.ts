// Long work yields about once per millisecond, however many steps that takes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Pace } from "../../src/runtime/pace.ts";

/** Returns the steps per turn, given the time per step and the time between turns. */
function turns(stepMs: number, betweenMs: number, count: number): readonly number[] {
  let nowMs = 1_000;
  const pace = new Pace({ monotonicMs: () => nowMs });
  const found: number[] = [];
  for (let steps = 1; found.length < count; steps++) {
    nowMs += stepMs;
    if (!pace.isDue()) continue;
    found.push(steps);
    steps = 0;
    nowMs += betweenMs;
  }
  return found;
}

test("fits more fast steps than slow ones in a turn, and ignores time between turns", () => {
  for (const steps of turns(0.01, 50, 5)) assert.ok(steps >= 100 && steps < 150, `${steps}`);
  for (const steps of turns(0.1, 50, 5)) assert.ok(steps < 32, `${steps}`);
});

test("ends a turn even if no time passes", () => {
  for (const steps of turns(0, 0, 3)) assert.ok(steps <= 2_000, `${steps}`);
});
