// The state of tasks that have moved away is eventually removed.

import assert from "node:assert/strict";
import { test } from "node:test";
import { StateCleaner } from "../../src/app/state-cleaner.ts";
import { MemoryStateDirectory } from "../../src/state/backend.ts";

test("removes a task's state ten minutes after it was last used, and no sooner", () => {
  let nowMs = 0;
  let fire = (): void => {};
  const clock = {
    ...{ wallMs: () => 0, monotonicMs: () => nowMs, soon: () => {}, stopTimer: () => {} },
    startTimer(_: number, run: () => void) {
      fire = run;
      return { timer: run };
    },
  };
  const states = new MemoryStateDirectory();
  for (const task of ["0_0", "0_1", "0_2"]) states.open(task);
  const used = new Set(["0_0", "0_1"]);
  new StateCleaner(clock, states, (task) => used.has(task)).start();
  const passMinutes = (count: number): string[] => {
    for (let minute = 0; minute < count; minute++) {
      nowMs += 60_000;
      fire();
    }
    return states.taskIds();
  };
  assert.deepEqual(passMinutes(5), ["0_0", "0_1", "0_2"]);
  used.delete("0_1");
  assert.deepEqual(passMinutes(6), ["0_0", "0_1"]);
  // The task returns briefly, which resets the delay.
  used.add("0_1");
  passMinutes(1);
  used.delete("0_1");
  assert.deepEqual(passMinutes(10), ["0_0", "0_1"]);
  assert.deepEqual(passMinutes(1), ["0_0"]);
});
