import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { describe, it } from "node:test";
import { runPlan } from "../src/worlds/cluster/run.ts";
import { clusterBugs } from "../src/bugs/cluster.ts";
import { readScenario, scenarioText, shrinkPlan } from "../src/worlds/cluster/scenario.ts";

const SEEDS_MAX = 200;
const directory = new URL("scenarios/", import.meta.url);
const scenarios = readdirSync(directory).map((file) => {
  return { file, ...readScenario(readFileSync(new URL(file, directory), "utf8")) };
});

describe("scenarios shrunk from cluster worlds", () => {
  for (const { file, bug: name, breaks, plan } of scenarios) {
    it(`${file}: ${name === undefined ? "once broke" : "breaks, with the bug planted,"} "${breaks}"`, () => {
      const { violation } = runPlan(plan);
      assert.equal(violation?.detail ?? "", "", "without a planted bug");
      if (name === undefined) return;
      const bug = clusterBugs.find((each) => each.name === name);
      assert.ok(bug !== undefined, `there is no planted bug ${name}`);
      // Code changes shift a schedule's timing, so fall back to other seeds.
      const seeds = [plan.config.seed, ...Array.from({ length: SEEDS_MAX }, (_, at) => at + 1)];
      const broken = seeds.some((seed) => {
        const { violation } = runPlan({ ...plan, config: { ...plan.config, seed } }, bug);
        return violation?.invariant === breaks;
      });
      assert.ok(broken, `not found within ${SEEDS_MAX} schedules`);
    });
  }

  it("survive a round trip through the file format", () => {
    for (const { file: _, ...scenario } of scenarios) {
      assert.deepEqual(readScenario(scenarioText(scenario)), scenario);
    }
  });
});

describe("shrinking", () => {
  const plan = scenarios[0]!.plan;
  const operation = (atMs: number, kind: "create" | "delete" = "create") => {
    return { kind, atMs, client: 0, topic: 0 };
  };

  it("keeps only the operations needed for the failure", () => {
    const operations = Array.from({ length: 40 }, (_, at) => operation(at));
    const large = { ...plan, operations: [...operations, operation(50, "delete")] };
    let runs = 0;
    const small = shrinkPlan(large, "wanted", (candidate) => {
      runs += 1;
      const kinds = candidate.operations.map(({ kind, atMs }) => `${kind} ${atMs}`);
      const fails = kinds.includes("create 7") && kinds.includes("delete 50");
      return fails ? { invariant: "wanted", detail: "", atMs: 0 } : undefined;
    });
    assert.deepEqual(small.operations, [operation(7), operation(50, "delete")]);
    assert.deepEqual(small.faults, []);
    assert.equal(small.config.nodes, 1);
    assert.ok(small.config.faultyMs <= 1_050);
    assert.ok(runs < 200, `${runs} runs`);
  });

  it("doesn't accept a plan that breaks a different invariant", () => {
    const violation = { invariant: "another", detail: "", atMs: 0 };
    assert.deepEqual(
      shrinkPlan(plan, "wanted", () => violation),
      plan,
    );
  });
});
