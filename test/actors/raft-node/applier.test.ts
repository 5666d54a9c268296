import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Applier } from "../../../src/actors/raft-node/applier.ts";
import { buildBatch } from "../../../protocol/src/kafka/record-batch.ts";
import type { Log } from "../../../src/storage/log.ts";
import { memoryDisk } from "../../../src/storage/memory-disk.ts";
import { driverOver } from "../../support/run-routine.ts";

const nothing = new Uint8Array(0);
const value = new Uint8Array([1]);

/** Delivers one entry from a log whose successive reads return these bytes. */
function deliver(...reads: Uint8Array[]) {
  const delivered: unknown[] = [];
  const log = {
    *read() {
      return reads.shift() ?? nothing;
    },
  } as unknown as Log;
  const applier = new Applier(
    { tell: (...said: unknown[]) => void delivered.push(said[2]) },
    log,
    null,
  );
  applier.commit(1);
  return { outcome: driverOver(memoryDisk()).try(applier.run()), delivered };
}

describe("the applier", () => {
  it("reads again if the log was truncated during a read", () => {
    const { outcome, delivered } = deliver(nothing, buildBatch([{ value, timestampMs: 0 }]));
    assert.equal(outcome?.ok, true);
    assert.deepEqual(delivered, [
      { snapshot: false, entries: [{ offset: 0, record: value }], lastOffset: 0 },
    ]);
  });

  it("reports corruption if a committed entry is missing", () => {
    const { outcome, delivered } = deliver();
    assert.equal(outcome?.ok === false && outcome.fault, "corrupt");
    assert.deepEqual(delivered, []);
  });
});
