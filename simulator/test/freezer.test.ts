// A frozen process receives its events later and in order, except for timers that it has stopped.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import { SimClock, SimWall } from "../src/twins/clock.ts";
import { Freezer } from "../src/core/freezer.ts";
import { Life } from "../src/core/life.ts";
import { Scheduler } from "../src/core/scheduler.ts";

function frozenClock() {
  const scheduler = new Scheduler(1);
  const freezer = new Freezer();
  const life = new Life(scheduler, "client");
  const clock = freezer.clock(new SimClock(life, new SimWall(0), new Prng(1, "test"), 0));
  return { scheduler, freezer, clock };
}

describe("a frozen process", () => {
  it("fires its timers in order when it thaws", () => {
    const { scheduler, freezer, clock } = frozenClock();
    const heard: string[] = [];
    clock.startTimer(20, () => heard.push("second"));
    clock.startTimer(10, () => heard.push("first"));
    freezer.freeze();
    scheduler.runFor(100);
    assert.deepEqual(heard, []);
    freezer.thaw();
    assert.deepEqual(heard, ["first", "second"]);
  });

  it("skips a timer that an earlier timer stops during the thaw", () => {
    const { scheduler, freezer, clock } = frozenClock();
    const heard: string[] = [];
    const second = clock.startTimer(20, () => heard.push("second"));
    clock.startTimer(10, () => {
      heard.push("first");
      clock.stopTimer(second);
    });
    freezer.freeze();
    scheduler.runFor(100);
    freezer.thaw();
    assert.deepEqual(heard, ["first"]);
  });

  it("can freeze again before all queued events are delivered", () => {
    const { scheduler, freezer, clock } = frozenClock();
    const heard: string[] = [];
    clock.startTimer(10, () => {
      heard.push("first");
      freezer.freeze();
    });
    clock.startTimer(20, () => heard.push("second"));
    freezer.freeze();
    scheduler.runFor(100);
    freezer.thaw();
    assert.deepEqual(heard, ["first"]);
    freezer.thaw();
    assert.deepEqual(heard, ["first", "second"]);
  });
});
