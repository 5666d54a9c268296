// Opening, deleting and restarting a log: disk operations at startup, foreign and partly compacted
// directories, and wrong checkpoints.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { DiskRequest } from "../../src/runtime/ports.ts";
import { Log, removeLogDirectory } from "../../src/storage/log.ts";
import { batchOf, benchOf, directory, optionsOf } from "../support/log-fixtures.ts";
import { logNames, LogDesk } from "../support/log-desk.ts";

describe("opening", () => {
  it("needs only a few disk operations", () => {
    const desk = new LogDesk();
    for (let at = 0; at < 200; at++) {
      desk.append({ valueBytes: 900, producerId: 5, producerEpoch: 0, baseSequence: at });
    }
    const unclean = desk.count(() => desk.reopen());
    assert.deepEqual(unclean, ["list", "read", "read"], "names, topic id, log");
    desk.driver.run(desk.log.close());
    const clean = desk.count(() => desk.reopen({ cleanStart: true }));
    // Listing, topic ID, epochs, snapshot (size and content), log.
    assert.deepEqual(clean, ["list", "read", "read", "size", "read", "read"]);
    assert.deepEqual(
      desk.count(() => desk.driver.run(desk.log.close())),
      [],
    );
  });

  it("doesn't scan a large segment after a clean shutdown", () => {
    const desk = new LogDesk({ segmentBytes: 1e8 });
    for (let at = 0; at < 60; at++) desk.append({ valueBytes: 20_000 });
    desk.driver.run(desk.log.close());
    let bytesRead = 0;
    const spy = (request: DiskRequest): boolean => {
      if (request.operation === "read") bytesRead += request.args.length;
      return false;
    };
    desk.disk.hold(spy);
    desk.reopen({ cleanStart: true });
    assert.equal(desk.log.logEndOffset, 60);
    assert.ok(bytesRead < 100_000, `${bytesRead} bytes`);
  });

  it("doesn't rescan data below the recovery point", () => {
    const desk = new LogDesk({ segmentBytes: 1e8 });
    for (let at = 0; at < 60; at++) desk.append({ valueBytes: 20_000 });
    desk.driver.run(desk.log.checkpoint());
    for (let at = 0; at < 3; at++) desk.append({ valueBytes: 20_000 });
    const report = desk.reopen();
    assert.equal(desk.log.logEndOffset, 63);
    assert.ok(report.scannedBytes < 150_000, `${report.scannedBytes} bytes`);
    assert.equal(desk.read(30, 1).length, desk.read(61, 1).length);
  });

  it("reads only the last segment after a crash, even after many checkpoints", () => {
    const desk = new LogDesk({ segmentBytes: 100_000 });
    for (let at = 0; at < 100; at++) desk.append({ valueBytes: 20_000 });
    const { activeBaseOffset } = desk.log;
    for (let checkpoints = 0; checkpoints < 8; checkpoints++) {
      desk.append();
      desk.driver.run(desk.log.checkpoint());
    }
    assert.equal(desk.log.activeBaseOffset, activeBaseOffset);
    const before = desk.disk.requests.length;
    desk.reopen();
    const logsRead = desk.disk.requests
      .slice(before)
      .filter((request) => /^read .*\.log$/.test(request));
    assert.deepEqual(new Set(logsRead), new Set([`read ${desk.log.activePath()}`]));
  });

  it("refuses another topic's directory, and rewrites a lost topic ID", () => {
    const desk = new LogDesk();
    const other = "OOOOOOOOOOOOOOOOOOOOOA";
    assert.equal(desk.fault(desk.open({ topicId: other })), "refused");
    for (const text of ["", "version: 0\n", "nonsense"]) {
      desk.files.writeText(`${directory}/partition.metadata`, text);
      desk.reopen();
      const written = desk.files.readText(`${directory}/partition.metadata`);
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
    const desk = new LogDesk();
    for (let at = 0; at < 5; at++) desk.append();
    const report = desk.reopen({ recoveryPoint: 999, logStartOffset: 3 });
    assert.equal(report.recoveryPointClamped, true);
    assert.deepEqual(report.damaged, []);
    assert.deepEqual([desk.log.logStartOffset, desk.log.logEndOffset], [3, 5]);
    assert.equal(desk.log.recoveryPoint, 5);
    desk.reopen({ logStartOffset: 1_000 });
    assert.deepEqual([desk.log.logStartOffset, desk.log.logEndOffset], [5, 5]);
  });

  it("starts an empty log at the checkpointed offset", () => {
    const desk = new LogDesk();
    desk.files.do("unlink", { path: desk.log.activePath() });
    desk.reopen({ logStartOffset: 42 });
    assert.deepEqual([desk.log.logStartOffset, desk.log.logEndOffset], [42, 42]);
    desk.append();
    assert.equal(desk.log.logEndOffset, 43);
  });

  it("cleans up after an interrupted deletion or compaction", () => {
    const desk = new LogDesk({ segmentBytes: 300 });
    for (let at = 0; at < 12; at++) desk.append();
    const [first, second, third] = logNames(desk.names());
    assert.ok(third !== undefined && second !== undefined);
    const name = (base: number, suffix: string): string =>
      `${directory}/${String(base).padStart(20, "0")}${suffix}`;
    const content = desk.files.read(name(first!, ".log"));
    desk.files.write(name(900, ".log.deleted"), content);
    desk.files.write(name(900, ".index"), content);
    desk.files.write(name(800, ".log.cleaned"), content);
    desk.files.write(name(850, ".log.swap"), content);
    desk.files.write(name(0, ".index.cleaned"), content);
    desk.files.writeText(`${directory}/leader-epoch-checkpoint.tmp`, "half");
    desk.reopen();
    assert.deepEqual(
      desk.names().filter((each) => /deleted|cleaned|swap|tmp/.test(each)),
      [],
    );
    assert.equal(desk.log.logEndOffset, 12);
    assert.equal(desk.files.try("size", { path: name(900, ".index") }).ok, false);
  });

  it("keeps the segments after a gap from Kafka's compaction, without any checkpoint", () => {
    // The topic may no longer be compacted, or its settings may be unknown.
    const desk = new LogDesk({ segmentBytes: 300 });
    for (let at = 0; at < 12; at++) desk.append();
    desk.driver.run(desk.log.close());
    desk.files.write(`${directory}/00000000000000000000.log`, batchOf(0).bytes);
    desk.files.do("unlink", { path: `${directory}/leader-epoch-checkpoint` });
    const report = desk.reopen({ cleanStart: true, recoveryPoint: 0 });
    assert.deepEqual([report.tornSegments, desk.log.logEndOffset], [0, 12]);
  });

  it("finishes an interrupted swap", () => {
    const desk = new LogDesk({ segmentBytes: 300, cleanupPolicy: ["compact"] });
    for (let at = 0; at < 12; at++) desk.append();
    const [first, second, third] = logNames(desk.names());
    const name = (base: number, suffix: string): string =>
      `${directory}/${String(base).padStart(20, "0")}${suffix}`;
    // The first two segments were merged, and only batches 1 and 4 remain.
    const kept = new Uint8Array(Buffer.concat([batchOf(1).bytes, batchOf(4).bytes]));
    desk.files.write(name(first!, ".log.swap"), kept);
    desk.reopen({ recoveryPoint: 12 });
    assert.ok(second! <= 4 && !logNames(desk.names()).includes(second!));
    assert.equal(desk.log.logEndOffset, 12);
    assert.deepEqual(desk.read(0), kept);
    assert.ok(desk.read(third!).length > 0);
  });
});

describe("removing", () => {
  it("deletes the directory", () => {
    const desk = new LogDesk({ segmentBytes: 300 });
    for (let at = 0; at < 5; at++) desk.append();
    desk.driver.run(desk.log.remove());
    assert.deepEqual(desk.files.list("/data"), []);
  });

  it("leaves nothing that looks like a log if it's interrupted", () => {
    const desk = new LogDesk();
    desk.append();
    desk.disk.failNext("unlink", "EIO");
    assert.equal(desk.fault(desk.log.remove()), "EIO");
    const left = desk.files.list("/data");
    assert.equal(left.length, 1);
    assert.match(left[0]!, /^topic-0\..*-delete$/);
    desk.driver.run(removeLogDirectory(`/data/${left[0]!}`));
    assert.deepEqual(desk.files.list("/data"), []);
  });

  it("shortens a name that would be too long", () => {
    const desk = new LogDesk();
    const long = { ...optionsOf(), directory: `/data/${"t".repeat(249)}-0` };
    const log = desk.driver.run(Log.create(long));
    desk.driver.run(log.remove());
    assert.deepEqual(desk.files.list("/data"), ["topic-0"]);
  });
});

describe("truncateFullyAndStartAt", () => {
  it("removes everything and continues from the new offset", () => {
    const desk = new LogDesk({ segmentBytes: 300 });
    for (let at = 0; at < 12; at++) {
      desk.append({ producerId: 5, producerEpoch: 0, baseSequence: at });
    }
    desk.driver.run(desk.log.truncateFullyAndStartAt(500, desk.nowMs));
    const { log } = desk;
    assert.deepEqual([log.logStartOffset, log.logEndOffset, log.sizeBytes], [500, 500, 0]);
    assert.equal(log.producers.size, 0);
    assert.deepEqual(log.epochs.entries, []);
    desk.append();
    const report = desk.reopen();
    assert.deepEqual(report.damaged, []);
    assert.deepEqual([desk.log.logStartOffset, desk.log.logEndOffset], [500, 501]);
  });
});
