// Each pending call is settled exactly once, whatever arrives late.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Outcome } from "../../protocol/src/base/outcome.ts";
import { success } from "../../protocol/src/base/outcome.ts";
import { PendingCalls } from "../../src/runtime/calls.ts";
import { Deadlines } from "../../src/runtime/deadlines.ts";
import { FakeClock } from "../support/fake-ports.ts";

class Fixture {
  readonly clock = new FakeClock();
  readonly calls: PendingCalls;
  readonly received: string[] = [];

  constructor(firstCount = 0) {
    this.calls = new PendingCalls(new Deadlines(this.clock), firstCount);
  }

  ask(name: string, { worker = 0, timeoutMs = 100 } = {}): number {
    const settle = (outcome: Outcome<unknown>): void => {
      this.received.push(`${name}: ${outcome.ok ? String(outcome.value) : outcome.fault}`);
    };
    return this.calls.open({ settle }, worker, timeoutMs);
  }
}

describe("pending calls", () => {
  it("are settled by a reply or a timeout, never both", () => {
    const fixture = new Fixture();
    const answered = fixture.ask("one");
    const late = fixture.ask("two");
    fixture.calls.settle(answered, success("yes"));
    fixture.clock.advance(200);
    fixture.calls.settle(late, success("yes"));
    assert.deepEqual(fixture.received, ["one: yes", "two: timeout"]);
    assert.equal(fixture.calls.size, 0);
  });

  it("ignore a late reply to the previous call in the same slot", () => {
    const fixture = new Fixture();
    const before = fixture.ask("before");
    fixture.clock.advance(200);
    const after = fixture.ask("after");
    fixture.calls.settle(before, success("late"));
    assert.deepEqual(fixture.received, ["before: timeout"]);
    fixture.calls.settle(after, success("yes"));
    assert.deepEqual(fixture.received, ["before: timeout", "after: yes"]);
  });

  it("ignore a reply to an earlier incarnation of the worker", () => {
    const before = new Fixture(7).ask("before");
    const fixture = new Fixture(8);
    fixture.ask("after");
    fixture.calls.settle(before, success("late"));
    assert.deepEqual(fixture.received, []);
  });

  it("fail only when the callee's worker goes down", () => {
    const fixture = new Fixture(2 ** 32 - 1);
    fixture.ask("one", { worker: 1 });
    const two = fixture.ask("two", { worker: 2 });
    fixture.calls.workerDown(1);
    assert.deepEqual(fixture.received, ["one: stopped"]);
    fixture.calls.settle(two, success("yes"));
    assert.deepEqual(fixture.received, ["one: stopped", "two: yes"]);
  });
});
