import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { CommittedImage } from "../../src/actors/controller/committed-image.ts";
import { RaftSteps } from "../../src/actors/raft-node/core/step.ts";
import { withoutOrder } from "../src/checkers/topic-register.ts";
import { drawDisksCluster } from "../src/worlds/cluster/plan.ts";
import { runCluster, runPlan } from "../src/worlds/cluster/run.ts";
import { clusterBugs } from "../src/bugs/cluster.ts";
import { Log } from "../../src/storage/log.ts";

function methodsOf(prototype: object): readonly unknown[] {
  return Object.values(Object.getOwnPropertyDescriptors(prototype)).map(({ value }) => value);
}

const SEEDS = 6;
const BUG_SEEDS_MAX = 300;

describe("cluster worlds", () => {
  it("keep acknowledged changes, converge and make progress", () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { violation } = runCluster(seed);
      const told = violation === undefined ? "" : `${violation.invariant}: ${violation.detail}`;
      assert.equal(told, "", `seed ${seed}`);
    }
  });

  it("lose nothing while their disks are restored, replaced, filled and broken", () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      assert.deepEqual(runPlan(drawDisksCluster(seed)).violation, undefined, `seed ${seed}`);
    }
  });

  it("produce the same trace for the same seed", () => {
    const [first, second] = [runCluster(3), runCluster(3)];
    assert.equal(first.hash, second.hash);
    assert.equal(first.events, second.events);
  });

  it("restore every patched method when they end", () => {
    const methods = () =>
      [CommittedImage, Log, RaftSteps].map(({ prototype }) => methodsOf(prototype));
    const before = methods();
    runCluster(7);
    assert.deepEqual(methods(), before);
  });

  for (const bug of clusterBugs) {
    it(`find ${bug.name}: ${bug.what}`, (context) => {
      // Code changes alter a seed's world, so fall back to other seeds.
      const seeds = [bug.seed, ...Array.from({ length: BUG_SEEDS_MAX }, (_, at) => at + 1)];
      const seed = seeds.find((each) => runCluster(each, bug).violation !== undefined);
      assert.ok(seed !== undefined, `not found within ${BUG_SEEDS_MAX} seeds`);
      if (seed !== bug.seed)
        context.diagnostic(`found by seed ${seed}, but no longer by ${bug.seed}`);
    });
  }
});

describe("the linearizability check for topics", () => {
  const op = (
    operation: "create" | "delete",
    outcome: "done" | "refused" | "unknown",
    fromMs: number,
    toMs = Infinity,
  ) => ({ operation, outcome, fromMs, toMs });

  it("passes if each change can take effect between its request and its response", () => {
    const changes = [
      op("create", "done", 0, 10),
      op("create", "refused", 5, 20),
      op("delete", "done", 15, 30),
    ];
    assert.equal(withoutOrder(changes, false), undefined);
    assert.notEqual(withoutOrder(changes, true), undefined);
    assert.equal(
      withoutOrder([op("create", "refused", 0, 10), op("create", "done", 5, 20)], true),
      undefined,
    );
  });

  it("fails on a lost change or a stale result", () => {
    const lost = [op("create", "done", 0, 10), op("create", "done", 20, 30)];
    assert.notEqual(withoutOrder(lost, true), undefined);
    const stale = [op("create", "done", 0, 10), op("delete", "refused", 20, 30)];
    assert.notEqual(withoutOrder(stale, true), undefined);
  });

  it("lets a change without a response take effect at any later time, or never", () => {
    const late = [
      op("delete", "unknown", 0),
      op("create", "done", 5, 10),
      op("create", "done", 20, 30),
    ];
    assert.equal(withoutOrder(late, true), undefined);
    assert.equal(withoutOrder([op("create", "unknown", 0)], true), undefined);
    assert.equal(withoutOrder([op("create", "unknown", 0)], false), undefined);
    assert.notEqual(
      withoutOrder([op("create", "unknown", 20), op("create", "refused", 0, 10)], true),
      undefined,
    );
  });
});
