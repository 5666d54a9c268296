// Opening, deleting and restarting a log: disk operations at startup, foreign and partly compacted
// directories, and wrong checkpoints.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { DiskRequest } from "../../../src/runtime/ports.ts";
import { Log, removeLogDirectory } from "../../../src/storage/log.ts";
import { batchOf, benchOf, directory, optionsOf } from "../../support/log-fixtures.ts";
import { logNames, LogHarness } from "../../support/log-harness.ts";

describe("opening", () => {
  it("needs only a few disk operations", () => {
    const fixture = new LogHarness();
    for (let at = 0; at < 200; at++) {
      fixture.append({ valueBytes: 900, producerId: 5, producerEpoch: 0, baseSequence: at });
    }
    const unclean = fixture.count(() => fixture.reopen());
    assert.deepEqual(unclean, ["list", "read", "read"], "names, topic id, log");
    fixture.driver.run(fixture.log.close());
    const clean = fixture.count(() => fixture.reopen({ cleanStart: true }));
    // Listing, topic ID, epochs, snapshot (size and content), log.
    assert.deepEqual(clean, ["list", "read", "read", "size", "read", "read"]);
    assert.deepEqual(
      fixture.count(() => fixture.driver.run(fixture.log.close())),
      [],
    );
  });

  it("doesn't scan a large segment after a clean shutdown", () => {
    const fixture = new LogHarness({ segmentBytes: 1e8 });
    for (let at = 0; at < 60; at++) fixture.append({ valueBytes: 20_000 });
    fixture.driver.run(fixture.log.close());
    let bytesRead = 0;
    const spy = (request: DiskRequest): boolean => {
      if (request.operation === "read") bytesRead += request.args.length;
      return false;
    };
    fixture.disk.hold(spy);
    fixture.reopen({ cleanStart: true });
    assert.equal(fixture.log.logEndOffset, 60);
    assert.ok(bytesRead < 100_000, `${bytesRead} bytes`);
  });

  it("doesn't rescan data below the recovery point", () => {
    const fixture = new LogHarness({ segmentBytes: 1e8 });
    for (let at = 0; at < 60; at++) fixture.append({ valueBytes: 20_000 });
    fixture.driver.run(fixture.log.checkpoint());
    for (let at = 0; at < 3; at++) fixture.append({ valueBytes: 20_000 });
    const report = fixture.reopen();
    assert.equal(fixture.log.logEndOffset, 63);
    assert.ok(report.scannedBytes < 150_000, `${report.scannedBytes} bytes`);
    assert.equal(fixture.read(30, 1).length, fixture.read(61, 1).length);
  });

  it("reads only the last segment after a crash, even after many checkpoints", () => {
    const fixture = new LogHarness({ segmentBytes: 100_000 });
    for (let at = 0; at < 100; at++) fixture.append({ valueBytes: 20_000 });
    const { activeBaseOffset } = fixture.log;
    for (let checkpoints = 0; checkpoints < 8; checkpoints++) {
      fixture.append();
      fixture.driver.run(fixture.log.checkpoint());
    }
    assert.equal(fixture.log.activeBaseOffset, activeBaseOffset);
    const before = fixture.disk.requests.length;
    fixture.reopen();
    const logsRead = fixture.disk.requests
      .slice(before)
      .filter((request) => /^read .*\.log$/.test(request));
    assert.deepEqual(new Set(logsRead), new Set([`read ${fixture.log.activePath()}`]));
  });

  it("refuses another topic's directory, and rewrites a lost topic ID", () => {
    const fixture = new LogHarness();
    const other = "OOOOOOOOOOOOOOOOOOOOOA";
    assert.equal(fixture.fault(fixture.open({ topicId: other })), "refused");
    for (const text of ["", "version: 0\n", "nonsense"]) {
      fixture.files.writeText(`${directory}/partition.metadata`, text);
      fixture.reopen();
      const written = fixture.files.readText(`${directory}/partition.metadata`);
      assert.equal(written, "version: 0\ntopic_id: FFFFFFFFFFFFFFFFFFFFFA");
    }
  });

  it("refuses another topic's directory after a power failure too", () => {
    const other = "OOOOOOOOOOOOOOOOOOOOOA";
    for (let seed = 1; seed <= 20; seed++) {
      const bench = benchOf(seed);
      const { run } = bench.start();
      const log = run(Log.create(optionsOf()));
      const batch = batchOf(0);
      run(log.append(batch.bytes, batch.info, 0));
      run(log.syncSegments());
      bench.sim.powerCut();
      const hints = { cleanStart: false, recoveryPoint: 0, logStartOffset: 0 };
      const opened = bench.start().try(Log.open({ ...optionsOf(), ...hints, topicId: other }));
      assert.ok(opened?.ok === false && opened.fault === "refused", `seed ${seed}`);
    }
  });

  it("clamps checkpointed offsets to the log", () => {
    const fixture = new LogHarness();
    for (let at = 0; at < 5; at++) fixture.append();
    const report = fixture.reopen({ recoveryPoint: 999, logStartOffset: 3 });
    assert.equal(report.recoveryPointClamped, true);
    assert.deepEqual(report.damaged, []);
    assert.deepEqual([fixture.log.logStartOffset, fixture.log.logEndOffset], [3, 5]);
    assert.equal(fixture.log.recoveryPoint, 5);
    fixture.reopen({ logStartOffset: 1_000 });
    assert.deepEqual([fixture.log.logStartOffset, fixture.log.logEndOffset], [5, 5]);
  });

  it("starts an empty log at the checkpointed offset", () => {
    const fixture = new LogHarness();
    fixture.files.do("unlink", { path: fixture.log.activePath() });
    fixture.reopen({ logStartOffset: 42 });
    assert.deepEqual([fixture.log.logStartOffset, fixture.log.logEndOffset], [42, 42]);
    fixture.append();
    assert.equal(fixture.log.logEndOffset, 43);
  });

  it("cleans up after an interrupted deletion or compaction", () => {
    const fixture = new LogHarness({ segmentBytes: 300 });
    for (let at = 0; at < 12; at++) fixture.append();
    const [first, second, third] = logNames(fixture.names());
    assert.ok(third !== undefined && second !== undefined);
    const name = (base: number, suffix: string): string =>
      `${directory}/${String(base).padStart(20, "0")}${suffix}`;
    const content = fixture.files.read(name(first!, ".log"));
    fixture.files.write(name(900, ".log.deleted"), content);
    fixture.files.write(name(900, ".index"), content);
    fixture.files.write(name(800, ".log.cleaned"), content);
    fixture.files.write(name(850, ".log.swap"), content);
    fixture.files.write(name(0, ".index.cleaned"), content);
    fixture.files.writeText(`${directory}/leader-epoch-checkpoint.tmp`, "half");
    fixture.reopen();
    assert.deepEqual(
      fixture.names().filter((each) => /deleted|cleaned|swap|tmp/.test(each)),
      [],
    );
    assert.equal(fixture.log.logEndOffset, 12);
    assert.equal(fixture.files.try("size", { path: name(900, ".index") }).ok, false);
  });

  it("keeps the segments after a gap from Kafka's compaction, without any checkpoint", () => {
    // The topic may no longer be compacted, or its settings may be unknown.
    const fixture = new LogHarness({ segmentBytes: 300 });
    for (let at = 0; at < 12; at++) fixture.append();
    fixture.driver.run(fixture.log.close());
    fixture.files.write(`${directory}/00000000000000000000.log`, batchOf(0).bytes);
    fixture.files.do("unlink", { path: `${directory}/leader-epoch-checkpoint` });
    const report = fixture.reopen({ cleanStart: true, recoveryPoint: 0 });
    assert.deepEqual([report.tornSegments, fixture.log.logEndOffset], [0, 12]);
  });

  it("finishes an interrupted swap", () => {
    const fixture = new LogHarness({ segmentBytes: 300, cleanupPolicy: ["compact"] });
    for (let at = 0; at < 12; at++) fixture.append();
    const [first, second, third] = logNames(fixture.names());
    const name = (base: number, suffix: string): string =>
      `${directory}/${String(base).padStart(20, "0")}${suffix}`;
    // The first two segments were merged, and only batches 1 and 4 remain.
    const kept = new Uint8Array(Buffer.concat([batchOf(1).bytes, batchOf(4).bytes]));
    fixture.files.write(name(first!, ".log.swap"), kept);
    fixture.reopen({ recoveryPoint: 12 });
    assert.ok(second! <= 4 && !logNames(fixture.names()).includes(second!));
    assert.equal(fixture.log.logEndOffset, 12);
    assert.deepEqual(fixture.read(0), kept);
    assert.ok(fixture.read(third!).length > 0);
  });
});

describe("removing", () => {
  it("deletes the directory", () => {
    const fixture = new LogHarness({ segmentBytes: 300 });
    for (let at = 0; at < 5; at++) fixture.append();
    fixture.driver.run(fixture.log.remove());
    assert.deepEqual(fixture.files.list("/data"), []);
  });

  it("leaves nothing that looks like a log if it's interrupted", () => {
    const fixture = new LogHarness();
    fixture.append();
    fixture.disk.failNext("unlink", "EIO");
    assert.equal(fixture.fault(fixture.log.remove()), "EIO");
    const left = fixture.files.list("/data");
    assert.equal(left.length, 1);
    assert.match(left[0]!, /^topic-0\..*-delete$/);
    fixture.driver.run(removeLogDirectory(`/data/${left[0]!}`));
    assert.deepEqual(fixture.files.list("/data"), []);
  });

  it("shortens a name that would be too long", () => {
    const fixture = new LogHarness();
    const long = { ...optionsOf(), directory: `/data/${"t".repeat(249)}-0` };
    const log = fixture.driver.run(Log.create(long));
    fixture.driver.run(log.remove());
    assert.deepEqual(fixture.files.list("/data"), ["topic-0"]);
  });
});

describe("truncateFullyAndStartAt", () => {
  it("removes everything and continues from the new offset", () => {
    const fixture = new LogHarness({ segmentBytes: 300 });
    for (let at = 0; at < 12; at++) {
      fixture.append({ producerId: 5, producerEpoch: 0, baseSequence: at });
    }
    fixture.driver.run(fixture.log.truncateFullyAndStartAt(500, fixture.nowMs));
    const { log } = fixture;
    assert.deepEqual([log.logStartOffset, log.logEndOffset, log.sizeBytes], [500, 500, 0]);
    assert.equal(log.producers.size, 0);
    assert.deepEqual(log.epochs.entries, []);
    fixture.append();
    const report = fixture.reopen();
    assert.deepEqual(report.damaged, []);
    assert.deepEqual([fixture.log.logStartOffset, fixture.log.logEndOffset], [500, 501]);
  });
});
