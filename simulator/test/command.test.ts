// The simulator's command line: help, usage errors, and the hint for reproducing a failure.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { describe, it } from "node:test";
import { compileCache } from "../../test/support/node-process.ts";
import { flagDefinitions, rerunHint } from "../src/cli/options.ts";

const main = join(import.meta.dirname, "../src/main.ts");

function run(...args: readonly string[]) {
  const env = { ...process.env, ...compileCache };
  return spawnSync(process.execPath, [main, ...args], { encoding: "utf8", env });
}

describe("the simulator's command line", () => {
  it("lists every flag in --help", () => {
    const { status, stdout } = run("--help");
    assert.equal(status, 0);
    assert.match(stdout, /^Usage: npm run sim -- /);
    for (const name of Object.keys(flagDefinitions)) {
      if (name !== "help") assert.match(stdout, new RegExp(`^  --${name} `, "m"));
    }
  });

  it("rejects an unknown flag with one line and exit code 2", () => {
    const { status, stderr } = run("--sedes", "3");
    assert.equal(stderr, 'error: unknown flag --sedes; see "npm run sim -- --help"\n');
    assert.equal(status, 2);
  });

  it("rejects a seed that isn't a number", () => {
    const { status, stderr } = run("--cluster", "--seed", "seven");
    assert.equal(stderr, 'error: --seed must be a number of at least 0, not "seven"\n');
    assert.equal(status, 2);
  });

  it("repeats the flags that shape the world in the rerun hint", () => {
    assert.equal(
      rerunHint("gofka-sim", { cluster: true, disks: true, seeds: "50" }, 7),
      "  run it again: gofka-sim --cluster --disks --seed 7 --verbose",
    );
    assert.equal(
      rerunHint("gofka-sim", { seed: "3", bug: "eio-retried" }, 3),
      "  run it again: gofka-sim --seed 3 --bug eio-retried --verbose",
    );
  });
});
