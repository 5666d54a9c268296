// Restarting or stopping an application after an error.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Application, ApplicationEvents } from "../../src/app/application.ts";
import { RestartingApplication } from "../../src/app/restarting-application.ts";
import type { ErrorPolicy } from "../../src/app/settings.ts";

/** Uses a stub application and a frozen clock. */
function restarting(policy: ErrorPolicy) {
  const timers = new Set<unknown>();
  const clock = {
    ...{ wallMs: () => 0, monotonicMs: () => 0, soon: () => {} },
    startTimer(_: number, run: () => void) {
      timers.add(run);
      return { timer: run };
    },
    stopTimer: ({ timer }: { readonly timer: unknown }) => void timers.delete(timer),
  };
  const made: ApplicationEvents[] = [];
  const failures: unknown[] = [];
  const make = (events: ApplicationEvents) => {
    made.push(events);
    const nothing = { start() {}, pause() {}, close: (done: () => void) => done() };
    return nothing as unknown as Application;
  };
  const events = { running() {}, warn() {}, failed: (reason: unknown) => failures.push(reason) };
  const application = new RestartingApplication(make, policy, clock, events);
  return { application, timers, made, failures };
}

test("closing during the restart delay leaves no timer to keep the process alive", () => {
  const { application, timers, made } = restarting("restart");
  made[0]!.failed(new Error("x"));
  assert.equal(timers.size, 1);
  application.close(() => {});
  assert.equal(timers.size, 0);
});

test("an onError handler that returns nothing stops the application", () => {
  const { made, timers, failures } = restarting((() => {}) as unknown as ErrorPolicy);
  made[0]!.failed(new Error("x"));
  assert.equal(failures.length, 1);
  assert.equal(timers.size, 0);
});
