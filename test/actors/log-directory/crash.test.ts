// A data directory keeps its identity once that has been reported. A node that dies during its
// first start leaves names that are only in the page cache, and the next start must not report an
// identity that a power failure could undo. Every crash point is tried, on a disk that drops
// unsynced data.

import { strict as assert } from "node:assert";
import { test } from "node:test";
import { logDirectoryActor } from "../../../src/actors/log-directory/log-directory.ts";
import { logDirectoryRef } from "../../../src/actors/log-directory/messages.ts";
import { Prng } from "../../../src/base/prng.ts";
import { SimDisk } from "../../../simulator/src/twins/disk.ts";
import { ActorHarness } from "../../support/actor-harness.ts";
import { DIRECTORY } from "./bench.ts";

const SEEDS = 30;

/** Runs the actor once. It replies unless its disk dies first. */
function live(disk: SimDisk, seed: number) {
  const early: [number, () => void][] = [];
  let start = (delayMs: number, run: () => void): void => void early.push([delayMs, run]);
  const port = disk.port((delayMs, run) => start(delayMs, run));
  const harness = new ActorHarness({ kinds: [logDirectoryActor], disk: port, seed });
  const settings = { directories: [DIRECTORY], metadataDirectory: DIRECTORY };
  harness.spawn(logDirectoryActor, "0", settings);
  const asked = {
    nodeId: 1,
    clusterId: null,
    isNamed: false,
    begins: true,
    hasOthers: false,
    isOnlyVoter: true,
  };
  const answer = harness.ask(logDirectoryRef(), "prepare", asked);
  start = (delayMs, run) => void harness.clock.startTimer(Math.ceil(delayMs), run);
  for (const [delayMs, run] of early) start(delayMs, run);
  harness.advance(1_000);
  if (answer.outcome === undefined) return undefined;
  const { value } = answer;
  assert.ok(value.ok, JSON.stringify(value));
  return { clusterId: value.value.clusterId, directoryId: value.value.directoryId };
}

function dieAt(disk: SimDisk, operation: number): void {
  disk.beforeOperation = (operations) => {
    if (operations < operation) return;
    disk.beforeOperation = undefined;
    disk.kill();
  };
}

test("a reported directory identity survives a power failure, wherever the previous run crashed", () => {
  let unanswered = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    for (let operation = 0; operation < 12; operation++) {
      const disk = new SimDisk(new Prng(seed, `disk ${operation}`));
      dieAt(disk, operation);
      const first = live(disk, seed);
      disk.beforeOperation = undefined;
      disk.kill();
      const second = live(disk, seed + 1000);
      assert.ok(second !== undefined);
      if (first !== undefined) assert.deepEqual(second, first);
      else unanswered += 1;
      disk.powerCut();
      assert.deepEqual(live(disk, seed + 2000), second, `seed ${seed}, dead at ${operation}`);
    }
  }
  assert.ok(unanswered > SEEDS, "most runs die before they reply");
});
