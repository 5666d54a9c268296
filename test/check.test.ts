// How `npm test` selects what to run.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, it } from "node:test";
import { affectedFiles } from "../tools/check/affected.ts";
import { products, repositoryFiles } from "../tools/products.ts";

const root = join(import.meta.dirname, "..");

function listed(...words: readonly string[]) {
  const command = [join(root, "tools/check.ts"), "--list", ...words];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: "utf8" });
  return { status, stderr, tests: stdout.split("\n").filter((line) => line.endsWith(".test.ts")) };
}

describe("npm test", () => {
  it("and test:long together run every test file exactly once", () => {
    const all = repositoryFiles(root).filter((file) => file.endsWith(".test.ts"));
    // The house rules run as a step of their own.
    const run = [...listed().tests, ...listed("--long").tests, "test/tidy.test.ts"];
    assert.deepEqual(run.toSorted(), all.toSorted());
  });

  for (const { folder, tests } of products) {
    it(`runs only the tests in ${tests} for ${folder}`, () => {
      const files = listed(folder).tests;
      assert.ok(files.length > 10);
      assert.deepEqual(
        files.filter((file) => !file.startsWith(`${tests}/`)),
        [],
      );
    });
  }

  it("fails for a path that doesn't exist or has no tests", () => {
    assert.deepEqual(listed("test/tidy.test.ts").tests, ["test/tidy.test.ts"]);
    assert.deepEqual([listed("nowhere").status, listed("deploy").status], [1, 1]);
    assert.match(listed("nowhere").stderr, /"nowhere" doesn't exist/);
  });
});

describe("--changed", () => {
  const sources = new Map(
    Object.entries({
      "src/leaf.ts": "",
      "src/worker.ts": 'import "./leaf.ts";',
      "src/start.ts": 'siblingUrl(import.meta.url, "worker");',
      "test/imports.test.ts": 'import "../src/leaf.ts";',
      "test/spawns.test.ts": 'spawn(join(root, "src/start.ts"));',
      "test/scenarios.test.ts": "read(`scenarios/${name}.txt`);",
      "test/data/reads.test.ts": "read(`${name}.json`);",
      "test/unrelated.test.ts": 'const root = join(import.meta.dirname, "..");',
    }),
  );
  const testsFor = (changed: string): string[] =>
    [...affectedFiles(sources, [changed])].filter((file) => file.endsWith(".test.ts")).sort();

  it("follows imports, threads and spawned programs", () => {
    assert.deepEqual(testsFor("src/leaf.ts"), ["test/imports.test.ts", "test/spawns.test.ts"]);
    assert.deepEqual(testsFor("src/start.ts"), ["test/spawns.test.ts"]);
  });

  it("finds the readers of a fixture whose name is computed", () => {
    assert.deepEqual(testsFor("test/scenarios/one.txt"), ["test/scenarios.test.ts"]);
    assert.deepEqual(testsFor("test/data/one.json"), ["test/data/reads.test.ts"]);
  });

  it("selects everything when the dependencies change", () => {
    assert.equal(testsFor("package-lock.json").length, 5);
  });
});
