// A producer may resend its last five batches, even after the node has restarted or crashed. Each
// must be recognized as a duplicate, with its original offset.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import type { BatchInfo, LogSettings } from "../../../src/storage/log.ts";
import { BATCHES_REMEMBERED } from "../../../src/storage/producers/producer-states.ts";
import { compact } from "../../support/compaction-fixtures.ts";
import { LogHarness } from "../../support/log-harness.ts";
import { batchOf, directory } from "../../support/log-fixtures.ts";

const DAY_MS = 24 * 3_600_000;

/** Three producers that take turns writing, and their latest batches. */
class Writers {
  readonly fixture: LogHarness;
  readonly last = new Map<number, BatchInfo[]>();
  private readonly prng: Prng;

  constructor(settings: Partial<LogSettings> = {}, seed = 1) {
    this.fixture = new LogHarness(settings);
    this.prng = new Prng(seed, "writers");
  }

  write(batches: number, valueBytes = 20): void {
    for (let at = 0; at < batches; at++) {
      const producerId = this.prng.below(3);
      const before = this.last.get(producerId) ?? [];
      const { log, nowMs, driver } = this.fixture;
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
    const { log, nowMs } = this.fixture;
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

function earlierBatchesOf(fixture: LogHarness): string {
  const name = fixture.names().findLast((each) => each.endsWith(".producers"));
  return `${directory}/${name ?? assert.fail("there is no such file")}`;
}

type Restart = readonly [how: string, restart: (fixture: LogHarness) => void];
const restarts: readonly Restart[] = [
  [
    "a clean shutdown",
    (fixture) => {
      fixture.driver.run(fixture.log.close());
      fixture.reopen({ cleanStart: true });
    },
  ],
  ["a kill", (fixture) => void fixture.reopen()],
  [
    "a kill some time after a checkpoint",
    (fixture) => {
      fixture.driver.run(fixture.log.checkpoint());
      fixture.reopen();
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
        restart(writers.fixture);
        writers.check();
      }
      writers.write(10, valueBytes);
    });
  }
}

it("skips the .producers file for a small log, and still detects duplicates once it grows", () => {
  const writers = new Writers({ segmentBytes: 1e8 });
  const { fixture } = writers;
  writers.write(40);
  fixture.driver.run(fixture.log.close());
  assert.ok(fixture.names().every((each) => !each.endsWith(".producers")));
  fixture.reopen({ cleanStart: true });
  writers.write(1);
  fixture.driver.run(fixture.log.checkpoint());
  // Append other data, so that startup rescans almost none of the three producers' batches.
  for (let at = 0; at < 20; at++) fixture.append({ valueBytes: 60_000 });
  for (const _ of ["a checkpoint", "and the next"]) {
    fixture.driver.run(fixture.log.checkpoint());
    fixture.reopen();
    writers.check();
    fixture.append({ valueBytes: 60_000 });
  }
});

it("detects duplicates when a segment rolls right after a checkpoint", () => {
  const writers = new Writers();
  const { fixture } = writers;
  writers.write(40);
  fixture.driver.run(fixture.log.checkpoint());
  fixture.driver.run(fixture.log.rollIfDue(fixture.nowMs + 30 * DAY_MS));
  assert.equal(fixture.log.segmentCount, 2);
  fixture.driver.run(fixture.log.close());
  fixture.reopen({ cleanStart: true });
  writers.check();
});

describe("after a clean shutdown", () => {
  const stopped = (valueBytes = 20, seed = 1): Writers => {
    const writers = new Writers({ segmentBytes: 1e8 }, seed);
    writers.write(40, valueBytes);
    writers.fixture.driver.run(writers.fixture.log.close());
    return writers;
  };

  it("detects duplicates whose segments were deleted", () => {
    const writers = new Writers({ segmentBytes: 400 });
    writers.write(40);
    const { fixture } = writers;
    fixture.driver.run(fixture.log.advanceLogStart(fixture.log.logEndOffset, fixture.nowMs));
    fixture.driver.run(fixture.log.close());
    fixture.reopen({ cleanStart: true });
    writers.check();
  });

  it("detects duplicates that compaction has mostly removed", () => {
    const writers = new Writers({ segmentBytes: 400, cleanupPolicy: ["compact"] });
    writers.write(40);
    const { fixture } = writers;
    fixture.driver.run(fixture.log.rollIfDue(fixture.nowMs + 30 * DAY_MS));
    fixture.driver.run(compact(fixture.log, fixture.nowMs));
    fixture.driver.run(fixture.log.close());
    fixture.reopen({ cleanStart: true });
    writers.check();
  });

  it("ignores a .producers file that belongs to another snapshot", () => {
    const ours = stopped(30_000);
    const { fixture } = ours;
    const foreign = stopped(30_000, 2).fixture;
    fixture.files.write(earlierBatchesOf(fixture), foreign.files.read(earlierBatchesOf(foreign)));
    fixture.reopen({ cleanStart: true });
    for (const batches of ours.last.values()) {
      const { kind } = fixture.log.producers.check(batches.at(-1)!, fixture.nowMs);
      assert.equal(kind, "duplicate", "the last one is in Kafka's snapshot");
      const known = fixture.log.producers.check(batches[0]!, fixture.nowMs);
      assert.equal(known.kind, "error");
    }
  });

  it("ignores a corrupt .producers file, and deletes one without a snapshot", () => {
    for (const spoil of [
      (bytes: Uint8Array) => bytes.subarray(0, 20),
      (bytes: Uint8Array) => bytes.fill(0xff, 30, 31),
      () => new Uint8Array(0),
    ]) {
      const { fixture } = stopped(30_000);
      const path = earlierBatchesOf(fixture);
      fixture.files.write(path, spoil(fixture.files.read(path)));
      assert.deepEqual(fixture.reopen({ cleanStart: true }).damaged, []);
    }
    const { fixture } = stopped(30_000);
    assert.ok(earlierBatchesOf(fixture));
    for (const name of fixture.names().filter((each) => each.endsWith(".snapshot"))) {
      fixture.files.do("unlink", { path: `${directory}/${name}` });
    }
    fixture.reopen({ cleanStart: true });
    assert.ok(fixture.names().every((each) => !each.endsWith(".producers")));
  });

  it("detects duplicates in the rescanned range without a .producers file, as after Kafka", () => {
    const writers = stopped();
    const { fixture } = writers;
    for (const name of fixture.names().filter((each) => each.endsWith(".producers"))) {
      fixture.files.do("unlink", { path: `${directory}/${name}` });
    }
    fixture.reopen({ cleanStart: true });
    writers.check();
  });
});
