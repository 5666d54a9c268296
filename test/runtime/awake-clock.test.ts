// The clock that stops while a worker is paused.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { STREAM_BACK_WITHIN_MS } from "../../src/actors/controller/broker-sessions.ts";
import { AwakeClock } from "../../src/runtime/awake-clock.ts";
import { FakeClock } from "../support/fake-ports.ts";

class Machine extends FakeClock {
  readonly awake = new AwakeClock(this);

  /** Timers that become due during the pause fire afterward. */
  standStill(forMs: number): void {
    this.nowMs += forMs;
  }
}

describe("AwakeClock", () => {
  it("follows the machine's clock while the worker runs, busy or idle", () => {
    const machine = new Machine();
    const { awake } = machine;
    const startedMs = awake.monotonicMs();
    let firedMs = 0;
    awake.startTimer(45_000, () => {
      firedMs = awake.monotonicMs();
    });
    machine.advance(44_990);
    assert.equal(firedMs, 0);
    machine.advance(10);
    assert.equal(firedMs - startedMs, 45_000);
  });

  for (const standsMs of [1_500, 10_000, 86_400_000]) {
    it(`preserves a timer's remaining time across a pause of ${standsMs} ms`, () => {
      const machine = new Machine();
      const { awake } = machine;
      let isOver = false;
      awake.startTimer(6_000, () => {
        isOver = true;
      });
      machine.advance(4_000);
      const beforeMs = awake.monotonicMs();
      machine.standStill(standsMs);
      machine.advance(0);
      const afterMs = awake.monotonicMs();
      assert.ok(afterMs >= beforeMs && afterMs - beforeMs < 600, `${afterMs - beforeMs}`);
      machine.advance(1_300);
      assert.ok(!isOver);
      machine.advance(1_000);
      assert.ok(isOver);
    });
  }

  it("delays a timer that's due right after a pause, so that messages are read first", () => {
    const machine = new Machine();
    let isOver = false;
    machine.awake.startTimer(4_001, () => {
      isOver = true;
    });
    machine.advance(4_000);
    machine.standStill(5_000);
    machine.advance(240);
    assert.ok(!isOver);
    machine.advance(30);
    assert.ok(isOver);
  });

  it("fires every timer despite repeated pauses", () => {
    const machine = new Machine();
    let fired = 0;
    for (let i = 0; i < 10; i++) machine.awake.startTimer(1_000 + i, () => void (fired += 1));
    for (let round = 0; round < 200 && fired < 10; round++) {
      machine.standStill(1_200);
      machine.advance(20);
    }
    assert.equal(fired, 10);
  });

  it("counts pauses that are long enough for another node to take over", () => {
    const machine = new Machine();
    const { awake } = machine;
    awake.startTimer(60_000, () => {});
    machine.advance(10_000);
    assert.equal(awake.standstills(), 0, "idle time isn't a pause");
    const beforeMs = awake.monotonicMs();
    machine.standStill(STREAM_BACK_WITHIN_MS);
    assert.equal(awake.monotonicMs() - beforeMs, STREAM_BACK_WITHIN_MS, "the clock keeps running");
    assert.equal(awake.standstills(), 1);
  });

  it("ticks only while a timer is running", () => {
    const machine = new Machine();
    const { awake } = machine;
    const timers = [1, 2, 3].map((delayMs) => awake.startTimer(delayMs * 1_000, () => {}));
    assert.equal(machine.timerCount, 4);
    machine.advance(1_500);
    for (const timer of timers) awake.stopTimer(timer);
    assert.equal(machine.timerCount, 0);
    const beforeMs = awake.monotonicMs();
    machine.nowMs += 60_000;
    assert.equal(awake.monotonicMs() - beforeMs, 60_000);
  });
});
