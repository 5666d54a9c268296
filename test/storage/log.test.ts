// Cases that random tests rarely hit: full disks, each kind of roll, retention, timestamp lookups,
// and the number of disk operations.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { FaultRaised } from "../../protocol/src/base/outcome.ts";
import type { Disk } from "../../src/runtime/ports.ts";
import { memoryDisk } from "../../src/storage/memory-disk.ts";
import { batchOf, START_MS } from "../support/log-fixtures.ts";
import { logNames, LogHarness } from "../support/log-harness.ts";

describe("appending", () => {
  it("rolls by size, and writes indexes and a snapshot", () => {
    const fixture = new LogHarness({ segmentBytes: 500, indexIntervalBytes: 100 });
    for (let at = 0; at < 12; at++) fixture.append();
    const bases = logNames(fixture.names());
    assert.ok(bases.length > 1);
    for (const base of bases.slice(0, -1)) {
      const stem = String(base).padStart(20, "0");
      assert.ok(fixture.names().includes(`${stem}.index`));
      assert.ok(fixture.names().includes(`${stem}.timeindex`));
    }
    assert.ok(fixture.names().includes(`${String(bases.at(-1)).padStart(20, "0")}.snapshot`));
  });

  it("rolls when a batch is more than segment.ms newer than the segment's first", () => {
    const fixture = new LogHarness({ segmentMs: 1_000 });
    fixture.append({ timestampMs: 5_000 });
    fixture.append({ timestampMs: 6_000 });
    assert.equal(fixture.log.segmentCount, 1);
    fixture.append({ timestampMs: 6_001 });
    assert.deepEqual(logNames(fixture.names()), [0, 2]);
    // The first timestamp is reloaded after a restart.
    fixture.driver.run(fixture.log.close());
    fixture.reopen({ cleanStart: true });
    fixture.append({ timestampMs: 7_002 });
    assert.deepEqual(logNames(fixture.names()), [0, 2, 3]);
  });

  it("rolls by wall-clock time in rollIfDue, or when records have no timestamps", () => {
    const fixture = new LogHarness({ segmentMs: 1_000 });
    fixture.append({ timestampMs: -1 });
    fixture.nowMs += 1_001;
    fixture.append({ timestampMs: -1 });
    assert.equal(fixture.log.segmentCount, 2);
    fixture.nowMs += 1_001;
    fixture.driver.run(fixture.log.rollIfDue(fixture.nowMs));
    assert.equal(fixture.log.segmentCount, 3);
    fixture.nowMs += 10_000;
    fixture.driver.run(fixture.log.rollIfDue(fixture.nowMs));
    assert.equal(fixture.log.segmentCount, 3, "an empty segment is not rolled");
  });

  it("rolls when an index is full", () => {
    const fixture = new LogHarness({ segmentIndexBytes: 48, indexIntervalBytes: 0 });
    for (let at = 0; at < 20; at++) fixture.append();
    assert.ok(fixture.log.segmentCount > 3, `${fixture.log.segmentCount} segments`);
  });

  it("rolls before an offset gets too far from the segment's base", () => {
    const fixture = new LogHarness();
    fixture.append();
    const far = 0x7fff_ffff;
    const near = batchOf(far, { timestampMs: START_MS });
    fixture.driver.run(fixture.log.append(near.bytes, near.info, fixture.nowMs));
    assert.equal(fixture.log.segmentCount, 1);
    fixture.append({ timestampMs: START_MS });
    assert.deepEqual(logNames(fixture.names()), [0, far + 1]);
    assert.equal(fixture.read(far).length, near.bytes.length);
    assert.equal(fixture.read(5).length, near.bytes.length, "the next batch after a gap");
  });

  it("appends several batches with one write", () => {
    const fixture = new LogHarness({ segmentBytes: 1_000 });
    const batches = Array.from({ length: 20 }, (_, offset) => batchOf(offset));
    const asked = fixture.count(() =>
      fixture.driver.run(fixture.log.appendAll(batches, fixture.nowMs)),
    );
    assert.ok(asked.filter((each) => each === "write").length <= 8, asked.join(" "));
    assert.equal(fixture.log.logEndOffset, 20);
    assert.deepEqual(fixture.read(19), batches[19]!.bytes);
  });

  it("writes batches that are adjacent in memory as one chunk", () => {
    const pieces: number[] = [];
    const below = memoryDisk();
    const noted: Disk = {
      submit(request, done) {
        if (request.operation === "write") pieces.push(request.args.chunks.length);
        return below.submit(request, done);
      },
    };
    const fixture = new LogHarness({}, noted);
    const single = Array.from({ length: 300 }, (_, offset) => batchOf(offset));
    const together = new Uint8Array(Buffer.concat(single.map(({ bytes }) => bytes)));
    let at = 0;
    const batches = single.map(({ bytes, info }) => {
      at += bytes.length;
      return { bytes: together.subarray(at - bytes.length, at), info };
    });
    pieces.length = 0;
    const apart = batchOf(300);
    fixture.driver.run(fixture.log.appendAll([...batches, apart], fixture.nowMs));
    assert.deepEqual(pieces, [2]);
    assert.deepEqual(
      fixture.read(150).subarray(0, batches[150]!.bytes.length),
      batches[150]!.bytes,
    );
    assert.deepEqual(fixture.read(300), apart.bytes);
  });

  it("leaves no partial batch on a full disk, and continues once there's space", () => {
    let full = false;
    const roomy = memoryDisk();
    const below: Disk = {
      submit(request, done) {
        if (!full || request.operation !== "write") return roomy.submit(request, done);
        const { path, position, chunks } = request.args;
        if (chunks[0]!.length < 60) return { ok: false, fault: "ENOSPC", detail: "full" };
        const part = [chunks[0]!.subarray(0, 60)];
        return roomy.submit({ operation: "write", args: { path, position, chunks: part } }, done);
      },
    };
    const fixture = new LogHarness({}, below);
    fixture.append();
    const size = fixture.log.sizeBytes;
    full = true;
    const batch = batchOf(1);
    assert.equal(
      fixture.fault(fixture.log.append(batch.bytes, batch.info, fixture.nowMs)),
      "ENOSPC",
    );
    assert.equal(fixture.log.logEndOffset, 1);
    assert.equal(fixture.files.read(fixture.log.activePath()).length, size);
    assert.equal(fixture.read(0).length, size);
    full = false;
    fixture.append();
    assert.equal(fixture.log.logEndOffset, 2);
    assert.equal(fixture.reopen().tornBytes, 0);
  });

  it("fails with EIO if a partial write can't be truncated", () => {
    const fixture = new LogHarness();
    fixture.disk.failNext("write", "ENOSPC");
    fixture.disk.failNext("truncate", "EIO");
    const batch = batchOf(0);
    assert.equal(fixture.fault(fixture.log.append(batch.bytes, batch.info, fixture.nowMs)), "EIO");
  });

  it("needs one disk write per append", () => {
    const fixture = new LogHarness();
    fixture.append();
    assert.deepEqual(
      fixture.count(() => fixture.append()),
      ["write"],
    );
  });
});

describe("reading", () => {
  it("continues a sequential read with one operation, and reads nothing twice", () => {
    const fixture = new LogHarness({ indexIntervalBytes: 200 });
    for (let at = 0; at < 100; at++) fixture.append({ valueBytes: 100 });
    let offset = 0;
    let bytes = fixture.read(0, 500);
    while (bytes.length > 0) {
      offset += Math.round(bytes.length / 170);
      if (offset >= 99) break;
      const asked = fixture.count(() => (bytes = fixture.read(offset, 500)));
      assert.deepEqual(asked, ["read"]);
    }
    assert.equal(fixture.log.logEndOffset, 100);
  });

  it("returns an oversized batch whole or not at all", () => {
    const fixture = new LogHarness({ segmentBytes: 10_000_000 });
    fixture.append();
    fixture.append({ valueBytes: 3_000_000 });
    fixture.append();
    assert.ok(fixture.read(1, 1).length > 3_000_000);
    const bytes = fixture.driver.run(fixture.log.read(1, 1_000, 3, false));
    assert.equal(bytes.length, 0);
    assert.equal(fixture.read(2, 1).length, fixture.read(0, 1).length);
    // Without a hint, the read has to skip the large batch.
    fixture.driver.run(fixture.log.close());
    fixture.reopen({ cleanStart: true });
    assert.equal(fixture.read(2, 1).length, fixture.read(0, 1).length);
  });

  it("refuses offsets outside the log", () => {
    const fixture = new LogHarness();
    for (let at = 0; at < 5; at++) fixture.append();
    fixture.driver.run(fixture.log.advanceLogStart(2, fixture.nowMs));
    for (const offset of [-1, 0, 1, 6]) {
      assert.equal(fixture.fault(fixture.log.read(offset, 100, 5, true)), "refused", `${offset}`);
    }
    assert.equal(fixture.read(5).length, 0);
  });

  it("restarts when retention removes its segment during the read", () => {
    const fixture = new LogHarness({ segmentBytes: 300, retentionBytes: 100 });
    for (let at = 0; at < 10; at++) fixture.append();
    const reading = fixture.log.read(0, 100, 10, true);
    const first = reading.next();
    assert.equal(first.done, false);
    fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, 10));
    // The disk's reply to the pending read.
    const missing = { ok: false, fault: "ENOENT", detail: "renamed" };
    assert.throws(
      () => reading.next(missing),
      (error) => error instanceof FaultRaised && error.fault.fault === "refused",
    );
  });

  it("returns buffers that the caller owns", () => {
    const fixture = new LogHarness();
    fixture.append();
    const bytes = fixture.read(0);
    bytes.fill(0);
    assert.notDeepEqual(fixture.read(0), bytes);
  });
});

describe("timestamp lookups", () => {
  const found = (fixture: LogHarness, timestamp: number) => {
    const { log } = fixture;
    const result = fixture.driver.run(log.offsetForTimestamp(timestamp, log.logEndOffset));
    return result === null ? null : [result.offset, result.timestamp, result.leaderEpoch];
  };

  it("find the record inside a batch, compressed or not", () => {
    const fixture = new LogHarness({ indexIntervalBytes: 100 });
    for (const compression of ["none", "gzip", "none"] as const) {
      const timestampMs = 1_000 + fixture.log.logEndOffset * 10;
      fixture.append({ records: 10, stepMs: 10, timestampMs, compression, leaderEpoch: 3 });
    }
    assert.deepEqual(found(fixture, 0), [0, 1_000, 3]);
    assert.deepEqual(found(fixture, 1_035), [4, 1_040, 3]);
    assert.deepEqual(found(fixture, 1_151), [16, 1_160, 3]);
    assert.deepEqual(found(fixture, 1_290), [29, 1_290, 3]);
    assert.equal(found(fixture, 1_291), null);
    const { log } = fixture;
    assert.equal(
      fixture.driver.run(log.offsetForTimestamp(1_151, 16)),
      null,
      "beyond what is visible",
    );
  });

  it("use one timestamp for a whole batch with LogAppendTime", () => {
    const fixture = new LogHarness();
    fixture.append({ records: 5, stepMs: 10, timestampMs: 1_000, logAppendTimeMs: 5_000 });
    fixture.append({ records: 5, stepMs: 10, timestampMs: 1_000, logAppendTimeMs: 6_000 });
    assert.deepEqual(found(fixture, 1_010), [0, 5_000, 0]);
    assert.deepEqual(found(fixture, 5_001), [5, 6_000, 0]);
  });

  it("find the first record with the largest timestamp, in any segment", () => {
    const fixture = new LogHarness({ segmentBytes: 300 });
    for (const timestampMs of [5, 9, 3, 9, 1, 2, 9, 4]) fixture.append({ timestampMs });
    const latest = fixture.driver.run(fixture.log.maxTimestamp(8));
    assert.deepEqual(latest, { offset: 1, timestamp: 9, leaderEpoch: 0 });
    fixture.driver.run(fixture.log.advanceLogStart(2, fixture.nowMs));
    assert.equal(fixture.driver.run(fixture.log.maxTimestamp(8))?.offset, 3);
    assert.equal(fixture.driver.run(new LogHarness().log.maxTimestamp(0)), null);
  });

  it("retry when retention removes a segment meanwhile", () => {
    const fixture = new LogHarness({ segmentBytes: 300, retentionBytes: 300 });
    for (let at = 0; at < 10; at++) fixture.append();
    fixture.driver.run(fixture.log.close());
    // Reopen, so that the old segments' indexes aren't in memory.
    fixture.reopen({ cleanStart: true });
    const { log, nowMs } = fixture;
    let isAside = false;
    fixture.disk.hold(() => {
      if (!isAside) {
        isAside = true;
        fixture.driver.run(log.applyRetention(nowMs, 10));
      }
      return false;
    });
    assert.deepEqual(found(fixture, START_MS), [
      log.logStartOffset,
      START_MS + log.logStartOffset,
      0,
    ]);
    assert.ok(log.logStartOffset > 0);
  });
});

describe("retention", () => {
  it("removes segments by their latest timestamp, rolling the active one first", () => {
    const fixture = new LogHarness({ segmentBytes: 300, retentionMs: 1_000, segmentMs: 1e12 });
    for (let at = 0; at < 8; at++) fixture.append({ timestampMs: START_MS + at * 100 });
    fixture.nowMs = START_MS + 1_000;
    assert.equal(fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, 8)), 0);
    fixture.nowMs = START_MS + 1_450;
    const removed = fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, 8));
    assert.ok(removed > 0 && fixture.log.logStartOffset > 0 && fixture.log.logStartOffset < 8);
    fixture.nowMs = START_MS + 10_000;
    fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, 8));
    assert.equal(fixture.log.logStartOffset, 8);
    assert.equal(fixture.log.segmentCount, 1);
    assert.equal(fixture.log.sizeBytes, 0);
    fixture.append();
    assert.equal(fixture.log.logEndOffset, 9);
  });

  it("keeps data above the high watermark, and everything without the delete policy", () => {
    const fixture = new LogHarness({ segmentBytes: 300, retentionMs: 1 });
    for (let at = 0; at < 8; at++) fixture.append();
    fixture.nowMs += 1e9;
    const { log } = fixture;
    fixture.driver.run(log.applyRetention(fixture.nowMs, 5));
    assert.ok(log.logStartOffset <= 5 && log.logStartOffset > 0);
    const before = log.logStartOffset;
    log.reconfigure({ ...log.settings, cleanupPolicy: ["compact"] });
    assert.equal(fixture.driver.run(log.applyRetention(fixture.nowMs, 8)), 0);
    fixture.driver.run(log.advanceLogStart(before + 1, fixture.nowMs));
    assert.equal(log.logStartOffset, before + 1);
  });

  it("keeps at least retention.bytes", () => {
    const fixture = new LogHarness({ segmentBytes: 300, retentionBytes: 700 });
    for (let at = 0; at < 20; at++) fixture.append();
    fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, 20));
    assert.ok(
      fixture.log.sizeBytes >= 700 && fixture.log.sizeBytes < 1_100,
      `${fixture.log.sizeBytes}`,
    );
  });

  it("renames files first and unlinks them after the delay", () => {
    const fixture = new LogHarness({
      segmentBytes: 300,
      retentionBytes: 300,
      fileDeleteDelayMs: 500,
    });
    for (let at = 0; at < 10; at++) fixture.append();
    fixture.driver.run(fixture.log.applyRetention(fixture.nowMs, 10));
    const aside = fixture.names().filter((name) => name.endsWith(".deleted"));
    assert.ok(aside.length >= 3, aside.join(" "));
    assert.equal(fixture.log.nextUnlinkMs(), fixture.nowMs + 500);
    assert.equal(fixture.driver.run(fixture.log.unlinkDue(fixture.nowMs + 499)), 0);
    assert.equal(fixture.driver.run(fixture.log.unlinkDue(fixture.nowMs + 500)), aside.length);
    assert.equal(fixture.names().filter((name) => name.endsWith(".deleted")).length, 0);
  });
});
