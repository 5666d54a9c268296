import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { describe, it } from "node:test";
import { runSeed, transactionalConfigOf } from "../src/worlds/single/run.ts";

const main = fileURLToPath(new URL("../src/main.ts", import.meta.url));

/** Runs a seed in a new process. Returns its summary without the duration. */
function inAnotherProcess(seed: number): string {
  const { stdout, stderr } = spawnSync(process.execPath, [main, "--seed", String(seed)], {
    encoding: "utf8",
  });
  const line = stdout.split("\n").find((each) => each.startsWith(`seed ${seed}: `));
  assert.ok(line !== undefined, stdout + stderr);
  return line.replace(/ \([\d.]+ s\)$/, "");
}

describe("simulated world", () => {
  it("holds every invariant for several seeds", () => {
    for (const seed of [1, 3, 6, 12]) {
      const { violation, records, answers } = runSeed(seed);
      assert.equal(violation, undefined, `seed ${seed}: ${JSON.stringify(violation)}`);
      assert.ok(records > 0 && answers > records / 100);
    }
  });

  it("holds the transaction invariants", () => {
    for (const seed of [2, 5, 12, 38]) {
      const { violation, transactions } = runSeed(seed, { config: transactionalConfigOf(seed) });
      assert.equal(violation, undefined, `seed ${seed}: ${JSON.stringify(violation)}`);
      assert.match(transactions, /^[1-9]\d* committed/);
    }
  });

  it("holds every invariant for seeds that once broke one", () => {
    // Seed 89: a worker died while waiting for the metadata image, before opening its port.
    for (const seed of [89]) assert.equal(runSeed(seed).violation, undefined, `seed ${seed}`);
  });

  it("produces the same run for the same seed in two processes", () => {
    const seed = 16;
    assert.equal(inAnotherProcess(seed), inAnotherProcess(seed));
  });

  it("produces the same run twice in one process", () => {
    const [first, second] = [runSeed(13), runSeed(13)];
    assert.equal(first.hash, second.hash);
    assert.equal(first.events, second.events);
    assert.notEqual(first.hash, runSeed(14).hash);
  });

  it("restores the real clock after a run", () => {
    const before = Date.now;
    runSeed(6);
    assert.equal(Date.now, before);
    assert.ok(Math.random() >= 0);
  });
});
