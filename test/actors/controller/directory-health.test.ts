import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { OwnDirectories } from "../../../src/actors/controller/directory-health.ts";

/** Two workers that report every half second. */
class Stage {
  readonly own = new OwnDirectories(["a", "b"]);
  readonly blocked: [string[], string[]] = [[], []];
  nowMs = 0;

  /** Advances time, and returns when and how the blocked directories changed. */
  pass(spanMs: number, workers: readonly (0 | 1)[] = [0, 1]): [number, string][] {
    const changes: [number, string][] = [];
    for (const untilMs = this.nowMs + spanMs; this.nowMs < untilMs;) {
      this.nowMs += 500;
      for (const worker of workers)
        this.own.noteReport(worker, { blocked: this.blocked[worker], isBehind: false }, this.nowMs);
      if (this.own.refresh(this.nowMs)) changes.push([this.nowMs, this.own.blocked.join()]);
    }
    return changes;
  }
}

describe("a node's data directories", () => {
  test("are blocked while any worker reports them, and unblocked five seconds later", () => {
    const stage = new Stage();
    stage.blocked[1] = ["b"];
    assert.deepEqual(stage.pass(10_000), [[500, "b"]]);
    stage.blocked[1] = [];
    assert.deepEqual(stage.pass(20_000), [[15_500, ""]]);
  });

  test("must stay healthy longer each time they're blocked again", () => {
    const stage = new Stage();
    const pauses = Array.from({ length: 9 }, () => {
      stage.blocked[0] = ["a"];
      stage.pass(500);
      stage.blocked[0] = [];
      const fromMs = stage.nowMs + 500;
      return (stage.pass(301_000)[0]![0] - fromMs) / 1000;
    });
    assert.deepEqual(pauses, [5, 10, 20, 40, 80, 160, 300, 300, 300]);
    stage.pass(600_000);
    stage.blocked[0] = ["a"];
    stage.pass(500);
    stage.blocked[0] = [];
    assert.deepEqual(stage.pass(6_000).length, 1, "the delay has been reset");
  });

  test("are all blocked while a worker is silent", () => {
    const stage = new Stage();
    stage.pass(1_000);
    assert.deepEqual(stage.pass(10_000, [0]), [[4_500, "a,b"]]);
    assert.deepEqual(stage.pass(10_000), [[16_500, ""]]);
  });
});
