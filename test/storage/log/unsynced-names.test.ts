// File names that a killed process never synced. The next process must sync them before relying on
// them.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { Log } from "../../../src/storage/log.ts";
import { batchOf, benchOf, optionsOf } from "../../support/log-fixtures.ts";
import type { Driver } from "../../support/run-routine.ts";

const hints = { cleanStart: false, recoveryPoint: 0, logStartOffset: 0 };
const isOfNames = ({ operation }: DiskRequest): boolean => operation === "syncDirectory";

function append(driver: Driver, log: Log, count: number): void {
  for (let added = 0; added < count; added++) {
    const { bytes, info } = batchOf(log.logEndOffset, { valueBytes: 300 });
    driver.run(log.append(bytes, info, 0));
  }
}

/** Checks that data synced after a kill and restart survives a power failure. */
function mustLast(bench: ReturnType<typeof benchOf>, options = optionsOf()): void {
  bench.sim.kill();
  const driver = bench.start();
  const { log } = driver.run(Log.open({ ...options, ...hints }));
  append(driver, log, 1);
  driver.run(log.sync());
  const end = log.logEndOffset;
  bench.sim.powerCut();
  const { log: found } = bench.start().run(Log.open({ ...options, ...hints }));
  assert.equal(found.logEndOffset, end);
}

// The seed decides what a power failure loses.
const seeds = Array.from({ length: 20 }, (_, at) => at + 1);

describe("unsynced file names from a killed process", () => {
  // Creating a log syncs two directories: its own and the parent.
  for (const synced of [0, 1]) {
    it(`are synced if the kill came during log creation, after ${synced} syncs`, () => {
      for (const seed of seeds) {
        const bench = benchOf(seed);
        let seen = 0;
        bench.sim.failNext((request) => isOfNames(request) && seen++ === synced, "EIO");
        assert.equal(bench.start().try(Log.create(optionsOf()))?.ok, false);
        mustLast(bench);
      }
    });
  }

  it("are synced if the kill came right after a roll", () => {
    const options = optionsOf({ segmentBytes: 1_000 });
    for (const seed of seeds) {
      const bench = benchOf(seed);
      const driver = bench.start();
      const log = driver.run(Log.create(options));
      append(driver, log, 2);
      driver.run(log.sync());
      // This rolls, and leaves room in the new segment.
      append(driver, log, 1);
      assert.ok(log.hasUnsyncedNames);
      mustLast(bench, options);
    }
  });
});
