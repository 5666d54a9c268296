import assert from "node:assert/strict";
import { describe, it } from "node:test";
import fc from "fast-check";
import { Deadlines } from "../../src/runtime/deadlines.ts";
import { FakeClock } from "../support/fake-ports.ts";

describe("deadlines", () => {
  it("expire once and never early, unless stopped", () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.integer({ min: 0, max: 70_000 }), fc.boolean()), { maxLength: 60 }),
        (plans) => {
          const clock = new FakeClock();
          const deadlines = new Deadlines(clock);
          const startedAtMs = clock.nowMs;
          const expiredAtMs = plans.map(() => [] as number[]);
          const started = plans.map(([delayMs], index) =>
            deadlines.start(delayMs, () => expiredAtMs[index]?.push(clock.nowMs)),
          );
          plans.forEach(([, stopped], index) => {
            const deadline = started[index];
            if (stopped && deadline !== undefined) deadlines.stop(deadline);
          });
          clock.advance(80_000);
          plans.forEach(([delayMs, stopped], index) => {
            const expirations = expiredAtMs[index] ?? [];
            if (stopped) return assert.deepEqual(expirations, []);
            assert.equal(expirations.length, 1);
            const lateMs = (expirations[0] ?? 0) - startedAtMs - delayMs;
            assert.ok(lateMs >= 0 && lateMs <= 5_001, `${delayMs} ms was ${lateMs} ms late`);
          });
          assert.equal(deadlines.size, 0);
        },
      ),
    );
  });

  it("share one clock timer", () => {
    const clock = new FakeClock();
    const deadlines = new Deadlines(clock);
    for (let i = 0; i < 1_000; i++) deadlines.start(30_000, () => {});
    assert.equal(clock.timerCount, 1);
  });

  it("can be started from an expiry callback", () => {
    const clock = new FakeClock();
    const deadlines = new Deadlines(clock);
    const expirations: number[] = [];
    deadlines.start(10, () => {
      expirations.push(clock.nowMs);
      deadlines.start(10, () => expirations.push(clock.nowMs));
    });
    clock.advance(100);
    assert.deepEqual(expirations, [1_010, 1_020]);
  });
});
