// Names that a process has given, and not had synced before it was killed: the next one builds on them.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { DiskRequest } from "../../src/runtime/ports.ts";
import { Log } from "../../src/storage/log.ts";
import { batchOf, benchOf, optionsOf } from "../support/log-fixtures.ts";
import type { Driver } from "../support/run-routine.ts";

const hints = { cleanStart: false, recoveryPoint: 0, logStartOffset: 0 };
const isOfNames = ({ operation }: DiskRequest): boolean => operation === "syncDirectory";

function append(driver: Driver, log: Log, count: number): void {
  for (let added = 0; added < count; added++) {
    const { bytes, info } = batchOf(log.logEndOffset, { valueBytes: 300 });
    driver.run(log.append(bytes, info, 0));
  }
}

/** What a log that was opened after a kill has synced is there after a power cut. */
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

// What a power cut takes is a matter of the seed.
const seeds = Array.from({ length: 20 }, (_, at) => at + 1);

describe("names of an earlier process", () => {
  // One sync is of its own directory, the other of the one above.
  for (const synced of [0, 1]) {
    it(`are synced when a log was killed as it was made, after ${synced} syncs`, () => {
      for (const seed of seeds) {
        const bench = benchOf(seed);
        let seen = 0;
        bench.sim.failNext((request) => isOfNames(request) && seen++ === synced, "EIO");
        assert.equal(bench.start().try(Log.create(optionsOf()))?.ok, false);
        mustLast(bench);
      }
    });
  }

  it("are synced when it was killed with a new segment", () => {
    const options = optionsOf({ segmentBytes: 1_000 });
    for (const seed of seeds) {
      const bench = benchOf(seed);
      const driver = bench.start();
      const log = driver.run(Log.create(options));
      append(driver, log, 2);
      driver.run(log.sync());
      // The next one has room in it.
      append(driver, log, 1);
      assert.ok(log.hasUnsyncedNames);
      mustLast(bench, options);
    }
  });
});
