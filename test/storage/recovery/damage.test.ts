// Flipped bits, and truncated, empty or missing files. The log never serves corrupt data, always
// serves valid data, rebuilds derived files, and discards nothing.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Prng } from "../../../src/base/prng.ts";
import { batchSizeAt } from "../../../protocol/src/kafka/record-batch.ts";
import { disk } from "../../../src/runtime/routine.ts";
import { batchInfoAt, Log } from "../../../src/storage/log.ts";
import type { Batch, RecoveryReport } from "../../../src/storage/log.ts";
import type { Bench } from "../../support/log-fixtures.ts";
import { batchOf, benchOf, optionsOf, START_MS } from "../../support/log-fixtures.ts";
import { LogHarness } from "../../support/log-harness.ts";
import type { Driver } from "../../support/run-routine.ts";

const changes = { segmentBytes: 3_000, indexIntervalBytes: 300 };
const COUNT = 40;

type Story = {
  readonly bench: Bench;
  readonly batches: readonly Batch[];
  readonly recoveryPoint: number;
  readonly logEndOffset: number;
};

/** Builds a synced log of several segments, optionally with an old recovery point. */
function storyOf(seed: number, recoveryPointIsOld: boolean): Story {
  const bench = benchOf(seed);
  const prng = new Prng(seed, "content");
  const driver = bench.start();
  const log = driver.run(Log.create(optionsOf(changes)));
  const batches: Batch[] = [];
  let old = 0;
  for (let at = 0; at < COUNT; at++) {
    const producer = { producerId: 3, producerEpoch: 0, baseSequence: log.logEndOffset };
    const content = { records: prng.between(1, 3), valueBytes: prng.below(200) };
    const batch = batchOf(log.logEndOffset, { ...producer, ...content, leaderEpoch: at >> 4 });
    driver.run(log.append(batch.bytes, batch.info, START_MS));
    batches.push(batch);
    if (at === COUNT / 2) {
      driver.run(log.checkpoint());
      old = log.recoveryPoint;
    }
  }
  driver.run(log.close());
  const { logEndOffset } = log;
  const recoveryPoint = recoveryPointIsOld ? old : logEndOffset;
  return { bench, batches, recoveryPoint, logEndOffset };
}

function open(driver: Driver, { recoveryPoint }: Story, cleanStart: boolean) {
  const hints = { cleanStart, recoveryPoint, logStartOffset: 0 };
  return driver.try(Log.open({ ...optionsOf(changes), ...hints }));
}

/** Checks that every readable batch is intact, and returns their count. */
function served(driver: Driver, log: Log, batches: readonly Batch[]): number {
  let count = 0;
  for (const { bytes, info } of batches) {
    const outcome = driver.try(log.read(info.lastOffset, 1, log.logEndOffset, true));
    if (outcome?.ok !== true) {
      assert.equal(outcome?.fault, "corrupt", JSON.stringify(outcome));
      continue;
    }
    assert.deepEqual(outcome.value, bytes, `other bytes for ${info.lastOffset}`);
    count += 1;
  }
  const inOrder = new Map(batches.map((batch) => [batch.info.baseOffset, batch.bytes]));
  for (const { info } of batches) {
    const outcome = driver.try(log.read(info.baseOffset, 2_000, log.logEndOffset, true));
    if (outcome?.ok !== true) continue;
    for (let at = 0; at < outcome.value.length;) {
      const size = batchSizeAt(outcome.value, at);
      const batch = outcome.value.subarray(at, at + size);
      assert.deepEqual(batch, inOrder.get(batchInfoAt(batch).baseOffset));
      at += size;
    }
  }
  return count;
}

function goOn(driver: Driver, log: Log): void {
  const batch = batchOf(log.logEndOffset, { leaderEpoch: 9 });
  driver.run(log.append(batch.bytes, batch.info, START_MS));
  assert.deepEqual(
    driver.run(log.read(batch.info.baseOffset, 1, log.logEndOffset, true)),
    batch.bytes,
  );
}

/** Checks that only the corrupted batch is missing. */
function judge(story: Story, cleanStart: boolean): RecoveryReport {
  const driver = story.bench.start();
  const opened = open(driver, story, cleanStart);
  assert.ok(opened?.ok === true, JSON.stringify(opened));
  const { log, report } = opened.value;
  assert.ok(log.logEndOffset >= story.logEndOffset, `ends at ${log.logEndOffset}`);
  assert.equal(report.tornBytes, 0, "valid bytes were truncated");
  assert.ok(served(driver, log, story.batches) >= COUNT - 1);
  goOn(driver, log);
  return report;
}

const seeds = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

describe("a log with a flipped bit", () => {
  for (const cleanStart of [false, true]) {
    const start = cleanStart ? "clean" : "unclean";
    it(`serves all other batches after a ${start} start`, () => {
      let damaged = 0;
      for (const seed of seeds(300)) {
        const story = storyOf(seed, seed % 2 === 0);
        const logs = story.bench.sim.paths().filter((path) => path.endsWith(".log"));
        const path = new Prng(seed, "which").pick(logs);
        assert.ok(story.bench.sim.flipBit(path));
        try {
          damaged += judge(story, cleanStart).damaged.length;
        } catch (error) {
          throw new Error(`seed ${seed}, ${path}`, { cause: error });
        }
      }
      assert.ok(damaged > 0);
    });
  }

  it("never silently skips a batch with a corrupt base offset, at any position", () => {
    const fixture = new LogHarness({ segmentBytes: 400 });
    for (let at = 0; at < 12; at++) fixture.append();
    fixture.driver.run(fixture.log.close());
    const path = `${fixture.log.directory}/00000000000000000000.log`;
    const sound = fixture.files.read(path);
    for (let at = 0; at < sound.length; at += batchSizeAt(sound, at)) {
      const { baseOffset } = batchInfoAt(sound, at);
      for (const bit of seeds(64)) {
        const bad = sound.slice();
        bad[at + (bit >> 3)]! ^= 1 << (bit & 7);
        fixture.files.write(path, bad);
        fixture.reopen({ cleanStart: true });
        const fault = fixture.fault(
          fixture.log.read(baseOffset, 1, fixture.log.logEndOffset, true),
        );
        assert.equal(fault, "corrupt", `offset ${baseOffset}, bit ${bit}`);
      }
    }
  });

  it("rebuilds corrupt derived files", () => {
    for (const seed of seeds(200)) {
      const story = storyOf(seed, seed % 3 === 0);
      const isDerived = (path: string) => /index|snapshot|leader-epoch/.test(path);
      const path = new Prng(seed, "which").pick(story.bench.sim.paths().filter(isDerived));
      // Sync them first, because the simulated disk only flips bits that are on disk.
      for (const each of story.bench.sim.paths()) new Files(story.bench.start()).sync(each);
      // A short segment's index is empty, so there may be nothing to flip.
      story.bench.sim.flipBit(path);
      const driver = story.bench.start();
      try {
        const opened = open(driver, story, seed % 2 === 0);
        assert.ok(opened?.ok === true, JSON.stringify(opened));
        const { log, report } = opened.value;
        assert.deepEqual(report.damaged, []);
        assert.equal(log.logEndOffset, story.logEndOffset);
        assert.equal(served(driver, log, story.batches), COUNT);
        goOn(driver, log);
      } catch (error) {
        throw new Error(`seed ${seed}, ${path}`, { cause: error });
      }
    }
  });
});

describe("a log with missing, empty, truncated or garbage derived files", () => {
  const damages: Record<string, (files: Files, path: string) => void> = {
    missing: (files, path) => files.remove(path),
    empty: (files, path) => files.put(path, new Uint8Array(0)),
    truncated: (files, path) => files.put(path, files.get(path).subarray(0, -3)),
    "too long": (files, path) =>
      files.put(path, Buffer.concat([files.get(path), Buffer.from("x")])),
    garbage: (files, path) => files.put(path, new Prng(1).bytes(files.get(path).length)),
  };
  for (const [kind, damage] of Object.entries(damages)) {
    it(`serves all batches: ${kind}`, () => {
      for (const suffix of [".index", ".timeindex", ".snapshot", "leader-epoch-checkpoint"]) {
        for (const cleanStart of [true, false]) {
          const story = storyOf(1, false);
          const driver = story.bench.start();
          const files = new Files(driver);
          const paths = story.bench.sim.paths().filter((path) => path.endsWith(suffix));
          assert.ok(paths.length > 0);
          for (const path of paths) damage(files, path);
          const opened = open(driver, story, cleanStart);
          assert.ok(opened?.ok === true, JSON.stringify(opened));
          const { log, report } = opened.value;
          assert.deepEqual(report.damaged, []);
          assert.equal(served(driver, log, story.batches), COUNT);
          assert.equal(log.epochs.entries.length, 3, `epochs, after ${suffix} ${kind}`);
          const [producer] = log.producers.describe(START_MS);
          assert.equal(producer?.lastSequence, story.logEndOffset - 1);
          const times = driver.run(log.offsetForTimestamp(START_MS + 30, log.logEndOffset));
          assert.equal(
            times?.offset,
            story.batches.find(({ info }) => info.baseOffset >= 30)?.info.baseOffset,
          );
          goOn(driver, log);
        }
      }
    });
  }
});

describe("a segment file that shrinks while the log is open", () => {
  it("fails reads of the missing part, and serves the rest", () => {
    const bench = benchOf(1);
    const driver = bench.start();
    const log = driver.run(Log.create(optionsOf()));
    const batches = [0, 1, 2].map((offset) => batchOf(offset));
    for (const { bytes, info } of batches) driver.run(log.append(bytes, info, START_MS));
    const path = `${log.directory}/00000000000000000000.log`;
    const size = batches[0]!.bytes.length + batches[1]!.bytes.length;
    for (const left of [size, size + 10, size + 70]) {
      driver.run(disk("truncate", { path, size: left }));
      const before = bench.sim.operations;
      bench.sim.beforeOperation = (count) =>
        assert.ok(count < before + 100, "the read loop never ends");
      assert.equal(driver.try(log.read(2, 1_000, log.logEndOffset, true))?.ok, false);
      const sound = driver.run(log.read(1, 1_000, log.logEndOffset, true));
      assert.deepEqual(sound, batches[1]!.bytes);
    }
  });
});

class Files {
  private readonly driver: Driver;

  constructor(driver: Driver) {
    this.driver = driver;
  }

  get(path: string): Uint8Array {
    return this.driver.run(disk("read", { path, position: 0, length: 1e7 }));
  }

  put(path: string, bytes: Uint8Array): void {
    this.driver.run(disk("truncate", { path, size: 0 }));
    this.driver.run(disk("write", { path, position: 0, chunks: [bytes] }));
  }

  sync(path: string): void {
    this.driver.run(disk("datasync", { path }));
  }

  remove(path: string): void {
    this.driver.run(disk("unlink", { path }));
  }
}
