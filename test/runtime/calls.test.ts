// Each pending call is settled exactly once, whatever arrives late.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import { PendingCalls } from "../../src/runtime/calls.ts";
import { Deadlines } from "../../src/runtime/deadlines.ts";
import { FakeClock } from "../support/fake-ports.ts";

class Desk {
  readonly clock = new FakeClock();
  readonly calls: PendingCalls;
  readonly heard: string[] = [];

  constructor(firstCount = 0) {
    this.calls = new PendingCalls(new Deadlines(this.clock), firstCount);
  }

  ask(name: string, { worker = 0, timeoutMs = 100 } = {}): number {
    const settle = (outcome: Outcome<unknown>): void => {
      this.heard.push(`${name}: ${outcome.ok ? String(outcome.value) : outcome.fault}`);
    };
    return this.calls.open({ settle }, worker, timeoutMs);
  }
}

describe("pending calls", () => {
  it("are settled by a reply or a timeout, never both", () => {
    const desk = new Desk();
    const answered = desk.ask("one");
    const late = desk.ask("two");
    desk.calls.settle(answered, success("yes"));
    desk.clock.advance(200);
    desk.calls.settle(late, success("yes"));
    assert.deepEqual(desk.heard, ["one: yes", "two: timeout"]);
    assert.equal(desk.calls.size, 0);
  });

  it("ignore a late reply to the previous call in the same slot", () => {
    const desk = new Desk();
    const before = desk.ask("before");
    desk.clock.advance(200);
    const after = desk.ask("after");
    desk.calls.settle(before, success("late"));
    assert.deepEqual(desk.heard, ["before: timeout"]);
    desk.calls.settle(after, success("yes"));
    assert.deepEqual(desk.heard, ["before: timeout", "after: yes"]);
  });

  it("ignore a reply to an earlier incarnation of the worker", () => {
    const before = new Desk(7).ask("before");
    const desk = new Desk(8);
    desk.ask("after");
    desk.calls.settle(before, success("late"));
    assert.deepEqual(desk.heard, []);
  });

  it("fail only when the callee's worker goes down", () => {
    const desk = new Desk(2 ** 32 - 1);
    desk.ask("one", { worker: 1 });
    const two = desk.ask("two", { worker: 2 });
    desk.calls.workerDown(1);
    assert.deepEqual(desk.heard, ["one: stopped"]);
    desk.calls.settle(two, success("yes"));
    assert.deepEqual(desk.heard, ["one: stopped", "two: yes"]);
  });
});
