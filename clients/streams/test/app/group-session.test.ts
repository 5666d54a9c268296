// GroupSession decides how long a process can assume that it owns its tasks.

import assert from "node:assert/strict";
import { beforeEach, describe, it } from "node:test";
import type { Clock } from "../../src/app/streams-producer.ts";
import { GroupSession } from "../../src/app/streams-producer.ts";

describe("GroupSession", () => {
  let nowMs = 0;
  let wallMs = 0;
  let confirmations = 0;
  let changes = 0;
  let timers: Set<unknown>;
  let session: GroupSession;

  const pass = (ms: number): void => {
    nowMs += ms;
    wallMs += ms;
  };
  beforeEach(() => {
    [nowMs, wallMs, timers, confirmations, changes] = [1_000, 50_000, new Set(), 0, 0];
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
    session = new GroupSession(clock, 3_000, () => (confirmations += 1));
    session.onChange(() => (changes += 1));
  });

  it("is valid for part of the session timeout, counted from when the request was sent", () => {
    session.renew(nowMs - 500);
    pass(1_400);
    assert.equal(session.isValid(), true);
    pass(200);
    assert.equal(session.isValid(), false);
  });

  it("sends one confirmation at a time after running out, and notifies its listener on renewal", () => {
    session.renew(nowMs);
    pass(2_500);
    assert.deepEqual([session.isValid(), session.isValid(), confirmations], [false, false, 1]);
    session.renew(nowMs);
    assert.deepEqual([session.isValid(), changes, timers.size], [true, 1, 0]);
  });

  it("retries the confirmation if there is no response", () => {
    session.renew(nowMs);
    pass(2_500);
    session.isValid();
    for (const fire of timers) (fire as () => void)();
    assert.equal(changes, 1);
    session.isValid();
    assert.equal(confirmations, 2);
  });

  it("runs out during a suspend, when only the wall clock advances", () => {
    session.renew(nowMs);
    wallMs += 60_000;
    assert.equal(session.isValid(), false);
  });

  it("expires when the member is removed, until it rejoins", () => {
    session.renew(nowMs);
    session.end();
    assert.deepEqual(
      [session.isValid(), session.isExpired, confirmations, changes],
      [false, true, 0, 1],
    );
    session.renew(nowMs);
    assert.deepEqual([session.isValid(), session.isExpired], [true, false]);
  });
});
