// A producer that has not heard the answers to its last five batches sends them again, also to a node that has
// been restarted meanwhile, however it ended: every one is known, with the offset it got first.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../src/base/prng.ts";
import type { BatchInfo, LogSettings } from "../../src/storage/log.ts";
import { BATCHES_REMEMBERED } from "../../src/storage/producers/producer-states.ts";
import { compact } from "../support/compaction-fixtures.ts";
import { LogDesk } from "../support/log-desk.ts";
import { batchOf, directory } from "../support/log-fixtures.ts";

const DAY_MS = 24 * 3_600_000;

/** Three producers that write in turns, and what each has written last. */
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

  /** As if each had been sent again. */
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
  // Of these only the end is read at a start.
  ["in a large segment", { segmentBytes: 1e8 }, 30_000],
];

for (const [how, restart] of restarts) {
  for (const [kind, settings, valueBytes] of logs) {
    it(`batches ${kind} are known again after ${how}, and after the next one`, () => {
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

it("a small log has no file more for them, and they are known when it has grown", () => {
  const writers = new Writers({ segmentBytes: 1e8 });
  const { desk } = writers;
  writers.write(40);
  desk.driver.run(desk.log.close());
  assert.ok(desk.names().every((each) => !each.endsWith(".producers")));
  desk.reopen({ cleanStart: true });
  writers.write(1);
  desk.driver.run(desk.log.checkpoint());
  // By others, so that of the three little is in what a start reads.
  for (let at = 0; at < 20; at++) desk.append({ valueBytes: 60_000 });
  for (const _ of ["a checkpoint", "and the next"]) {
    desk.driver.run(desk.log.checkpoint());
    desk.reopen();
    writers.check();
    desk.append({ valueBytes: 60_000 });
  }
});

it("they are known when nothing was written between a checkpoint and the end of its segment", () => {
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

describe("after an orderly stop", () => {
  const stopped = (valueBytes = 20, seed = 1): Writers => {
    const writers = new Writers({ segmentBytes: 1e8 }, seed);
    writers.write(40, valueBytes);
    writers.desk.driver.run(writers.desk.log.close());
    return writers;
  };

  it("they are known though their segments have been deleted", () => {
    const writers = new Writers({ segmentBytes: 400 });
    writers.write(40);
    const { desk } = writers;
    desk.driver.run(desk.log.advanceLogStart(desk.log.logEndOffset, desk.nowMs));
    desk.driver.run(desk.log.close());
    desk.reopen({ cleanStart: true });
    writers.check();
  });

  it("they are known though compaction has left little of them", () => {
    const writers = new Writers({ segmentBytes: 400, cleanupPolicy: ["compact"] });
    writers.write(40);
    const { desk } = writers;
    desk.driver.run(desk.log.rollIfDue(desk.nowMs + 30 * DAY_MS));
    desk.driver.run(compact(desk.log, desk.nowMs));
    desk.driver.run(desk.log.close());
    desk.reopen({ cleanStart: true });
    writers.check();
  });

  it("the file of earlier batches is not believed beside another snapshot", () => {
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

  it("a damaged file of earlier batches is let be, and one without its snapshot goes", () => {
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

  it("of a Kafka, or a version without that file, they are known as far as the log is read", () => {
    const writers = stopped();
    const { desk } = writers;
    for (const name of desk.names().filter((each) => each.endsWith(".producers"))) {
      desk.files.do("unlink", { path: `${directory}/${name}` });
    }
    desk.reopen({ cleanStart: true });
    writers.check();
  });
});
