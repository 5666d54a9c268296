// Drives a routine on a Disk port without a worker. Jobs, sleeps and yields complete immediately.
// Other effects are rejected.

import assert from "node:assert/strict";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { FaultRaised, need, success } from "../../protocol/src/base/outcome.ts";
import { recordBatchJobs } from "../../protocol/src/kafka/record-batch/jobs.ts";
import { jobRunner } from "../../src/runtime/jobs.ts";
import type { Disk } from "../../src/runtime/ports.ts";
import type { Effect, Routine } from "../../src/runtime/routine.ts";

const runJob = jobRunner(recordBatchJobs);

export type Driver = {
  /** Returns the outcome, or undefined if the disk stopped responding. */
  try<T>(routine: Routine<T>): Outcome<T> | undefined;
  /** Returns the value, or fails the test. */
  run<T>(routine: Routine<T>): T;
};

/** `pump` advances the disk by one step, and returns false when nothing is pending. */
export function driverOver(disk: Disk, pump: () => boolean = () => false): Driver {
  const answer = (effect: Effect): { outcome: unknown } | undefined => {
    if (effect.effect === "all") {
      const answers = effect.effects.map(answer);
      if (answers.includes(undefined)) return undefined;
      return { outcome: success(answers.map((each) => each!.outcome)) };
    }
    if (effect.effect === "job") return { outcome: runJob(effect.job) };
    if (effect.effect === "sleep" || effect.effect === "giveWay") return { outcome: success(null) };
    assert.equal(effect.effect, "disk", "a storage routine may only use the disk");
    if (effect.effect !== "disk") return undefined;
    let late: Outcome<unknown> | undefined;
    const atOnce = disk.submit(effect.request, (outcome) => (late = outcome));
    if (atOnce !== undefined) return { outcome: atOnce };
    while (late === undefined && pump());
    return late === undefined ? undefined : { outcome: late };
  };
  const driver: Driver = {
    try<T>(routine: Routine<T>): Outcome<T> | undefined {
      try {
        let step = routine.next();
        while (step.done !== true) {
          const answered = answer(step.value);
          if (answered === undefined) return undefined;
          step = routine.next(answered.outcome);
        }
        return success(step.value);
      } catch (error) {
        if (error instanceof FaultRaised) return error.fault;
        throw error;
      }
    },
    run<T>(routine: Routine<T>): T {
      const outcome = driver.try(routine);
      assert.ok(outcome !== undefined, "the disk stopped answering");
      return need(outcome);
    },
  };
  return driver;
}
