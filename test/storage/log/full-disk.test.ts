// Fails each disk operation in turn. The log must continue once the fault clears, with no duplicate
// or partial batches, and must keep acknowledged data across a restart.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { FaultCode } from "../../../protocol/src/base/outcome.ts";
import type { DiskOperation, DiskRequest } from "../../../src/runtime/ports.ts";
import type { Routine } from "../../../src/runtime/routine.ts";
import { Log } from "../../../src/storage/log.ts";
import type { Batch } from "../../../src/storage/log.ts";
import { batchOf, benchOf, optionsOf, START_MS } from "../../support/log-fixtures.ts";
import type { Bench } from "../../support/log-fixtures.ts";
import type { Driver } from "../../support/run-routine.ts";

const changes = { segmentBytes: 1_200, indexIntervalBytes: 200, retentionBytes: 3_000 };

/** Retries until the work succeeds, and returns the number of faults. */
function insist(driver: Driver, work: () => Routine<unknown>): number {
  for (let faults = 0; faults < 5; faults++) {
    const outcome = driver.try(work());
    assert.ok(outcome !== undefined);
    if (outcome.ok) return faults;
  }
  return assert.fail("it never worked again");
}

function contentOf(driver: Driver, log: Log): Uint8Array {
  const parts: Uint8Array[] = [];
  let offset = log.logStartOffset;
  while (offset < log.logEndOffset) {
    const bytes = driver.run(log.read(offset, 1e6, log.logEndOffset, true));
    assert.ok(bytes.length > 0);
    parts.push(bytes);
    offset = log.logStartOffset;
    let at = 0;
    const all = Buffer.concat(parts);
    while (at < all.length) {
      const view = new DataView(all.buffer, all.byteOffset + at);
      offset = Number(view.getBigInt64(0)) + view.getInt32(23) + 1;
      at += 12 + view.getInt32(8);
    }
  }
  return Buffer.concat(parts);
}

type Refusal = { readonly fault: FaultCode; readonly operations: readonly DiskOperation[] };

/** Runs one scenario in which the first matching operation after `number` fails once. */
function run(bench: Bench, number: number, refusal: Refusal): { faults: number; over: boolean } {
  const driver = bench.start();
  const log = driver.run(Log.create(optionsOf(changes)));
  const last = bench.sim.operations + number;
  let isStarting = false;
  const matches = (request: DiskRequest): boolean => {
    if (bench.sim.operations <= last || !refusal.operations.includes(request.operation))
      return false;
    // Opening may legitimately fail on other faults.
    return !isStarting || refusal.fault === "ENOSPC";
  };
  bench.sim.failNext(matches, refusal.fault);
  const batches: Batch[] = [];
  let faults = 0;
  for (let at = 0; at < 30; at++) {
    const batch = batchOf(log.logEndOffset, { records: 1 + (at % 3), valueBytes: 30 + at * 5 });
    const end = log.logEndOffset;
    faults += insist(driver, () => {
      assert.equal(log.logEndOffset, end, "a batch that was refused is there");
      return log.append(batch.bytes, batch.info, START_MS);
    });
    batches.push(batch);
    if (at === 12) faults += insist(driver, () => log.checkpoint());
    if (at === 20) faults += insist(driver, () => log.applyRetention(START_MS, log.logEndOffset));
  }
  faults += insist(driver, () => log.unlinkDue(START_MS + 60_000));
  const expected = (each: Log): Buffer =>
    Buffer.concat(
      batches
        .filter(({ info }) => info.lastOffset >= each.logStartOffset)
        .map(({ bytes }) => bytes),
    );
  assert.ok(expected(log).equals(contentOf(driver, log)));
  const { logStartOffset, logEndOffset, recoveryPoint } = log;
  isStarting = true;
  const hints = { cleanStart: false, recoveryPoint, logStartOffset };
  const again = driver.run(Log.open({ ...optionsOf(changes), ...hints }));
  assert.equal(again.report.tornBytes, 0);
  assert.deepEqual(again.report.damaged, []);
  assert.equal(again.log.logEndOffset, logEndOffset);
  assert.ok(expected(again.log).equals(contentOf(driver, again.log)));
  return { faults, over: bench.sim.operations <= last };
}

function everyOperation(refusal: Refusal): number {
  let faults = 0;
  for (let number = 0; ; number++) {
    try {
      const result = run(benchOf(number), number, refusal);
      faults += result.faults;
      if (result.over) return faults;
    } catch (error) {
      throw new Error(`${refusal.fault} from operation ${number} on`, { cause: error });
    }
  }
}

describe("a log on a failing disk", () => {
  it("continues after ENOSPC on any write or file creation", () => {
    assert.ok(everyOperation({ fault: "ENOSPC", operations: ["write", "create"] }) > 20);
  });

  it("keeps synced data that follows a segment whose last write hit ENOSPC", () => {
    for (let seed = 0; seed < 60; seed++) {
      const bench = benchOf(seed);
      const driver = bench.start();
      const log = driver.run(Log.create(optionsOf(changes)));
      const write = (valueBytes: number): Routine<void> => {
        const { bytes, info } = batchOf(log.logEndOffset, { valueBytes });
        return log.append(bytes, info, START_MS);
      };
      driver.run(write(800));
      driver.run(log.sync());
      // Half of the batch is written and then truncated.
      bench.sim.quotaBytes = bench.sim.usedBytes + 120;
      assert.equal(driver.try(write(200))?.ok, false);
      bench.sim.quotaBytes = null;
      // The next batch doesn't fit, so the log rolls.
      driver.run(write(1_000));
      driver.run(log.sync());
      const { logEndOffset } = log;
      bench.sim.powerCut();
      const hints = { cleanStart: false, recoveryPoint: 0, logStartOffset: 0 };
      const again = bench.start().run(Log.open({ ...optionsOf(changes), ...hints }));
      assert.equal(again.log.logEndOffset, logEndOffset, `seed ${seed}`);
    }
  });

  it("continues after any rename, unlink or truncate fails", () => {
    const operations: DiskOperation[] = ["rename", "unlink", "truncate", "syncDirectory", "list"];
    assert.ok(everyOperation({ fault: "EACCES", operations }) > 10);
  });
});
