// Workers don't share memory, but their allowances must still add up to one limit.

import { strict as assert } from "node:assert";
import { describe, test } from "node:test";
import { ALLOWANCES_MAX, Allowances } from "../../../src/actors/front-door/quotas/allowances.ts";
import { Prng } from "../../../src/base/prng.ts";

type Message = { readonly names: readonly string[]; readonly usedMs: readonly number[] };

/** Workers with a fake clock and a short message delay. */
class Workers {
  nowMs = 1_000_000;
  readonly #due: { atMs: number; run: () => void }[] = [];
  readonly doors: readonly Allowances[];

  constructor(count: number) {
    this.doors = Array.from({ length: count }, (_, workerIndex) => {
      const out = {
        workerIndex,
        run: (routine: Generator) => this.#drive(routine),
        tell: (to: { key: string }, _kind: string, { names, usedMs }: Message) =>
          this.later(2, () => this.doors[Number(to.key)]!.usedElsewhere(names, usedMs)),
      };
      const allowances = new Allowances(out as never, count, () => this.nowMs);
      allowances.configure(10_000);
      return allowances;
    });
  }

  #drive(routine: Generator): void {
    const { done, value } = routine.next();
    if (done !== true)
      this.later((value as { delayMs: number }).delayMs, () => this.#drive(routine));
  }

  later(delayMs: number, run: () => void): void {
    this.#due.push({ atMs: this.nowMs + delayMs, run });
  }

  advanceTo(untilMs: number): void {
    for (;;) {
      const next = this.#due.reduce((least, each) => (each.atMs < least.atMs ? each : least), {
        atMs: Infinity,
        run: () => {},
      });
      if (next.atMs > untilMs) break;
      this.#due.splice(this.#due.indexOf(next), 1);
      this.nowMs = next.atMs;
      next.run();
    }
    this.nowMs = untilMs;
  }
}

describe("allowances", () => {
  for (const kind of ["produce", "fetch"] as const) {
    test(`keep ${kind} traffic across four workers within 5% of the limit`, () => {
      const prng = new Prng(7);
      const workers = new Workers(4);
      const limit = 1_000_000;
      let bytes = 0;
      for (let client = 0; client < 12; client++) {
        const allowances = workers.doors[client % 4]!;
        const sendNext = (): void => {
          const size = prng.between(1_000, 1_000_000);
          const allowance = allowances.of("everybody", limit);
          let waitMs = 0;
          if (kind === "produce") waitMs = allowances.use(allowance, size, workers.nowMs);
          else waitMs = allowances.tryUse(allowance, size, workers.nowMs);
          if (kind === "produce" || waitMs === 0) bytes += size;
          workers.later(Math.ceil(waitMs) + 1, sendNext);
        };
        sendNext();
      }
      const beginMs = workers.nowMs + 15_000;
      workers.advanceTo(beginMs);
      bytes = 0;
      workers.advanceTo(beginMs + 60_000);
      const share = bytes / (60 * limit);
      assert.ok(share > 0.95 && share < 1.05, `${share}`);
    });
  }

  test("make a refund available on all workers", () => {
    const workers = new Workers(3);
    const used = workers.doors.map((allowances) => allowances.of("everybody", 10));
    const owedSeconds = () =>
      used.map((each) => Math.round(-each.creditMs(workers.nowMs, 10_000) / 1000));
    workers.doors[0]!.use(used[0]!, 500, workers.nowMs);
    workers.advanceTo(workers.nowMs + 100);
    assert.deepEqual(owedSeconds(), [40, 40, 40]);
    workers.doors[0]!.use(used[0]!, -300, workers.nowMs);
    workers.advanceTo(workers.nowMs + 100);
    assert.deepEqual(owedSeconds(), [10, 10, 10]);
  });

  test("use bounded memory for 100,000 clients and keep their debts", () => {
    const workers = new Workers(1);
    const [allowances] = workers.doors;
    const debtor = allowances!.of("debtor", 1);
    allowances!.use(debtor, 1000, workers.nowMs);
    for (let client = 0; client < 100_000; client++) {
      allowances!.use(allowances!.of(`client ${client}`, 1000), 1, workers.nowMs);
      assert.ok(allowances!.size <= ALLOWANCES_MAX);
    }
    assert.equal(allowances!.of("debtor", 1), debtor);
    workers.nowMs += 2_000_000;
    for (let client = 0; client < ALLOWANCES_MAX; client++) allowances!.of(`new ${client}`, 1);
    assert.ok(debtor.isForgotten, "a client without debt can be evicted");
  });
});
