// A producer may resend its last five batches, even after the node has restarted or crashed. Each
// must be recognized as a duplicate, with its original offset.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import type { BatchInfo, LogSettings } from "../../src/storage/log.ts";
import { BATCHES_REMEMBERED } from "../../src/storage/producers/producer-states.ts";
import { compact } from "../support/compaction-fixtures.ts";
import { LogDesk } from "../support/log-desk.ts";
import { batchOf, directory } from "../support/log-fixtures.ts";

const DAY_MS = 24 * 3_600_000;

/** Three producers that take turns writing, and their latest batches. */
class Writers {
  readonly desk: LogDesk;
  readonly last = new Map<number, BatchInfo[]>();
  private readonly prng: Prng;

  constructor(settings: Partial<LogSettings> = {}, seed = 1) {
    this.desk = new LogDesk(settings);
    this.prng = new Prng(seed, "writers");
  }

  write(batches: number, valueBytes = 20): void {
    for (let at = 0; at < batches; at++) {
      const producerId = this.prng.below(3);
      const before = this.last.get(producerId) ?? [];
      const { log, nowMs, driver } = this.desk;
      const baseSequence = (before.at(-1)?.lastSequence ?? -1) + 1;
      const records = 1 + this.prng.below(3);
      const draft = { producerId, producerEpoch: 0, baseSequence, records, valueBytes };
      const batch = batchOf(log.logEndOffset, draft);
      assert.equal(log.producers.check(batch.info, nowMs).kind, "append");
      driver.run(log.append(batch.bytes, batch.info, nowMs));
      this.last.set(producerId, [...before, batch.info].slice(-BATCHES_REMEMBERED));
    }
  }

  /** Checks that each remembered batch would be detected as a duplicate. */
  check(): void {
    const { log, nowMs } = this.desk;
    for (const batches of this.last.values()) {
      for (const info of batches) {
        const again = { ...info, baseOffset: log.logEndOffset };
        const { baseOffset, lastOffset, maxTimestamp: timestamp } = info;
        const known = { kind: "duplicate", baseOffset, lastOffset, timestamp };
        assert.deepEqual(log.producers.check(again, nowMs), known);
      }
    }
  }
}

function earlierBatchesOf(desk: LogDesk): string {
  const name = desk.names().findLast((each) => each.endsWith(".producers"));
  return `${directory}/${name ?? assert.fail("there is no such file")}`;
}

type Restart = readonly [how: string, restart: (desk: LogDesk) => void];
const restarts: readonly Restart[] = [
  [
    "an orderly stop",
    (desk) => {
      desk.driver.run(desk.log.close());
      desk.reopen({ cleanStart: true });
    },
  ],
  ["a kill", (desk) => void desk.reopen()],
  [
    "a kill some time after a checkpoint",
    (desk) => {
      desk.driver.run(desk.log.checkpoint());
      desk.reopen();
    },
  ],
];

const logs: readonly (readonly [kind: string, Partial<LogSettings>, valueBytes: number])[] = [
  ["in a small segment", {}, 20],
  ["in many segments", { segmentBytes: 400 }, 20],
  // Startup only reads the tail of a large segment.
  ["in a large segment", { segmentBytes: 1e8 }, 30_000],
];

for (const [how, restart] of restarts) {
  for (const [kind, settings, valueBytes] of logs) {
    it(`detects duplicates ${kind} after ${how}, twice in a row`, () => {
      const writers = new Writers(settings);
      for (const batches of [40, 1, 0, 7, 25]) {
        writers.write(batches, valueBytes);
        restart(writers.desk);
        writers.check();
      }
      writers.write(10, valueBytes);
    });
  }
}

it("skips the .producers file for a small log, and still detects duplicates once it grows", () => {
  const writers = new Writers({ segmentBytes: 1e8 });
  const { desk } = writers;
  writers.write(40);
  desk.driver.run(desk.log.close());
  assert.ok(desk.names().every((each) => !each.endsWith(".producers")));
  desk.reopen({ cleanStart: true });
  writers.write(1);
  desk.driver.run(desk.log.checkpoint());
  // Append other data, so that startup rescans almost none of the three producers' batches.
  for (let at = 0; at < 20; at++) desk.append({ valueBytes: 60_000 });
  for (const _ of ["a checkpoint", "and the next"]) {
    desk.driver.run(desk.log.checkpoint());
    desk.reopen();
    writers.check();
    desk.append({ valueBytes: 60_000 });
  }
});

it("detects duplicates when a segment rolls right after a checkpoint", () => {
  const writers = new Writers();
  const { desk } = writers;
  writers.write(40);
  desk.driver.run(desk.log.checkpoint());
  desk.driver.run(desk.log.rollIfDue(desk.nowMs + 30 * DAY_MS));
  assert.equal(desk.log.segmentCount, 2);
  desk.driver.run(desk.log.close());
  desk.reopen({ cleanStart: true });
  writers.check();
});

describe("after a clean shutdown", () => {
  const stopped = (valueBytes = 20, seed = 1): Writers => {
    const writers = new Writers({ segmentBytes: 1e8 }, seed);
    writers.write(40, valueBytes);
    writers.desk.driver.run(writers.desk.log.close());
    return writers;
  };

  it("detects duplicates whose segments were deleted", () => {
    const writers = new Writers({ segmentBytes: 400 });
    writers.write(40);
    const { desk } = writers;
    desk.driver.run(desk.log.advanceLogStart(desk.log.logEndOffset, desk.nowMs));
    desk.driver.run(desk.log.close());
    desk.reopen({ cleanStart: true });
    writers.check();
  });

  it("detects duplicates that compaction has mostly removed", () => {
    const writers = new Writers({ segmentBytes: 400, cleanupPolicy: ["compact"] });
    writers.write(40);
    const { desk } = writers;
    desk.driver.run(desk.log.rollIfDue(desk.nowMs + 30 * DAY_MS));
    desk.driver.run(compact(desk.log, desk.nowMs));
    desk.driver.run(desk.log.close());
    desk.reopen({ cleanStart: true });
    writers.check();
  });

  it("ignores a .producers file that belongs to another snapshot", () => {
    const ours = stopped(30_000);
    const { desk } = ours;
    const foreign = stopped(30_000, 2).desk;
    desk.files.write(earlierBatchesOf(desk), foreign.files.read(earlierBatchesOf(foreign)));
    desk.reopen({ cleanStart: true });
    for (const batches of ours.last.values()) {
      const { kind } = desk.log.producers.check(batches.at(-1)!, desk.nowMs);
      assert.equal(kind, "duplicate", "the last one is in Kafka's snapshot");
      const known = desk.log.producers.check(batches[0]!, desk.nowMs);
      assert.equal(known.kind, "error");
    }
  });

  it("ignores a corrupt .producers file, and deletes one without a snapshot", () => {
    for (const spoil of [
      (bytes: Uint8Array) => bytes.subarray(0, 20),
      (bytes: Uint8Array) => bytes.fill(0xff, 30, 31),
      () => new Uint8Array(0),
    ]) {
      const { desk } = stopped(30_000);
      const path = earlierBatchesOf(desk);
      desk.files.write(path, spoil(desk.files.read(path)));
      assert.deepEqual(desk.reopen({ cleanStart: true }).damaged, []);
    }
    const { desk } = stopped(30_000);
    assert.ok(earlierBatchesOf(desk));
    for (const name of desk.names().filter((each) => each.endsWith(".snapshot"))) {
      desk.files.do("unlink", { path: `${directory}/${name}` });
    }
    desk.reopen({ cleanStart: true });
    assert.ok(desk.names().every((each) => !each.endsWith(".producers")));
  });

  it("detects duplicates in the rescanned range without a .producers file, as after Kafka", () => {
    const writers = stopped();
    const { desk } = writers;
    for (const name of desk.names().filter((each) => each.endsWith(".producers"))) {
      desk.files.do("unlink", { path: `${directory}/${name}` });
    }
    desk.reopen({ cleanStart: true });
    writers.check();
  });
});
