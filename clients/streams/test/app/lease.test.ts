// How long a process may take its tasks for its own.

import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";
import type { Clock } from "../../src/app/streams-producer.ts";
import { Lease } from "../../src/app/streams-producer.ts";

describe("the lease of a member's tasks", () => {
  let nowMs = 0;
  let wallMs = 0;
  let asked = 0;
  let looks = 0;
  let timers: Set<unknown>;
  let lease: Lease;

  const pass = (ms: number): void => {
    nowMs += ms;
    wallMs += ms;
  };
  beforeEach(() => {
    [nowMs, wallMs, timers, asked, looks] = [1_000, 50_000, new Set(), 0, 0];
    const clock: Clock = {
      monotonicMs: () => nowMs,
      wallMs: () => wallMs,
      startTimer: (_delayMs, fire) => {
        timers.add(fire);
        return { timer: fire };
      },
      stopTimer: ({ timer }) => void timers.delete(timer),
      soon: (run) => run(),
    };
    lease = new Lease(clock, 3_000, () => (asked += 1));
    lease.changed = () => (looks += 1);
  });

  it("holds for a part of the session, from when the coordinator was asked", () => {
    lease.renew(nowMs - 500);
    pass(1_400);
    assert.equal(lease.holds(), true);
    pass(200);
    assert.equal(lease.holds(), false);
  });

  it("asks once at a time when it has run out, and tells who waits of the answer", () => {
    lease.renew(nowMs);
    pass(2_500);
    assert.deepEqual([lease.holds(), lease.holds(), asked], [false, false, 1]);
    lease.renew(nowMs);
    assert.deepEqual([lease.holds(), looks, timers.size], [true, 1, 0]);
  });

  it("asks again when there is no answer", () => {
    lease.renew(nowMs);
    pass(2_500);
    lease.holds();
    for (const fire of timers) (fire as () => void)();
    assert.equal(looks, 1);
    lease.holds();
    assert.equal(asked, 2);
  });

  it("runs out while the machine is suspended, when only the wall clock goes on", () => {
    lease.renew(nowMs);
    wallMs += 60_000;
    assert.equal(lease.holds(), false);
  });

  it("is over when the group has gone on, until it is joined again", () => {
    lease.renew(nowMs);
    lease.end();
    assert.deepEqual([lease.holds(), lease.isOver, asked, looks], [false, true, 0, 1]);
    lease.renew(nowMs);
    assert.deepEqual([lease.holds(), lease.isOver], [true, false]);
  });
});
