import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { FETCH_BUDGET_LEAST, FetchBudget } from "../../../../src/actors/front-door/fetch/reader.ts";
import type { Signal } from "../../../../src/runtime/routine.ts";

const MIB = 1024 * 1024;

/** A fetch that has requested its budget, and is either waiting or has been granted bytes. */
class PendingGrant {
  readonly #routine: ReturnType<FetchBudget["reserve"]>;
  signal: Signal | undefined;
  waitMs = 0;
  bytes = -1;

  constructor(budget: FetchBudget, wanted: number) {
    this.#routine = budget.reserve(wanted);
    this.resume(undefined);
  }

  resume(outcome: unknown): this {
    const step = this.#routine.next(outcome);
    if (step.done === true) this.bytes = step.value;
    else if (step.value.effect === "signal") {
      this.signal = step.value.signal;
      this.waitMs = step.value.timeoutMs;
    }
    return this;
  }

  get isCalled(): boolean {
    return this.signal?.fired === true;
  }
}

function stage(unsentBytes = 0) {
  const memory = { bytesMax: 32 * MIB, unsentBytes };
  return { memory, budget: new FetchBudget(memory) };
}

describe("fetch budget", () => {
  test("grants half of the free memory, up to the requested amount", () => {
    const { budget } = stage();
    assert.equal(new PendingGrant(budget, 50 * MIB).bytes, 16 * MIB);
    assert.equal(new PendingGrant(budget, 3 * MIB).bytes, 3 * MIB);
    assert.equal(new PendingGrant(budget, 50 * MIB).bytes, 6.5 * MIB);
    assert.equal(budget.granted, 25.5 * MIB);
  });

  test("queues fetches that would get little until running reads finish", () => {
    const { budget } = stage();
    for (let i = 0; i < 7; i++) assert.ok(new PendingGrant(budget, 6 * MIB).bytes >= MIB);
    const [first, second] = [new PendingGrant(budget, 6 * MIB), new PendingGrant(budget, 6 * MIB)];
    assert.deepEqual([first.bytes, second.bytes], [-1, -1]);
    budget.free(6 * MIB);
    assert.deepEqual([first.isCalled, second.isCalled], [true, false]);
    assert.ok(first.resume({ ok: true, value: true }).bytes >= MIB);
    assert.ok(second.isCalled, "there was enough for both");
    assert.ok(second.resume({ ok: true, value: true }).bytes >= MIB);
  });

  test("doesn't wait for slow clients, and waits only briefly for a slow disk", () => {
    const { memory, budget } = stage(32 * MIB);
    const only = new PendingGrant(budget, 6 * MIB);
    assert.equal(only.bytes, FETCH_BUDGET_LEAST);
    const next = new PendingGrant(budget, 6 * MIB);
    assert.equal(next.bytes, -1);
    assert.ok(next.waitMs <= 10, "a stalled disk must not block other fetches");
    // The wait times out.
    assert.equal(next.resume({ ok: true, value: false }).bytes, FETCH_BUDGET_LEAST);
    const last = new PendingGrant(budget, 6 * MIB);
    for (const { bytes } of [only, next]) budget.free(bytes);
    assert.ok(last.isCalled, "no reads are left to wait for");
    memory.unsentBytes = 0;
    assert.equal(last.resume({ ok: true, value: true }).bytes, 6 * MIB);
  });
});
