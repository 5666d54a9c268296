import { strict as assert } from "node:assert";
import { test } from "node:test";
import { SerialQueue } from "../../src/runtime/serial-queue.ts";
import type { Effect, Routine } from "../../src/runtime/routine.ts";

/** Runs a queue's routine manually. `step` resumes it once. */
function laneByHand() {
  const routines: Routine<void>[] = [];
  const queue = new SerialQueue({ run: (routine: Routine<never>) => void routines.push(routine) });
  const step = (): boolean => routines[0]!.next(undefined).done === true;
  return { queue, routines, step };
}

const pause: Effect = { effect: "sleep", delayMs: 1 };

test("runs jobs one at a time, in order", () => {
  const { queue, routines, step } = laneByHand();
  const log: string[] = [];
  for (const name of ["a", "b"]) {
    queue.enter(function* () {
      log.push(`${name} begins`);
      yield pause;
      log.push(`${name} ends`);
    });
  }
  assert.equal(routines.length, 1);
  assert.equal(queue.waiting, 2);
  step();
  assert.deepEqual(log, ["a begins"]);
  assert.equal(queue.waiting, 1);
  step();
  assert.deepEqual(log, ["a begins", "a ends", "b begins"]);
  assert.equal(step(), true);
  assert.equal(queue.isBusy, false);
});

test("lets a job add another, and restarts after going idle", () => {
  const { queue, routines, step } = laneByHand();
  const log: string[] = [];
  queue.enter(function* () {
    queue.enter(function* () {
      log.push("inner");
    });
    log.push("outer");
  });
  assert.equal(step(), true);
  assert.deepEqual(log, ["outer", "inner"]);
  routines.shift();
  queue.enter(function* () {
    log.push("later");
  });
  assert.equal(step(), true);
  assert.deepEqual(log, ["outer", "inner", "later"]);
});
